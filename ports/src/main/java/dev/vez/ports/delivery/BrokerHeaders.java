package dev.vez.ports.delivery;

import java.util.List;

/**
 * The headers that only the broker sets. They are removed from published messages and not rejected,
 * so that a worker can forward a dead letter with all its headers.
 */
public final class BrokerHeaders {

  /** Error text of the last failed attempt; empty if there was none. */
  public static final String FAILURE = "vez-failure";

  /**
   * The last attempts, the oldest first, as a JSON array of {@code {"attempt": 1, "kind": "nacked",
   * "failed_at_ms": 0, "error": ""}}; the kind is {@code nacked}, {@code expired} or {@code
   * disconnected}.
   */
  public static final String ATTEMPTS = "vez-attempts";

  /** The queue in which the message has failed; absent in that queue's own {@code NAME.dlq}. */
  public static final String SOURCE = "vez-source";

  private static final List<String> ALL = List.of(FAILURE, ATTEMPTS, SOURCE);

  private BrokerHeaders() {}

  /** Whether this is the name of one of the broker's headers, in any letter case. */
  public static boolean contains(String name) {
    return ALL.stream().anyMatch(name::equalsIgnoreCase);
  }
}
