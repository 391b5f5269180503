package dev.vez.app.runtime;

import dev.vez.ports.runtime.SerialExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.internal.ThreadExecutorMap;
import java.lang.Thread.UncaughtExceptionHandler;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A serial executor with one thread. Any number of threads may submit tasks, and they never block.
 * Only a submission that finds the thread asleep pays for waking it. {@link #executeHere} runs a
 * task on the calling thread if the executor is idle.
 *
 * <p>The queue is unbounded, because {@link #execute} may neither block nor reject. Callers must
 * limit their tasks, as the engine does with its inbox.
 */
final class ThreadSerialExecutor implements SerialExecutor {

  /** A request needs three: one to propose an entry, one to apply it, one to propose the next. */
  private static final int TASKS_HERE_MAX = 3;

  private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();

  /** True while the thread sleeps, or is about to sleep after checking the queue once more. */
  private final AtomicBoolean asleep = new AtomicBoolean();

  /** The thread currently running tasks: the executor's own or a caller's; null if idle. */
  private final AtomicReference<@Nullable Thread> runner = new AtomicReference<>();

  private final UncaughtExceptionHandler onFailure;
  private final Thread thread;
  private volatile boolean closed;

  private ThreadSerialExecutor(String name, UncaughtExceptionHandler onFailure) {
    this.onFailure = onFailure;
    this.thread = Thread.ofPlatform().name(name).daemon().unstarted(this::run);
  }

  static ThreadSerialExecutor start(String name, UncaughtExceptionHandler onFailure) {
    ThreadSerialExecutor executor = new ThreadSerialExecutor(name, onFailure);
    executor.thread.start();
    return executor;
  }

  @Override
  public void execute(Runnable task) {
    if (closed) {
      return;
    }
    tasks.add(task);
    // A running thread checks the queue again before it stops.
    if (runner.get() == null) {
      wake();
    }
  }

  @Override
  public void executeHere(Runnable task) {
    runHere(task, 1);
  }

  @Override
  public void executeSoon(Runnable task) {
    EventExecutor reader = ThreadExecutorMap.currentExecutor();
    if (reader == null || runner.get() != null) {
      execute(task);
    } else {
      reader.execute(() -> runHere(task, TASKS_HERE_MAX));
    }
  }

  /**
   * Runs a task on the calling thread if the executor is idle, followed by any tasks that it
   * submits.
   */
  private void runHere(Runnable task, int max) {
    if (closed || !tasks.isEmpty() || !runner.compareAndSet(null, Thread.currentThread())) {
      execute(task);
      return;
    }
    try {
      tasks.add(task);
      for (int i = 0; i < max && !tasks.isEmpty(); i++) {
        runTask(tasks.remove());
      }
    } finally {
      runner.set(null);
    }
    if (closed || !tasks.isEmpty()) {
      wake();
    }
  }

  @Override
  public void close() {
    closed = true;
    wake();
    if (Thread.currentThread() != thread && Thread.currentThread() != runner.get()) {
      joinUninterruptibly();
    }
  }

  private void wake() {
    // The plain read is cheap for a busy executor: its flag stays in the cache of every core.
    if (asleep.get() && asleep.compareAndSet(true, false)) {
      LockSupport.unpark(thread);
    }
  }

  private void run() {
    while (true) {
      // Read before the queue, so that tasks submitted before close() are certainly run.
      boolean last = closed;
      if (runner.compareAndSet(null, thread)) {
        boolean ranAny = runWaiting();
        runner.set(null);
        if (last && !ranAny) {
          return;
        }
      }
      sleep();
    }
  }

  private boolean runWaiting() {
    Runnable task = tasks.poll();
    if (task == null) {
      return false;
    }
    for (; task != null; task = tasks.poll()) {
      runTask(task);
    }
    return true;
  }

  private void runTask(Runnable task) {
    try {
      task.run();
    } catch (Throwable failure) {
      onFailure.uncaughtException(Thread.currentThread(), failure);
    }
  }

  /** Returns when there may be tasks to run, or the executor was closed. */
  private void sleep() {
    asleep.set(true);
    // A caller in executeHere wakes this thread if it leaves tasks behind.
    if (runner.get() != null || (tasks.isEmpty() && !closed)) {
      LockSupport.park(this);
    }
    asleep.set(false);
    // Clears an interrupt left by a task, which would make all later calls of park return at once.
    Thread.interrupted();
  }

  private void joinUninterruptibly() {
    boolean interrupted = false;
    while (true) {
      try {
        thread.join();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
