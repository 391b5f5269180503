package dev.vez.simulation.audit;

import dev.vez.domain.id.LeaseId;
import dev.vez.simulation.audit.Event.Delivered;

/** One lease, from its delivery on. */
final class LeaseStory {

  final LeaseId id;

  /** Term of the entry that started the lease. */
  final long term;

  /** Log time at which it began, or 0 if unknown. */
  final long beginMicros;

  final int attempts;

  /** Name of the queue. */
  final String queue;

  /** Event number of the delivery. */
  final long seenAt;

  /** Earliest log time of the next lease in this queue, according to the verdict. */
  long retryMicros;

  /** Whether the verdict has made the message a dead letter. */
  boolean isDeadLetter;

  /** Log time before which the lease has certainly not expired. */
  long deadlineMicros;

  /** Whether the transport processed the delivery while the subscription was open. */
  boolean sent;

  /** Whether the subscription ended before that, so that the message may have returned at once. */
  boolean returned;

  boolean nacked;

  /**
   * Whether the nack does not count as an attempt, because it snoozes, declines or pauses a limit.
   */
  boolean isExcused;

  /** Nacks for this lease that may still take effect, or may have done so. */
  int openNacks;

  LeaseStory(
      LeaseId id, long term, Delivered event, long seenAt, long beginMicros, long deadlineMicros) {
    this.queue = event.queue();
    this.seenAt = seenAt;
    this.id = id;
    this.term = term;
    this.beginMicros = beginMicros;
    this.attempts = event.attempts();
    this.deadlineMicros = deadlineMicros;
  }

  /** Whether the lease may have ended before its deadline. */
  boolean mayBeEnded() {
    return nacked || openNacks > 0 || returned;
  }
}
