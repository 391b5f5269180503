package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SharedLimitsSetting;
import dev.vez.domain.effect.DeadLetterQueueMissing;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.SweepTask;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Moves messages to the dead-letter queue of their queue, together with their failure history, and
 * back. Payloads move too, because they are stored under the ID of the queue. The number of bytes
 * that one entry moves is limited.
 */
public final class DeadLetters {

  /** Maximum number of bytes that a part of an entry moves. The last message may exceed it. */
  static final long BYTES_PER_ENTRY_MAX = 8 << 20;

  /** Bytes that are counted for a message in addition to its payload. */
  private static final long BYTES_PER_MESSAGE = 512;

  private final GroupState group;
  private final WaitingMessages waiting;

  private final EndedMessages ended;
  private final UniqueKeyClaims claims;
  private final JobIndex jobs;

  /** Number of dead letters in this entry whose queue has no dead-letter queue, by queue. */
  private final TreeMap<QueueId, Integer> missing = new TreeMap<>();

  private long bytes;

  public DeadLetters(
      GroupState group,
      WaitingMessages waiting,
      EndedMessages ended,
      UniqueKeyClaims claims,
      JobIndex jobs) {
    this.group = group;
    this.waiting = waiting;

    this.ended = ended;
    this.claims = claims;
    this.jobs = jobs;
  }

  /** Starts a new entry, or another part of it with a limit of its own. */
  public void resetLimit() {
    bytes = 0;
  }

  /** Whether the entry may move another message. */
  public boolean hasRoom() {
    return bytes < BYTES_PER_ENTRY_MAX;
  }

  /** Returns the failed attempts of a message. */
  FailureHistory historyOf(MessageQueue queue, MessageMetadata message) {
    return message.failuresHash() == 0
        ? FailureHistory.NONE
        : group
            .reader
            .readFailures(queue.id, message.published())
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "Failure history not found in queue "
                            + queue.id
                            + " at "
                            + message.published()));
  }

  /**
   * Moves a message that has no place and no lease any more to a dead-letter queue.
   *
   * @param stored the message as it was when its stored failure history was written
   * @param history the new failure history
   */
  void add(
      Flow flow,
      MessageQueue target,
      MessageMetadata stored,
      MessageMetadata message,
      FailureHistory history) {
    releaseKey(flow, message, history);
    ended.end(flow, stored, Ending.DEAD_LETTERED);
    group.changes.addFailures(
        target.sum,
        new FailureHistoryRecord(target.id, message.published(), history),
        message.failuresHash());
    long ttlMicros = target.settings().number(Setting.TTL) * 1_000;
    MessageTraits traits =
        message
            .traits()
            .asDeadLetter(
                sourceOf(flow.queue, target),
                ttlMicros == 0 ? 0 : group.logTimeMicros() + ttlMicros);
    copy(flow, target, moved(message, traits).inLaneAt(MessagePosition.NONE));
  }

  private String sourceOf(MessageQueue queue, MessageQueue target) {
    return queue.owns(target) ? "" : group.queueNames.nameOf(queue.id);
  }

  /** Leaves the move to a later entry, because this one has no room. */
  void addLater(
      Flow flow, MessagePosition position, MessageMetadata message, FailureHistory history) {
    releaseKey(flow, message, history);
    ended.leaveBatch(message);
    Place place = new Place.Delayed(group.logTimeMicros(), RowKind.DEAD_LETTER);
    waiting.put(flow, place, position, moved(message, message.traits().asDeadLetter("", 0)));
  }

  /**
   * Releases the unique key of a dead letter. If its outcome is kept, that includes the last error.
   */
  private void releaseKey(Flow flow, MessageMetadata message, FailureHistory history) {
    byte[] error = history.attempts().getLast().error().getBytes(StandardCharsets.UTF_8);
    ended.release(flow, message, Ending.DEAD_LETTERED, Bytes.wrap(error));
  }

  /**
   * Returns the queue to which a redrive moves a dead letter, or null if the message must stay. A
   * queue that requires tenants takes a message without one only if the message has failed there.
   */
  public @Nullable MessageQueue destinationOf(MessageView letter, SweepTask.Redrive redrive) {
    String source = redrive.isForAll() ? "" : letter.message().traits().source();
    MessageQueue destination =
        source.isEmpty() ? group.queue(redrive.parent()) : group.queueNamed(source);
    boolean isRefused =
        destination != null
            && destination.settings().flag(Setting.REQUIRE_TENANT)
            && letter.tenant().equals(NewMessage.DEFAULT_TENANT)
            && (redrive.isForAll() || letter.message().attempts() == 0);
    return isRefused ? null : destination;
  }

  /** Returns the claim that keeps a dead letter from returning to a queue, or null. */
  public @Nullable UniqueKeyClaim rivalOf(MessageMetadata letter, MessageQueue parent) {
    MessageTraits.Released had = letter.traits().released();
    return had == null ? null : claims.find(parent, had.uniqueKey());
  }

  /**
   * Moves a dead letter that has no {@linkplain #rivalOf rival} back to its queue, with no
   * attempts, and in place of its kept outcome. The message also gets the shared limits that the
   * queue has begun to require since the message was published.
   */
  public void redrive(WaitingMessage letter, MessageQueue parent) {
    waiting.end(letter, Ending.REDRIVEN);
    MessageTraits traits = letter.message().traits().asRedriven(group.logTimeMicros());
    MessageMetadata message = moved(letter.message(), traits).withoutAttempts();
    JobIndex.Job outcome = traits.tracking() == null ? null : jobs.find(parent, message.id());
    if (outcome != null) {
      waiting.end(waiting.find(parent, outcome), Ending.FORGOTTEN);
    }
    // A waiting job that has lost its claim stays until its turn, because a sweep may have read it.
    Lease running = parent.leaseWithKey(traits.uniqueKey());
    if (running != null) {
      running.supersede();
    }
    jobs.add(parent, message);
    SharedLimitsSetting required = SharedLimitsSetting.of(parent.settings());
    if (!required.entries().isEmpty()) {
      SortedMap<String, Integer> limits =
          required.addTo(letter.flow().tenant, message.sharedLimits(), message.amounts());
      message =
          message.withWeightAndLimits(
              message.weight(), List.copyOf(limits.keySet()), List.copyOf(limits.values()));
    }
    copy(letter.flow(), parent, message.inLaneAt(message.published())); // It joins its lane again.
  }

  private static MessageMetadata moved(MessageMetadata message, MessageTraits traits) {
    return message.with(traits, message.publishedAtMillis()).with(Setbacks.NONE);
  }

  /**
   * Appends a message of an earlier entry to the flow of its tenant in another queue. It keeps its
   * publish position. Its weight is used only if the flow there is new.
   */
  private void copy(Flow from, MessageQueue to, MessageMetadata message) {
    QueueId queue = from.queue.id;
    Bytes payload =
        group
            .reader
            .readPayload(queue, message.published())
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "Payload not found in queue " + queue + " at " + message.published()));
    bytes += BYTES_PER_MESSAGE + payload.size();
    group.changes.putPayload(
        to.sum, new PayloadRecord(to.id, message.published(), payload), message.payloadHash());
    Flow flow = to.flowFor(from.tenant);
    if (flow.isGone()) {
      flow.turns.setWeight(message.weight());
    }
    waiting.put(flow, Place.PENDING, group.entry.nextPosition(), message);
  }

  /** Counts a message that is retried because its queue has no dead-letter queue. */
  void countMissingQueue(MessageQueue queue) {
    missing.merge(queue.id, 1, Integer::sum);
  }

  /** Reports the dead letters of this entry that had no dead-letter queue. */
  public void report() {
    missing.forEach((queue, count) -> group.entry.effect(new DeadLetterQueueMissing(queue, count)));
    missing.clear();
  }
}
