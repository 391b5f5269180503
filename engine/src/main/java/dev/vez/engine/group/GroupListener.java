package dev.vez.engine.group;

import dev.vez.domain.command.Command;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.StateMachine;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.storage.StateStore;
import org.jspecify.annotations.Nullable;

/**
 * Listener of a replica: the part of the engine that uses the group. Called on the group thread;
 * must not block.
 *
 * @param <M> type of the group's state machine
 */
public interface GroupListener<M extends StateMachine> {

  /**
   * Called when the state is recovered, before any entries. Also called when a snapshot of another
   * node has replaced the state. Data read from the earlier state is then invalid, and its store is
   * closed.
   */
  void onRecovered(M machine, StateStore store);

  /**
   * Whether this node, which was elected and has applied all earlier entries, may start to lead. If
   * not, it waits for {@link ReplicatedStateMachine#resumeLeading}.
   */
  default boolean mayLead() {
    return true;
  }

  /** Called when this node is the leader and accepts requests. */
  void onServing(long term, LogClock logClock);

  /** Called when this node stops being the leader. May also be called if it never was. */
  void onStepDown(Rejection reason);

  /**
   * Whether a command may wait a few milliseconds for another one to share an entry with, because
   * it enables no delivery at the moment.
   */
  default boolean canWait(Command command) {
    return false;
  }

  /**
   * Called when an entry is applied and written, but perhaps not durable yet.
   *
   * @return a task that makes the changes of the entry visible to others, to run when the entry is
   *     durable, before its requests are answered, in log order; null if there is nothing to do. It
   *     runs on the group thread or on the sync thread, never concurrently.
   */
  @Nullable Runnable beforeAnswers(LogEntry entry, ApplyResult applied);

  /**
   * Called after {@link #beforeAnswers}.
   *
   * @param ownTerm whether the entry belongs to the term in which this node leads. Only then may
   *     its effects be run.
   * @return a task to run when the entry is durable, after its requests are answered, as above
   */
  @Nullable Runnable onApplied(LogEntry entry, ApplyResult applied, boolean ownTerm);
}
