package dev.vez.domain.queue.backlog;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.queue.state.Flow;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.LaneRecord;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The messages that wait in one lane, as the current entry sees them: the stored ones, with the
 * entry's changes. New messages are written at the end of the entry, so a message that passes
 * straight into the flow costs no row here.
 */
final class LaneMessages {
  private static final int PAGE_MAX = 256;

  private final Flow flow;
  private final String lane;

  /** The messages that were read or added, by position. */
  private final TreeMap<MessagePosition, Row> known = new TreeMap<>();

  /** Stored messages that the entry has removed before it has read them. */
  private @Nullable TreeSet<MessagePosition> removed;

  private long size;

  /** No message has an earlier position. Reads start here, past the deleted rows. */
  private MessagePosition lowerBound;

  /** Number of stored messages that are neither known nor removed. */
  private long unread;

  private MessagePosition unreadFrom;

  /** Doubles with each read: an entry takes one message from most lanes, but many from some. */
  private int pageSize = 1;

  private record Row(MessageMetadata message, boolean isStored) {}

  LaneMessages(Flow flow, LaneRecord stored) {
    this.flow = flow;
    lane = stored.lane();
    size = stored.waiting();
    unread = size;
    lowerBound = stored.first();
    unreadFrom = lowerBound;
  }

  long size() {
    return size;
  }

  /** Returns a position before which there is no message, {@link MessagePosition#NONE} if empty. */
  MessagePosition lowerBound() {
    return lowerBound;
  }

  /** Whether a message may be ahead of this position. */
  boolean mayStartBefore(MessagePosition position) {
    return size > 0 && lowerBound.compareTo(position) < 0;
  }

  void add(MessageMetadata message) {
    MessagePosition position = message.lane().position();
    known.put(position, new Row(message, /* isStored= */ false));
    if (size == 0 || position.compareTo(lowerBound) < 0) {
      lowerBound = position;
    }
    count(1);
  }

  /** Returns the oldest message. There must be one. */
  MessageMetadata peekFirst() {
    while (unread > 0 && (known.isEmpty() || known.firstKey().compareTo(unreadFrom) >= 0)) {
      readPage();
    }
    return known.firstEntry().getValue().message();
  }

  MessageMetadata takeFirst() {
    MessageMetadata message = peekFirst();
    lowerBound = message.lane().position().next();
    remove(message);
    return message;
  }

  /** Returns the message at a position, or null. */
  @Nullable MessageMetadata find(MessagePosition position) {
    Row row = known.get(position);
    if (row != null) {
      return row.message();
    }
    if (unread == 0 || position.compareTo(unreadFrom) < 0 || isRemoved(position)) {
      return null;
    }
    List<LaneMessageRecord> next = read(position, 1);
    return next.isEmpty() || !next.getFirst().position().equals(position)
        ? null
        : next.getFirst().message();
  }

  void remove(MessageMetadata message) {
    Row row = known.remove(message.lane().position());
    if (row == null) {
      removed = removed == null ? new TreeSet<>() : removed;
      removed.add(message.lane().position());
      unread--;
    }
    if (row == null || row.isStored()) {
      flow.queue.group.changes.remove(flow.queue.sum, toRecord(message));
    }
    count(-1);
    if (size == 0) {
      lowerBound = MessagePosition.NONE;
    }
  }

  /** Writes the messages that the entry has added. */
  void flush() {
    if (removed != null && size > 0) {
      // Otherwise, each later read would skip the rows that a purge has deleted.
      lowerBound = peekFirst().lane().position();
    }
    for (Row row : known.values()) {
      if (!row.isStored()) {
        flow.queue.group.changes.put(flow.queue.sum, toRecord(row.message()));
      }
    }
  }

  private void readPage() {
    List<LaneMessageRecord> page = read(unreadFrom, pageSize);
    if (page.isEmpty()) {
      throw new IllegalStateException(
          "Expected "
              + unread
              + " more messages in a lane of queue "
              + flow.queue.id
              + ", but the store contains none");
    }
    for (LaneMessageRecord record : page) {
      if (!isRemoved(record.position())) {
        known.put(record.position(), new Row(record.message(), /* isStored= */ true));
        unread--;
      }
    }
    unreadFrom = page.getLast().position().next();
    pageSize = Math.min(2 * pageSize, PAGE_MAX);
  }

  private List<LaneMessageRecord> read(MessagePosition from, int limit) {
    return flow.queue.group.reader.readLaneMessages(flow.queue.id, flow.tenant, lane, from, limit);
  }

  private boolean isRemoved(MessagePosition position) {
    return removed != null && removed.contains(position);
  }

  private void count(int change) {
    size += change;
    flow.setLanes(flow.lanes().plus(0, change));
  }

  private LaneMessageRecord toRecord(MessageMetadata message) {
    return new LaneMessageRecord(flow.queue.id, flow.tenant, message);
  }
}
