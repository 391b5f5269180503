package dev.vez.simulation.audit;

import dev.vez.domain.message.Publication;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Checks messages that have a delay, an expiry or a name, as far as their producers can know what
 * must happen to them.
 */
final class TimingAudit {

  private record NameOf(String queue, String name) {}

  /** A publish or cancellation of a name that has ended the earlier messages, or may have. */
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
  private final Map<NameOf, List<Change>> changes = new HashMap<>();

  TimingAudit(QueueStories queues, Findings findings) {
    this.queues = queues;
    this.findings = findings;
  }

  /** A call starts that publishes or cancels a name. */
  void called(Event.Called call, String name, long at) {
    if (!name.isEmpty()) {
      of(call.queue(), name).add(new Change(call.call(), at));
    }
  }

  /**
   * The call was answered, or will have no answer.
   *
   * @param lastIndex index of the last entry in the log
   */
  void over(Event.Called call, String name, AuditedAnswer answer, long at, long lastIndex) {
    if (answer.isFailure()) {
      of(call.queue(), name).removeIf(each -> each.call == call.call());
    } else if (answer == AuditedAnswer.ACCEPTED) {
      for (Change each : of(call.queue(), name)) {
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
    // Dead letters have neither an expiry nor a name, even after a redrive.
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
            Invariant.NAME_OF_NEWEST,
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

  private List<Change> of(String queue, String name) {
    return changes.computeIfAbsent(new NameOf(queue, name), _ -> new ArrayList<>());
  }
}
