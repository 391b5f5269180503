package dev.vez.domain.record;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.SweepId;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import org.jspecify.annotations.Nullable;

/**
 * Progress or result of an operation that scans the messages of a queue in bounded steps: a purge,
 * retry or redrive. The record of the queue contains the last one of each kind, so that it survives
 * restarts and new leaders.
 *
 * @param task what it does with the messages
 * @param id identifies it
 * @param state state of the messages being scanned
 * @param next cursor of the first message that was not examined yet
 * @param nextMicros log time in microseconds before which it does not continue
 * @param changed number of messages that it has changed, moved or removed
 * @param isFinished whether it has ended
 * @param startMicros log time in microseconds at which it started
 * @param left number of dead letters that a redrive has left, because their unique keys were held
 */
public record Sweep(
    SweepTask task,
    SweepId id,
    MessageState state,
    MessageCursor next,
    long nextMicros,
    long changed,
    boolean isFinished,
    long startMicros,
    long left) {

  /** Creates a sweep that has not examined any message. */
  public Sweep(SweepTask task, SweepId id, MessageState state, long startMicros) {
    this(task, id, state, MessageCursor.START, startMicros, 0, false, startMicros, 0);
  }

  /** Whether it is in progress. */
  public boolean isRunning() {
    return !isFinished;
  }

  /** The only tenant affected; null for all. */
  public @Nullable String tenant() {
    return task.tenant();
  }

  /** Whether it is in progress and cancels all messages of this tenant. */
  public boolean isCancelling(String tenant) {
    return isRunning()
        && task instanceof SweepTask.Purge purge
        && purge.isCancellation()
        && (purge.isReset() || tenant.equals(purge.tenant()));
  }

  /** Whether a message had this position before the sweep started. */
  public boolean isAfter(MessagePosition position) {
    // IDs of sweeps and positions of messages share one counter.
    return position.compareTo(new MessagePosition(id.index(), id.ordinal())) < 0;
  }

  /** Returns a copy that has changed more messages and continues elsewhere. */
  public Sweep advanced(MessageCursor newNext, long newlyChanged) {
    return new Sweep(
        task,
        id,
        state,
        newNext,
        nextMicros,
        changed + newlyChanged,
        isFinished,
        startMicros,
        left);
  }

  /** Returns a copy that has left one more dead letter. */
  public Sweep leavingOne() {
    return new Sweep(task, id, state, next, nextMicros, changed, isFinished, startMicros, left + 1);
  }

  /** Returns a copy that continues with the first message of another state. */
  public Sweep continuedWith(MessageState newState) {
    return new Sweep(
        task,
        id,
        newState,
        MessageCursor.START,
        nextMicros,
        changed,
        isFinished,
        startMicros,
        left);
  }

  /** Returns a copy that does not continue before this log time in microseconds. */
  public Sweep restingUntil(long micros) {
    return new Sweep(task, id, state, next, micros, changed, isFinished, startMicros, left);
  }

  /** Returns a copy that has finished, without what only a running sweep needs. */
  public Sweep finished() {
    return new Sweep(
        task.withoutTexts(),
        id,
        state,
        MessageCursor.START,
        nextMicros,
        changed,
        true,
        startMicros,
        left);
  }
}
