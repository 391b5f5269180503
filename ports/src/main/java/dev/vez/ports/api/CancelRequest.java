package dev.vez.ports.api;

import java.util.List;

/**
 * The jobs to cancel: 1 to {@link #JOBS_MAX} unique keys, or as many IDs.
 *
 * @param queue name of the queue
 * @param tenant as in {@link Lookup}
 * @param uniqueKeys a key that no job has is also tried as an ID
 * @param isBound whether the caller's API key is bound to the tenant
 */
public record CancelRequest(
    String queue,
    String tenant,
    List<String> uniqueKeys,
    List<String> messageIds,
    boolean isBound) {

  /** Maximum number of unique keys or IDs. */
  public static final int JOBS_MAX = 1_000;

  public CancelRequest {
    uniqueKeys = List.copyOf(uniqueKeys);
    messageIds = List.copyOf(messageIds);
  }

  /** Creates the request by keys of a caller that may name any tenant. */
  public CancelRequest(String queue, String tenant, List<String> uniqueKeys) {
    this(queue, tenant, uniqueKeys, List.of(), /* isBound= */ false);
  }
}
