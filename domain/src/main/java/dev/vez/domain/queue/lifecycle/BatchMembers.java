package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.record.UniqueKeyState;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Counts the members of batches. The counts are in the unique key record of the follow-up, so a
 * batch uses no heap between entries.
 */
public final class BatchMembers {
  private static final BatchCounts JOINED = new BatchCounts(1, 0, 0, 0);
  private static final BatchCounts SUCCEEDED = new BatchCounts(-1, 1, 0, 0);
  private static final BatchCounts FAILED = new BatchCounts(-1, 0, 1, 0);
  private static final BatchCounts DROPPED = new BatchCounts(-1, 0, 0, 1);

  private final GroupState group;
  private final UniqueKeyIndex uniqueKeys;

  /** The batches that may have become complete, in the order of their first change. */
  final SequencedSet<BatchRef> changed = new LinkedHashSet<>();

  public BatchMembers(GroupState group, UniqueKeyIndex uniqueKeys) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
  }

  /** Whether a producer can add members to a batch. */
  public boolean isOpen(BatchRef ref) {
    UniqueKeyState.Batch batch = find(ref);
    return batch != null && !batch.isClosed();
  }

  /** Whether the follow-up of a batch is waiting to be released. */
  public boolean isActive(BatchRef ref) {
    return find(ref) != null && !isCancelled(ref);
  }

  /** Whether the members of a batch are dropped at their turn. False for null. */
  public boolean isCancelled(@Nullable BatchRef ref) {
    UniqueKeyState.Batch batch = ref == null ? null : find(ref);
    return batch == null ? ref != null && hasTombstone(ref) : batch.isCancelled();
  }

  private boolean hasTombstone(BatchRef ref) {
    MessageQueue queue = group.queue(ref.queue());
    return queue != null && uniqueKeys.find(queue, tombstoneKeyOf(ref)) != null;
  }

  /**
   * Returns the key under which a deleted batch stays cancelled. No producer can choose such a key.
   */
  static String tombstoneKeyOf(BatchRef ref) {
    return "!" + ref.id().toString();
  }

  /** Whether a row is the follow-up of a cancelled batch. */
  boolean isCancelledFollowUp(WaitingMessage row) {
    return row.place().kind() == RowKind.FOLLOW_UP && isCancelled(batchOf(row));
  }

  /** Returns the batch for which a follow-up waits. */
  static BatchRef batchOf(WaitingMessage followUp) {
    MessageMetadata message = followUp.message();
    return new BatchRef(followUp.flow().queue.id, message.traits().uniqueKey(), message.id());
  }

  /** Closes an open batch. */
  public void close(BatchRef ref) {
    close(ref, /* isCancelled= */ false);
  }

  void close(BatchRef ref, boolean isCancelled) {
    BatchCounts counts = Objects.requireNonNull(find(ref)).counts();
    set(
        ref,
        new UniqueKeyState.Batch(counts, /* isClosed= */ true, isCancelled, group.logTimeMicros()));
  }

  /** Counts a new message if it is a member. */
  void joined(MessageMetadata message) {
    count(message, JOINED);
  }

  /** Counts the end of a message if it is a member. */
  void ended(MessageMetadata message, Ending ending) {
    BatchCounts change =
        ending == Ending.ACKED ? SUCCEEDED : ending == Ending.DEAD_LETTERED ? FAILED : DROPPED;
    count(message, hasFailedMembers(message) ? change.asPartial() : change);
  }

  private static boolean hasFailedMembers(MessageMetadata message) {
    BatchCounts nested = message.traits().counts();
    return nested != null && !nested.allSucceeded();
  }

  private void count(MessageMetadata message, BatchCounts change) {
    BatchRef ref = message.traits().batch();
    UniqueKeyState.Batch batch = ref == null ? null : find(ref);
    if (ref != null && batch != null) {
      set(
          ref,
          new UniqueKeyState.Batch(
              batch.counts().plus(change),
              batch.isClosed(),
              batch.isCancelled(),
              group.logTimeMicros()));
    }
  }

  private void set(BatchRef ref, UniqueKeyState.Batch batch) {
    uniqueKeys.setState(group.existingQueue(ref.queue()), ref.uniqueKey(), batch);
    changed.add(ref);
  }

  /** Returns a batch as it is now, or null if its follow-up no longer waits. */
  UniqueKeyState.@Nullable Batch find(BatchRef ref) {
    MessageQueue queue = group.queue(ref.queue());
    UniqueKeyIndex.Holder holder = queue == null ? null : uniqueKeys.find(queue, ref.uniqueKey());
    return holder != null && isWaiting(holder.record(), ref)
        ? UniqueKeyState.Batch.of(holder.record().state())
        : null;
  }

  private static boolean isWaiting(UniqueKeyRecord record, BatchRef ref) {
    return record.message().equals(ref.id()) && record.place().kind() == RowKind.FOLLOW_UP;
  }
}
