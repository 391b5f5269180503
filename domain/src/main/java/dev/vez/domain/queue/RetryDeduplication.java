package dev.vez.domain.queue;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.record.IdempotencyKeyRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Safe retries: the messages that were accepted with the {@link RetryKey} of one command. They are
 * stored in pages, each like a single idempotency key, so that a message costs much less than with
 * a key of its own. Positions ascend, so each page is read and written at most once per command.
 */
final class RetryDeduplication implements AutoCloseable {

  /** Limits the size of a record, and so the work of an entry that removes many of them. */
  private static final int PAGE_POSITIONS = 64;

  private final IdempotencyKeys keys;
  private final MessageQueue queue;
  private final RetryKey retry;

  /** Number of the page in {@link #ids}; -1 before the first is read. */
  private int page = -1;

  private @Nullable IdempotencyKeyRecord stored;
  private final List<MessageId> ids = new ArrayList<>();
  private boolean isChanged;

  RetryDeduplication(IdempotencyKeys keys, MessageQueue queue, RetryKey retry) {
    this.keys = keys;
    this.queue = queue;
    this.retry = retry;
  }

  /** Returns the ID under which an earlier attempt of the message was accepted, or null. */
  @Nullable MessageId find(int index) {
    int slot = slotOf(index);
    return slot < ids.size() && !ids.get(slot).equals(IdempotencyKeyRecord.NO_MESSAGE)
        ? ids.get(slot)
        : null;
  }

  /**
   * Notes that the command's message with this index was accepted. Returns whether that makes the
   * command write another page.
   */
  boolean add(int index, MessageId id) {
    int slot = slotOf(index);
    boolean isFirstOfPage = !isChanged;
    while (ids.size() <= slot) {
      ids.add(IdempotencyKeyRecord.NO_MESSAGE);
    }
    ids.set(slot, id);
    isChanged = true;
    return isFirstOfPage;
  }

  /** Returns for how long the current page will be stored: never less than its earlier version. */
  long lifetimeMillis(long nowMicros) {
    long leftMicros = stored == null ? 0 : stored.checkMicros() - nowMicros;
    return Math.max(retry.windowMillis(), Math.ceilDiv(leftMicros, 1_000));
  }

  @Override
  public void close() {
    writePage();
  }

  private void writePage() {
    if (isChanged) {
      keys.putPage(queue, pageKey(), stored, ids, retry.windowMillis());
      isChanged = false;
    }
  }

  /** Loads the page of a message, and returns the message's index in the page. */
  private int slotOf(int index) {
    int position = retry.position(index);
    if (position / PAGE_POSITIONS != page) {
      writePage();
      page = position / PAGE_POSITIONS;
      stored = keys.find(queue, pageKey());
      ids.clear();
      ids.addAll(stored == null ? List.of() : stored.page());
    }
    return position % PAGE_POSITIONS;
  }

  /** The idempotency key of a message begins with a digit, so it never equals this text. */
  private String pageKey() {
    return "#" + retry.key() + "/" + page;
  }
}
