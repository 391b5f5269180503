package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.backlog.Lanes;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.RecordKey;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.TreeMap;

/** Every message ends here, whatever the {@link Ending}. */
public final class EndedMessages {

  private final GroupState group;
  private final Lanes lanes;
  private final JobIndex jobs;
  private final ScheduleRegistry registry;
  private final JobResults results;
  private final BatchMembers members;

  /** The keys of the schedules whose runs the current entry has ended. */
  final SequencedSet<RecordKey.OfUniqueKey> idleSchedules = new LinkedHashSet<>();

  /** Number of messages that the current entry has dropped. */
  private final TreeMap<QueueId, TreeMap<MessagesDropped.Reason, Integer>> dropped =
      new TreeMap<>();

  public EndedMessages(
      GroupState group,
      Lanes lanes,
      JobIndex jobs,
      ScheduleRegistry registry,
      JobResults results,
      BatchMembers members) {
    this.group = group;
    this.lanes = lanes;
    this.jobs = jobs;
    this.registry = registry;
    this.results = results;
    this.members = members;
  }

  /**
   * Removes all that is left of a message that has no place and no lease any more: its payload, its
   * failure history, its record, and the pause in which its lane or flow waits for it.
   */
  void end(Flow flow, MessageMetadata message, Ending ending) {
    end(flow, message, ending, Bytes.EMPTY);
  }

  /** Ends a message with the result that its worker has returned. */
  void end(Flow flow, MessageMetadata message, Ending ending, Bytes result) {
    MessageQueue queue = flow.queue;
    group.changes.removePayload(queue.sum, queue.id, message);
    group.changes.removeFailures(queue.sum, queue.id, message);
    lanes.endRetryPause(flow, message);
    release(flow, message, ending, result);
    members.ended(message, ending);
    group.reportResolved(queue, message.id(), ending == Ending.ACKED);
    if (ending.reported != null) {
      dropped
          .computeIfAbsent(queue.id, _ -> new TreeMap<>())
          .merge(ending.reported, 1, Integer::sum);
    }
  }

  /** Passes a tracked message's record to its kept outcome, or else removes it. Idempotent. */
  void release(Flow flow, MessageMetadata message, Ending ending, Bytes report) {
    if (message.traits().tracking() == null) {
      return;
    }
    MessageQueue queue = flow.queue;
    String uniqueKey = message.traits().uniqueKey();
    JobIndex.Job job = jobs.find(queue, message.id());
    if (JobDetails.Schedule.isRunKey(uniqueKey)) {
      idleSchedules.add(
          new RecordKey.OfUniqueKey(queue.id, JobDetails.Schedule.scheduleKeyOf(uniqueKey)));
    } else if (ending != Ending.ERASED
        && job != null
        && job.record().details() instanceof JobDetails.Schedule schedule
        && schedule.isPaused()) {
      registry.keepPause(queue.id, uniqueKey);
    }
    if (!results.keep(flow, message, ending, report)) {
      jobs.remove(queue, message);
    }
  }

  /** Removes the payload of a schedule or a run that lives on with another one. */
  void removeOutdatedPayload(MessageQueue queue, MessageMetadata message) {
    group.changes.removePayload(queue.sum, queue.id, message);
  }

  /** Counts a member as failed, although only a later entry moves it to the dead-letter queue. */
  void leaveBatch(MessageMetadata message) {
    members.ended(message, Ending.DEAD_LETTERED);
  }

  /** Ends the message of a lease that its worker has acked. */
  void endAcked(Lease lease, Bytes result) {
    jobs.removeIfKnown(lease);
    end(lease.flow, lease.message(), Ending.ACKED, result);
  }

  /** Whether a job was replaced or cancelled, also with its batch, while a consumer had it. */
  boolean isSuperseded(Lease lease) {
    return lease.isLast() || members.isCancelled(lease.message().traits());
  }

  /** Ends a message that {@link #isSuperseded}. */
  void endSuperseded(Lease lease, MessageMetadata message) {
    boolean isReplaced =
        lease.fate() == LeaseRecord.Fate.REPLACED && !members.isCancelled(message.traits());
    end(lease.flow, message, isReplaced ? Ending.REPLACED : Ending.CANCELLED);
  }

  /** Reports the messages that the entry has dropped. */
  public void report() {
    dropped.forEach(
        (queue, reasons) ->
            reasons.forEach(
                (reason, count) -> group.entry.effect(new MessagesDropped(queue, reason, count))));
    dropped.clear();
  }
}
