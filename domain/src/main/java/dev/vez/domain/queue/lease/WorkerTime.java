package dev.vez.domain.queue.lease;

import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.FlowRing;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.LeaseDeadlines;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.TenantSettingsRecord;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.TreeSet;

/**
 * Charges worker time, for queues that are fair by time.
 *
 * <p>Surplus round robin (Adiseshu, Parulkar and Varghese, "A Reliable and Scalable Striping
 * Protocol", 1996): a flow may deliver while its balance is positive, and a debt costs it as many
 * rounds as it takes the other flows to use the same time. The worker time of a message is only
 * known at its end. So a flow pays the mean of its recent messages in advance, pays again while the
 * message takes longer, and gets the difference back at the end.
 */
public final class WorkerTime {

  /** A lease is not charged again before this time. Most messages are finished by then. */
  private static final long FIRST_RECHARGE_MICROS = 10_000;

  private final GroupState group;
  private final LeaseDeadlines charges = LeaseDeadlines.ofCharges();

  /** Queues whose current round this entry has changed. */
  private final SequencedSet<MessageQueue> changed = new LinkedHashSet<>();

  /** Queues that are fair by messages again and still have flows in later rounds. */
  private final TreeSet<QueueId> merging = new TreeSet<>();

  public WorkerTime(GroupState group) {
    this.group = group;
  }

  /** Follows the setting {@code fair_by} of a queue. Takes O(1), however many flows it has. */
  public void applySetting(MessageQueue queue) {
    boolean isByTime = queue.tenantSettings.isFairByTime();
    FlowRing ring = queue.ring;

    if (isByTime == ring.isByTime()) {
      return;
    }
    if (isByTime) {
      ring.setRounds(
          true, new TenantSettingsRecord.Rounds(Math.max(ring.round(), 1), group.entry.index()));
      merging.remove(queue.id);
    } else {
      ring.setRounds(false, new TenantSettingsRecord.Rounds(ring.round(), 0));
      merging.add(queue.id);

      charges.forget(queue);
    }
    changed.add(queue);
  }

  /**
   * Moves flows from later rounds to the ring of queues that are fair by messages again, up to the
   * entry's limit.
   *
   * @return whether flows are left to move
   */
  public boolean mergeRounds() {
    int left = merging.isEmpty() ? 0 : group.settings().movesPerEntryMax();
    while (left > 0 && !merging.isEmpty()) {
      MessageQueue queue = group.queue(merging.first());
      Flow flow = queue == null ? null : queue.ring.firstOfLaterRounds();
      if (queue == null || flow == null) {
        merging.pollFirst();
      } else {
        flow.rejoin();
        left--;
      }
    }
    return !merging.isEmpty();
  }

  /** Starts the next round of a queue if its current one is over. */
  public void startNextRound(MessageQueue queue) {
    if (queue.ring.startNextRound()) {
      changed.add(queue);
    }
  }

  /** Notes what a new lease costs. */
  void start(Lease lease) {
    if (lease.flow.queue.ring.isByTime()) {
      lease.setChargedMicros(lease.flow.turns.cost());
      schedule(lease);
    }
  }

  /**
   * Charges leases again that have used up what was charged for them, up to the entry's limit: as
   * much again as so far. So a slow message is charged while it runs, in few steps.
   *
   * @return whether more leases are due
   */
  public boolean chargeRunning() {
    int left = group.settings().expiriesPerEntryMax();
    Lease due = charges.firstDue(group.logTimeMicros());
    while (due != null && left > 0) {
      charges.set(due, Long.MAX_VALUE);
      if (isCharged(due)) {
        long soFar = duration(due);
        long total = Math.min(2 * soFar, due.deadlineMicros() - due.startMicros());
        due.flow.turns.charge(total - due.chargedMicros());
        due.setChargedMicros(total);
        due.write();
        schedule(due);
      }
      left--;
      due = charges.firstDue(group.logTimeMicros());
    }
    return due != null;
  }

  /**
   * Charges an active lease for its whole duration, because its deadline has passed or its consumer
   * is gone.
   */
  void stop(Lease lease) {
    if (lease.isActive() && isCharged(lease)) {
      long duration = duration(lease);
      lease.flow.turns.charge(duration - lease.chargedMicros());
      lease.setChargedMicros(duration);
    }
  }

  /**
   * Corrects the charges for a lease that ends.
   *
   * @param workedMicros how long the consumer has worked, which counts up to the duration of the
   *     lease; 0 if the message was unused
   */
  void end(Lease lease, long workedMicros) {
    charges.set(lease, Long.MAX_VALUE);
    if (isCharged(lease)) {
      long worked = Math.min(workedMicros, duration(lease));
      lease.flow.turns.charge(worked - lease.chargedMicros());
      if (workedMicros != 0) {
        lease.flow.turns.recordWorkerTime(worked);
      }
    }
  }

  /** Restores the rounds of a queue. */
  public void restore(MessageQueue queue, TenantSettingsRecord record) {
    if (record.tenant().equals(TenantSettings.EACH_TENANT)) {
      queue.ring.setRounds(record.settings().isFairByTime(), record.rounds());
      if (!queue.ring.isByTime() && queue.ring.round() != 0) {
        merging.add(queue.id);
      }
    }
  }

  /** Removes a deleted queue. */
  public void forget(MessageQueue queue) {
    charges.forget(queue);
    merging.remove(queue.id);
    changed.remove(queue);
  }

  /** Writes the rounds that the entry has changed. */
  public void flush() {
    changed.forEach(queue -> queue.tenantSettings.write());
    changed.clear();
  }

  /** Whether the worker time of a lease is charged. Leases from before the setting are not. */
  private static boolean isCharged(Lease lease) {
    FlowRing ring = lease.flow.queue.ring;
    return ring.isByTime() && lease.id.index() >= ring.sinceIndex();
  }

  /** Sets when a lease is charged next, if ever. */
  void schedule(Lease lease) {
    boolean isDue =
        lease.isActive()
            && isCharged(lease)
            && lease.chargedMicros() < lease.deadlineMicros() - lease.startMicros();
    charges.set(
        lease,
        isDue
            ? lease.startMicros() + Math.max(FIRST_RECHARGE_MICROS, lease.chargedMicros())
            : Long.MAX_VALUE);
  }

  /** Returns how long a lease has lasted, up to its deadline. */
  private long duration(Lease lease) {
    return lease.isActive()
        ? Math.min(group.logTimeMicros(), lease.deadlineMicros()) - lease.startMicros()
        : lease.chargedMicros();
  }
}
