package dev.vez.domain.queue;

import dev.vez.domain.config.Setting;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.RequestedTenantParser;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.QueueDeadlines;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyDeadlineRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.statemachine.EntryContext;
import dev.vez.domain.statemachine.EntryTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates messages by their idempotency keys. The keys are only in the store, so only the disk
 * limits their number. The heap holds the time of each queue's next check.
 */
final class IdempotencyKeys {

  /** Ticks that check keys are at least this far apart. */
  private static final long WAKE_MICROS = 1_000_000;

  private static final int DOUBLINGS_MAX = 12;

  /** Pages of retry keys expire in steps, so that not every entry has to search the store. */
  private static final long PAGE_STEP_MICROS = 10_000;

  /** The state of a queue's {@link IdempotencyKeyDeadlineRecord}. */
  static final class Stored {
    /** Hash of the last written record; zero if there is none. */
    Digest written = Digest.ZERO;

    private MessagePosition validFrom = MessagePosition.NONE;
    private boolean isDirty;
  }

  private final GroupState group;

  /** When the first key of each queue must be checked. */
  private final QueueDeadlines deadlines =
      new QueueDeadlines(QueueDeadlines.Kind.IDEMPOTENCY_KEY_CHECK);

  private final EntryTable<RecordKey.OfIdempotencyKey, IdempotencyKeyRecord> keys;

  /** For look-up by queue. Never iterated, because the order is undefined. */
  private final Map<QueueId, Stored> ofQueues = new HashMap<>();

  private final List<MessageQueue> dirty = new ArrayList<>();

  /** The last entry that has erased keys. The store still contains them during that entry. */
  private long erasedAtIndex;

  IdempotencyKeys(GroupState group) {
    this.group = group;
    keys =
        group.entry.table(
            key -> group.reader.readIdempotencyKey(key.queue(), key.idempotencyKey()).orElse(null),
            (key, stored, current) -> group.write(key.queue(), stored, current));
  }

  /** Returns the record of the message of which a new one is a duplicate, or null. */
  @Nullable IdempotencyKeyRecord findOriginal(MessageQueue queue, NewMessage message) {
    IdempotencyKeyRecord earlier =
        message.idempotencyKey().isEmpty() ? null : find(queue, message.idempotencyKey());
    return earlier != null
            && earlier.published().compareTo(of(queue).validFrom) >= 0
            && (earlier.isInWindow(group.logTimeMicros()) || outlastsWindow(queue, earlier))
        ? earlier
        : null;
  }

  /**
   * Invalidates the keys of all messages that were published before a sweep. Their records expire
   * as usual. Retry keys stay valid, so that a retried request does not bring purged messages back.
   */
  void invalidateAll(QueueId id, SweepId sweep) {
    MessageQueue queue = group.existingQueue(id);
    of(queue).validFrom = new MessagePosition(sweep.index(), sweep.ordinal());
    touch(queue);
  }

  /** Stores the idempotency key of a message that was accepted. */
  void add(MessageQueue queue, String key, MessageId message, MessagePosition published) {
    IdempotencyKeyRecord earlier = find(queue, key);
    long end = group.logTimeMicros() + windowMicros(queue);
    if (earlier != null && earlier.isInWindow(group.logTimeMicros())) {
      // A reset has invalidated it. Its check record remains, and that key contains its time.
      end = Math.max(end, earlier.checkMicros() + 1);
    }
    put(
        queue,
        earlier,
        new IdempotencyKeyRecord(
            queue.id, key, message, published, end, /* checks= */ 0, /* page= */ List.of()));
  }

  /**
   * Stores a page of a retry key or the receipt of a closed batch, and restarts its window.
   *
   * @param earlier the stored version of the page, or null
   */
  void putPage(
      MessageQueue queue,
      String key,
      @Nullable IdempotencyKeyRecord earlier,
      List<MessageId> ids,
      long windowMillis) {
    long end = group.logTimeMicros() + windowMillis * 1_000;
    if (earlier != null) {
      // The check record of the earlier version remains, and its key contains its time.
      end = Math.max(end, earlier.checkMicros() + 1);
    }
    put(
        queue,
        earlier,
        new IdempotencyKeyRecord(
            queue.id,
            key,
            IdempotencyKeyRecord.NO_MESSAGE,
            MessagePosition.NONE,
            Math.ceilDiv(end, PAGE_STEP_MICROS) * PAGE_STEP_MICROS,
            /* checks= */ 0,
            ids));
  }

  private void put(
      MessageQueue queue, @Nullable IdempotencyKeyRecord earlier, IdempotencyKeyRecord used) {
    keys.replace(keyOf(used), earlier, used);
    if (earlier != null) {
      group.changes.replace(
          queue.sum,
          group.changes.hashOf(new IdempotencyKeyCheckRecord(earlier, false)),
          new IdempotencyKeyCheckRecord(earlier, true));
    }
    group.changes.put(queue.sum, new IdempotencyKeyCheckRecord(used, false));
    touch(queue);
    deadlines.note(queue, used.checkMicros());
  }

  long windowMicros(MessageQueue queue) {
    long fixed = queue.settings().number(Setting.IDEMPOTENCY_WINDOW);
    return (fixed == Setting.UNSET ? group.settings().idempotencyWindowMillis() : fixed) * 1_000;
  }

  private static boolean hasFixedWindow(MessageQueue queue) {
    return queue.settings().has(Setting.IDEMPOTENCY_WINDOW);
  }

  /** Unless the queue has a fixed window, a key stays valid while its message is in the queue. */
  private boolean outlastsWindow(MessageQueue queue, IdempotencyKeyRecord used) {
    return used.page().isEmpty()
        && !hasFixedWindow(queue)
        && group.reader.hasPayload(used.queue(), used.published());
  }

  /**
   * Checks keys whose window has ended, up to the entry's limit. Those whose message is still in
   * the queue remain, and are checked again after twice the time.
   *
   * @return whether the limit was reached
   */
  boolean check(EntryContext.Start start) {
    if (erasedAtIndex == group.entry.index()) {
      return true;
    }
    int left = group.settings().expiriesPerEntryMax();
    for (MessageQueue queue = deadlines.firstDue(group.logTimeMicros());
        queue != null;
        queue = deadlines.firstDue(group.logTimeMicros())) {
      if (left == 0) {
        return true;
      }
      left -= check(queue, left);
    }
    return false;
  }

  private int check(MessageQueue queue, int max) {
    List<IdempotencyKeyCheckRecord> page =
        group.reader.readKeyChecks(queue.id, deadlines.of(queue), group.logTimeMicros(), max + 1);
    if (page.isEmpty() || page.getFirst().used().checkMicros() != deadlines.of(queue)) {
      throw new IllegalStateException(
          "Queue "
              + queue.id
              + " has no idempotency key that must be checked at "
              + deadlines.of(queue));
    }
    int checked = 0;
    long next = Long.MAX_VALUE;
    while (checked < Math.min(max, page.size())
        && page.get(checked).used().checkMicros() <= group.logTimeMicros()) {
      next = Math.min(next, check(queue, page.get(checked)));
      checked++;
    }
    touch(queue);
    // The page contains one row more than may be checked. If all of its rows were checked, no
    // others are left. An entry never reads a queue twice, because the store still contains the
    // rows that it has removed.
    deadlines.replace(
        queue,
        checked < page.size() ? Math.min(next, page.get(checked).used().checkMicros()) : next);
    return checked;
  }

  /** Returns when the key is checked again, {@link Long#MAX_VALUE} if it is forgotten. */
  private long check(MessageQueue queue, IdempotencyKeyCheckRecord due) {
    group.changes.remove(queue.sum, due);
    IdempotencyKeyRecord used = due.used();
    if (due.isSuperseded()) {
      return Long.MAX_VALUE;
    }
    if (!outlastsWindow(queue, used)) {
      keys.replace(keyOf(used), used, null);
      return Long.MAX_VALUE;
    }
    IdempotencyKeyRecord kept =
        used.checked(
            group.logTimeMicros()
                + (windowMicros(queue) << Math.min(used.checks() + 1, DOUBLINGS_MAX)));
    keys.replace(keyOf(used), used, kept);
    group.changes.put(queue.sum, new IdempotencyKeyCheckRecord(kept, false));
    return kept.checkMicros();
  }

  /**
   * A step of {@link #erase}.
   *
   * @param nextMicros where to continue; {@link Long#MAX_VALUE} at the end
   */
  record Erased(int rowsRead, boolean hasFound, long nextMicros) {}

  /**
   * Removes a tenant's keys among about {@code max} that are checked from a log time on. Keys with
   * the same time are read together. Must precede {@link #check}, once per queue and entry.
   */
  Erased erase(MessageQueue queue, String tenant, long fromMicros, int max) {
    long from = Math.max(fromMicros, deadlines.of(queue));
    List<IdempotencyKeyCheckRecord> page = List.of();
    long next = from;
    for (int limit = max + 1; next == from && from != Long.MAX_VALUE; limit *= 2) {
      page = group.reader.readKeyChecks(queue.id, from, Long.MAX_VALUE, limit);
      next = page.size() < limit ? Long.MAX_VALUE : page.getLast().used().checkMicros();
    }
    long firstKept = next;
    boolean hasFound = false;
    for (IdempotencyKeyCheckRecord row : page) {
      IdempotencyKeyRecord used = row.used();
      if (used.checkMicros() == next
          || !RequestedTenantParser.ownsKey(tenant, used.idempotencyKey())) {
        firstKept = Math.min(firstKept, used.checkMicros());
        continue;
      }
      hasFound = true;
      group.changes.remove(queue.sum, row);
      if (!row.isSuperseded()) {
        keys.replace(keyOf(used), used, null);
      }
    }
    if (hasFound) {
      erasedAtIndex = group.entry.index();
      touch(queue);
      deadlines.replace(queue, from == deadlines.of(queue) ? firstKept : deadlines.of(queue));
    }
    return new Erased(page.size(), hasFound, next);
  }

  Stored of(MessageQueue queue) {
    return ofQueues.computeIfAbsent(queue.id, _ -> new Stored());
  }

  /** Returns the log time of the next check, or {@link Long#MAX_VALUE} if there are no keys. */
  long nextMicros() {
    long next = deadlines.nextMicros();
    return next == Long.MAX_VALUE ? next : Math.ceilDiv(next, WAKE_MICROS) * WAKE_MICROS;
  }

  void restore() {
    group.reader.scan(
        RecordKey.Type.KEY_DEADLINE, record -> restore((IdempotencyKeyDeadlineRecord) record));
  }

  private void restore(IdempotencyKeyDeadlineRecord record) {
    MessageQueue queue = group.existingQueue(record.queue());
    of(queue).written = group.changes.hashOf(record);
    of(queue).validFrom = record.validFrom();
    deadlines.replace(queue, record.nextCheckMicros());
  }

  /** Removes a deleted queue and its keys. */
  void forget(MessageQueue queue) {
    ofQueues.remove(queue.id);
    deadlines.forget(queue);
    dirty.remove(queue);
  }

  /** Writes the changes of the entry. */
  void flush() {
    for (MessageQueue queue : dirty) {
      Stored stored = of(queue);
      stored.isDirty = false;
      if (deadlines.of(queue) == Long.MAX_VALUE) {
        group.changes.removeReplaced(
            queue.sum, stored.written, new RecordKey.OfKeyDeadline(queue.id));
        stored.written = Digest.ZERO;
        stored.validFrom = MessagePosition.NONE;
      } else {
        stored.written =
            group.changes.replace(
                queue.sum,
                stored.written,
                new IdempotencyKeyDeadlineRecord(queue.id, deadlines.of(queue), stored.validFrom));
      }
    }
    dirty.clear();
  }

  /** Returns the record of a key, even if it is no longer valid; null if there is none. */
  @Nullable IdempotencyKeyRecord find(MessageQueue queue, String key) {
    return keys.get(new RecordKey.OfIdempotencyKey(queue.id, key));
  }

  private static RecordKey.OfIdempotencyKey keyOf(IdempotencyKeyRecord record) {
    return new RecordKey.OfIdempotencyKey(record.queue(), record.idempotencyKey());
  }

  private void touch(MessageQueue queue) {
    if (!of(queue).isDirty) {
      of(queue).isDirty = true;
      dirty.add(queue);
    }
  }
}
