package dev.vez.client.internal.worker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PrefetchWindowTest {

  private static final int ADAPTIVE = 0;

  @ParameterizedTest
  @CsvSource({
    // number of handlers, microseconds per message, round trip in microseconds, expected messages
    "1, 9999, 1000, 2",
    "1, 1000, 1000, 11",
    "1, 20, 1000, 257",
    "4, 5000, 1000, 12",
    // Nothing in advance for jobs of ten round trips or more.
    "1, 10000, 1000, 1",
    "1, 2000, 200, 1",
    "20, 20000, 1000, 20",
    "100, 50000, 1000, 100",
    "4, 2500000, 9000000, 4",
    // Enough messages to keep the handler busy despite a long round trip.
    "1, 1000, 40000, 81",
    "1, 50000, 40000, 2",
    "1, 100000, 9000000, 6"
  })
  void shouldHaveWhatHandlersFinishBeforeMoreCanCome(
      int handlers, long handlingMicros, long roundTripMicros, int messages) {
    PrefetchWindow window = new PrefetchWindow(handlers, ADAPTIVE);
    for (int i = 0; i < 100; i++) {
      window.handled(TimeUnit.MICROSECONDS.toNanos(handlingMicros));
      window.answered(TimeUnit.MICROSECONDS.toNanos(roundTripMicros));
    }

    assertThat(window.room(0, 0, 0)).isEqualTo(messages);
  }

  @Test
  void shouldBeginAsIfHandlersWereSlow() {
    assertThat(new PrefetchWindow(1, ADAPTIVE).room(0, 0, 0)).isEqualTo(1);
    assertThat(new PrefetchWindow(8, ADAPTIVE).room(0, 0, 0)).isEqualTo(8);
  }

  @Test
  void shouldAskForASlowJobOnlyWhenAHandlerIsFree() {
    PrefetchWindow window = new PrefetchWindow(20, ADAPTIVE);
    window.handled(TimeUnit.MILLISECONDS.toNanos(20));
    window.answered(TimeUnit.MILLISECONDS.toNanos(1));

    assertThat(window.room(0, 20, 20)).isZero();
    assertThat(window.room(0, 19, 19)).isOne();
    assertThat(window.room(1, 19, 19)).as("already requested").isZero();
  }

  @Test
  void shouldPrefetchSlowJobsOnlyWhileMostRoundTripsAreLong() {
    PrefetchWindow window = new PrefetchWindow(1, ADAPTIVE);
    window.handled(TimeUnit.MILLISECONDS.toNanos(20));
    window.answered(TimeUnit.MILLISECONDS.toNanos(1));

    window.answered(TimeUnit.MILLISECONDS.toNanos(15));
    assertThat(window.room(0, 1, 1)).isZero();
    for (int i = 0; i < 10; i++) {
      window.answered(TimeUnit.MILLISECONDS.toNanos(15));
    }
    assertThat(window.room(0, 1, 1)).isOne();
    window.answered(TimeUnit.MILLISECONDS.toNanos(1));
    assertThat(window.room(0, 1, 1)).isZero();
  }

  @Test
  void shouldFollowAChangeOfSpeedWithinAFewMessages() {
    PrefetchWindow window = new PrefetchWindow(1, ADAPTIVE);
    window.handled(1_000);
    window.answered(500_000);
    assertThat(window.room(0, 0, 0)).isEqualTo(257);

    window.handled(TimeUnit.MILLISECONDS.toNanos(50));
    assertThat(window.room(0, 0, 0)).isOne();
    for (int i = 0; i < 60; i++) {
      window.handled(1_000);
    }
    assertThat(window.room(0, 0, 0)).isGreaterThan(200);
  }

  @Test
  void shouldStayAsItIsWhereItIsFixed() {
    PrefetchWindow window = new PrefetchWindow(1, 30);
    window.handled(1_000);

    assertThat(window.room(0, 0, 0)).isEqualTo(30);
    // A handler that has settled its message and still runs does not count.
    assertThat(window.room(20, 5, 6)).isEqualTo(5);
  }

  @ParameterizedTest
  @CsvSource({
    // prefetch, microseconds per message, round trip in microseconds, expected step
    "10, 1000, 1000, 5",
    "10, 2, 1000, 10",
    "100, 2, 1000, 100",
    "100, 10, 1000, 50",
    "1, 1000, 1000, 1"
  })
  void shouldGrantCreditInHalvesOnlyIfHandlersNeedTime(
      int prefetch, long handlingMicros, long roundTripMicros, long step) {
    PrefetchWindow window = new PrefetchWindow(1, prefetch);
    window.handled(TimeUnit.MICROSECONDS.toNanos(handlingMicros));
    window.answered(TimeUnit.MICROSECONDS.toNanos(roundTripMicros));

    assertThat(window.step()).isEqualTo(step);
  }
}
