package dev.vez.domain.queue;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.lifecycle.BatchMembers;
import dev.vez.domain.queue.lifecycle.Settlements;
import dev.vez.domain.queue.lifecycle.UniqueKeyClaims;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.RecordKey;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** Executes {@link AckAndPublish}. It checks everything before it changes anything. */
final class PublishingAcks {
  private final GroupState group;
  private final Settlements settlements;
  private final Publisher publisher;
  private final BatchMembers members;
  private final UniqueKeyClaims claims;

  PublishingAcks(
      GroupState group,
      Settlements settlements,
      Publisher publisher,
      BatchMembers members,
      UniqueKeyClaims claims) {
    this.group = group;
    this.settlements = settlements;
    this.publisher = publisher;
    this.members = members;
    this.claims = claims;
  }

  AckAndPublish.Outcome run(AckAndPublish command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = queue.lease(command.message().id());
    if (lease == null) {
      return runLate(command);
    }
    if (!lease.matches(command.message().lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    if (isCancelled(lease) || renewsLostKey(lease, command)) {
      settlements.drop(lease, command.report());
      return new AckAndPublish.Dropped();
    }
    return publishAfter(() -> settlements.ack(lease, command.report()), command);
  }

  private AckAndPublish.Outcome runLate(AckAndPublish command) {
    WaitingMessage job =
        command.returned() == null ? null : settlements.findReturned(command.returned());
    if (job == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    return job.isCancelledWithTenant()
        ? new AckAndPublish.Dropped()
        : publishAfter(() -> settlements.ack(job, command.report().result()), command);
  }

  /** Runs the ack and publishes its messages, or does neither. */
  private AckAndPublish.Outcome publishAfter(Runnable ack, AckAndPublish command) {
    SequencedSet<MessageId> skipped = new LinkedHashSet<>();
    AckAndPublish.Outcome refusal = refusal(command.publish());
    if (refusal == null) {
      refusal = findConflict(command, skipped);
    }
    if (refusal != null) {
      return refusal;
    }
    ack.run();
    command.publish().forEach(each -> publish(each, skipped));
    return new AckAndPublish.Published(List.copyOf(skipped));
  }

  /**
   * Returns the first conflict with a stored message or an earlier one of the ack, or null.
   *
   * @param skipped receives the messages that must not be stored
   */
  private AckAndPublish.@Nullable Conflict findConflict(
      AckAndPublish command, SequencedSet<MessageId> skipped) {
    Map<RecordKey.OfUniqueKey, UniqueKeyClaim> added = new LinkedHashMap<>();
    for (PublishMessages each : command.publish()) {
      for (NewMessage message : each.messages()) {
        BatchRef batch = message.publication().batch();
        var key = new RecordKey.OfUniqueKey(each.queue(), message.publication().uniqueKey());
        // A member that will never run must not replace another message.
        if (batch != null && (skipped.contains(batch.id()) || members.isCancelled(batch))) {
          skipped.add(message.id());
        } else if (!key.uniqueKey().isEmpty()) {
          UniqueKeyClaim claim =
              added.containsKey(key) ? added.get(key) : claimOfOthers(key, command);
          PublishMessages.MessageOutcome outcome = Publisher.resolve(claim, message);
          if (outcome instanceof PublishMessages.MessageOutcome.Conflict(var held, var rejected)) {
            return new AckAndPublish.Conflict(held, rejected);
          } else if (outcome instanceof PublishMessages.MessageOutcome.Skipped) {
            skipped.add(message.id());
          } else {
            added.put(key, UniqueKeyClaim.of(message));
          }
        }
      }
    }
    return null;
  }

  /** The ack frees the job's own key. */
  private @Nullable UniqueKeyClaim claimOfOthers(RecordKey.OfUniqueKey key, AckAndPublish command) {
    UniqueKeyClaim claim = claims.find(group.existingQueue(key.queue()), key.uniqueKey());
    return claim == null || claim.message().equals(command.message().id()) ? null : claim;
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
            || !group.quotas.allowsTenant(target, message.tenant(), each.tenantBytesMax())) {
          return new AckAndPublish.Refused(i, target == null);
        }
      }
    }
    return null;
  }

  private void publish(PublishMessages command, SequencedSet<MessageId> skipped) {
    MessageQueue target = Objects.requireNonNull(group.queue(command.queue()));
    for (NewMessage message : command.messages()) {
      if (skipped.contains(message.id())) {
        continue;
      }
      publisher.put(target, message);
      if (message.publication() instanceof Publication.FollowUp followUp) {
        members.close(new BatchRef(target.id, followUp.uniqueKey(), message.id()));
      }
    }
  }
}
