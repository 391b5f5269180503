package dev.vez.ports.delivery;

import java.util.List;

/**
 * Settlements of messages of one queue. Several settlements of the same message take effect in
 * order only if they are of the same type.
 *
 * @param queue name of the queue
 * @param settlements at most {@link #SETTLEMENTS_MAX}
 * @param isFromStream whether a stream sends the request. Its acks may then be delayed by a few
 *     milliseconds to share a log entry, because no caller waits for the response
 */
public record SettleInput(String queue, List<Settlement> settlements, boolean isFromStream) {

  /** Maximum number of settlements in one request. */
  public static final int SETTLEMENTS_MAX = 4_096;

  public SettleInput {
    settlements = List.copyOf(settlements);
  }

  /** Creates the single-settlement request of a unary call. */
  public static SettleInput of(String queue, Settlement settlement) {
    return new SettleInput(queue, List.of(settlement), false);
  }
}
