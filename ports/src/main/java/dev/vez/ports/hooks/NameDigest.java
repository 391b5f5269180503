package dev.vez.ports.hooks;

import dev.vez.domain.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Replaces a tenant or limit name that is too long or not valid UTF-8 by a digest. Equal names have
 * equal digests, and different names have different digests. Each tenant therefore keeps its own
 * flow, whatever its name.
 */
public final class NameDigest {

  /**
   * Maximum length of a digest in bytes of UTF-8. It fits into a key of the runtime configuration,
   * so that a digest can have a rate limit too.
   */
  public static final int BYTES_MAX = 100;

  private static final int PREFIX_BYTES = 64;
  private static final String SEPARATOR = "...#";
  private static final int HASH_BYTES = 16;

  private NameDigest() {}

  /** Returns the start of the name as text, followed by the first half of its SHA-256 hash. */
  public static String of(byte[] key) {
    String prefix =
        new String(key, 0, Math.min(key.length, PREFIX_BYTES), StandardCharsets.UTF_8)
            .replace('\ufffd', '?');
    byte[] hash = Arrays.copyOf(Sha256.of(key), HASH_BYTES);
    return prefix + SEPARATOR + HexFormat.of().formatHex(hash);
  }
}
