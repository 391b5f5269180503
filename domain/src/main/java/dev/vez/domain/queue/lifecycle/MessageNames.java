package dev.vez.domain.queue.lifecycle;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.message.Place;
import dev.vez.domain.queue.flow.Flow;
import dev.vez.domain.queue.flow.GroupState;
import dev.vez.domain.queue.flow.MessageQueue;
import dev.vez.domain.record.NameRecord;
import dev.vez.domain.record.NameState;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds messages by the names that producers have given them. A name belongs to the newest message
 * that was published with it, until this message ends. Names are kept in the store, not in memory.
 */
public final class MessageNames {

  private record NameOf(QueueId queue, String name) {}

  /**
   * A message with a name.
   *
   * @param record where it waits
   * @param message its metadata if the current entry has put it there; otherwise null, and the
   *     message is in the store
   */
  public record Named(NameRecord record, @Nullable MessageMetadata message) {}

  private final GroupState group;

  /**
   * Names that the current entry has read or changed; the store does not contain the changes yet.
   * The value is null if the name does not exist. Never iterated, because the order is undefined.
   */
  private final Map<NameOf, @Nullable Named> changed = new HashMap<>();

  public MessageNames(GroupState group) {
    this.group = group;
  }

  /** Returns the message with a name, or null if there is none. */
  public @Nullable Named find(MessageQueue queue, String name) {
    NameOf key = new NameOf(queue.id, name);
    return changed.containsKey(key)
        ? changed.get(key)
        : group
            .reader
            .readName(queue.id, name)
            .map(record -> new Named(record, /* message= */ null))
            .orElse(null);
  }

  /** Like {@link #find}, but reads the store only once for each entry. */
  @Nullable Named findAndCache(MessageQueue queue, String name) {
    Named named = find(queue, name);
    changed.put(new NameOf(queue.id, name), named);
    return named;
  }

  /** Notes where a message waits from now on. If it has a name, the name belongs to it. */
  void put(Flow flow, Place place, MessagePosition position, MessageMetadata message) {
    String name = message.lifetime().name();
    if (name.isEmpty()) {
      return;
    }
    MessageQueue queue = flow.queue;
    Named earlier = find(queue, name);
    boolean isSame = earlier != null && earlier.record().message().equals(message.id());
    NameState state = earlier != null && isSame ? earlier.record().state() : NameState.NONE;
    NameRecord record =
        new NameRecord(queue.id, name, message.id(), flow.tenant, place, position, state);
    group.changes.replace(
        queue.sum, earlier == null ? Digest.ZERO : group.changes.hashOf(earlier.record()), record);
    changed.put(new NameOf(queue.id, name), new Named(record, message));
  }

  /** Sets the state of an existing name. The state is reset when another message takes the name. */
  void setState(MessageQueue queue, String name, NameState state) {
    Named earlier = Objects.requireNonNull(find(queue, name));
    NameRecord record = earlier.record().with(state);
    group.changes.replace(queue.sum, group.changes.hashOf(earlier.record()), record);
    changed.put(new NameOf(queue.id, name), new Named(record, earlier.message()));
  }

  /** Removes the name of a message that has ended, unless a newer message has the name. */
  void remove(MessageQueue queue, MessageMetadata message) {
    String name = message.lifetime().name();
    Named named = name.isEmpty() ? null : find(queue, name);
    if (named != null && named.record().message().equals(message.id())) {
      group.changes.remove(queue.sum, named.record());
      changed.put(new NameOf(queue.id, name), null);
    }
  }

  /** Ends the entry. */
  void flush() {
    changed.clear();
  }
}
