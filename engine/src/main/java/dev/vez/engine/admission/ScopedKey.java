package dev.vez.engine.admission;

import dev.vez.domain.message.RequestedTenantParser;
import dev.vez.domain.record.UniqueKeyState;

/**
 * Scopes unique keys and idempotency keys to a tenant. The state machine only knows strings that
 * are unique in a queue, so they are stored with the tenant as a prefix. The tenant's length comes
 * first, so that no two pairs of tenant and key give the same string.
 */
public final class ScopedKey {

  private static final char END_OF_LENGTH = ':';

  private ScopedKey() {}

  /**
   * Returns the string under which a key is stored.
   *
   * @param tenant empty for none
   * @param key empty for none, which gives an empty string
   */
  public static String of(String tenant, String key) {
    return key.isEmpty() ? "" : RequestedTenantParser.keyPrefix(tenant) + key;
  }

  /**
   * Returns the key that was passed to {@link #of}. Returns an empty string for the internal key of
   * a schedule's run.
   */
  public static String keyOf(String scoped) {
    if (UniqueKeyState.Schedule.isRunKey(scoped)) {
      return "";
    }
    int end = scoped.indexOf(END_OF_LENGTH);
    return end < 0 ? scoped : scoped.substring(end + 1 + Integer.parseInt(scoped, 0, end, 10));
  }

  /** Returns the tenant that was passed to {@link #of}. */
  public static String tenantOf(String scoped) {
    return scoped.substring(
        scoped.indexOf(END_OF_LENGTH) + 1, scoped.length() - keyOf(scoped).length());
  }
}
