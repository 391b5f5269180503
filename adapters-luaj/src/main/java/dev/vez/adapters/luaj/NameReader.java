package dev.vez.adapters.luaj;

import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.Value;
import dev.vez.ports.hooks.NameDigest;

/**
 * Converts the tenants and shared limits that scripts return. A name that is too long or not UTF-8
 * is replaced by its digest: truncating it could make two names equal, and rejecting it would let
 * tenants evade their limits by choosing such a name.
 */
final class NameReader {

  /** SHA-256 takes about 3 ns per byte without hardware support, and a step takes about 10 ns. */
  private static final int DIGEST_BYTES_PER_STEP = 3;

  private final Execution execution;
  private final int bytesMax;

  /**
   * @param bytesMax maximum length of a name in bytes of UTF-8
   */
  NameReader(Execution execution, int bytesMax) {
    this.execution = execution;
    this.bytesMax = bytesMax;
  }

  /** Whether a value can be a name. */
  static boolean isKey(Value value) {
    return value instanceof StringValue || value instanceof NumberValue;
  }

  /** Converts a value that can be a name. */
  String read(Value value) {
    StringValue text = execution.toText(value);
    return text.length() > bytesMax ? digest(text) : text.utf8().orElseGet(() -> digest(text));
  }

  private String digest(StringValue text) {
    execution.meter().spend(text.length() / DIGEST_BYTES_PER_STEP);
    return NameDigest.of(text.bytes());
  }
}
