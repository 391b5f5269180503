package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.IdempotencyKeyRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a unique key is held. A record does not imply a claim: kept outcomes, expired
 * messages and cancelled messages have records until they are removed.
 */
public final class UniqueKeyClaims {

  private final GroupState group;
  private final UniqueKeyIndex uniqueKeys;
  private final WaitingMessages waiting;
  private final BatchMembers members;

  public UniqueKeyClaims(
      GroupState group, UniqueKeyIndex uniqueKeys, WaitingMessages waiting, BatchMembers members) {
    this.group = group;
    this.uniqueKeys = uniqueKeys;
    this.waiting = waiting;
    this.members = members;
  }

  /** Returns the claim to a key, or null if the key is free or empty. */
  public @Nullable UniqueKeyClaim find(MessageQueue queue, String uniqueKey) {
    UniqueKeyIndex.Holder holder = uniqueKey.isEmpty() ? null : uniqueKeys.find(queue, uniqueKey);
    if (holder == null) {
      return null;
    }
    MessageId id = holder.record().message();
    Lease lease = queue.leaseOf(holder.record());
    if (lease != null) {
      return lease.isLast()
          ? null
          : new UniqueKeyClaim(id, kindOfJob(lease.message), lease.message.traits().batch());
    }
    WaitingMessage row = waiting.find(queue, holder);
    if (endingOf(row) != null) {
      return null;
    }
    return new UniqueKeyClaim(
        id,
        switch (row.place().kind()) {
          case MESSAGE, DEAD_LETTER, RESULT -> kindOfJob(row.message());
          case SCHEDULE -> UniqueKeyClaim.Kind.SCHEDULE;
          case FOLLOW_UP ->
              members.isCancelledFollowUp(row)
                      || members.isCancelled(row.message().traits().batch())
                  ? UniqueKeyClaim.Kind.CANCELLED_BATCH
                  : UniqueKeyClaim.Kind.BATCH;
        },
        row.message().traits().batch());
  }

  private static UniqueKeyClaim.Kind kindOfJob(MessageMetadata message) {
    return message.traits().counts() == null
        ? UniqueKeyClaim.Kind.MESSAGE
        : UniqueKeyClaim.Kind.BATCH;
  }

  /** Returns how a row that has lost its claim ends, or null if the row still holds its key. */
  @Nullable Ending endingOf(WaitingMessage row) {
    MessageTraits traits = row.message().traits();
    return switch (row.place().kind()) {
      case RESULT -> Ending.FORGOTTEN;
      case SCHEDULE -> row.isCancelledWithTenant() ? Ending.CANCELLED : null;
      case FOLLOW_UP ->
          row.isCancelledWithTenant() && !members.isCancelledFollowUp(row)
              ? Ending.CANCELLED
              : null;
      case MESSAGE, DEAD_LETTER -> {
        if (row.isCancelledWithTenant() || members.isCancelled(traits.batch())) {
          yield Ending.CANCELLED;
        }
        yield traits.hasExpired(group.logTimeMicros()) ? Ending.EXPIRED : null;
      }
    };
  }

  /**
   * Frees a key for a redriven message, unless another message holds the key. A row that has lost
   * its claim ends.
   *
   * @return whether the key is free now
   */
  boolean reclaim(MessageQueue queue, String uniqueKey) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
    if (holder == null) {
      return true;
    }
    Lease lease = queue.leaseOf(holder.record());
    if (lease != null) {
      return lease.isLast();
    }
    WaitingMessage row = waiting.find(queue, holder);
    Ending ending = endingOf(row);
    // A redrive out of this queue may read the row from the store in the same entry.
    if (ending == null || (row.place().kind().isVisible() && queue.sweeps.isRedriving())) {
      return false;
    }
    uniqueKeys.remove(queue, row.message()); // So that no outcome is kept.
    waiting.end(row, ending);
    return true;
  }

  /**
   * Whether a non-empty key does not lead to the message that an idempotency key stands for. A key
   * without a record is correct for a message that has ended: a lookup finds nothing either way.
   */
  public boolean misses(MessageQueue queue, String uniqueKey, IdempotencyKeyRecord original) {
    UniqueKeyIndex.Holder holder = uniqueKeys.find(queue, uniqueKey);
    return holder == null
        ? original.published().index() == group.entry.index()
            || group.reader.hasPayload(queue.id, original.published())
        : !holder.record().message().equals(original.message());
  }
}
