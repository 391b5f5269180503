package dev.vez.simulation.audit;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks the stores: log times, digests and counts, and that a node with a failed store accepts
 * nothing.
 */
final class StoreAudit {

  private final Findings findings;
  private final GroupLog log;
  private final Set<Integer> failed = new HashSet<>();

  // The indexes of the written entries that have ended leases and removed messages.
  private final Map<LeaseId, Long> leaseEnds = new HashMap<>();
  private final Map<MessageId, Long> removals = new HashMap<>();

  /** Event number at which a change of settings was last written, by name of the queue. */
  private final Map<String, Long> configuredAt = new HashMap<>();

  StoreAudit(boolean isReplicated, Findings findings) {
    this.log = new GroupLog(isReplicated, findings);
    this.findings = findings;
  }

  GroupLog log() {
    return log;
  }

  void scheduled(Event.Scheduled entry, long at) {
    entry.configuredQueues().forEach(queue -> configuredAt.put(queue, at));
    entry.endedLeases().forEach(lease -> leaseEnds.put(lease, entry.index()));
    for (Event.KeyStep step : entry.keySteps()) {
      if (step instanceof Event.KeyStep.Left left && !left.isMoved()) {
        removals.put(left.message(), entry.index());
      }
    }
  }

  void failed(int incarnation) {
    failed.add(incarnation);
  }

  /** Checks that an accepted call did not depend on a failed store. */
  void checkAlive(Event.Called called, long calledAt) {
    if (failed.contains(called.incarnation())
        && !isAppliedLateAck(called)
        && !mayBeCommitted(called, calledAt)) {
      findings.breach(
          Invariant.FAILED_GROUP_ANSWERS_NOTHING,
          "The store had failed, but the node accepted " + called);
    }
  }

  /** A late ack takes two commands. The store may fail after the one that removes the message. */
  private boolean isAppliedLateAck(Event.Called called) {
    return called instanceof Event.SettleCalled settle
        && settle.verb() == Event.Verb.ACK
        && leaseEnds.getOrDefault(settle.lease(), Long.MAX_VALUE)
            < removals.getOrDefault(settle.id(), 0L);
  }

  /** The store may fail between the commit of a settings change and its asynchronous answer. */
  private boolean mayBeCommitted(Event.Called called, long calledAt) {
    return (called instanceof Event.CreateCalled
            || called instanceof Event.UpdateCalled
            || called instanceof Event.OverrideCalled)
        && configuredAt.getOrDefault(called.queue(), 0L) > calledAt;
  }

  void recounted(Event.Recounted event) {
    String where = "At entry " + event.index() + ": ";
    if (!event.result().digestAgrees()) {
      findings.breach(
          Invariant.DIGEST_EQUALS_RECOUNT, where + "the stored digest does not match the records");
    }
    if (!event.result().misplaced().isEmpty()) {
      findings.breach(
          Invariant.MESSAGE_IN_EXACTLY_ONE_PLACE, where + event.result().misplaced().getFirst());
    }
    if (!event.result().idle().isEmpty()) {
      findings.breach(Invariant.WORK_CONSERVING, where + event.result().idle().getFirst());
    }
    if (!event.result().uncharged().isEmpty()) {
      findings.breach(Invariant.WORKER_TIME_CHARGED, where + event.result().uncharged().getFirst());
    }
    if (!event.result().misexplained().isEmpty()) {
      findings.breach(
          Invariant.WAITING_EXPLAINED, where + event.result().misexplained().getFirst());
    }
  }
}
