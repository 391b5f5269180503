package dev.vez.engine.delivery;

import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.result.Rejection;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Passes deliveries to one consumer's transport, once each and in order. Only used on the delivery
 * thread, but any thread may close it and read its leases.
 */
final class ConsumerOutput {

  private static final DeliverySink CLOSED =
      new DeliverySink() {
        @Override
        public void deliver(Delivery delivery) {}

        @Override
        public void end(Rejection reason) {}
      };

  /** Deliveries for which the transport had no room. Their number is limited by the credit. */
  private final Deque<Deliver> postponed = new ArrayDeque<>();

  private volatile LeaseId firstLease = LeaseId.NONE;
  private volatile LeaseId lastLease = LeaseId.NONE;
  private boolean isFlushDue;
  private volatile DeliverySink sink;

  ConsumerOutput(DeliverySink sink) {
    this.sink = sink;
  }

  /**
   * Returns true if the delivery is new, false if it or a later one was already sent. Must be
   * called once per delivery.
   */
  boolean advanceTo(LeaseId lease) {
    if (lease.compareTo(lastLease) <= 0) {
      return false;
    }
    if (firstLease.equals(LeaseId.NONE)) {
      firstLease = lease;
    }
    lastLease = lease;
    return true;
  }

  /** The lease of the last delivery, or none. */
  LeaseId lastLease() {
    return lastLease;
  }

  /** Whether a lease began before the first delivery to this consumer. */
  boolean precedesAll(LeaseId lease) {
    LeaseId first = firstLease;
    return first.equals(LeaseId.NONE) || lease.compareTo(first) < 0;
  }

  /** Deliveries that wait until the transport has room, in order. */
  Deque<Deliver> postponed() {
    return postponed;
  }

  /** Whether the transport has room for a delivery of this size. */
  boolean hasRoom(int bytes) {
    return sink.hasRoom(bytes);
  }

  boolean needsFirstLease() {
    return sink.needsFirstLease();
  }

  void deliver(Delivery delivery) {
    isFlushDue = true;
    sink.deliver(delivery);
  }

  /**
   * Tells the transport that no more deliveries follow for now, so that it sends what it has
   * buffered.
   */
  void flush() {
    if (isFlushDue) {
      isFlushDue = false;
      sink.flush();
    }
  }

  void stop(LeasedMessage job) {
    sink.stop(job);
  }

  /** Tells the transport that the subscription has ended. */
  void end(Rejection reason) {
    sink.end(reason);
  }

  /** Whether deliveries can still be sent to the consumer. */
  boolean isOpen() {
    return sink != CLOSED;
  }

  /**
   * Stops the deliveries, and releases the transport: leases may refer to its session for hours.
   */
  void close() {
    sink = CLOSED;
  }
}
