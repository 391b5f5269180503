package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.record.LeaseRecord;

/**
 * What happens when a lease expires (SQS: visibility timeout), that is, when log time reaches its
 * deadline before the consumer has settled the message.
 *
 * <p>At first, the consumer has a moment to extend the lease nevertheless: if the whole broker has
 * paused, extensions still wait in its sockets. Then the leader decides whether the attempt counts
 * as failed, or the message returns to its old position with no attempt counted.
 *
 * <p>The lease of a stopped or cancelled job skips these steps once its grace period is over.
 */
public final class LeaseExpiry {

  /** Time after the deadline in which a consumer can still extend its lease. */
  private static final long GRACE_MICROS = 500_000;

  private final GroupState group;
  private final LeaseRegistry leases;
  private final FailedDeliveries failedDeliveries;

  public LeaseExpiry(GroupState group, LeaseRegistry leases, FailedDeliveries failedDeliveries) {
    this.group = group;
    this.leases = leases;
    this.failedDeliveries = failedDeliveries;
  }

  /**
   * Expires leases whose deadline has passed, the earliest first, up to the entry's limit.
   *
   * @return whether more leases are due to expire
   */
  public boolean expire() {
    int left = group.settings().expiriesPerEntryMax();
    Lease due = leases.firstOverdue();
    while (due != null && left > 0) {
      if (due.mustEnd()) {
        failedDeliveries.stopped(due, FailedAttempt.Kind.EXPIRED);
      } else if (due.isActive()) {
        leases.await(due, LeaseRecord.State.EXPIRED, group.logTimeMicros() + GRACE_MICROS);
      } else {
        failedDeliveries.overdue(due);
      }
      left--;
      due = leases.firstOverdue();
    }
    return due != null;
  }
}
