package org.apache.ratis.server.impl;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;

/**
 * Ends the thread that applies entries if it fails while the division is closing. In Ratis 3.3.0
 * the failed thread tries to close the division, which has no effect if another thread is already
 * doing so. That thread in turn waits for the failed one, so neither would ever end.
 */
public final class FailedUpdaters {

  private static final VarHandle STATE = PrivateFields.of(StateMachineUpdater.class, "state");

  /** Set by the thread that closes the division and waits for the updater. */
  private static final VarHandle STOP_INDEX =
      PrivateFields.of(StateMachineUpdater.class, "stopIndex");

  private FailedUpdaters() {}

  /**
   * Whether a division is closing because this thread failed. Call this only once the state machine
   * is closed: in any other case, the thread has already been given a stop index.
   */
  public static boolean isCauseOfClose(RaftServer.Division division) {
    StateMachineUpdater updater = ((RaftServerImpl) division).getState().getStateMachineUpdater();
    return ((AtomicReference<?>) STOP_INDEX.get(updater)).get() == null;
  }

  /** Does nothing unless the thread has failed and another one waits for it. */
  public static void end(RaftServer.Division division) throws InterruptedException {
    StateMachineUpdater updater = ((RaftServerImpl) division).getState().getStateMachineUpdater();
    boolean isAwaited = ((AtomicReference<?>) STOP_INDEX.get(updater)).get() != null;
    if (isAwaited && STATE.getVolatile(updater) == StateMachineUpdater.State.EXCEPTION) {
      updater.stopAndJoin();
    }
  }
}
