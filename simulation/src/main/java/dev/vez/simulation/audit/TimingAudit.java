package dev.vez.simulation.audit;

import dev.vez.domain.message.Publication;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks messages that have a delay, an expiry or a key, as far as their producers can know what
 * must happen to them.
 */
final class TimingAudit {

  private record QueueKey(String queue, String uniqueKey) {}

  /** A publish or cancellation of a key that has ended the earlier messages, or may have. */
  private static final class Change {
    final long call;
    final long calledAt;

    /** Event number of the answer, the greatest number while it is open or unknown. */
    long overAt = Long.MAX_VALUE;

    /** Index of the last log entry at the answer. */
    long lastIndex = Long.MAX_VALUE;

    Change(long call, long calledAt) {
      this.call = call;
      this.calledAt = calledAt;
    }
  }

  private final QueueStories queues;
  private final Findings findings;
  private final Map<QueueKey, List<Change>> changes = new HashMap<>();

  TimingAudit(QueueStories queues, Findings findings) {
    this.queues = queues;
    this.findings = findings;
  }

  /** A call starts that publishes or cancels a key. */
  void called(Event.Called call, String key, long at) {
    if (!key.isEmpty()) {
      of(call.queue(), key).add(new Change(call.call(), at));
    }
  }

  /**
   * The call was answered, or will have no answer.
   *
   * @param lastIndex index of the last entry in the log
   */
  void over(Event.Called call, String key, AuditedAnswer answer, long at, long lastIndex) {
    if (answer.isFailure()) {
      of(call.queue(), key).removeIf(each -> each.call == call.call());
    } else if (answer == AuditedAnswer.ACCEPTED) {
      for (Change each : of(call.queue(), key)) {
        if (each.call == call.call()) {
          each.overAt = at;
          each.lastIndex = lastIndex;
        }
      }
    }
  }

  /** A message was delivered under a new lease. */
  void delivered(MessageStory message, LeaseStory lease) {
    Publication.Message publication = message.call.publication();
    if (publication.isPlain() || !lease.queue.equals(message.call.queue())) {
      return;
    }
    long delayMicros = TimeUnit.MILLISECONDS.toMicros(publication.delayMillis());
    if (publication.maxDelayMillis() == 0
        && lease.beginMicros < message.calledMicros + delayMicros) {
      findings.breach(
          Invariant.DELAY_KEPT,
          "%s was leased as %s, %d us before the end of its delay"
              .formatted(
                  message, lease.id, message.calledMicros + delayMicros - lease.beginMicros));
    }
    // A dead letter loses its expiry, and cannot be replaced or cancelled until its redrive.
    if (message.answer != AuditedAnswer.ACCEPTED
        || queues.mayBeRedriven(message, message.calledAt)) {
      return;
    }
    long expiresMicros =
        message.answeredMicros
            + delayMicros
            + TimeUnit.MILLISECONDS.toMicros(publication.ttlMillis());
    if (publication.ttlMillis() > 0 && lease.beginMicros >= expiresMicros) {
      findings.breach(
          Invariant.EXPIRED_NOT_DELIVERED,
          "%s was leased as %s, %d us after its time to live had ended"
              .formatted(message, lease.id, lease.beginMicros - expiresMicros));
    }
    for (Change each : of(message.call.queue(), publication.uniqueKey())) {
      if (each.calledAt > message.answeredAt && lease.id.index() > each.lastIndex) {
        findings.breach(
            Invariant.KEY_OF_NEWEST,
            "%s was replaced or cancelled by call %d, and then leased as %s"
                .formatted(message, each.call, lease.id));
      }
    }
  }

  /** Whether a message may have expired, or may have been replaced or cancelled. */
  boolean mayHaveEnded(MessageStory message) {
    return message.call.publication().ttlMillis() > 0
        || of(message.call.queue(), message.call.publication().uniqueKey()).stream()
            .anyMatch(each -> each.call != message.call.call() && each.overAt > message.calledAt);
  }

  private List<Change> of(String queue, String key) {
    return changes.computeIfAbsent(new QueueKey(queue, key), _ -> new ArrayList<>());
  }
}
