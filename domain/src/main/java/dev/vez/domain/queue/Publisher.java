package dev.vez.domain.queue;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome;
import dev.vez.domain.hash.XxHash64;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.queue.lifecycle.BatchMembers;
import dev.vez.domain.queue.lifecycle.Publications;
import dev.vez.domain.queue.lifecycle.Schedules;
import dev.vez.domain.queue.lifecycle.WaitingMessages;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.PayloadRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Accepts or rejects new messages. */
final class Publisher {

  private final GroupState group;
  private final WaitingMessages waiting;
  private final Publications publications;
  private final Schedules schedules;
  private final IdempotencyKeys idempotencyKeys;
  private final BatchMembers members;

  Publisher(
      GroupState group,
      WaitingMessages waiting,
      Publications publications,
      Schedules schedules,
      IdempotencyKeys idempotencyKeys,
      BatchMembers members) {
    this.group = group;
    this.waiting = waiting;
    this.publications = publications;
    this.schedules = schedules;
    this.idempotencyKeys = idempotencyKeys;
    this.members = members;
  }

  PublishMessages.Outcome publish(PublishMessages command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    RetryKey retry = command.retry();
    try (AcceptedPositions accepted =
        retry == null ? null : new AcceptedPositions(idempotencyKeys, queue, retry)) {
      return publish(queue, command, accepted);
    }
  }

  private PublishMessages.Outcome publish(
      MessageQueue queue, PublishMessages command, @Nullable AcceptedPositions accepted) {
    List<NewMessage> messages = command.messages();
    List<MessageOutcome> outcomes = null; // Only needed if a message is not accepted.
    for (int i = 0; i < messages.size(); i++) {
      // Checked first: a backlog may have filled or a batch closed since the first attempt.
      MessageId first = accepted == null ? null : accepted.find(i);
      MessageOutcome outcome =
          first == null
              ? decide(queue, messages.get(i), command)
              : new MessageOutcome.RetriedRequest(first);
      if (outcome instanceof MessageOutcome.Accepted) {
        put(queue, messages.get(i));
        if (accepted != null) {
          accepted.add(i, messages.get(i).id());
        }
      } else if (outcomes == null) {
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
    BatchRef batch = message.publication().batch();
    MessageOutcome refusal =
        batch == null || members.isOpen(batch)
            ? refuseAtFullBacklog(queue, message)
            : new MessageOutcome.BatchClosed();
    if (refusal == null
        && !group.fairLimits.allowsTenant(queue, message.tenant(), command.tenantBytesMax())) {
      refusal = new MessageOutcome.TooManyTenants();
    }
    if (!message.idempotencyKey().isEmpty()) {
      // A duplicate gets the ID of the first message, however full the backlog is.
      return idempotencyKeys.decide(queue, message, refusal);
    }
    return refusal == null ? MessageOutcome.Accepted.INSTANCE : refusal;
  }

  private @Nullable MessageOutcome refuseAtFullBacklog(MessageQueue queue, NewMessage message) {
    if (!queue.tenantSettings.limitsBacklogs()) {
      return null;
    }
    String tenant = message.tenant();
    long max = queue.tenantSettings.backlogMax(tenant);
    Flow flow = queue.flow(tenant);
    long backlog = flow == null ? 0 : flow.allPending() + flow.delayed() - flow.kinds().results();
    return backlog < max
            // The runs of schedules can exceed the limit, which must not block a deployment.
            || ((backlog == max || message.publication() instanceof Publication.Schedule)
                && publications.isWaiting(queue, message.publication().uniqueKey(), tenant))
        ? null
        : new MessageOutcome.BacklogFull(max);
  }

  /** Enqueues a message that was accepted. */
  void put(MessageQueue queue, NewMessage message) {
    Flow flow = queue.flowFor(message.tenant());
    MessagePosition position = group.entry.nextPosition();
    MessageMetadata info = message.metadata().publishedAt(position, XxHash64.of(message.payload()));
    group.changes.putPayload(
        queue.sum, new PayloadRecord(queue.id, position, message.payload()), info.payloadHash());

    switch (message.publication()) {
      case Publication.Message options when options.isPlain() -> {
        flow.turns.setWeight(info.weight());
        waiting.put(flow, Place.PENDING, position, info);
      }
      case Publication.Message options -> publications.publish(flow, info, options);
      case Publication.FollowUp followUp -> publications.publish(flow, info, followUp);
      case Publication.Schedule schedule -> schedules.publish(flow, info, schedule);
    }
    if (!message.idempotencyKey().isEmpty()) {
      idempotencyKeys.add(queue, message, position);
    }
    group.report(ActivityListener.Event.PUBLISHED, flow, "");
  }
}
