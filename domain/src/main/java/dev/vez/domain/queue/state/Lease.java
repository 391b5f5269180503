package dev.vez.domain.queue.state;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.Sweep;
import java.util.Comparator;

/**
 * A lease in memory. It refers to the flow and position of its message, so that settling it needs
 * no search.
 */
public final class Lease {

  /** Bytes of shared limits and unique key that cost one more quota unit. */
  private static final int KEY_BYTES_PER_UNIT = 512;

  /** Approximate heap size of a shared limit without its characters. */
  private static final int KEY_OVERHEAD_BYTES = 56;

  /** Orders leases by deadline, then by ID. */
  static final Comparator<Lease> BY_DEADLINE =
      Comparator.<Lease>comparingLong(lease -> lease.deadlineMicros)
          .thenComparing(lease -> lease.id);

  /** Orders leases by their next charge, then by ID. */
  static final Comparator<Lease> BY_NEXT_CHARGE =
      Comparator.<Lease>comparingLong(lease -> lease.nextChargeMicros)
          .thenComparing(lease -> lease.id);

  public final LeaseId id;
  public final Flow flow;
  public final MessagePosition position;
  public final ConsumerId consumer;

  private MessageMetadata message;

  /**
   * Quota units charged for this lease. Its shared limits and unique key stay in memory, so long
   * ones cost extra units.
   */
  final int units;

  long deadlineMicros;
  private LeaseRecord.State state = LeaseRecord.State.ACTIVE;

  /** The lease's start in log time. */
  private long startMicros;

  /** Worker time charged to the flow for this lease so far. */
  private long chargedMicros;

  /** Log time at which its flow is charged again, {@link Long#MAX_VALUE} for never. */
  long nextChargeMicros = Long.MAX_VALUE;

  /** Hash of its record in the store. */
  private Digest written = Digest.ZERO;

  private LeaseRecord.Fate fate = LeaseRecord.Fate.KEPT;
  private long stopMicros = LeaseRecord.NOT_STOPPED;
  private boolean isClaimed;

  /** Whether the lease has ended. The list of its consumer may still contain it. */
  boolean ended;

  public Lease(
      LeaseId id,
      Flow flow,
      MessagePosition position,
      MessageMetadata message,
      ConsumerId consumer,
      long deadlineMicros) {
    this.id = id;
    this.flow = flow;
    this.position = position;
    this.message = message;
    this.consumer = consumer;
    int keyBytes = message.traits().bytes() + message.lane().bytes();
    for (String name : message.sharedLimits()) {
      keyBytes += KEY_OVERHEAD_BYTES + 2 * name.length();
    }
    this.units = 1 + keyBytes / KEY_BYTES_PER_UNIT;
    this.deadlineMicros = deadlineMicros;
    startMicros = flow.queue.group.logTimeMicros;
  }

  public Lease(Flow flow, LeaseRecord record, Digest written) {
    this(
        record.id(),
        flow,
        record.position(),
        record.message(),
        record.consumer(),
        record.deadlineMicros());
    setState(record.state());
    startMicros = record.startMicros();
    chargedMicros = record.chargedMicros();
    fate = record.fate();
    stopMicros = record.stopMicros();
    isClaimed = record.isClaimed();
    this.written = written;
  }

  public MessageMetadata message() {
    return message;
  }

  public LeaseRecord.State state() {
    return state;
  }

  public void setState(LeaseRecord.State next) {
    countVerdict(-1);
    state = next;
    countVerdict(1);
  }

  /** Returns the log time at which the lease expires or, if inactive, is next checked. */
  public long deadlineMicros() {
    return deadlineMicros;
  }

  /** Returns the lease's start in log time. */
  public long startMicros() {
    return startMicros;
  }

  public long chargedMicros() {
    return chargedMicros;
  }

  public void setChargedMicros(long micros) {
    chargedMicros = micros;
  }

  /** Whether its consumer is assumed to work on the message. */
  public boolean isActive() {
    return state == LeaseRecord.State.ACTIVE;
  }

  /**
   * Whether the message was replaced or cancelled, so that it does not return to the queue however
   * the lease ends.
   */
  public boolean isLast() {
    return fate() != LeaseRecord.Fate.KEPT;
  }

  /** Returns its fate, including a cancellation of its tenant that has not reached it yet. */
  public LeaseRecord.Fate fate() {
    return flow.queue.sweeps.cancellationOf(flow, position) == null
        ? fate
        : LeaseRecord.Fate.CANCELLED;
  }

  /** Whether its job was stopped or cancelled, so that the worker should end it. */
  public boolean isStopped() {
    return stopMicros() != LeaseRecord.NOT_STOPPED;
  }

  /** Whether its job was stopped or cancelled, and has used up its grace period. */
  public boolean mustEnd() {
    return stopMicros() <= flow.queue.group.logTimeMicros;
  }

  private long stopMicros() {
    Sweep cancellation = flow.queue.sweeps.cancellationOf(flow, position);
    return cancellation == null
        ? stopMicros
        : Math.min(stopMicros, cancellation.startMicros() + LeaseRecord.STOP_GRACE_MICROS);
  }

  /** Starts the job's grace period. Returns false if it had already started. */
  public boolean stop(boolean isCancelled) {
    boolean isFirst = stopMicros == LeaseRecord.NOT_STOPPED;
    stopMicros =
        Math.min(stopMicros, flow.queue.group.logTimeMicros + LeaseRecord.STOP_GRACE_MICROS);
    if (isCancelled) {
      fate = LeaseRecord.Fate.CANCELLED;
    }
    return isFirst;
  }

  /**
   * Copies a running tenant cancellation into the lease, to outlast the sweep.
   *
   * @return the lease's latest allowed deadline
   */
  public long adoptCancellation() {
    fate = fate();
    stopMicros = stopMicros();
    return stopMicros;
  }

  /** Whether its consumer has extended it, and has therefore started the job. */
  public boolean isClaimed() {
    return isClaimed;
  }

  public void claim() {
    if (!isClaimed) {
      isClaimed = true;
      write();
    }
  }

  /** Notes that a newer message has replaced the message. The consumer can still ack it. */
  public void supersede() {
    if (fate == LeaseRecord.Fate.KEPT) {
      fate = LeaseRecord.Fate.REPLACED;
      write();
    }
  }

  /** Changes the traits of the message to ones of the same size. */
  public void setTraits(MessageTraits traits) {
    message = message.with(traits);
    write();
  }

  /** Whether {@code other} is this lease's ID, or {@link LeaseId#NONE} for the current lease. */
  public boolean matches(LeaseId other) {
    return other.equals(LeaseId.NONE) || other.equals(id);
  }

  public void write() {
    written = flow.queue.group.changes.replace(flow.queue.sum, written, toRecord());
  }

  /** Adds the lease to its queue. */
  public void register() {
    if (flow.queue.leases.put(message.id(), this) != null) {
      throw new IllegalStateException("Message " + message.id() + " already has a lease");
    }
    if (!message.traits().uniqueKey().isEmpty()) {
      flow.queue.leasesByKey.put(message.traits().uniqueKey(), this);
    }
    flow.queue.group.quotas.add(this);
  }

  /** Removes the lease from its queue and from the store. */
  public void end() {
    MessageQueue queue = flow.queue;
    ended = true;
    countVerdict(-1);
    queue.group.changes.removeReplaced(queue.sum, written, new RecordKey.OfLease(queue.id, id));
    queue.leases.remove(message.id());
    if (!message.traits().uniqueKey().isEmpty()) {
      queue.leasesByKey.remove(message.traits().uniqueKey());
    }
    queue.group.quotas.remove(this);
  }

  private void countVerdict(int change) {
    if (hasFailed()) {
      flow.queue.group.pendingVerdicts.add(flow.queue, change);
    }
  }

  /** Whether the attempt has failed, so that the message waits for a verdict. */
  public boolean hasFailed() {
    return state == LeaseRecord.State.FAILED_BY_EXPIRY
        || state == LeaseRecord.State.FAILED_BY_DISCONNECT;
  }

  public LeaseRecord toRecord() {
    return new LeaseRecord(
        flow.queue.id,
        id,
        flow.tenant,
        position,
        message,
        consumer,
        deadlineMicros,
        state,
        startMicros,
        chargedMicros,
        fate,
        stopMicros,
        isClaimed);
  }
}
