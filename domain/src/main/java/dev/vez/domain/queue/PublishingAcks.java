package dev.vez.domain.queue;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.lifecycle.BatchMembers;
import dev.vez.domain.queue.lifecycle.Settlements;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.LeaseRecord;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Executes {@link AckAndPublish}. It checks everything before it changes anything. */
final class PublishingAcks {
  private final GroupState group;
  private final Settlements settlements;
  private final Publisher publisher;
  private final BatchMembers members;

  PublishingAcks(
      GroupState group, Settlements settlements, Publisher publisher, BatchMembers members) {
    this.group = group;
    this.settlements = settlements;
    this.publisher = publisher;
    this.members = members;
  }

  AckAndPublish.Outcome run(AckAndPublish command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = queue.lease(command.message().id());
    if (lease == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!lease.matches(command.message().lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    if (isCancelled(lease) || renewsLostKey(lease, command)) {
      settlements.drop(lease, command.report());
      return new AckAndPublish.Dropped();
    }
    AckAndPublish.Refused refused = refusal(command.publish());
    if (refused != null) {
      return refused;
    }
    settlements.ack(lease, command.report());
    command.publish().forEach(this::publish);
    return new AckAndPublish.Published();
  }

  /** A cancelled job must not continue its chain, or the chain could not be stopped. */
  private static boolean isCancelled(Lease lease) {
    return lease.fate() == LeaseRecord.Fate.CANCELLED;
  }

  /** Whether a replaced job would take its unique key back from the newer message. */
  private static boolean renewsLostKey(Lease lease, AckAndPublish command) {
    return lease.fate() == LeaseRecord.Fate.REPLACED
        && command.publish().stream()
            .filter(each -> each.queue().equals(command.queue()))
            .flatMap(each -> each.messages().stream())
            .anyMatch(
                each -> each.publication().uniqueKey().equals(lease.message.traits().uniqueKey()));
  }

  private AckAndPublish.@Nullable Refused refusal(List<PublishMessages> publish) {
    for (int i = 0; i < publish.size(); i++) {
      PublishMessages each = publish.get(i);
      MessageQueue target = group.queue(each.queue());
      for (NewMessage message : each.messages()) {
        if (target == null
            || !group.fairLimits.allowsTenant(target, message.tenant(), each.tenantBytesMax())) {
          return new AckAndPublish.Refused(i, target == null);
        }
      }
    }
    return null;
  }

  private void publish(PublishMessages command) {
    MessageQueue target = Objects.requireNonNull(group.queue(command.queue()));
    for (NewMessage message : command.messages()) {
      publisher.put(target, message);
      if (message.publication() instanceof Publication.FollowUp followUp) {
        var _ = members.close(new BatchRef(target.id, followUp.uniqueKey(), message.id()));
      }
    }
  }
}
