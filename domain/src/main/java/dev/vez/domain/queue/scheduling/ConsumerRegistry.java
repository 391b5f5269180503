package dev.vez.domain.queue.scheduling;

import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.queue.lifecycle.Settlements;
import dev.vez.domain.queue.state.AttachedConsumer;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import java.util.List;

/** Attaches and detaches consumers, and adds to their credit. */
public final class ConsumerRegistry {

  private final GroupState group;
  private final Settlements settlements;

  public ConsumerRegistry(GroupState group, Settlements settlements) {
    this.group = group;
    this.settlements = settlements;
  }

  public AttachConsumer.Outcome attach(AttachConsumer command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    queue.attach(command.consumer(), command.creditUpTo());
    return new AttachConsumer.Attached();
  }

  public GrantCredit.Outcome grant(GrantCredit command) {
    MessageQueue queue = group.queue(command.queue());
    AttachedConsumer consumer = queue == null ? null : queue.consumer(command.consumer());
    if (consumer == null) {
      return new GrantCredit.ConsumerNotFound();
    }
    return new GrantCredit.Granted(consumer.grant(command.creditUpTo(), command.sent()));
  }

  public DetachConsumer.Outcome detach(DetachConsumer command) {
    MessageQueue queue = group.queue(command.queue());
    AttachedConsumer consumer = queue == null ? null : queue.consumer(command.consumer());
    if (consumer == null) {
      return new DetachConsumer.Detached(0);
    }
    consumer.detach();
    // In reverse order, so that each message is inserted before the one returned previously.
    List<Lease> unsent = consumer.unsentAfter(command.sent());
    unsent.forEach(settlements::release);
    return new DetachConsumer.Detached(unsent.size());
  }

  /**
   * Detaches all consumers of a queue. Their leases remain until their deadlines: nobody knows
   * which of the last messages were sent.
   */
  public void closeAll(MessageQueue queue, CloseConsumer.Reason reason) {
    for (AttachedConsumer consumer : queue.consumers()) {
      consumer.detach();
      group.entry.effect(new CloseConsumer(consumer.id, reason));
    }
  }
}
