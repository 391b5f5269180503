package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.Sweep;

/**
 * Keeps two jobs with the same unique key from running at the same time. A job whose turn comes
 * while an older one still has its lease is set aside, and returns to its position when that lease
 * ends. Only a lane that keeps its order waits with it.
 */
public final class KeyLocks {

  /** A blocked job tries again after this time, and is then removed if it has expired. */
  private static final long RECHECK_MICROS = 60_000_000;

  private final GroupState group;
  private final Backlog backlog;
  private final Lanes lanes;
  private final WaitingMessages waiting;
  private final JobIndex jobs;
  private final LeaseRegistry leases;

  public KeyLocks(
      GroupState group,
      Backlog backlog,
      Lanes lanes,
      WaitingMessages waiting,
      JobIndex jobs,
      LeaseRegistry leases) {
    this.group = group;
    this.backlog = backlog;
    this.lanes = lanes;
    this.waiting = waiting;
    this.jobs = jobs;
    this.leases = leases;
  }

  /**
   * Takes the first message out of a flow if a running job has its key. This costs the flow as much
   * as a delivery.
   *
   * @return whether the message has left the flow
   */
  public boolean holdBackFirst(Flow flow) {
    CachedMessage first = backlog.peekFirst(flow);
    if (flow.queue.leaseWithKey(first.traits().uniqueKey()) == null) {
      return false;
    }
    long untilMicros = group.logTimeMicros() + RECHECK_MICROS;
    MessageMetadata message = first.toRecord(flow).message();
    if (message.lane().isActive() && flow.queue.keepsOrder(message)) {
      long expiresMicros = message.traits().expiresMicros();
      lanes.pauseForRetry(
          flow, message, expiresMicros == 0 ? untilMicros : Math.min(untilMicros, expiresMicros));
      return lanes.holdBackFirst(flow);
    }
    waiting.setAsideFirst(flow, new Place.Delayed(untilMicros, RowKind.BLOCKED));
    Sweep purge = flow.queue.sweeps.purgeOf(flow, message.lane().name(), first.pendingSince());
    if (purge != null) {
      // It may already have passed the delayed rows.
      flow.queue.setSweep(purge.continuedWith(MessageState.DELAYED));
    }
    return true;
  }

  /** Unblocks the jobs whose unique keys the current entry has unlocked. */
  public void unblock() {
    for (var key = leases.pollUnlockedKey(); key != null; key = leases.pollUnlockedKey()) {
      MessageQueue queue = group.queue(key.queue());
      JobIndex.Job job = queue == null ? null : jobs.newest(queue, key.uniqueKey());
      if (queue == null || job == null) {
        continue;
      }
      if (job.kind() == RowKind.BLOCKED) {
        WaitingMessage row = waiting.find(queue, job);
        waiting.remove(row);
        waiting.makePending(row, row.message());
      } else if (job.record().place() instanceof Place.InLane) {
        WaitingMessage row = waiting.find(queue, job);
        lanes.endRetryPause(row.flow(), row.message());
      }
    }
  }
}
