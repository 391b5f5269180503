package dev.vez.ports.runtime;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A queue of events in virtual time. Any number of {@link VirtualProcess}es run on it in one
 * thread. Events only run during {@link #runOne}, {@link #runReady}, {@link #advance} and {@link
 * #runUntil}, so a run can be repeated exactly.
 *
 * <p>Tasks take no time. If no task is ready, time advances to the next timer. Each serial executor
 * runs its own tasks in order. Across executors, tasks run in submission order, or in random order
 * if a source of randomness is given, as with real threads. That source also decides whether {@link
 * SerialExecutor#executeHere} and {@link SerialExecutor#executeSoon} take the fast path, on which
 * the caller runs the task.
 *
 * <p>Not thread-safe.
 */
public final class VirtualScheduler {

  /**
   * If the caller's condition is still false after this many events, the run is considered endless.
   */
  private static final int EVENTS_MAX = 5_000_000;

  private static final long WALL_MILLIS_AT_START = 1_767_225_600_000L;

  private final @Nullable RandomSource chance;
  private final List<VirtualExecutor> executors = new ArrayList<>();
  private final PriorityQueue<VirtualTimer> timers =
      new PriorityQueue<>(
          Comparator.comparingLong(VirtualTimer::dueNanos).thenComparingLong(VirtualTimer::number));
  private final List<Throwable> failures = new ArrayList<>();
  private long nowNanos;
  private long nextNumber;

  /** Creates a scheduler that runs all tasks in order of submission. */
  public VirtualScheduler() {
    this.chance = null;
  }

  /**
   * Creates a scheduler that selects the next executor at random. Each executor runs its own tasks
   * in order.
   *
   * @param chance selects the executor; the same numbers produce the same run
   */
  public VirtualScheduler(RandomSource chance) {
    this.chance = chance;
  }

  /** Creates a process. A crash discards the tasks of its executors and timers. */
  public VirtualProcess process() {
    return new VirtualProcess(this);
  }

  /** Returns the virtual time since the start in nanoseconds. */
  public long nowNanos() {
    return nowNanos;
  }

  /** Runs one ready task without advancing time. */
  public boolean runOne() {
    fireDueTimers();
    VirtualExecutor next = chance == null ? oldest() : any(chance);
    if (next == null) {
      return false;
    }
    next.runFirst();
    return true;
  }

  /** Runs tasks without advancing time until none is ready. */
  public void runReady() {
    for (int events = 0; runOne(); events++) {
      requireProgress(events);
    }
  }

  /** Advances time by {@code nanos}, and runs everything that is due. */
  public void advance(long nanos) {
    long until = Math.addExact(nowNanos, nanos);
    runReady();
    while (!timers.isEmpty() && timers.element().dueNanos() <= until) {
      nowNanos = Math.max(nowNanos, timers.element().dueNanos());
      runReady();
    }
    nowNanos = until;
  }

  /** Advances time by {@code millis}, and runs everything that is due. */
  public void advanceMillis(long millis) {
    advance(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /**
   * Runs tasks until {@code condition} is true. Advances time to the next timer whenever no task is
   * ready.
   *
   * @throws AssertionError if the condition never becomes true
   */
  public void runUntil(BooleanSupplier condition) {
    for (int events = 0; !condition.getAsBoolean(); events++) {
      requireProgress(events);
      if (!runOne()) {
        if (timers.isEmpty()) {
          throw new AssertionError("Expected a condition to come true, but nothing is left to run");
        }
        nowNanos = Math.max(nowNanos, timers.element().dueNanos());
      }
    }
  }

  /** Returns the exceptions thrown by tasks. The executors continue after them. */
  public List<Throwable> failures() {
    return List.copyOf(failures);
  }

  void add(VirtualExecutor executor) {
    executors.add(executor);
  }

  void remove(VirtualExecutor executor) {
    executors.remove(executor);
  }

  void add(VirtualTimer timer) {
    timers.add(timer);
  }

  void removeTimersOf(VirtualProcess process) {
    timers.removeIf(timer -> timer.process() == process);
  }

  void remove(VirtualTimer timer) {
    timers.remove(timer);
  }

  /** Decides whether a task that may run on the thread of its caller does so. */
  boolean takesFastPath() {
    return chance != null && chance.nextLong() % 2 == 0;
  }

  long nextNumber() {
    return nextNumber++;
  }

  long wallMillis() {
    return WALL_MILLIS_AT_START + TimeUnit.NANOSECONDS.toMillis(nowNanos);
  }

  void onFailure(Throwable failure) {
    failures.add(failure);
  }

  private void fireDueTimers() {
    while (!timers.isEmpty() && timers.element().dueNanos() <= nowNanos) {
      VirtualTimer timer = timers.remove();
      timer.process().runOnOtherThread(timer);
    }
  }

  private @Nullable VirtualExecutor oldest() {
    VirtualExecutor oldest = null;
    for (VirtualExecutor executor : executors) {
      if (executor.isReady() && (oldest == null || executor.firstNumber() < oldest.firstNumber())) {
        oldest = executor;
      }
    }
    return oldest;
  }

  private @Nullable VirtualExecutor any(RandomSource source) {
    // Does not build a list of ready executors, because this code runs for every event of a
    // simulation.
    int ready = 0;
    for (VirtualExecutor executor : executors) {
      ready += executor.isReady() ? 1 : 0;
    }
    if (ready == 0) {
      return null;
    }
    int skipped = (int) Long.remainderUnsigned(source.nextLong(), ready);
    for (VirtualExecutor executor : executors) {
      if (executor.isReady() && skipped-- == 0) {
        return executor;
      }
    }
    throw new IllegalStateException("Expected " + ready + " executors to be ready");
  }

  private static void requireProgress(int events) {
    if (events >= EVENTS_MAX) {
      throw new AssertionError("Expected an end, but " + EVENTS_MAX + " events have run");
    }
  }
}
