package dev.vez.engine.group;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Timers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Internal commands that a leader has to propose or re-propose. Only used on the group thread. */
final class InternalCommandQueue {

  private final ArrayDeque<InternalCommand> due = new ArrayDeque<>();
  private final List<InternalCommand> lost = new ArrayList<>();
  private final Timers timers;
  private final Executor loop;
  private final long repeatDelayMillis;
  private final Runnable onDue;
  private Timers.@Nullable Cancellation repetition;

  /**
   * @param loop executor of the group thread
   * @param onDue called when lost commands are due again
   */
  InternalCommandQueue(Timers timers, Executor loop, long repeatDelayMillis, Runnable onDue) {
    this.timers = timers;
    this.loop = loop;
    this.repeatDelayMillis = repeatDelayMillis;
    this.onDue = onDue;
  }

  void add(InternalCommand command) {
    due.add(command);
  }

  @Nullable InternalCommand peek() {
    return due.peek();
  }

  @Nullable InternalCommand poll() {
    return due.poll();
  }

  boolean hasDue() {
    return !due.isEmpty();
  }

  /** Whether at most {@code max} commands are due, and all match a predicate. */
  boolean hasOnly(int max, Predicate<? super InternalCommand> condition) {
    return due.size() <= max && due.stream().allMatch(condition);
  }

  boolean isEmpty() {
    return due.isEmpty() && lost.isEmpty();
  }

  /**
   * Queues lost commands again after a delay. A command is lost if its entry had no effect, or its
   * outcome is unknown.
   */
  void repeat(List<InternalCommand> commands) {
    lost.addAll(commands);
    if (repetition == null && !lost.isEmpty()) {
      repetition =
          timers.schedule(
              TimeUnit.MILLISECONDS.toNanos(repeatDelayMillis),
              () -> loop.execute(this::repeatLost));
    }
  }

  /** Removes commands that are no longer needed. */
  void removeIf(Predicate<? super InternalCommand> unwanted) {
    due.removeIf(unwanted);
    lost.removeIf(unwanted);
  }

  void abandon(Rejection reason) {
    if (repetition != null) {
      repetition.cancel();
      repetition = null;
    }
    due.forEach(command -> command.abandoned(reason));
    lost.forEach(command -> command.abandoned(reason));
    due.clear();
    lost.clear();
  }

  private void repeatLost() {
    repetition = null;
    due.addAll(lost);
    lost.clear();
    onDue.run();
  }
}
