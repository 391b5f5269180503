package dev.vez.adapters.http.broker;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * A web console session. The browser stores its two parts separately, and each is useless without
 * the other. The broker stores nothing, so every node accepts a session.
 *
 * @param cookie the API key and the session's expiry time, encrypted. Scripts cannot read the
 *     cookie, but browsers send it to every port of the host
 * @param secret the random encryption key. It is in the browser's local storage, which only pages
 *     with the console's scheme, host and port can read
 */
public record ConsoleSession(String cookie, String secret) {

  /** Time from a login until the session ends. */
  public static final Duration LIFETIME = Duration.ofHours(12);

  private static final SecureRandom RANDOM = new SecureRandom();

  /** A secret encrypts only one plaintext, so the nonce can be constant. */
  private static final GCMParameterSpec PARAMETERS = new GCMParameterSpec(128, new byte[12]);

  /** Starts a session. */
  public static ConsoleSession start(String apiKey, Instant now) {
    byte[] secret = new byte[32];
    RANDOM.nextBytes(secret);
    byte[] key = apiKey.getBytes(StandardCharsets.UTF_8);
    ByteBuffer content =
        ByteBuffer.allocate(Long.BYTES + key.length)
            .putLong(now.plus(LIFETIME).getEpochSecond())
            .put(key);
    Base64.Encoder text = Base64.getUrlEncoder().withoutPadding();
    try {
      return new ConsoleSession(
          text.encodeToString(cipher(Cipher.ENCRYPT_MODE, secret).doFinal(content.array())),
          text.encodeToString(secret));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("This Java runtime does not support AES-GCM", e);
    }
  }

  /** Returns the API key; empty if the session has expired, or its parts do not match. */
  String apiKey(Instant now) {
    Base64.Decoder bytes = Base64.getUrlDecoder();
    try {
      ByteBuffer content =
          ByteBuffer.wrap(
              cipher(Cipher.DECRYPT_MODE, bytes.decode(secret)).doFinal(bytes.decode(cookie)));
      return content.remaining() >= Long.BYTES && now.getEpochSecond() < content.getLong()
          ? StandardCharsets.UTF_8.decode(content).toString()
          : "";
    } catch (GeneralSecurityException | IllegalArgumentException invalid) {
      return "";
    }
  }

  private static Cipher cipher(int mode, byte[] secret) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, new SecretKeySpec(secret, "AES"), PARAMETERS);
    return cipher;
  }
}
