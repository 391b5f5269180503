package dev.vez.domain.queue.state;

/**
 * Counts the messages that wait for the verdict of a script. The more there are, the less often the
 * leader is asked again about each of them: every question writes its lease.
 */
public final class PendingVerdicts {

  /**
   * Minimum time until the leader is asked again, for example because it has changed. Longer than a
   * script usually waits for its turn.
   */
  private static final long ASK_AGAIN_MICROS_MIN = 5_000_000;

  private static final long MICROS_PER_MESSAGE = 1_000;

  private final GroupState group;
  private long count;

  PendingVerdicts(GroupState group) {
    this.group = group;
  }

  /** Changes the number of messages of a queue that wait for a verdict. */
  void add(MessageQueue queue, int change) {
    count += change;
    queue.pendingVerdicts += change;
  }

  /** Stops counting the leases of a deleted queue. */
  void forget(MessageQueue queue) {
    count -= queue.pendingVerdicts;
  }

  /**
   * Returns the log time at which the leader is asked again about a message of this queue. Queues
   * with few such messages do not wait for those of others.
   */
  public long askAgainMicros(MessageQueue queue) {
    long messages = Math.min(count, queue.pendingVerdicts * group.queues.size());
    return group.logTimeMicros + Math.max(ASK_AGAIN_MICROS_MIN, messages * MICROS_PER_MESSAGE);
  }
}
