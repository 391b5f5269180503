package dev.vez.ports.runtime;

import java.util.ArrayDeque;

/** A serial executor whose tasks are run by the {@link VirtualScheduler}. */
final class VirtualExecutor implements SerialExecutor {

  private record Task(long number, Runnable body) {}

  /** As in production: enough to propose an entry, apply it, and propose the next one. */
  private static final int TASKS_HERE_MAX = 3;

  private final VirtualScheduler scheduler;
  private final VirtualProcess process;
  private final String name;
  private final ArrayDeque<Task> tasks = new ArrayDeque<>();
  private boolean paused;
  private boolean suspended;
  private boolean running;
  private boolean closed;

  VirtualExecutor(VirtualScheduler scheduler, VirtualProcess process, String name) {
    this.scheduler = scheduler;
    this.process = process;
    this.name = name;
  }

  String name() {
    return name;
  }

  @Override
  public void execute(Runnable task) {
    if (!closed) {
      tasks.add(new Task(scheduler.nextNumber(), task));
    }
  }

  @Override
  public void executeHere(Runnable task) {
    if (scheduler.takesFastPath()) {
      runHere(task, 1);
    } else {
      execute(task);
    }
  }

  /**
   * On the fast path, the task runs before the caller continues, or after tasks that are submitted
   * later. Real threads can do both.
   */
  @Override
  public void executeSoon(Runnable task) {
    if (!scheduler.takesFastPath()) {
      execute(task);
    } else if (scheduler.takesFastPath()) {
      runHere(task, TASKS_HERE_MAX);
    } else {
      process.runOnOtherThread(() -> runHere(task, TASKS_HERE_MAX));
    }
  }

  /** Runs a task at once if the executor is idle, and then those that it submits. */
  private void runHere(Runnable task, int max) {
    boolean isIdle = tasks.isEmpty();
    execute(task);
    for (int i = 0; isIdle && i < max && isReady(); i++) {
      runFirst();
    }
  }

  /**
   * Runs the remaining tasks immediately, because a caller outside the simulation may expect that.
   */
  @Override
  public void close() {
    closed = true;
    while (!running && !tasks.isEmpty()) {
      runFirst();
    }
  }

  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
  }

  /** Like {@link #pause}, but for the whole process, and independent of it. */
  void suspend(boolean isSuspended) {
    suspended = isSuspended;
  }

  int waiting() {
    return tasks.size();
  }

  void crash() {
    closed = true;
    tasks.clear();
    scheduler.remove(this);
  }

  boolean isReady() {
    return !paused && !suspended && !running && !tasks.isEmpty();
  }

  long firstNumber() {
    return tasks.element().number();
  }

  void runFirst() {
    Task task = tasks.remove();
    running = true;
    try {
      task.body().run();
    } catch (Throwable failure) {
      scheduler.onFailure(failure);
    } finally {
      running = false;
    }
    if (closed && tasks.isEmpty()) {
      scheduler.remove(this);
    }
  }
}
