package dev.vez.engine.access;

import dev.vez.domain.hash.Sha256;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * SHA-256 hash of an API key. A fast hash is sufficient, because generated keys have 256 random
 * bits and cannot be guessed.
 */
public final class TokenHash {

  private final byte[] hash;

  private TokenHash(byte[] hash) {
    this.hash = hash;
  }

  /** Returns the hash of an API key. */
  public static TokenHash of(String token) {
    return new TokenHash(Sha256.of(token));
  }

  /**
   * Returns the hash with this {@link #text}.
   *
   * @throws IllegalArgumentException if the text is not a hash
   */
  static TokenHash parse(String text) {
    return new TokenHash(HexFormat.of().parseHex(text));
  }

  byte[] bytes() {
    return hash;
  }

  /** The hash in hexadecimal digits. */
  String text() {
    return HexFormat.of().formatHex(hash);
  }

  /** Compares in constant time. */
  boolean matches(TokenHash other) {
    return MessageDigest.isEqual(hash, other.hash);
  }

  /** Does not contain the hash. */
  @Override
  public String toString() {
    return "TokenHash";
  }
}
