package dev.vez.domain.queue;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.lifecycle.BatchMembers;
import dev.vez.domain.queue.lifecycle.KeyedMessages;
import dev.vez.domain.queue.lifecycle.Settlements;
import dev.vez.domain.queue.lifecycle.UniqueKeyClaims;
import dev.vez.domain.queue.lifecycle.WaitingMessage;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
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
  private final KeyedMessages keyedMessages;

  PublishingAcks(
      GroupState group,
      Settlements settlements,
      Publisher publisher,
      BatchMembers members,
      UniqueKeyClaims claims,
      KeyedMessages keyedMessages) {
    this.group = group;
    this.settlements = settlements;
    this.publisher = publisher;
    this.members = members;
    this.claims = claims;
    this.keyedMessages = keyedMessages;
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
    return publishAfter(
        () -> settlements.ack(lease, command.report()),
        new Plan(command, lease.message().traits(), lease.isLast()),
        lease.fate() == LeaseRecord.Fate.CANCELLED);
  }

  private AckAndPublish.Outcome runLate(AckAndPublish command) {
    WaitingMessage job =
        command.returned() == null ? null : settlements.findReturned(command.returned());
    if (job == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    return publishAfter(
        () -> settlements.ack(job, command.report().result()),
        new Plan(command, job.message().traits(), /* isReplaced= */ false),
        job.isCancelledWithTenant());
  }

  /**
   * Runs the ack and publishes its messages, or does neither. A cancelled job succeeds, but must
   * not continue its chain, or the chain could not be stopped.
   */
  private AckAndPublish.Outcome publishAfter(Runnable ack, Plan plan, boolean isCancelled) {
    if (isCancelled) {
      ack.run();
      return new AckAndPublish.Suppressed();
    }
    AckAndPublish.Outcome refusal = refusal(plan.command.publish());
    if (refusal == null) {
      refusal = plan.decide();
    }
    if (refusal != null) {
      return refusal;
    }
    ack.run();
    plan.execute();
    return new AckAndPublish.Published(List.copyOf(plan.skipped));
  }

  /** What happens to each message of one ack. */
  private final class Plan {
    private final AckAndPublish command;
    private final MessageTraits job;
    private final boolean isReplaced;

    /** The messages that are not stored. */
    private final SequencedSet<MessageId> skipped = new LinkedHashSet<>();

    /** The skipped messages whose options are merged into the job that holds their key. */
    private final SequencedSet<MessageId> merged = new LinkedHashSet<>();

    private final Map<RecordKey.OfUniqueKey, UniqueKeyClaim> claimed = new LinkedHashMap<>();

    /** The depths of the batches that the ack opens, by follow-up. */
    private final Map<MessageId, Integer> opened = new LinkedHashMap<>();

    Plan(AckAndPublish command, MessageTraits job, boolean isReplaced) {
      this.command = command;
      this.job = job;
      this.isReplaced = isReplaced;
    }

    /** Returns why the ack is rejected, or null. Changes nothing. */
    AckAndPublish.@Nullable Outcome decide() {
      for (PublishMessages each : command.publish()) {
        for (NewMessage message : each.messages()) {
          AckAndPublish.Outcome refusal = decide(each.queue(), message);
          if (refusal != null) {
            return refusal;
          }
        }
      }
      return null;
    }

    private AckAndPublish.@Nullable Outcome decide(QueueId queue, NewMessage message) {
      BatchRef batch = outlivesBatch(message) ? job.cancelledWith() : message.publication().batch();
      var key = new RecordKey.OfUniqueKey(queue, message.publication().uniqueKey());
      // A member that will never run must not replace another message.
      if ((batch != null && !opened.containsKey(batch.id()) && !members.isActive(batch))
          || isTakenByNewerJob(key)) {
        skipped.add(message.id());
        return null;
      }
      switch (Publisher.resolve(
          claimed.containsKey(key) ? claimed.get(key) : claimOfOthers(key), message)) {
        case PublishMessages.MessageOutcome.Conflict(var held, var rejected) -> {
          return new AckAndPublish.Conflict(held, rejected);
        }
        case PublishMessages.MessageOutcome.Skipped _ -> {
          skipped.add(message.id());
          merged.add(message.id());
          return null;
        }
        default -> {}
      }
      if (!key.uniqueKey().isEmpty()) {
        claimed.put(key, UniqueKeyClaim.of(message));
      }
      if (message.publication() instanceof Publication.FollowUp) {
        int depth =
            1 + (batch == null ? 0 : opened.getOrDefault(batch.id(), members.depthOf(batch)));
        opened.put(message.id(), depth);
        return depth > JobDetails.Batch.DEPTH_MAX ? new AckAndPublish.TooDeep() : null;
      }
      return null;
    }

    /** A replaced job must not take its unique key back. */
    private boolean isTakenByNewerJob(RecordKey.OfUniqueKey key) {
      return isReplaced
          && key.equals(new RecordKey.OfUniqueKey(command.queue(), job.uniqueKey()))
          && claimOfOthers(key) != null;
    }

    /** The ack frees the job's own key. */
    private @Nullable UniqueKeyClaim claimOfOthers(RecordKey.OfUniqueKey key) {
      UniqueKeyClaim claim = claims.find(group.existingQueue(key.queue()), key.uniqueKey());
      return claim == null || claim.message().equals(command.message().id()) ? null : claim;
    }

    /** If a job outlives its batch, so do its next steps. */
    private boolean outlivesBatch(NewMessage message) {
      return job.outlivesBatch() && Objects.equals(job.batch(), message.publication().batch());
    }

    void execute() {
      for (PublishMessages each : command.publish()) {
        MessageQueue target = group.existingQueue(each.queue());
        for (NewMessage message : each.messages()) {
          NewMessage step =
              outlivesBatch(message)
                  ? message.with(
                      message
                          .metadata()
                          .traits()
                          .withBatch(job.batch())
                          .withGuarantees(0, 0, job.cancelledWith()))
                  : message;
          if (merged.contains(step.id())) {
            keyedMessages.skip(target, step);
          } else if (!skipped.contains(step.id())) {
            publisher.put(target, step);
            if (step.publication() instanceof Publication.FollowUp followUp) {
              members.close(new BatchRef(target.id, followUp.uniqueKey(), step.id()));
            }
          }
        }
      }
    }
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
}
