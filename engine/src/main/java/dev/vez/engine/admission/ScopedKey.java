package dev.vez.engine.admission;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.RequestedTenantParser;
import dev.vez.domain.record.JobDetails;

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
    if (JobDetails.Schedule.isRunKey(scoped)) {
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

  /** Names the jobs of a tenant with a key. If there are none, the key may be the ID of a job. */
  public static JobRef jobByKey(String tenant, String key) {
    return new JobRef(of(tenant, key), MessageId.parse(key).orElse(null), tenant);
  }

  /** Names the job with a valid ID, if it has this tenant; empty for any tenant. */
  public static JobRef jobById(String tenant, String id) {
    return new JobRef("", MessageId.parse(id).orElseThrow(), tenant);
  }
}
