package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.KeyState;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.LinkedHashSet;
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
  private final UniqueKeys uniqueKeys;

  /** The batches that may have become complete, in the order of their first change. */
  final SequencedSet<BatchRef> changed = new LinkedHashSet<>();

  public BatchMembers(GroupState group, UniqueKeys uniqueKeys) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
  }

  /** Whether a producer can add members to a batch. */
  public boolean isOpen(BatchRef ref) {
    KeyState.Batch batch = find(ref);
    return batch != null && !batch.isClosed();
  }

  public CommandOutcome.Applied close(BatchRef ref) {
    KeyState.Batch batch = find(ref);
    if (batch != null) {
      set(ref, new KeyState.Batch(batch.counts(), /* isClosed= */ true));
    }
    return new CommandOutcome.Applied();
  }

  /** Counts a new message if it is a member. */
  void joined(MessageMetadata message) {
    count(message, JOINED);
  }

  /** Counts the end of a message if it is a member. */
  void ended(MessageMetadata message, Ending ending) {
    count(
        message,
        ending == Ending.ACKED ? SUCCEEDED : ending == Ending.DEAD_LETTERED ? FAILED : DROPPED);
  }

  private void count(MessageMetadata message, BatchCounts change) {
    BatchRef ref = message.traits().batch();
    KeyState.Batch batch = ref == null ? null : find(ref);
    if (ref != null && batch != null) {
      set(ref, new KeyState.Batch(batch.counts().plus(change), batch.isClosed()));
    }
  }

  private void set(BatchRef ref, KeyState.Batch batch) {
    uniqueKeys.setState(group.existingQueue(ref.queue()), ref.uniqueKey(), batch);
    changed.add(ref);
  }

  /** Returns a batch as it is now, or null if its follow-up no longer waits. */
  KeyState.@Nullable Batch find(BatchRef ref) {
    MessageQueue queue = group.queue(ref.queue());
    UniqueKeys.Holder holder = queue == null ? null : uniqueKeys.find(queue, ref.uniqueKey());
    return holder != null && isWaiting(holder.record(), ref)
        ? KeyState.Batch.of(holder.record().state())
        : null;
  }

  private static boolean isWaiting(UniqueKeyRecord name, BatchRef ref) {
    return name.message().equals(ref.id()) && name.place().kind() == RowKind.FOLLOW_UP;
  }
}
