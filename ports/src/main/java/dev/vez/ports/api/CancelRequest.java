package dev.vez.ports.api;

import java.util.List;

/**
 * Unique keys of messages to cancel.
 *
 * @param queue name of the queue
 * @param tenant the tenant with which the messages were published; empty for none
 * @param uniqueKeys 1 to {@link #KEYS_MAX}
 * @param isBound whether the caller's API key is bound to the tenant
 */
public record CancelRequest(String queue, String tenant, List<String> uniqueKeys, boolean isBound) {

  /** Maximum number of unique keys. */
  public static final int KEYS_MAX = 1_000;

  public CancelRequest {
    uniqueKeys = List.copyOf(uniqueKeys);
  }

  /** Creates the request of a caller that may name any tenant. */
  public CancelRequest(String queue, String tenant, List<String> uniqueKeys) {
    this(queue, tenant, uniqueKeys, /* isBound= */ false);
  }
}
