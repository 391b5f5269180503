package dev.vez.domain.queue;

import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.BacklogPart;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.lifecycle.BatchMembers;
import dev.vez.domain.queue.lifecycle.Cancellations;
import dev.vez.domain.queue.lifecycle.KeyedMessages;
import dev.vez.domain.queue.lifecycle.Schedules;
import dev.vez.domain.queue.lifecycle.UniqueKeyClaims;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.TenantLimits;
import dev.vez.domain.queue.state.TenantStorage;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.PayloadRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Accepts, skips or rejects new messages, and closes the batches of producers. */
final class Publisher {

  private final GroupState group;
  private final WaitingMessages waiting;
  private final KeyedMessages keyedMessages;
  private final Schedules schedules;
  private final IdempotencyKeys idempotencyKeys;
  private final BatchMembers members;
  private final UniqueKeyClaims claims;
  private final Cancellations cancellations;

  Publisher(
      GroupState group,
      WaitingMessages waiting,
      KeyedMessages keyedMessages,
      Schedules schedules,
      IdempotencyKeys idempotencyKeys,
      BatchMembers members,
      UniqueKeyClaims claims,
      Cancellations cancellations) {
    this.group = group;
    this.waiting = waiting;
    this.keyedMessages = keyedMessages;
    this.schedules = schedules;
    this.idempotencyKeys = idempotencyKeys;
    this.members = members;
    this.claims = claims;
    this.cancellations = cancellations;
  }

  PublishMessages.Outcome publish(PublishMessages command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    RetryKey retry = command.retry();
    try (RetryDeduplication accepted =
        retry == null ? null : new RetryDeduplication(idempotencyKeys, queue, retry)) {
      return publish(queue, command, accepted);
    }
  }

  private PublishMessages.Outcome publish(
      MessageQueue queue, PublishMessages command, @Nullable RetryDeduplication accepted) {
    List<NewMessage> messages = command.messages();
    List<MessageOutcome> outcomes = null; // Only needed if a message is not accepted.
    for (int i = 0; i < messages.size(); i++) {
      // Checked first: a backlog may have filled or a batch closed since the first attempt.
      MessageId first = accepted == null ? null : accepted.find(i);
      NewMessage message = messages.get(i);
      MessageOutcome outcome =
          first == null
              ? decide(queue, message, command)
              : new MessageOutcome.RetriedRequest(first);
      if (MessageOutcome.isStored(outcome)) {
        MessageId id = put(queue, message);
        boolean isNewPage = accepted != null && accepted.add(i, id);
        if (command.isBound()) {
          countKeys(queue, message, isNewPage ? accepted : null);
          if (message.publication() instanceof Publication.Schedule) {
            queue.flowFor(message.tenant()).limits.markBoundSchedule();
          }
        }
      } else if (outcome instanceof MessageOutcome.Skipped(var holder)) {
        // A retry must not count a member twice.
        boolean isNewPage =
            keyedMessages.skip(queue, message) && accepted != null && accepted.add(i, holder);
        if (storesKey(message, outcome)) {
          idempotencyKeys.add(queue, message.idempotencyKey(), holder, group.entry.nextPosition());
        }
        if (command.isBound() && (isNewPage || storesKey(message, outcome))) {
          countKeys(queue, message, isNewPage ? accepted : null);
        }
      }
      if (outcomes == null && !(outcome instanceof MessageOutcome.Accepted)) {
        outcomes = new ArrayList<>(Collections.nCopies(i, MessageOutcome.Accepted.INSTANCE));
      }
      if (outcomes != null) {
        outcomes.add(outcome);
      }
    }
    return outcomes == null
        ? new PublishMessages.Published()
        : new PublishMessages.PerMessage(outcomes);
  }

  private MessageOutcome decide(MessageQueue queue, NewMessage message, PublishMessages command) {
    String uniqueKey = message.publication().uniqueKey();
    IdempotencyKeyRecord first = idempotencyKeys.findOriginal(queue, message);
    if (first != null) {
      return new MessageOutcome.DuplicateKey(
          first.message(), message.tracking() != null && claims.isUntracked(queue, first));
    }
    BatchRef batch = message.publication().batch();
    if (batch != null && !members.isOpen(batch)) {
      return new MessageOutcome.BatchClosed();
    }
    if (message.publication() instanceof Publication.FollowUp
        && members.depthOf(batch) >= JobDetails.Batch.DEPTH_MAX) {
      return new MessageOutcome.TooDeep();
    }
    MessageOutcome outcome = resolve(claims.find(queue, uniqueKey), message);
    boolean isStored = MessageOutcome.isStored(outcome);
    boolean keepsOutcome = message.publication().keepMillis() > 0;
    boolean leavesRecord =
        storesKey(message, outcome)
            || (outcome instanceof MessageOutcome.Skipped && (keepsOutcome || batch != null));
    if (!isStored && !(command.isBound() && leavesRecord)) {
      return outcome;
    }
    MessageOutcome full = isStored ? refuseAtFullBacklog(queue, message, command.isBound()) : null;
    if (full == null && command.isBound()) {
      full = TenantStorage.checkRecords(queue, message.tenant(), keepsOutcome);
    }
    if (full != null) {
      return full;
    }
    return group.quotas.allowsTenant(queue, message.tenant(), command.tenantBytesMax())
        ? outcome
        : new MessageOutcome.TooManyTenants();
  }

  /** Returns what the claim to its unique key, if any, means for a new message. */
  static MessageOutcome resolve(@Nullable UniqueKeyClaim claim, NewMessage message) {
    if (claim == null) {
      return MessageOutcome.Accepted.INSTANCE;
    }
    return switch (claim.resolve(message)) {
      case FAIL -> new MessageOutcome.Conflict(claim, UniqueKeyClaim.of(message));
      case SKIP -> new MessageOutcome.Skipped(claim.message());
      case REPLACE, REPLACE_ANY_TYPE ->
          claim.kind() == UniqueKeyClaim.Kind.SCHEDULE
              ? new MessageOutcome.Updated(claim.message())
              : new MessageOutcome.Replaced();
    };
  }

  CloseBatch.Outcome close(CloseBatch command) {
    BatchRef batch = command.batch();
    if (command.isCancelled()) {
      if (members.matchesKey(batch)) {
        cancellations.cancel(batch);
      }
      return new CloseBatch.Closed();
    }
    MessageQueue queue = group.queue(batch.queue());
    if (queue == null) {
      return new CloseBatch.Aborted();
    }
    // A batch leaves no trace, so a retry needs a receipt to tell a finished batch from an aborted
    // one.
    String receipt = "!" + batch.uniqueKey() + batch.id().toString();
    if (members.isOpen(batch)) {
      members.close(batch);
      idempotencyKeys.putPage(
          queue, receipt, null, List.of(batch.id()), CloseBatch.RETRY_WINDOW_MILLIS);
    }
    return (members.matchesKey(batch) && members.isActive(batch))
            || idempotencyKeys.find(queue, receipt) != null
        ? new CloseBatch.Closed()
        : new CloseBatch.Aborted();
  }

  private @Nullable MessageOutcome refuseAtFullBacklog(
      MessageQueue queue, NewMessage message, boolean isBound) {
    String tenant = message.tenant();
    if (!TenantStorage.isLimited(queue, tenant)) {
      return null;
    }
    long max = queue.tenantSettings.backlogMax(tenant);
    long backlog = TenantStorage.backlog(queue, tenant);
    MessageOutcome full = null;
    if (backlog >= max) {
      full = new MessageOutcome.BacklogFull(max, BacklogPart.MESSAGES);
    } else if (isBound) {
      full = TenantStorage.checkDeadLetters(queue, tenant);
    }
    // The runs of schedules can exceed the limit, which must not block a deployment.
    return full == null
            || ((backlog <= max || message.publication() instanceof Publication.Schedule)
                && keyedMessages.isWaiting(queue, message.publication().uniqueKey(), tenant))
        ? null
        : full;
  }

  /** Whether a message leaves its idempotency key, if it has one. */
  private static boolean storesKey(NewMessage message, MessageOutcome outcome) {
    // A repeat of a skipped request must not create the job once the holder has ended. Follow-ups
    // are exempt: the producer of a duplicate would take the holder for its own batch.
    return !message.idempotencyKey().isEmpty()
        && (MessageOutcome.isStored(outcome)
            || (outcome instanceof MessageOutcome.Skipped
                && message.publication() instanceof Publication.Message));
  }

  /**
   * Counts the records for deduplication that a message of a bound API key leaves. The receipt of a
   * batch is counted in advance.
   *
   * @param page the retry key, if the message has started a page of it
   */
  private void countKeys(
      MessageQueue queue, NewMessage message, @Nullable RetryDeduplication page) {
    if (!TenantStorage.isLimited(queue, message.tenant())) {
      return;
    }
    TenantLimits limits = queue.flowFor(message.tenant()).limits;
    if (!message.idempotencyKey().isEmpty()) {
      limits.addDedupKey(idempotencyKeys.windowMicros(queue) / 1_000);
    }
    if (page != null) {
      limits.addDedupKey(page.lifetimeMillis(group.logTimeMicros()));
    }
    if (message.publication() instanceof Publication.FollowUp) {
      limits.addDedupKey(CloseBatch.RETRY_WINDOW_MILLIS);
    }
  }

  /** Stores an accepted message and returns its ID. An updated schedule keeps its existing ID. */
  MessageId put(MessageQueue queue, NewMessage message) {
    Flow flow = queue.flowFor(message.tenant());
    MessagePosition position = group.entry.nextPosition();
    Tracking tracking = message.tracking();
    MessageMetadata info =
        (tracking == null ? message : message.with(tracking))
            .metadata()
            .publishedAt(position, XxHash64.of(message.payload()));
    group.changes.putPayload(
        queue.sum, new PayloadRecord(queue.id, position, message.payload()), info.payloadHash());

    MessageId id = message.id();
    switch (message.publication()) {
      case Publication.Message options when tracking == null && options.isPlain() -> {
        flow.turns.setWeight(info.weight());
        waiting.put(flow, Place.PENDING, position, info);
      }
      case Publication.Message options -> keyedMessages.publish(flow, info, options);
      case Publication.FollowUp followUp -> keyedMessages.publish(flow, info, followUp);
      case Publication.Schedule schedule ->
          id = schedules.publish(flow, info, schedule, message.payload());
    }
    if (!message.idempotencyKey().isEmpty()) {
      idempotencyKeys.add(queue, message.idempotencyKey(), id, position);
    }
    group.report(ActivityListener.Event.PUBLISHED, flow, "");
    return id;
  }
}
