package dev.vez.engine.hooks;

import dev.vez.ports.result.Rejection;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.SerialExecutor;
import dev.vez.ports.runtime.SerialExecutorFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The threads that run scripts. They are shared fairly, so that slow scripts of one client, queue
 * or connection do not delay the others:
 *
 * <ul>
 *   <li>A client may use all but one of the threads, so one is always left for other clients.
 *   <li>The next task is chosen by least script time so far: first the client, then the queue, then
 *       the origin ({@link TimeShare}).
 *   <li>The share of the backlog that an origin may use shrinks as the backlog fills. A single
 *       origin may use a third of it, all origins of a queue together half, and all queues of a
 *       client two thirds. So there is room for others, even if one source sends faster than its
 *       scripts run (dynamic thresholds: Choudhury and Hahne 1998).
 * </ul>
 *
 * <p>Tasks of one queue and one origin run one after the other, in the order in which they were
 * added.
 */
public final class HookThreadPool {

  private static final long RETRY_AFTER_MILLIS = 100;

  /** Minimum time counted for a task, which is about the time to pass it to another thread. */
  private static final long TASK_NANOS_MIN = 1_000;

  private final HookOptions options;
  private final Clock clock;
  private final int threadsPerClient;
  private final CompletableFuture<Void> quiet = new CompletableFuture<>();
  private final Object lock = new Object();

  // The fields below are guarded by the lock.
  private final TimeShare all = TimeShare.ofAll();

  private final ArrayDeque<SerialExecutor> idle = new ArrayDeque<>();
  private boolean closed;

  public HookThreadPool(HookOptions options, Clock clock, SerialExecutorFactory executors) {
    this.options = options;
    this.clock = clock;
    this.threadsPerClient = Math.max(1, options.threads() - 1);
    for (int i = 0; i < options.threads(); i++) {
      idle.add(executors.serial("hooks-" + i));
    }
  }

  /** Adds a task, or rejects it at once. Never blocks. */
  public void enter(HookTask task) {
    Rejection refusal;
    synchronized (lock) {
      refusal = admit(task);
    }
    if (refusal != null) {
      task.refused(refusal);
    }
  }

  /**
   * Rejects new and waiting tasks, and stops the threads when the running scripts have ended.
   *
   * @return completes when no task is waiting or running
   */
  public CompletionStage<Void> close() {
    List<SerialExecutor> ended;
    synchronized (lock) {
      closed = true;
      ended = new ArrayList<>(idle);
      idle.clear();
    }
    ended.forEach(thread -> thread.execute(thread::close));
    while (runNext()) {
      // Rejects the tasks that are not blocked by a running script of the same origin or client.
    }
    notifyIfIdle();
    return quiet;
  }

  private void notifyIfIdle() {
    boolean isQuiet;
    synchronized (lock) {
      isQuiet = closed && all.requests() == 0;
    }
    if (isQuiet) {
      quiet.complete(null);
    }
  }

  private @Nullable Rejection admit(HookTask task) {
    if (closed) {
      return new Rejection.Draining();
    }
    TimeShare client = all.part(task.client(), threadsPerClient);
    TimeShare queue = client.part(task.queue(), threadsPerClient);
    TimeShare origin = queue.part(task.origin(), 1);
    int left = options.backlogRequestsMax() - all.requests();
    if (queue.requests() + origin.requests() >= left || client.requests() >= 2 * left) {
      return new Rejection.ResourceExhausted(
          "script_backlog_requests",
          all.requests() + " requests are already waiting for scripts",
          RETRY_AFTER_MILLIS);
    }
    origin.add(task);
    SerialExecutor thread = all.isReady() ? idle.poll() : null;
    if (thread != null) {
      thread.execute(() -> runNext(thread));
    }
    return null;
  }

  private void runNext(SerialExecutor thread) {
    try {
      boolean _ = runNext();
    } finally {
      goOn(thread);
    }
  }

  /** Runs the next task, or rejects it if this pool is closed. Returns whether there was one. */
  private boolean runNext() {
    TimeShare origin;
    boolean isRejected;
    HookTask task;
    synchronized (lock) {
      origin = all.choose();
      if (origin == null) {
        return false;
      }
      task = origin.poll();
      isRejected = closed;
    }
    run(origin, task, isRejected);
    return true;
  }

  private void run(TimeShare origin, HookTask task, boolean isRejected) {
    long before = clock.monotonicNanos();
    boolean isUnfinished = false;
    try {
      if (isRejected) {
        task.refused(new Rejection.Draining());
      } else {
        task.run();
        isUnfinished = task.isUnfinished();
      }
    } finally {
      long nanos = Math.max(TASK_NANOS_MIN, clock.monotonicNanos() - before);
      synchronized (lock) {
        origin.ended(task, isUnfinished, nanos);
      }
      notifyIfIdle();
    }
  }

  private void goOn(SerialExecutor thread) {
    synchronized (lock) {
      if (all.isReady()) {
        // One executor task per hook task, so that a blocked thread holds back no work of others.
        thread.execute(() -> runNext(thread));
        return;
      }
      if (!closed) {
        idle.add(thread);
        return;
      }
    }
    thread.close();
  }
}
