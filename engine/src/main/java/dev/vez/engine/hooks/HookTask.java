package dev.vez.engine.hooks;

import dev.vez.ports.limit.Client;
import dev.vez.ports.result.Rejection;

/**
 * A request that needs a script. {@link #run} is called until {@link #isUnfinished} returns false.
 * At any time before that, {@link #refused} may be called once instead.
 */
public interface HookTask {

  /** The queue to which the script belongs. All Raft groups share the hook threads. */
  Client.OfQueue queue();

  /** The client whose script time the task uses. */
  Client client();

  /**
   * Identifies the connection or other source. Tasks of one queue and one origin run in the order
   * in which they were added.
   */
  long origin();

  /** Runs the script and continues with its result. Called on a hook thread; must not throw. */
  void run();

  /**
   * Whether {@link #run} has more work and must be called again. Other queues may run in between,
   * but no later tasks of the same origin. Called after each run.
   */
  default boolean isUnfinished() {
    return false;
  }

  /** Called on any thread if the task is rejected. */
  void refused(Rejection reason);
}
