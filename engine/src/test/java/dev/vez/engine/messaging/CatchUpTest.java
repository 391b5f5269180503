package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.message.Recurrence;
import dev.vez.engine.RecordingSink;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each planned time of a schedule starts one run, or is counted as skipped. */
class CatchUpTest extends ScheduleFixture {

  private static final long MINUTE = 60_000;

  static Stream<Recurrence> everyMinute() {
    return Stream.of(EVERY_MINUTE, new Recurrence(0, "* * * * *", ""));
  }

  @ParameterizedTest
  @MethodSource("everyMinute")
  void shouldMakeUpTheTimesWithinTheWindowInOrderAndWithoutGaps(Recurrence rule) {
    publish("report", rule.withCatchUp(5 * MINUTE));
    outage(20 * MINUTE + 20_000);
    RecordingSink sink = work();

    advance(2_000);

    assertThat(minutes(sink)).containsExactly(16L, 17L, 18L, 19L, 20L);
    assertThat(schedule().runs().skipped()).isEqualTo(15);
    assertThat(node.telemetry.sums()).containsEntry("reports RUN_SKIPPED", 15L);
    advance(40_000);
    assertThat(minutes(sink)).hasSize(6).endsWith(21L);
  }

  @ParameterizedTest
  @MethodSource("everyMinute")
  void shouldMakeUpTheTimesOfALongRunOneAtATime(Recurrence rule) {
    override(Settings.of(Setting.VISIBILITY_TIMEOUT, HOUR));
    publish("report", rule.withCatchUp(HOUR));
    RecordingSink sink = holdRuns();
    advance(4 * MINUTE + 1_000);

    for (int runs = 1; runs <= 4; runs++) {
      assertThat(sink.deliveries()).hasSize(runs);
      node.accepted(node.ack(sink.deliveries().getLast()));
      advance(500);
    }

    assertThat(minutes(sink)).containsExactly(1L, 2L, 3L, 4L);
    assertThat(schedule().runs().skipped()).isZero();
  }

  @ParameterizedTest
  @MethodSource("everyMinute")
  void shouldSkipTheTimesThatLeaveTheWindowDuringALongRun(Recurrence rule) {
    publish("report", rule.withCatchUp(3 * MINUTE));
    advance(10 * MINUTE + 30_000);
    RecordingSink sink = work();

    advance(2_000);

    assertThat(minutes(sink)).containsExactly(1L, 8L, 9L, 10L);
    assertThat(schedule().runs().skipped()).isEqualTo(6);
  }

  @ParameterizedTest
  @MethodSource("everyMinute")
  void shouldLeaveOneRunIfTheWindowIsShorterThanTheInterval(Recurrence rule) {
    publish("report", rule.withCatchUp(1_000));
    outage(5 * MINUTE + 20_000);
    RecordingSink sink = work();

    advance(2_000);

    assertThat(minutes(sink)).containsExactly(5L);
    assertThat(schedule().runs().skipped()).isEqualTo(4);
  }

  @ParameterizedTest
  @MethodSource("everyMinute")
  void shouldNotMakeUpPausedTimes(Recurrence rule) {
    publish("report", rule.withCatchUp(HOUR));
    node.accepted(change(ChangeSchedule.Action.PAUSE));
    advance(2 * MINUTE + 10_000);
    outage(3 * MINUTE);
    RecordingSink sink = work();
    advance(1_000);

    node.accepted(change(ChangeSchedule.Action.RESUME));
    advance(MINUTE);

    assertThat(minutes(sink)).containsExactly(6L);
    assertThat(schedule().runs().skipped()).isEqualTo(5);
  }

  @ParameterizedTest
  @MethodSource("everyMinute")
  void shouldKeepMissedTimesAndTheirJitterAcrossADeployment(Recurrence rule) {
    Recurrence jittered = rule.withJitter(20_000).withCatchUp(HOUR);
    publish("old", jittered);
    advance(3 * MINUTE + 30_000);

    publish("new", jittered);
    RecordingSink sink = work();
    advance(2_000);

    assertThat(minutes(sink)).containsExactly(1L, 2L, 3L);
    assertThat(sink.bodies()).containsOnly("new");
  }

  /** The leader counts at most 1,000 times of a cron expression at once. */
  @ParameterizedTest
  @CsvSource({
    "60000, '', 0, 1",
    "0, * * * * *, 0, 1",
    "60000, '', 180000, 3",
    "0, * * * * *, 180000, 3"
  })
  void shouldAccountForEveryTimeOfALongOutage(long every, String cron, long window, int runs) {
    publish("report", new Recurrence(every, cron, "").withCatchUp(window));
    outage(2_500 * MINUTE + 20_000);
    RecordingSink sink = work();

    advance(2_000);

    assertThat(sink.deliveries()).hasSize(runs);
    assertThat(schedule().runs().skipped()).isEqualTo(2_500 - runs);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-03-28T00:00:00Z, 2026-03-28T01:30:00Z, 2026-03-29T01:00:00Z, 2026-03-30T00:30:00Z",
    "2026-10-24T00:00:00Z, 2026-10-24T00:30:00Z, 2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z"
  })
  void shouldMakeUpOneRunForTheDayOfADaylightSavingChange(
      String start, String first, String second, String third) {
    outage(millis(start) - node.process().wallMillis());
    publish("report", new Recurrence(0, "30 2 * * *", "Europe/Berlin").withCatchUp(100 * HOUR));
    advance(MINUTE);
    outage(60 * HOUR);
    RecordingSink sink = work();

    advance(2_000);

    assertThat(sink.deliveries())
        .extracting(ScheduleFixture::plannedMillis)
        .containsExactly(millis(first), millis(second), millis(third));
  }

  @Test
  void shouldRejectAWindowOfMoreThanTenYears() {
    assertThat(node.rejected(declare(scheduled("n", "", EVERY_MINUTE.withCatchUp(Long.MAX_VALUE)))))
        .asString()
        .contains("schedules[0].repeat.catch_up_ms");
  }

  /** Returns the planned times of the runs, in minutes since the start. */
  private static List<Long> minutes(RecordingSink sink) {
    long start = millis("2026-01-01T00:00:00Z");
    return sink.deliveries().stream()
        .map(run -> (plannedMillis(run) - start + 1_000) / MINUTE)
        .toList();
  }
}
