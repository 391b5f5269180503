package dev.vez.ports.api;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A request for the status of the newest message with a unique key.
 *
 * @param queue name of the queue
 * @param tenant the tenant with which the message was published; empty for none
 * @param uniqueKey the unique key of the message
 * @param waitMillis how long to wait for the message to end, 0 to {@link #WAIT_MILLIS_MAX}
 * @param cancelled completes when the caller no longer needs the answer, which ends the wait
 * @param isBound whether the caller's API key is bound to the tenant
 */
public record Lookup(
    String queue,
    String tenant,
    String uniqueKey,
    long waitMillis,
    CompletionStage<Void> cancelled,
    boolean isBound) {

  /** Longest wait in milliseconds. Clients that wait longer repeat the call. */
  public static final long WAIT_MILLIS_MAX = 20_000;

  /** Creates the request of a caller that may name any tenant. */
  public Lookup(
      String queue,
      String tenant,
      String uniqueKey,
      long waitMillis,
      CompletionStage<Void> cancelled) {
    this(queue, tenant, uniqueKey, waitMillis, cancelled, /* isBound= */ false);
  }

  /** Creates a request that is never cancelled. */
  public Lookup(String queue, String tenant, String uniqueKey, long waitMillis) {
    this(queue, tenant, uniqueKey, waitMillis, new CompletableFuture<>());
  }
}
