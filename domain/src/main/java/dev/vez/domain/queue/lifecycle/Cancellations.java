package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.lease.LeaseRegistry;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cancels jobs, batches and schedules. An ID covers one job, and a key all jobs that have it. A
 * batch covers its members (see {@link BatchMembers}), and a schedule its unfinished run.
 */
public final class Cancellations {

  private final GroupState group;
  private final WaitingMessages waiting;
  private final JobIndex jobs;
  private final LeaseRegistry leases;

  public Cancellations(
      GroupState group, WaitingMessages waiting, JobIndex jobs, LeaseRegistry leases) {
    this.group = group;
    this.waiting = waiting;
    this.jobs = jobs;
    this.leases = leases;
  }

  public CancelMessages.Outcome cancel(CancelMessages command) {
    MessageQueue queue = group.queue(command.queue());
    if (queue == null) {
      return new CommandOutcome.QueueNotFound();
    }
    if (command.jobs().stream().anyMatch(ref -> isDeclared(queue, jobs.find(queue, ref)))) {
      return new CancelMessages.Declared();
    }
    List<CancelMessages.Result> results = new ArrayList<>(command.jobs().size());
    command.jobs().forEach(ref -> results.add(cancel(queue, ref)));
    return new CancelMessages.PerKey(results);
  }

  private boolean isDeclared(MessageQueue queue, JobIndex.@Nullable Job job) {
    return job != null
        && job.kind() == RowKind.SCHEDULE
        && waiting.find(queue, job).message().traits().isDeclared();
  }

  CancelMessages.Result cancel(MessageQueue queue, JobRef ref) {
    JobIndex.Job job = jobs.find(queue, ref);
    if (isDeclared(queue, job)) {
      return CancelMessages.Result.NOT_FOUND; // An earlier job of the command had its ID as a key.
    }
    CancelMessages.Result result =
        job == null ? CancelMessages.Result.NOT_FOUND : cancel(queue, job);
    String key = ref.uniqueKey();
    if (!key.isEmpty() && !JobDetails.Schedule.isRunKey(key)) {
      // The run of a schedule that is no longer declared has outlived it.
      boolean hasEndedSchedule = job != null && job.kind() == RowKind.SCHEDULE;
      CancelMessages.Result ofRun = hasEndedSchedule ? result : cancelRun(queue, key);
      result = result == CancelMessages.Result.NOT_FOUND ? ofRun : result;
    }
    Lease running = queue.leaseWithKey(key);
    return running == null ? result : stop(running);
  }

  private CancelMessages.Result cancel(MessageQueue queue, JobIndex.Job job) {
    if (job.kind().hasEnded()) {
      return job.record().details() == JobDetails.Outcome.DEAD
          ? CancelMessages.Result.DEAD
          : CancelMessages.Result.NOT_FOUND;
    }
    Lease lease = queue.leaseOf(job.record());
    if (lease != null) {
      return stop(lease);
    }
    WaitingMessage row = waiting.find(queue, job);
    MessageTraits traits = row.message().traits();
    boolean isExpired = traits.hasExpired(group.logTimeMicros());
    waiting.end(row, isExpired ? Ending.EXPIRED : Ending.CANCELLED);
    if (job.kind() == RowKind.SCHEDULE) {
      cancelRun(queue, traits.uniqueKey());
    }
    return isExpired ? CancelMessages.Result.NOT_FOUND : CancelMessages.Result.CANCELLED;
  }

  private CancelMessages.Result cancelRun(MessageQueue queue, String scheduleKey) {
    return cancel(queue, JobRef.ofKey(JobDetails.Schedule.runKeyOf(scheduleKey)));
  }

  private CancelMessages.Result stop(Lease lease) {
    leases.stop(lease, /* isCancelled= */ true);
    return CancelMessages.Result.RUNNING;
  }

  /** Cancels a batch, unless its follow-up no longer waits. */
  public void cancel(BatchRef batch) {
    WaitingMessage followUp = waiting.findFollowUp(batch);
    if (followUp != null) {
      waiting.end(followUp, Ending.CANCELLED);
    }
  }
}
