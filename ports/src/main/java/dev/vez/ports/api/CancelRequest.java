package dev.vez.ports.api;

import java.util.List;

/**
 * Names of messages to cancel.
 *
 * @param queue name of the queue
 * @param tenant the tenant with which the messages were published; empty for none
 * @param names 1 to {@link #NAMES_MAX}
 */
public record CancelRequest(String queue, String tenant, List<String> names) {

  /** Maximum number of names. */
  public static final int NAMES_MAX = 1_000;

  public CancelRequest {
    names = List.copyOf(names);
  }
}
