package dev.vez.engine.access;

import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.ApiKeyRecord;
import dev.vez.engine.messaging.MessageIdGenerator;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.RandomSource;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;

/**
 * Creates API keys. A token is the prefix {@code vez_}, which lets secret scanners find leaked
 * keys, followed by 256 random bits in base64url.
 */
public final class ApiKeyFactory {

  /** What every generated token starts with. */
  public static final String PREFIX = "vez_";

  private static final int LONGS = 4;

  private final Clock clock;
  private final RandomSource secrets;
  private final MessageIdGenerator ids;
  private final int keysMax;

  /**
   * @param secrets must be cryptographically secure
   * @param keysMax maximum number of keys, 1 or greater
   */
  public ApiKeyFactory(Clock clock, RandomSource secrets, int keysMax) {
    this.keysMax = keysMax;
    this.clock = clock;
    this.secrets = secrets;
    this.ids = new MessageIdGenerator(clock, secrets);
  }

  /** Returns a new token. */
  public static String newToken(RandomSource secrets) {
    ByteBuffer random = ByteBuffer.allocate(LONGS * Long.BYTES);
    for (int i = 0; i < LONGS; i++) {
      random.putLong(secrets.nextLong());
    }
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(random.array());
  }

  /** Maximum number of keys in the catalogue. */
  int keysMax() {
    return keysMax;
  }

  /** A new key and its token. */
  record Created(ApiKeyRecord record, String token) {}

  Created create(
      String name, long expiresAtMillis, boolean isSuperadmin, String tenant, String createdBy) {
    String token = newToken(secrets);
    return new Created(
        new ApiKeyRecord(
            ids.next().toString(),
            name,
            Bytes.wrap(TokenHash.of(token).bytes()),
            clock.wallMillis(),
            expiresAtMillis,
            isSuperadmin,
            List.of(),
            createdBy,
            /* sharesLimitsOf= */ "",
            tenant,
            /* createdAtLogMillis= */ 0),
        token);
  }
}
