package dev.vez.ports.api;

import org.jspecify.annotations.Nullable;

/**
 * A request to remove messages of a queue.
 *
 * @param queue name of the queue
 * @param tenant only removes messages of this tenant; null for all
 * @param olderThanMillis only removes messages that were published at least this long ago; 0 for
 *     all
 * @param lane only removes messages of this lane of {@code tenant}; empty for all
 * @param isReset whether running jobs are removed too, and all idempotency keys become invalid. It
 *     cannot be combined with a filter
 * @param error only removes messages whose last attempt failed with this error or error pattern;
 *     null for all
 */
public record Purge(
    String queue,
    @Nullable String tenant,
    long olderThanMillis,
    String lane,
    boolean isReset,
    @Nullable String error) {

  /** Creates a request that leaves running jobs and idempotency keys alone. */
  public Purge(String queue, @Nullable String tenant, long olderThanMillis, String lane) {
    this(queue, tenant, olderThanMillis, lane, /* isReset= */ false, /* error= */ null);
  }

  /** Creates a request for all lanes, and for the messages without a lane. */
  public Purge(String queue, @Nullable String tenant, long olderThanMillis) {
    this(queue, tenant, olderThanMillis, "");
  }
}
