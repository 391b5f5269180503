package dev.vez.lua.vm;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * A Lua string: bytes, usually in UTF-8. Immutable, so the backing array must not be modified.
 *
 * <p>A string is disclosable if it comes from the script's source code or from Vez. Only
 * disclosable strings may appear in the reason of a failure, because all others may contain message
 * content.
 */
public final class StringValue implements Value {

  public static final StringValue EMPTY = new StringValue(new byte[0], true);

  /** Approximate size of a string without its bytes. */
  public static final int OVERHEAD_BYTES = 40;

  private static final char REPLACEMENT = '\uFFFD';

  private final byte[] bytes;
  private final boolean disclosable;
  private int hash;

  private StringValue(byte[] bytes, boolean disclosable) {
    this.bytes = bytes;
    this.disclosable = disclosable;
  }

  /** Creates a string that may contain message content. */
  public static StringValue of(byte[] bytes) {
    return new StringValue(bytes, false);
  }

  /** Creates a string that may contain message content. */
  public static StringValue of(String text) {
    return new StringValue(text.getBytes(StandardCharsets.UTF_8), false);
  }

  /** Creates a string from the script's source code or from Vez, which its author may see. */
  public static StringValue disclosable(byte[] bytes) {
    return new StringValue(bytes, true);
  }

  /** Creates a string from the script's source code or from Vez, which its author may see. */
  public static StringValue disclosable(String text) {
    return new StringValue(text.getBytes(StandardCharsets.UTF_8), true);
  }

  /** The bytes of the string. The caller must not change them. */
  public byte[] bytes() {
    return bytes;
  }

  public int length() {
    return bytes.length;
  }

  public boolean isDisclosable() {
    return disclosable;
  }

  /** Decodes the string. Replaces invalid UTF-8. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Decodes the first bytes, at most {@code bytesMax}. */
  String start(int bytesMax) {
    return new String(bytes, 0, Math.min(bytes.length, bytesMax), StandardCharsets.UTF_8);
  }

  /** Decodes the string. Returns empty if it is not valid UTF-8. */
  public Optional<String> utf8() {
    String text = text();
    // A CharsetDecoder would throw exceptions. Scripts could cause many of them, and their stack
    // traces are expensive.
    boolean isValid =
        text.indexOf(REPLACEMENT) < 0
            || Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
    return isValid ? Optional.of(text) : Optional.empty();
  }

  /** Whether the hash is cached, so that {@link #hashCode} takes constant time. */
  boolean isHashed() {
    return hash != 0;
  }

  @Override
  public String typeName() {
    return "string";
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || (other instanceof StringValue string && Arrays.equals(string.bytes, bytes));
  }

  @Override
  public int hashCode() {
    // Threads that share a constant may compute this more than once, always with the same result.
    int known = hash;
    if (known == 0) {
      known = KeyedHash.of(bytes);
      known = known == 0 ? 1 : known; // 0 means that the hash has not been computed yet
      hash = known;
    }
    return known;
  }

  @Override
  public String toString() {
    return text();
  }
}
