package dev.vez.simulation.audit;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessagePosition;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What is known about one message. */
final class MessageStory {

  final Event.PublishCalled call;
  final long calledAt;

  /** Log time at the call, in microseconds. */
  final long calledMicros;

  final List<LeaseStory> leases = new ArrayList<>(1);

  /** Null while the call is in progress. */
  @Nullable AuditedAnswer answer;

  /**
   * Whether a duplicate was answered with this message. It was then accepted, whatever the answer
   * to its own call.
   */
  boolean isConfirmed;

  /** Event number of that answer. */
  long answeredAt;

  /** Log time at that answer, in microseconds. */
  long answeredMicros;

  @Nullable MessagePosition position;

  /** Tenant with which it was delivered; null before the first delivery. */
  @Nullable String tenant;

  /** Event number at which an ack or nack was last accepted. */
  long settledAt;

  /** Whether an ack was accepted. */
  boolean acked;

  /** The lease of the accepted ack, if it had certainly not ended. */
  LeaseId ackedUnder = LeaseId.NONE;

  /** Leases with a greater log index began after the accepted ack. */
  long ackedUpToIndex;

  /** Whether its job may have been stopped and dropped. */
  boolean mayBeDropped;

  /** Whether the log may have moved it to the shared dead-letter queue at some time. */
  boolean mayBeShared;

  /** Acks that may still take effect, or may have done so. */
  int openAcks;

  /** Nacks without a lease ID that have taken effect or may do so. */
  int namelessNacks;

  MessageStory(Event.PublishCalled call, long calledAt, long calledMicros) {
    this.call = call;
    this.calledAt = calledAt;
    this.calledMicros = calledMicros;
  }

  boolean mayBeAcked() {
    return acked || openAcks > 0;
  }

  @Nullable LeaseStory lastLease() {
    return leases.isEmpty() ? null : leases.getLast();
  }

  /** Returns the latest lease that is older than {@code id}. */
  @Nullable LeaseStory leaseBefore(LeaseId id) {
    for (LeaseStory lease : leases.reversed()) {
      if (lease.id.compareTo(id) < 0) {
        return lease;
      }
    }
    return null;
  }

  /** Returns the oldest lease that is newer than {@code id}. */
  @Nullable LeaseStory leaseAfter(LeaseId id) {
    for (LeaseStory lease : leases) {
      if (lease.id.compareTo(id) > 0) {
        return lease;
      }
    }
    return null;
  }

  /**
   * Adds a lease in the order of lease IDs. A delayed delivery may be observed after that of a
   * later lease.
   */
  void add(LeaseStory lease) {
    int at = leases.size();
    while (at > 0 && leases.get(at - 1).id.compareTo(lease.id) > 0) {
      at--;
    }
    leases.add(at, lease);
  }

  @Nullable LeaseStory lease(LeaseId id) {
    for (LeaseStory lease : leases) {
      if (lease.id.equals(id)) {
        return lease;
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return "message " + call.call() + " of queue " + call.queue();
  }
}
