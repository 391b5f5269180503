package dev.vez.engine.admission;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** Limits the concurrency of memory-hungry operations. The rest wait in FIFO order. */
public final class OperationLimit {

  private final int max;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private int running;

  /** Whether a thread is starting operations. It also starts those that are added meanwhile. */
  private boolean isStarting;

  /**
   * @param max number of operations that may run at once, 1 or greater
   */
  public OperationLimit(int max) {
    this.max = max;
  }

  /**
   * Starts an operation, now or later. {@link #leave} must be called once when it has ended.
   *
   * @param start must not block. If it throws, the operation has ended, and {@link #leave} must not
   *     be called.
   */
  public void enter(Runnable start) {
    synchronized (this) {
      waiting.add(start);
    }
    startNext();
  }

  /** Must be called when an operation has ended. */
  public void leave() {
    synchronized (this) {
      running--;
    }
    startNext();
  }

  private void startNext() {
    synchronized (this) {
      if (isStarting) {
        return;
      }
      isStarting = true;
    }
    for (Runnable next = take(); next != null; next = take()) {
      boolean hasStarted = false;
      try {
        next.run();
        hasStarted = true;
      } finally {
        if (!hasStarted) {
          synchronized (this) {
            isStarting = false;
          }
          leave(); // Later operations must not wait for the failed one.
        }
      }
    }
  }

  private synchronized @Nullable Runnable take() {
    if (running == max || waiting.isEmpty()) {
      isStarting = false;
      return null;
    }
    running++;
    return waiting.remove();
  }
}
