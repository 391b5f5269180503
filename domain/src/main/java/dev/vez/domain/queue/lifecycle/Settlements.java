package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.limit.Throttler;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.record.LeaseRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes what consumers do with their leases: acks, nacks, extensions and releases. Also stops
 * their jobs.
 */
public final class Settlements {

  private final GroupState group;
  private final LeaseRegistry leases;
  private final Throttler throttler;
  private final WaitingMessages waiting;
  private final FailedDeliveries failedDeliveries;
  private final EndedMessages ended;
  private final JobResults results;

  public Settlements(
      GroupState group,
      LeaseRegistry leases,
      Throttler throttler,
      WaitingMessages waiting,
      FailedDeliveries failedDeliveries,
      EndedMessages ended,
      JobResults results) {
    this.group = group;
    this.leases = leases;
    this.throttler = throttler;
    this.waiting = waiting;
    this.failedDeliveries = failedDeliveries;
    this.ended = ended;
    this.results = results;
  }

  public AckMessages.Outcome ack(AckMessages command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    List<AckMessages.MessageOutcome> outcomes = new ArrayList<>(command.messages().size());
    for (int i = 0; i < command.messages().size(); i++) {
      outcomes.add(ack(queue, command.messages().get(i), command.report(i)));
    }
    return new AckMessages.PerMessage(outcomes);
  }

  private AckMessages.MessageOutcome ack(
      MessageQueue queue, LeasedMessage message, WorkReport report) {
    Lease lease = queue.lease(message.id());
    if (lease == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!lease.matches(message.lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    ack(lease, report);
    return new AckMessages.Acked();
  }

  /** Ends a job as succeeded. */
  public void ack(Lease lease, WorkReport report) {
    leases.end(lease, report);
    ended.endAcked(lease, report.result());
    throttler.correct(lease, report.used());
    group.report(ActivityListener.Event.SUCCEEDED, lease.flow, "");
  }

  /** Ends a job as succeeded, although its lease has expired. */
  public void ack(WaitingMessage job, Bytes result) {
    waiting.remove(job);
    ended.end(job.flow(), job.message(), Ending.ACKED, result);
    group.report(ActivityListener.Event.SUCCEEDED, job.flow(), "");
  }

  /** Ends a cancelled job without waiting for its worker. */
  public void drop(Lease lease) {
    leases.end(lease, WorkReport.NONE);
    ended.endSuperseded(lease, lease.message());
  }

  /** Tells a job to stop, and removes its message at once. */
  public void erase(Lease lease) {
    leases.stop(lease, /* isCancelled= */ true);
    leases.end(lease, WorkReport.NONE);
    ended.end(lease.flow, lease.message(), Ending.ERASED);
  }

  public CommandOutcome ackReturned(AckReturnedMessage command) {
    WaitingMessage found = findReturned(command);
    if (found == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    ack(found, command.result());
    return new CommandOutcome.Applied();
  }

  /** Returns the message of a late ack, or null if the message has left that place. */
  public @Nullable WaitingMessage findReturned(AckReturnedMessage command) {
    MessageQueue queue = group.queue(command.queue());
    Flow flow = queue == null ? null : queue.flow(command.tenant());
    WaitingMessage found = waiting.find(flow, command.place(), command.position());
    return found != null && found.message().id().equals(command.message()) ? found : null;
  }

  public NackMessage.Outcome nack(NackMessage command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = queue.lease(command.message());
    if (lease == null) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!lease.matches(command.lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    if (command.verdict() instanceof NackVerdict.Pause(_, var sharedLimit, var isFromWorker, _)
        && isFromWorker
        && sharedLimit != null
        && !lease.message().sharedLimits().contains(sharedLimit)) {
      return new NackMessage.UnknownLimit(sharedLimit);
    }
    NackMessage.Outcome outcome = failedDeliveries.nacked(lease, command);
    throttler.correct(lease, command.report().used());
    return outcome;
  }

  public ExtendLease.Outcome extend(ExtendLease command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = queue.lease(command.message());
    if (lease == null || lease.hasFailed() || lease.mustEnd()) {
      return new CommandOutcome.LeaseNotFound();
    }
    if (!lease.matches(command.lease())) {
      return new CommandOutcome.LeaseLost(lease.id);
    }
    leases.extend(
        lease, group.logTimeMicros() + command.durationMillis() * 1_000, command.isExact());
    lease.claim();
    if (command.progress() != null) {
      results.setProgress(lease, command.progress());
    }
    return new ExtendLease.Extended(lease.id, lease.deadlineMicros(), lease.isStopped());
  }

  public StopJob.Outcome stop(StopJob command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    Lease lease = queue.lease(command.message());
    if (lease == null || lease.hasFailed()) {
      return new CommandOutcome.LeaseNotFound();
    }
    leases.stop(lease, command.isDropped());
    return new StopJob.Stopping();
  }

  public CommandOutcome keep(KeepLeases command) {
    MessageQueue queue = group.queue(command.queue());
    long deadlineMicros = group.logTimeMicros() + command.durationMillis() * 1_000;
    for (LeasedMessage each : command.messages()) {
      Lease lease = running(queue, each);
      if (lease == null) {
        continue;
      }
      if (command.isDisconnected()) {
        leases.await(
            lease,
            LeaseRecord.State.DISCONNECTED,
            Math.max(deadlineMicros, lease.deadlineMicros()));
      } else {
        leases.extend(lease, deadlineMicros, /* isExact= */ false);
      }
    }
    return new CommandOutcome.Applied();
  }

  public ReleaseLeases.Outcome release(ReleaseLeases command) {
    MessageQueue queue = group.queue(command.queue());
    int released = 0;
    // In reverse order, so that each message is inserted before the one returned previously.
    for (LeasedMessage each : command.messages().reversed()) {
      Lease lease = running(queue, each);
      if (lease != null && !isSpared(lease, command.cause())) {
        release(lease);
        released++;
      }
    }
    return new ReleaseLeases.Released(released);
  }

  private static boolean isSpared(Lease lease, ReleaseLeases.Cause cause) {
    return switch (cause) {
      case REQUEST -> false;
      case EXPIRY -> lease.isActive();
      case DISCONNECT -> lease.isClaimed();
    };
  }

  /**
   * Returns an unused message to its old position, with no attempt counted. The attempt of a
   * stopped job does count: otherwise, the job would start again at once and for ever.
   */
  public void release(Lease lease) {
    if (lease.isStopped() && !lease.isLast()) {
      failedDeliveries.stopped(lease, FailedAttempt.Kind.NACKED);
    } else {
      leases.endUnused(lease);
      waiting.putBack(lease, lease.message());
    }
  }

  /** Returns the lease if it still exists and its attempt has not failed; otherwise null. */
  private static @Nullable Lease running(@Nullable MessageQueue queue, LeasedMessage message) {
    Lease lease = queue == null ? null : queue.lease(message.id());
    return lease != null && lease.id.equals(message.lease()) && !lease.hasFailed() ? lease : null;
  }
}
