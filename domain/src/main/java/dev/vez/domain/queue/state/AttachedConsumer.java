package dev.vez.domain.queue.state;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.RingPosition;
import dev.vez.domain.record.ConsumerRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.ChangeSet;
import java.util.ArrayDeque;
import java.util.List;

/** An attached consumer in memory. It is in the ring of its queue while it has credit. */
public final class AttachedConsumer extends Ring.Link<AttachedConsumer> {

  final MessageQueue queue;
  public final ConsumerId id;

  /** Its leases above {@link #sent} in order, including leases that have ended. */
  private final ArrayDeque<Lease> unconfirmed = new ArrayDeque<>(2);

  private long creditUpTo;
  private long delivered;
  private LeaseId sent = LeaseId.NONE;
  private RingPosition ringPosition = RingPosition.NONE;

  /** Hash of the last written record, zero if there is none. */
  private Digest written = Digest.ZERO;

  private boolean isDirty;
  private boolean isDetached;

  AttachedConsumer(MessageQueue queue, ConsumerId id) {
    this.queue = queue;
    this.id = id;
  }

  /** Restores a consumer, behind the other consumers that have credit. */
  AttachedConsumer(MessageQueue queue, ConsumerRecord record) {
    this(queue, record.id());
    creditUpTo = record.creditUpTo();
    delivered = record.delivered();
    sent = record.sent();
    ringPosition = record.ringPosition();
    written = queue.group.changes.hashOf(record);
    if (!ringPosition.equals(RingPosition.NONE)) {
      queue.readyConsumers.addLast(this);
    }
  }

  /** Raises the consumer's credit, and records the last lease sent. Returns the credit. */
  public long grant(long upTo, LeaseId lastSent) {
    markDirty();
    confirm(lastSent);
    creditUpTo = Math.max(creditUpTo, upTo);
    if (delivered < creditUpTo && !isInRing()) {
      ringPosition = queue.group.entry.nextRingPosition();
      queue.readyConsumers.addLast(this);
      queue.refreshDeliverable();
    }
    return creditUpTo;
  }

  /**
   * Counts a delivery, and gives the next consumer its turn. Returns the number of the delivery.
   */
  public long deliver(Lease lease) {
    markDirty();
    hold(lease);
    if (++delivered < creditUpTo) {
      ringPosition = queue.group.entry.nextRingPosition();
      queue.readyConsumers.moveToEnd(this);
    } else {
      leaveRing();
    }
    return delivered;
  }

  /** Remembers a lease until it is known to be sent. */
  public void hold(Lease lease) {
    if (lease.id.compareTo(sent) > 0) {
      unconfirmed.addLast(lease);
    }
  }

  /** Returns its leases that were never sent and have not failed, the last one first. */
  public List<Lease> unsentAfter(LeaseId lastSent) {
    confirm(lastSent);
    return unconfirmed.reversed().stream()
        .filter(lease -> !lease.ended && !lease.hasFailed())
        .toList();
  }

  /** Detaches the consumer. Its leases remain. */
  public void detach() {
    markDirty();
    isDetached = true;
    queue.consumers.remove(id);
    if (isInRing()) {
      leaveRing();
    }
  }

  private void leaveRing() {
    ringPosition = RingPosition.NONE;
    queue.readyConsumers.remove(this);
    queue.refreshDeliverable();
  }

  /** Raises {@link #sent} and removes the leases that it covers. */
  private void confirm(LeaseId lastSent) {
    if (lastSent.compareTo(sent) > 0) {
      sent = lastSent;
    }
    while (!unconfirmed.isEmpty()
        && (unconfirmed.getFirst().ended || unconfirmed.getFirst().id.compareTo(sent) <= 0)) {
      unconfirmed.removeFirst();
    }
  }

  private void markDirty() {
    if (!isDirty) {
      isDirty = true;
      queue.group.dirtyConsumers.add(this);
    }
  }

  /** Writes the record, or deletes it after a detach. */
  void flush() {
    isDirty = false;
    ChangeSet changes = queue.group.changes;
    if (isDetached) {
      changes.removeReplaced(queue.sum, written, new RecordKey.OfConsumer(queue.id, id));
    } else {
      written =
          changes.replace(
              queue.sum,
              written,
              new ConsumerRecord(queue.id, id, creditUpTo, delivered, sent, ringPosition));
    }
  }
}
