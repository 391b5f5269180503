package dev.vez.ports.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request for the status of a job. It has either a unique key or an ID.
 *
 * @param queue name of the queue
 * @param tenant the tenant with which the message was published. For a key, empty means none; for
 *     an ID, any
 * @param uniqueKey finds the newest job with this key, or else the job with this ID; may be empty
 * @param messageId may be empty
 * @param waitMillis how long to wait for the message to end, 0 to {@link #WAIT_MILLIS_MAX}
 * @param cancelled completes when the caller no longer needs the answer, which ends the wait
 * @param isBound whether the caller's API key is bound to the tenant
 */
public record Lookup(
    String queue,
    String tenant,
    String uniqueKey,
    String messageId,
    long waitMillis,
    CompletionStage<Void> cancelled,
    boolean isBound) {

  /** Longest wait in milliseconds. Clients that wait longer repeat the call. */
  public static final long WAIT_MILLIS_MAX = 20_000;

  /** Creates the request by key of a caller that may name any tenant. */
  public Lookup(
      String queue,
      String tenant,
      String uniqueKey,
      long waitMillis,
      CompletionStage<Void> cancelled) {
    this(queue, tenant, uniqueKey, "", waitMillis, cancelled, /* isBound= */ false);
  }

  /** Creates a request that is never cancelled. */
  public Lookup(String queue, String tenant, String uniqueKey, long waitMillis) {
    this(queue, tenant, uniqueKey, waitMillis, new CompletableFuture<>());
  }
}
