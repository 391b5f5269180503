package dev.vez.ports.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Requirements for every {@link Timers}. */
public abstract class TimersContract {

  private static final long SHORT_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Returns the implementation under test, the same one throughout a test. */
  protected abstract Timers timers();

  /** Returns the clock that the timers use. */
  protected abstract Clock clock();

  /** Waits until {@code condition} is true, or fails after a timeout. */
  protected void await(BooleanSupplier condition) {
    Conditions.await(condition);
  }

  @Test
  void shouldNotRunBeforeTheDelayIsOver() {
    AtomicLong ranAt = new AtomicLong();
    AtomicInteger ran = new AtomicInteger();
    long start = clock().monotonicNanos();

    timers()
        .schedule(
            SHORT_NANOS,
            () -> {
              ranAt.set(clock().monotonicNanos());
              ran.incrementAndGet();
            });
    await(() -> ran.get() == 1);

    assertThat(ranAt.get() - start).isGreaterThanOrEqualTo(SHORT_NANOS);
  }

  @Test
  void shouldRunTheEarlierOneFirst() {
    List<String> seen = new CopyOnWriteArrayList<>();

    timers().schedule(TimeUnit.HOURS.toNanos(1), () -> seen.add("later"));
    timers().schedule(SHORT_NANOS, () -> seen.add("earlier"));
    await(() -> !seen.isEmpty());

    assertThat(seen).containsExactly("earlier");
  }

  @Test
  void shouldRunAtOnceForADelayOfZeroOrLess() {
    List<String> seen = new CopyOnWriteArrayList<>();

    timers().schedule(0, () -> seen.add("zero"));
    timers().schedule(-1, () -> seen.add("negative"));
    timers().schedule(Long.MIN_VALUE, () -> seen.add("smallest"));
    await(() -> seen.size() == 3);

    assertThat(seen).containsExactlyInAnyOrder("zero", "negative", "smallest");
  }

  /** Cancels within another task, since tasks run one after the other. */
  @Test
  void shouldNotRunWhatIsCancelled() {
    List<String> seen = new CopyOnWriteArrayList<>();

    timers()
        .schedule(
            0,
            () -> {
              timers().schedule(0, () -> seen.add("cancelled")).cancel();
              timers().schedule(0, () -> seen.add("kept"));
            });
    await(() -> seen.contains("kept"));

    assertThat(seen).containsExactly("kept");
  }

  @Test
  void shouldTakeACancellationAfterTheRun() {
    AtomicInteger ran = new AtomicInteger();
    Timers.Cancellation cancellation = timers().schedule(0, ran::incrementAndGet);
    await(() -> ran.get() == 1);

    cancellation.cancel();
    timers().schedule(0, ran::incrementAndGet);
    await(() -> ran.get() == 2);

    assertThat(ran).hasValue(2);
  }

  @Test
  void shouldGoOnAfterATaskThatThrows() {
    AtomicInteger ran = new AtomicInteger();
    timers()
        .schedule(
            0,
            () -> {
              throw new IllegalStateException("thrown by the test");
            });

    timers().schedule(SHORT_NANOS, ran::incrementAndGet);
    await(() -> ran.get() == 1);

    assertThat(ran).hasValue(1);
  }

  @Test
  void shouldGiveWhatComesInTime() {
    CompletableFuture<String> late = new CompletableFuture<>();

    CompletableFuture<String> inTime =
        timers().within(60_000, CompletableFuture.completedFuture("given"), "otherwise");
    CompletableFuture<String> failed =
        timers()
            .within(
                60_000, CompletableFuture.failedFuture(new IllegalStateException()), "otherwise");
    CompletableFuture<String> tooLate = timers().within(1, late, "otherwise");
    await(tooLate::isDone);
    late.complete("given");

    assertThat(inTime).isCompletedWithValue("given");
    assertThat(failed).isCompletedWithValue("otherwise");
    assertThat(tooLate).isCompletedWithValue("otherwise");
  }
}
