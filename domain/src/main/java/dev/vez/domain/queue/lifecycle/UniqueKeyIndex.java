package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.Lease;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.record.UniqueKeyState;
import dev.vez.domain.statemachine.EntryTable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by the unique keys that producers have given them. A unique key belongs to the
 * newest message that was published with it, until this message ends. Keys are kept in the store,
 * not in memory.
 */
public final class UniqueKeyIndex {

  /**
   * A message with a unique key.
   *
   * @param record where it waits
   * @param message its metadata if the current entry has put it there; otherwise null, and the
   *     message is in the store
   */
  public record Holder(UniqueKeyRecord record, @Nullable MessageMetadata message) {}

  private final EntryTable<RecordKey.OfUniqueKey, Holder> uniqueKeys;

  public UniqueKeyIndex(GroupState group) {
    uniqueKeys =
        group.entry.table(
            key ->
                group
                    .reader
                    .readUniqueKey(key.queue(), key.uniqueKey())
                    .map(record -> new Holder(record, /* message= */ null))
                    .orElse(null),
            (key, stored, current) ->
                group.write(key.queue(), recordOf(stored), recordOf(current)));
  }

  /** Returns the message with a unique key, or null if there is none. */
  public @Nullable Holder find(MessageQueue queue, String uniqueKey) {
    return uniqueKeys.get(new RecordKey.OfUniqueKey(queue.id, uniqueKey));
  }

  /** Points the message's unique key, if any, at the message's new place. */
  void put(Flow flow, Place place, MessagePosition position, MessageMetadata message) {
    String uniqueKey = message.traits().uniqueKey();
    if (uniqueKey.isEmpty()) {
      return;
    }
    MessageQueue queue = flow.queue;
    Holder earlier = find(queue, uniqueKey);
    boolean isSame = earlier != null && earlier.record().message().equals(message.id());
    UniqueKeyState state =
        earlier != null && isSame ? earlier.record().state() : UniqueKeyState.NONE;
    UniqueKeyRecord record =
        new UniqueKeyRecord(queue.id, uniqueKey, message.id(), flow.tenant, place, position, state);
    uniqueKeys.replace(
        new RecordKey.OfUniqueKey(queue.id, uniqueKey), earlier, new Holder(record, message));
  }

  /**
   * Sets the state of an existing unique key. The state is reset when another message takes the
   * key.
   */
  void setState(MessageQueue queue, String uniqueKey, UniqueKeyState state) {
    Holder earlier = Objects.requireNonNull(find(queue, uniqueKey));
    Holder next = new Holder(earlier.record().with(state), earlier.message());
    uniqueKeys.replace(new RecordKey.OfUniqueKey(queue.id, uniqueKey), earlier, next);
  }

  /** Removes the unique key of an ended message, unless a newer message holds the key. */
  void remove(MessageQueue queue, MessageMetadata message) {
    String uniqueKey = message.traits().uniqueKey();
    Holder holder = uniqueKey.isEmpty() ? null : find(queue, uniqueKey);
    if (holder != null && holder.record().message().equals(message.id())) {
      uniqueKeys.replace(new RecordKey.OfUniqueKey(queue.id, uniqueKey), holder, null);
    }
  }

  /**
   * Removes the key of a job that ends, if that needs no read. A job that was neither replaced nor
   * cancelled holds its key, and unless it keeps its outcome, its lease has all fields of the
   * record.
   */
  void removeIfKnown(Lease lease) {
    MessageMetadata message = lease.message;
    String uniqueKey = message.traits().uniqueKey();
    if (!uniqueKey.isEmpty() && !lease.isLast() && message.traits().keepMillis() == 0) {
      QueueId queue = lease.flow.queue.id;
      UniqueKeyRecord record =
          new UniqueKeyRecord(
              queue,
              uniqueKey,
              message.id(),
              lease.flow.tenant,
              Place.pendingOf(message),
              lease.position,
              UniqueKeyState.NONE);
      uniqueKeys.replace(
          new RecordKey.OfUniqueKey(queue, uniqueKey),
          new Holder(record, /* message= */ null),
          null);
    }
  }

  private static @Nullable UniqueKeyRecord recordOf(@Nullable Holder holder) {
    return holder == null ? null : holder.record();
  }
}
