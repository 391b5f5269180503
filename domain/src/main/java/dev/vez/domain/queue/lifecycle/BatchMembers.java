package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.JobRecord;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the members of batches, and decides whether they may start. A batch is the {@link
 * JobRecord} of its waiting follow-up, so it uses no heap between entries.
 *
 * <p>A member only starts while its batch and all enclosing batches exist. So however a batch ends
 * before it is complete, it has cancelled its members, and needs to leave nothing behind.
 */
public final class BatchMembers {
  private static final BatchCounts JOINED = new BatchCounts(1, 0, 0, 0);
  private static final BatchCounts LEFT = new BatchCounts(-1, 0, 0, 0);
  private static final BatchCounts SKIPPED = new BatchCounts(0, 0, 0, 1);
  private static final BatchCounts SUCCEEDED = new BatchCounts(-1, 1, 0, 0);
  private static final BatchCounts FAILED = new BatchCounts(-1, 0, 1, 0);
  private static final BatchCounts DROPPED = new BatchCounts(-1, 0, 0, 1);

  private final GroupState group;
  private final JobIndex jobs;

  /** The batches that may have become complete, in the order of their first change. */
  final SequencedSet<BatchRef> changed = new LinkedHashSet<>();

  public BatchMembers(GroupState group, JobIndex jobs) {
    this.group = group;
    this.jobs = jobs;
  }

  /** Whether a producer can add members to a batch. */
  public boolean isOpen(BatchRef ref) {
    JobDetails.Batch batch = find(ref);
    return batch != null && !batch.isClosed() && isActive(ref) && matchesKey(ref);
  }

  /**
   * Whether the key and the ID of a reference lead to the same job. The key includes the tenant, so
   * this keeps a producer from reaching the batches of other tenants.
   */
  public boolean matchesKey(BatchRef ref) {
    MessageQueue queue = group.queue(ref.queue());
    JobIndex.Job job = queue == null ? null : jobs.newest(queue, ref.uniqueKey());
    return job != null && job.record().id().equals(ref.id());
  }

  /** Whether the follow-ups of a batch and of all enclosing batches are waiting to be released. */
  public boolean isActive(BatchRef ref) {
    JobRecord record = recordOf(ref);
    if (record == null) {
      return false;
    }
    MessageQueue queue = group.existingQueue(ref.queue());
    Flow flow = Objects.requireNonNull(queue.flow(record.tenant()));
    BatchRef parent = JobDetails.Batch.of(record.details()).parent();
    return queue.sweeps.cancellationOf(flow, record.position()) == null
        && (parent == null || isActive(parent));
  }

  /** Whether a message is a member that must not start. */
  public boolean isCancelled(MessageTraits message) {
    BatchRef batch = message.cancelledWith();
    return batch != null && !isActive(batch);
  }

  /** Returns the number of batches that enclose the members of a batch; 0 for null. */
  public int depthOf(@Nullable BatchRef ref) {
    JobDetails.Batch batch = ref == null ? null : find(ref);
    return batch == null ? 0 : 1 + depthOf(batch.parent());
  }

  /** Returns the innermost batch whose cancellation covers the members of both, or null. */
  @Nullable BatchRef enclosing(@Nullable BatchRef one, @Nullable BatchRef other) {
    for (BatchRef outer = one; outer != null && other != null; outer = parentOf(outer)) {
      for (BatchRef inner = other; inner != null; inner = parentOf(inner)) {
        if (inner.equals(outer)) {
          return outer;
        }
      }
    }
    return null;
  }

  private @Nullable BatchRef parentOf(BatchRef ref) {
    JobDetails.Batch batch = find(ref);
    return batch == null ? null : batch.parent();
  }

  /** Returns the batch for which a follow-up waits. */
  static BatchRef batchOf(WaitingMessage followUp) {
    MessageMetadata message = followUp.message();
    return new BatchRef(followUp.flow().queue.id, message.traits().uniqueKey(), message.id());
  }

  /** Closes an open batch. */
  public void close(BatchRef ref) {
    set(ref, Objects.requireNonNull(find(ref)).closedAt(group.logTimeMicros()));
  }

  /** Counts a new message if it is a member. */
  void joined(MessageMetadata message) {
    count(message.traits().batch(), JOINED);
    count(guardianOf(message.traits()), JOINED);
  }

  /** Notes that another batch covers a member from now on. */
  void moved(MessageTraits before, MessageTraits after) {
    if (!Objects.equals(before.cancelledWith(), after.cancelledWith())) {
      count(guardianOf(before), LEFT);
      count(guardianOf(after), JOINED);
    }
  }

  /**
   * Returns the enclosing batch that covers a member instead of its own, or null. That batch counts
   * it as unfinished, too. Otherwise, it could complete first, which would cancel the member.
   */
  private static @Nullable BatchRef guardianOf(MessageTraits member) {
    return member.outlivesBatch() ? member.cancelledWith() : null;
  }

  /** Counts a member that was skipped for a job outside its batch. */
  void skipped(BatchRef batch) {
    count(batch, SKIPPED);
  }

  /** Counts the end of a message if it is a member. */
  void ended(MessageMetadata message, Ending ending) {
    BatchCounts change =
        ending == Ending.ACKED ? SUCCEEDED : ending == Ending.DEAD_LETTERED ? FAILED : DROPPED;
    count(message.traits().batch(), hasFailedMembers(message) ? change.asPartial() : change);
    count(guardianOf(message.traits()), LEFT);
  }

  private static boolean hasFailedMembers(MessageMetadata message) {
    BatchCounts nested = message.traits().counts();
    return nested != null && !nested.allSucceeded();
  }

  private void count(@Nullable BatchRef ref, BatchCounts change) {
    JobDetails.Batch batch = ref == null ? null : find(ref);
    if (ref != null && batch != null) {
      set(ref, batch.plus(change, group.logTimeMicros()));
    }
  }

  private void set(BatchRef ref, JobDetails.Batch batch) {
    jobs.setDetails(group.existingQueue(ref.queue()), ref.id(), batch);
    changed.add(ref);
  }

  /** Returns a batch as it is now, or null if its follow-up no longer waits. */
  JobDetails.@Nullable Batch find(BatchRef ref) {
    JobRecord record = recordOf(ref);
    return record == null ? null : JobDetails.Batch.of(record.details());
  }

  private @Nullable JobRecord recordOf(BatchRef ref) {
    MessageQueue queue = group.queue(ref.queue());
    JobIndex.Job job = queue == null ? null : jobs.find(queue, ref.id());
    return job != null && job.kind() == RowKind.FOLLOW_UP ? job.record() : null;
  }
}
