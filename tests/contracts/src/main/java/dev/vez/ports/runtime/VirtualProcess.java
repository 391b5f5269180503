package dev.vez.ports.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The clock, timers and executors of one process on a {@link VirtualScheduler}. A crash discards
 * everything that has not run yet.
 */
public final class VirtualProcess implements Clock, Timers, SerialExecutorFactory {

  private static final long MILLION = 1_000_000;
  private static final long NANOS_PER_MICRO = 1_000;

  private final VirtualScheduler scheduler;
  private final VirtualExecutor timerExecutor;
  private final List<VirtualExecutor> executors = new ArrayList<>();
  private long wallOffsetMillis;
  private long driftPpm;
  private boolean crashed;

  VirtualProcess(VirtualScheduler scheduler) {
    this.scheduler = scheduler;
    this.timerExecutor = new VirtualExecutor(scheduler, this, "timers");
    scheduler.add(timerExecutor);
  }

  @Override
  public long wallMillis() {
    return scheduler.wallMillis() + TimeUnit.NANOSECONDS.toMillis(driftNanos()) + wallOffsetMillis;
  }

  @Override
  public long monotonicNanos() {
    return scheduler.nowNanos() + driftNanos();
  }

  /**
   * Makes the clocks of this process run fast, or slow if {@code ppm} is negative. Call this before
   * the clocks are used.
   *
   * @param ppm microseconds gained per second, above -500,000 and below 500,000
   */
  public void drift(long ppm) {
    driftPpm = ppm;
  }

  private long driftNanos() {
    return scheduler.nowNanos() / MILLION * driftPpm;
  }

  /** Moves the wall clock forward, or back if {@code millis} is negative. */
  public void jumpWallClock(long millis) {
    wallOffsetMillis += millis;
  }

  @Override
  public Cancellation schedule(long delayNanos, Runnable task) {
    if (crashed) {
      return () -> {};
    }
    VirtualTimer timer =
        new VirtualTimer(this, dueNanos(Math.max(0, delayNanos)), scheduler.nextNumber(), task);
    scheduler.add(timer);
    return () -> {
      timer.cancel();
      scheduler.remove(timer);
    };
  }

  /**
   * Returns the virtual time at which this much time has passed on the process's clock. Whole
   * microseconds if the clock drifts.
   */
  private long dueNanos(long delayNanos) {
    long now = scheduler.nowNanos();
    if (driftPpm == 0) {
      return now + delayNanos;
    }
    long due = now + delayNanos - delayNanos / (MILLION + driftPpm) * driftPpm;
    return Math.ceilDiv(due, NANOS_PER_MICRO) * NANOS_PER_MICRO;
  }

  @Override
  public SerialExecutor serial(String name) {
    VirtualExecutor executor = new VirtualExecutor(scheduler, this, name);
    if (crashed) {
      executor.crash();
    } else {
      executors.add(executor);
      scheduler.add(executor);
    }
    return executor;
  }

  /** Delays the tasks of an executor, as a slow disk or a busy CPU core would. */
  public void pause(String executorName) {
    named(executorName).pause();
  }

  /** Ends {@link #pause}. */
  public void resume(String executorName) {
    named(executorName).resume();
  }

  /** Stops all executors and timers, as {@code SIGSTOP} does. The clocks continue. */
  public void suspend() {
    timerExecutor.suspend(true);
    executors.forEach(executor -> executor.suspend(true));
  }

  /** Ends {@link #suspend}. */
  public void proceed() {
    timerExecutor.suspend(false);
    executors.forEach(executor -> executor.suspend(false));
  }

  /** Returns the number of waiting tasks of an executor. */
  public int waiting(String executorName) {
    return named(executorName).waiting();
  }

  /** Ends the process: scheduled tasks never run, and new ones are dropped. */
  public void crash() {
    crashed = true;
    timerExecutor.crash();
    executors.forEach(VirtualExecutor::crash);
    scheduler.removeTimersOf(this);
  }

  /** Runs a task on a thread that is none of the serial executors. */
  void runOnOtherThread(Runnable task) {
    timerExecutor.execute(task);
  }

  private VirtualExecutor named(String name) {
    return executors.stream()
        .filter(executor -> executor.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("Expected an executor named " + name));
  }
}
