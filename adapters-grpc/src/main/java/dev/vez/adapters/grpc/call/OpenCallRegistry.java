package dev.vez.adapters.grpc.call;

import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.Timers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * All open client calls. Ends calls that exceed their deadline, and ends or completes all calls
 * when the server drains.
 *
 * <p>A periodic check scans all deadlines at once. With a hundred thousand calls per second, a
 * timer for each would cost more than the calls themselves, and nearly all timers would be
 * cancelled right away.
 */
public final class OpenCallRegistry {

  private static final long SWEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Set<OpenCall> calls = ConcurrentHashMap.newKeySet();
  private final Clock clock;
  private final Timers timers;
  private final long timeoutMillis;
  private final CountDownLatch idle = new CountDownLatch(1);
  private volatile int pauses;
  private volatile long sweptNanos;
  private volatile boolean draining;
  private volatile boolean stopped;

  public OpenCallRegistry(long timeoutMillis, Clock clock, Timers timers) {
    this.timeoutMillis = timeoutMillis;
    this.clock = clock;
    this.timers = timers;
    this.sweptNanos = clock.monotonicNanos();
  }

  /** Starts the periodic check of deadlines. */
  public void start() {
    timers.schedule(SWEEP_NANOS, this::sweep);
  }

  /**
   * Returns how many times this process or its machine was suspended for a second or longer. Data
   * that arrived during a pause is stale.
   */
  public int pauses() {
    return clock.monotonicNanos() - sweptNanos > PAUSE_NANOS ? pauses + 1 : pauses;
  }

  /** Returns the timeout of calls in milliseconds. */
  public long timeoutMillis() {
    return timeoutMillis;
  }

  Timers timers() {
    return timers;
  }

  long nowNanos() {
    return clock.monotonicNanos();
  }

  /** Registers a call. If the server is draining, the call is drained immediately. */
  public void add(OpenCall call) {
    calls.add(call);
    // The order matters: either this method sees that draining has begun, or drain() sees this
    // call.
    if (draining) {
      call.drain();
    }
  }

  /** Removes a call that has ended. Idempotent. */
  public void remove(OpenCall call) {
    calls.remove(call);
    countDownIfIdle();
  }

  /** Checks the callers of all open calls again. */
  public void callersChanged() {
    calls.forEach(OpenCall::callerChanged);
  }

  /** Ends every call that is not being executed. Later calls end when they are added. */
  public void drain() {
    draining = true;
    calls.forEach(OpenCall::drain);
    countDownIfIdle();
  }

  /** Waits until no call is left, after {@link #drain}. Returns false on timeout. */
  public boolean awaitIdle(long timeoutMillis) throws InterruptedException {
    return idle.await(timeoutMillis, TimeUnit.MILLISECONDS);
  }

  /** Ends all remaining calls and stops the periodic check. */
  public void stop() {
    stopped = true;
    draining = true;
    calls.forEach(OpenCall::abandon);
  }

  private void countDownIfIdle() {
    if (draining && calls.isEmpty()) {
      idle.countDown();
    }
  }

  private void sweep() {
    if (stopped) {
      return;
    }
    pauses = pauses();
    long nowNanos = clock.monotonicNanos();
    sweptNanos = nowNanos;
    for (OpenCall call : calls) {
      call.endIfOverdue(nowNanos);
    }
    timers.schedule(SWEEP_NANOS, this::sweep);
  }
}
