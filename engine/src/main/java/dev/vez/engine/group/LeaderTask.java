package dev.vez.engine.group;

import dev.vez.ports.result.Rejection;
import java.util.function.Consumer;

/**
 * A short task that the leader runs on the group thread, between two entries and before it proposes
 * the next one. Tasks run in the order of their submission.
 */
@FunctionalInterface
public interface LeaderTask {

  /** Runs the task. An exception stops the replica, after {@link #refused} was called. */
  void run();

  /** Called instead of {@link #run} if this node is not the leader. On any thread. */
  default void refused(Rejection reason) {}

  /** Returns a task with these implementations of {@link #run} and {@link #refused}. */
  static LeaderTask of(Runnable task, Consumer<Rejection> otherwise) {
    return new LeaderTask() {
      @Override
      public void run() {
        task.run();
      }

      @Override
      public void refused(Rejection reason) {
        otherwise.accept(reason);
      }
    };
  }
}
