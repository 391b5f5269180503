package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.WrongFlows;
import dev.vez.domain.record.KeyState;
import java.lang.reflect.Field;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Deliberately wrong rules for batches, which patched methods call. This class is in the package of
 * the real rules to access their package-private members. Most rules get the patched object as
 * their first argument.
 */
public final class WrongBatches {
  private WrongBatches() {}

  /** Releases the complete batches in the middle of an entry. */
  public static PublishMessages releaseNow(Object acks, PublishMessages next) {
    Object settlements = field(acks, "settlements");
    BatchMembers members = (BatchMembers) field(acks, "members");
    var _ =
        new FollowUps(
                (GroupState) field(acks, "group"),
                (UniqueKeys) field(members, "uniqueKeys"),
                members,
                (WaitingMessages) field(settlements, "waiting"),
                (DeadLetters) field(field(settlements, "failedDeliveries"), "deadLetters"),
                (EndedMessages) field(settlements, "ended"))
            .releaseComplete();
    return next;
  }

  /** Does not count a new member if its batch was complete for a moment. */
  public static MessageMetadata unlessComplete(Object members, MessageMetadata member) {
    BatchRef ref = member.traits().batch();
    KeyState.Batch batch = ref == null ? null : ((BatchMembers) members).find(ref);
    return batch != null && batch.isComplete() ? in(member, null) : member;
  }

  /** Gives a row a position that no purge concerns. */
  public static WaitingMessage atNewPosition(Object followUps, WaitingMessage row) {
    return new WaitingMessage(
        row.flow(), row.place(), WrongFlows.nextPosition(row.flow()), row.message());
  }

  /** Returns the newest batch with the same key. */
  private static BatchRef newest(Object owner, BatchRef ref) {
    return ((GroupState) field(owner, "group"))
        .reader
        .readUniqueKey(ref.queue(), ref.uniqueKey())
        .filter(name -> name.message().compareTo(ref.id()) > 0)
        .map(name -> new BatchRef(ref.queue(), ref.uniqueKey(), name.message()))
        .orElse(ref);
  }

  /** Closes the newest batch with the same key. */
  public static CloseBatch closeNewest(Object publisher, CloseBatch command) {
    return command.isCancelled()
        ? command
        : new CloseBatch(newest(publisher, command.batch()), false);
  }

  /** Cancels the newest batch with the same key. */
  public static CloseBatch cancelNewest(Object publisher, CloseBatch command) {
    return command.isCancelled()
        ? new CloseBatch(newest(publisher, command.batch()), true)
        : command;
  }

  /** Removes the messages of an ack. */
  public static AckAndPublish withoutMessages(Object acks, AckAndPublish ack) {
    return new AckAndPublish(ack.queue(), ack.message(), ack.report(), List.of(), ack.returned());
  }

  /** Moves a member to the newest batch with the same key. */
  public static MessageMetadata inNewest(Object members, MessageMetadata member) {
    BatchRef ref = member.traits().batch();
    return ref == null ? member : in(member, newest(members, ref));
  }

  /** Lets a message keep its batch in another queue. */
  public static MessageTraits withBatchOf(MessageMetadata message, MessageTraits traits) {
    return traits.withBatch(message.traits().batch());
  }

  /** Counts a member as dropped while it still runs. */
  public static void countRunning(
      Object publications, MessageQueue queue, String name, boolean isCancelled) {
    UniqueKeys.Holder holder = ((UniqueKeys) field(publications, "uniqueKeys")).find(queue, name);
    Lease lease = holder == null ? null : queue.lease(holder.record().message());
    if (isCancelled && lease != null) {
      ((BatchMembers) field(publications, "members")).ended(lease.message, Ending.CANCELLED);
    }
  }

  private static Object field(Object owner, String name) {
    try {
      Field field = owner.getClass().getDeclaredField(name);
      field.setAccessible(true);
      return field.get(owner);
    } catch (ReflectiveOperationException renamed) {
      throw new IllegalStateException("Expected a field " + name, renamed);
    }
  }

  private static MessageMetadata in(MessageMetadata message, @Nullable BatchRef batch) {
    return message.with(message.traits().withBatch(batch), message.publishedAtMillis());
  }
}
