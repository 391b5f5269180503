package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogTimeEstimateTest {

  private static final long HOUR_MILLIS = 3_600_000;

  private final VirtualScheduler scheduler = new VirtualScheduler();
  private final VirtualProcess process = scheduler.process();
  private final LogTimeEstimate estimate = new LogTimeEstimate(process);

  @BeforeEach
  void startWithTheWallClock() {
    estimate.raiseTo(process.wallMillis() * 1_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {-HOUR_MILLIS, -2_000, 2_000, HOUR_MILLIS})
  void shouldContinueLogTimeWhateverTheWallClockShows(long differenceMillis) {
    long logMillis = keepPace(differenceMillis);

    scheduler.advanceMillis(HOUR_MILLIS);

    assertThat(estimate.nowMicros()).isEqualTo((logMillis + HOUR_MILLIS) * 1_000);
  }

  /** Otherwise, log time would fall behind by the delay of an entry with each new leader. */
  @Test
  void shouldUseAWallClockThatIsOnlySlightlyAhead() {
    keepPace(-500);

    assertThat(estimate.nowMicros()).isEqualTo(process.wallMillis() * 1_000);
  }

  @Test
  void shouldUseTheWallClockAtFirst() {
    assertThat(estimate.nowMicros()).isEqualTo(process.wallMillis() * 1_000);

    estimate.applied((process.wallMillis() - 2_000) * 1_000);

    assertThat(estimate.nowMicros()).isEqualTo(process.wallMillis() * 1_000);
  }

  /** The node was down for an hour, and applies what it has missed. Nothing happened since. */
  @ParameterizedTest
  @ValueSource(ints = {1, 10, 200})
  void shouldUseTheWallClockAfterOldEntriesThatWereAppliedFast(int stepMillis) {
    long logMillis = process.wallMillis() - HOUR_MILLIS;
    for (int elapsed = 0; elapsed < 20_000; elapsed += stepMillis) {
      estimate.applied((logMillis + 2L * elapsed) * 1_000);
      scheduler.advanceMillis(stepMillis);
    }

    assertThat(estimate.nowMicros()).isEqualTo(process.wallMillis() * 1_000);
  }

  /** The wall clock is no help, because it is ahead. */
  @Test
  void shouldIgnoreEntriesThatComeLate() {
    long logMillis = keepPace(-HOUR_MILLIS);

    scheduler.advanceMillis(1_600);
    estimate.applied((logMillis + 1) * 1_000);
    estimate.applied((logMillis + 2) * 1_000);

    assertThat(estimate.nowMicros()).isEqualTo((logMillis + 1_600) * 1_000);
  }

  @Test
  void shouldNotFallBehindIfEntriesWaitLongerAndLonger() {
    long logMillis = keepPace(-HOUR_MILLIS);

    for (int waitMillis = 100; waitMillis < 1_000; waitMillis += 100) {
      scheduler.advanceMillis(10_000);
      logMillis += 10_000;
      estimate.applied((logMillis - waitMillis) * 1_000);
    }

    assertThat(logMillis * 1_000 - estimate.nowMicros()).isBetween(0L, 50_000L);
  }

  /** The node was disconnected for an hour, and missed a single entry. */
  @Test
  void shouldIgnoreAnEntryThatIsVeryOld() {
    long logMillis = keepPace(-2 * HOUR_MILLIS);
    scheduler.advanceMillis(HOUR_MILLIS);

    estimate.applied((logMillis + 5_000) * 1_000);

    assertThat(estimate.nowMicros()).isEqualTo((logMillis + HOUR_MILLIS) * 1_000);
  }

  /** Its clock has stopped, for example with the virtual machine. */
  @Test
  void shouldFollowALeaderWhoseClockHasStoppedForAWhile() {
    long logMillis = keepPace(-HOUR_MILLIS);
    scheduler.advanceMillis(60_000);

    for (int i = 0; i <= 30; i++) {
      estimate.applied(logMillis * 1_000);
      logMillis += 1_000;
      scheduler.advanceMillis(1_000);
    }

    assertThat(estimate.nowMicros()).isEqualTo(logMillis * 1_000);
  }

  /** Log time was ahead of the wall clock before the node was restarted. */
  @Test
  void shouldNotFallBehindTheLastEntryAndTheTimeSince() {
    long logMillis = process.wallMillis() + HOUR_MILLIS;
    estimate.applied(logMillis * 1_000);

    scheduler.advanceMillis(300_000);

    assertThat(estimate.nowMicros()).isEqualTo((logMillis + 300_000) * 1_000);
  }

  /** Returns the log time after 20 seconds of entries that were applied in time. */
  private long keepPace(long differenceMillis) {
    for (int i = 0; i < 20; i++) {
      estimate.applied((process.wallMillis() + differenceMillis) * 1_000);
      scheduler.advanceMillis(1_000);
    }
    return process.wallMillis() + differenceMillis;
  }
}
