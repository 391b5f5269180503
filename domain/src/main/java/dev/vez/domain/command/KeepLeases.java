package dev.vez.domain.command;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import java.util.List;

/**
 * Keeps leases until at least {@code durationMillis} after this entry's log time. Their consumer
 * cannot extend them now: its connection broke, or its protocol has no such request. Leases that
 * are no longer current are ignored, and so are attempts that have already failed. Idempotent.
 *
 * @param queue the queue
 * @param messages in the order of their leases
 * @param durationMillis 1 to 43,200,000 milliseconds
 * @param isDisconnected whether the connection broke while the consumer was working on the
 *     messages, so that their attempts fail at the deadline unless the consumer returns
 */
public record KeepLeases(
    QueueId queue, List<LeasedMessage> messages, long durationMillis, boolean isDisconnected)
    implements MessageCommand {
  public KeepLeases {
    messages = List.copyOf(messages);
  }
}
