package dev.vez.domain.queue.lease;

import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.JobStopped;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.backlog.Backlog;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.limit.Throttler;
import dev.vez.domain.queue.state.AttachedConsumer;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.LeaseDeadlines;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Creates and ends leases. Every lease ends here, whatever the reason. */
public final class LeaseRegistry {

  private final GroupState group;
  private final Backlog backlog;
  private final Lanes lanes;
  private final Throttler throttler;
  private final WorkerTime workerTime;
  private final BiFunction<MessageQueue, MessageMetadata, Bytes> progress;
  private final LeaseDeadlines deadlines = LeaseDeadlines.ofExpiry();

  /** The unique keys of the replaced and cancelled jobs whose leases the entry has ended. */
  private final SequencedSet<RecordKey.OfUniqueKey> unlockedKeys = new LinkedHashSet<>();

  /**
   * @param progress returns the last progress of a message
   */
  public LeaseRegistry(
      GroupState group,
      Backlog backlog,
      Lanes lanes,
      Throttler throttler,
      WorkerTime workerTime,
      BiFunction<MessageQueue, MessageMetadata, Bytes> progress) {
    this.progress = progress;
    this.group = group;
    this.backlog = backlog;
    this.lanes = lanes;
    this.throttler = throttler;
    this.workerTime = workerTime;
  }

  /**
   * Leases the first pending message of a flow to the consumer whose turn it is. The queue must be
   * able to deliver.
   *
   * @param update returns the message as it is to be delivered
   */
  public void deliverFirst(
      Flow flow, BiFunction<MessageQueue, MessageMetadata, MessageMetadata> update) {
    MessageQueue queue = flow.queue;
    AttachedConsumer consumer = queue.nextConsumer();
    MessageRecord record = backlog.takeFirst(flow);
    flow.addLease();
    Lease lease =
        new Lease(
            group.entry.nextLeaseId(),
            flow,
            record.message().lane().isActive()
                ? record.message().lane().position()
                : record.position(),
            update.apply(queue, record.message()),
            consumer.id,
            group.logTimeMicros() + queue.settings().number(Setting.VISIBILITY_TIMEOUT) * 1_000);

    workerTime.start(lease);
    group.report(ActivityListener.Event.STARTED, flow, "");
    lease.write();
    add(lease);
    group.entry.effect(
        new Deliver(
            queue.id,
            consumer.id,
            consumer.deliver(lease),
            lease.id,
            flow.tenant,
            lease.message(),
            lease.deadlineMicros(),
            queue.ring.isByTime(),
            queue.areUsedUp(lease.message().nextAttempt()) && queue.deadLetterQueue() != null,
            queue.maxAttempts(),
            queue.settings(),
            progress.apply(queue, lease.message())));
    lanes.delivered(lease);
    flow.restIfEmpty();
  }

  public void restore(Flow flow, LeaseRecord record) {
    Lease lease = new Lease(flow, record, group.changes.hashOf(record));
    add(lease);
    throttler.restoreSlots(lease);
    workerTime.schedule(lease);
    AttachedConsumer holder = flow.queue.consumer(lease.consumer);
    if (holder != null) {
      holder.hold(lease);
    }
  }

  private void add(Lease lease) {
    lease.register();
    deadlines.add(lease);
  }

  /**
   * Changes the state of a lease whose consumer may no longer be working on the message.
   *
   * @param state any other than {@link LeaseRecord.State#ACTIVE}
   * @param deadlineMicros log time at which something else happens, depending on the state
   */
  public void await(Lease lease, LeaseRecord.State state, long deadlineMicros) {
    workerTime.stop(lease);
    change(lease, state, deadlineMicros);
  }

  /**
   * Changes the deadline of a lease whose attempt has not failed.
   *
   * @param isExact whether the new deadline may be earlier. Otherwise, a later one remains.
   */
  public void extend(Lease lease, long deadlineMicros, boolean isExact) {
    if (isExact || !lease.isActive() || deadlineMicros > lease.deadlineMicros()) {
      change(lease, LeaseRecord.State.ACTIVE, deadlineMicros);
    }
  }

  /**
   * Tells the job of a lease to stop, and limits the lease to the grace period. A second stop does
   * not prolong that period.
   *
   * @param isCancelled whether the message is dropped unless the worker acks it
   */
  public void stop(Lease lease, boolean isCancelled) {
    if (lease.stop(isCancelled)) {
      group.entry.effect(
          new JobStopped(lease.consumer, new LeasedMessage(lease.message().id(), lease.id)));
    }
    change(lease, lease.state(), lease.deadlineMicros());
  }

  /** Every deadline changes here, so none can exceed the grace period of a stopped job. */
  private void change(Lease lease, LeaseRecord.State state, long deadlineMicros) {
    lease.setState(state);
    deadlines.set(lease, Math.min(deadlineMicros, lease.adoptCancellation()));
    workerTime.schedule(lease);
    lease.write();
  }

  /** Ends a lease, and charges the worker time that its consumer reports, or else its duration. */
  public void end(Lease lease, WorkReport report) {
    long millis = report.workedMillis();
    remove(
        lease,
        millis == WorkReport.UNKNOWN
            ? Long.MAX_VALUE
            : Math.max(1, Math.min(millis, Integer.MAX_VALUE) * 1_000));
  }

  /** Ends a lease that has cost no worker time. */
  public void endUnused(Lease lease) {
    remove(lease, 0);
  }

  private void remove(Lease lease, long workedMicros) {
    lease.end();
    String uniqueKey = lease.message().traits().uniqueKey();
    if (!uniqueKey.isEmpty() && lease.isLast()) {
      unlockedKeys.add(new RecordKey.OfUniqueKey(lease.flow.queue.id, uniqueKey));
    }
    deadlines.remove(lease);

    workerTime.end(lease, workedMicros);
    throttler.release(lease);
    lanes.release(lease);
    lease.flow.removeLease();
  }

  /** Takes the key of a replaced or cancelled job whose lease the entry has ended, or null. */
  public RecordKey.@Nullable OfUniqueKey pollUnlockedKey() {
    return unlockedKeys.isEmpty() ? null : unlockedKeys.removeFirst();
  }

  /** Returns the lease whose deadline has passed first, or null if none has. */
  public @Nullable Lease firstOverdue() {
    return deadlines.firstDue(group.logTimeMicros());
  }

  /**
   * Returns a log time at or before the first deadline, {@link Long#MAX_VALUE} if there is none.
   */
  public long nextMicros() {
    return deadlines.nextMicros();
  }

  /** Removes a deleted queue. */
  public void forget(MessageQueue queue) {
    deadlines.forget(queue);
  }
}
