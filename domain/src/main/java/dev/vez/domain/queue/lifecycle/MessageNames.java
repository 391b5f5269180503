package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.NameRecord;
import dev.vez.domain.record.NameState;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.EntryTable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by the names that producers have given them. A name belongs to the newest message
 * that was published with it, until this message ends. Names are kept in the store, not in memory.
 */
public final class MessageNames {

  /**
   * A message with a name.
   *
   * @param record where it waits
   * @param message its metadata if the current entry has put it there; otherwise null, and the
   *     message is in the store
   */
  public record Named(NameRecord record, @Nullable MessageMetadata message) {}

  private final EntryTable<RecordKey.OfName, Named> names;

  public MessageNames(GroupState group) {
    names =
        group.entry.table(
            key ->
                group
                    .reader
                    .readName(key.queue(), key.name())
                    .map(record -> new Named(record, /* message= */ null))
                    .orElse(null),
            (key, stored, current) ->
                group.write(key.queue(), recordOf(stored), recordOf(current)));
  }

  /** Returns the message with a name, or null if there is none. */
  public @Nullable Named find(MessageQueue queue, String name) {
    return names.get(new RecordKey.OfName(queue.id, name));
  }

  /** Notes where a message waits from now on. If it has a name, the name belongs to it. */
  void put(Flow flow, Place place, MessagePosition position, MessageMetadata message) {
    String name = message.traits().name();
    if (name.isEmpty()) {
      return;
    }
    MessageQueue queue = flow.queue;
    Named earlier = find(queue, name);
    boolean isSame = earlier != null && earlier.record().message().equals(message.id());
    NameState state = earlier != null && isSame ? earlier.record().state() : NameState.NONE;
    NameRecord record =
        new NameRecord(queue.id, name, message.id(), flow.tenant, place, position, state);
    names.replace(new RecordKey.OfName(queue.id, name), earlier, new Named(record, message));
  }

  /** Sets the state of an existing name. The state is reset when another message takes the name. */
  void setState(MessageQueue queue, String name, NameState state) {
    Named earlier = Objects.requireNonNull(find(queue, name));
    Named next = new Named(earlier.record().with(state), earlier.message());
    names.replace(new RecordKey.OfName(queue.id, name), earlier, next);
  }

  /** Removes the name of a message that has ended, unless a newer message has the name. */
  void remove(MessageQueue queue, MessageMetadata message) {
    String name = message.traits().name();
    Named named = name.isEmpty() ? null : find(queue, name);
    if (named != null && named.record().message().equals(message.id())) {
      names.replace(new RecordKey.OfName(queue.id, name), named, null);
    }
  }

  private static @Nullable NameRecord recordOf(@Nullable Named named) {
    return named == null ? null : named.record();
  }
}
