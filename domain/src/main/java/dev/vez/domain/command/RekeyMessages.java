package dev.vez.domain.command;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import java.util.List;

/**
 * The script's output for some messages that are already in the queue. A message that has been
 * leased or removed in the meantime is skipped.
 *
 * @param queue the queue
 * @param sweep the rekey; the command has no effect if another one has replaced it
 * @param messages the messages
 * @param next where the rekey continues
 * @param isLast whether it has no more pending messages to examine
 * @param failed number of messages for which the script has failed, and which stay unchanged
 * @param tenantBytesMax see {@link PublishMessages}; messages whose new tenant needs more memory
 *     keep their current tenant
 */
public record RekeyMessages(
    QueueId queue,
    SweepId sweep,
    List<Rekeyed> messages,
    MessageCursor next,
    boolean isLast,
    int failed,
    long tenantBytesMax)
    implements MessageCommand {

  public RekeyMessages {
    messages = List.copyOf(messages);
  }

  /**
   * A message with its new tenant, weight and shared limits.
   *
   * @param state {@link MessageState#PENDING}, or {@link MessageState#DELAYED} if it is waiting to
   *     be rekeyed
   * @param earlierTenant its current tenant
   * @param position its position
   * @param message its ID
   * @param tenant its new tenant
   * @param weight its new weight, 1 or greater
   * @param sharedLimits names of the limits that apply to it from now on
   * @param amounts how much it takes from each of these limits; empty if it takes 1 from each
   */
  public record Rekeyed(
      MessageState state,
      String earlierTenant,
      MessagePosition position,
      MessageId message,
      String tenant,
      int weight,
      List<String> sharedLimits,
      List<Integer> amounts) {

    public Rekeyed {
      sharedLimits = List.copyOf(sharedLimits);
      amounts = List.copyOf(amounts);
    }

    /** Returns a copy in which the message keeps its tenant. */
    public Rekeyed withEarlierTenant() {
      return new Rekeyed(
          state, earlierTenant, position, message, earlierTenant, weight, sharedLimits, amounts);
    }
  }
}
