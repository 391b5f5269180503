package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.ports.result.Rejection;

/**
 * A command of the engine itself. While this node is the leader, the command is re-proposed until
 * an entry with it is applied, so it must be idempotent. Exactly one of {@link #durable} and {@link
 * #abandoned} is called.
 */
public interface InternalCommand {

  /** Called on the group thread before each proposal, to bring the command up to date. */
  default void prepare() {}

  /** The command to propose. Must have no side effects. Called on the group thread. */
  Command command();

  /** Approximate size in a log entry in bytes, counted against the limit of an entry. */
  default int bytes() {
    return PendingRequest.COMMAND_BYTES * (1 + messages());
  }

  /**
   * Maximum number of messages that it changes or returns to their queue, counted against the limit
   * of an entry.
   */
  default int messages() {
    return 0;
  }

  /**
   * Whether the command may wait for another one to share an entry with, if the {@linkplain
   * GroupListener#canWait listener} agrees.
   */
  default boolean canWait() {
    return false;
  }

  /**
   * Called on the group thread when the entry with the command is applied, after the {@linkplain
   * GroupListener#onApplied listener}. The entry may still be lost, so clients must not learn of it
   * yet.
   */
  default void applied(CommandOutcome outcome) {}

  /**
   * Called when the entry is also durable. Not always on the group thread: the next entries may be
   * applied at the same time.
   */
  default void durable(CommandOutcome outcome) {}

  /**
   * Called if this node is not, or no longer, the leader. The command may or may not have been
   * applied. On any thread.
   */
  default void abandoned(Rejection reason) {}
}
