package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.FakeCronParser;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In 2027, Berlin skips 2:00 to 3:00 on March 28, and repeats that hour on October 31. */
class ScheduleTimesTest {

  private static final PublishOptions NIGHTLY = new PublishOptions(0, 0, "nightly", 0);

  private final ScheduleTimes times =
      new ScheduleTimes(new FakeCronParser(), () -> MachineVersion.NEWEST);

  @Test
  void shouldRunSkippedTimeOnceAtTheEndOfTheGap() {
    assertThat(inBerlin("30 2 * * *", "2027-03-27T00:00:00Z"))
        .containsExactly(
            "2027-03-27T02:30+01:00", "2027-03-28T03:00+02:00", "2027-03-29T02:30+02:00");
  }

  @Test
  void shouldRunRepeatedTimeOnce() {
    assertThat(inBerlin("30 2 * * *", "2027-10-30T00:00:00Z"))
        .containsExactly(
            "2027-10-30T02:30+02:00", "2027-10-31T02:30+02:00", "2027-11-01T02:30+01:00");
  }

  @Test
  void shouldNotRunRepeatedTimeAgainIfAskedDuringTheSecondPass() {
    assertThat(inBerlin("30 2 * * *", "2027-10-31T01:10:00Z")).startsWith("2027-11-01T02:30+01:00");
  }

  @Test
  void shouldRunHourlyScheduleInBothRepeatedHours() {
    assertThat(inBerlin("30 * * * *", "2027-10-31T00:00:00Z"))
        .containsExactly(
            "2027-10-31T02:30+02:00", "2027-10-31T02:30+01:00", "2027-10-31T03:30+01:00");
  }

  /** Some zones change at midnight, by half an hour, or four times a year. */
  @ParameterizedTest
  @ValueSource(
      strings = {"America/New_York", "America/Havana", "Australia/Lord_Howe", "Africa/Casablanca"})
  @Tag("ci")
  void shouldRunDailyScheduleOnceOnEachDayOfTheYear(String zone) {
    for (String cron : List.of("0 0 * * *", "45 1 * * *", "15 2 * * *")) {
      LocalDateTime start = LocalDateTime.parse("2026-12-31T12:00");
      Instant time = start.atZone(ZoneId.of(zone)).toInstant();
      for (int day = 1; day <= 365; day++) {
        time = next(new Recurrence(0, cron, zone), time);
        assertThat(time.atZone(ZoneId.of(zone)).getDayOfYear()).as(cron).isEqualTo(day);
      }
    }
  }

  @Test
  void shouldSpreadTenantsAndQueuesEvenlyOverTheJitter() {
    Recurrence rule = Recurrence.every(60_000).withJitter(60_000);
    int[] perSecond = new int[60];
    for (int i = 0; i < 30_000; i++) {
      perSecond[(int) offset("reports", "tenant-" + i, rule) / 1_000]++;
      perSecond[(int) offset("queue-" + i, "acme", rule) / 1_000]++;
    }

    assertThat(Arrays.stream(perSecond))
        .allSatisfy(count -> assertThat(count).isBetween(850, 1_150));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "0 0 l * * | 0 | false",
        "0 0 1,L * * | 0 | false",
        "0 0 1 * * | 1 | false",
        "0 0 1 JUL * | 0 | true"
      })
  void shouldAcceptOnlyOldRulesBeforeTheUpgrade(String cron, long jitter, boolean isAccepted) {
    ScheduleTimes old =
        new ScheduleTimes(_ -> time -> Optional.of(time.plusDays(1)), () -> MachineVersion.FIRST);

    Result<Publication> result =
        old.publication(
            "reports", "acme", NIGHTLY, new Recurrence(0, cron, "").withJitter(jitter), 0);

    assertThat(result).asString().contains(isAccepted ? "Accepted" : "upgrade all nodes");
  }

  @Test
  void shouldLimitJitterToTheShortestInterval() {

    ScheduleTimes uneven =
        new ScheduleTimes(
            _ ->
                time ->
                    Optional.of(
                        time.getMinute() < 50
                            ? time.withMinute(50)
                            : time.plusHours(1).withMinute(0)),
            () -> MachineVersion.NEWEST);
    Recurrence rule = new Recurrence(0, "0,50 * * * *", "");

    assertThat(uneven.publication("q", "acme", NIGHTLY, rule.withJitter(600_000), 0))
        .isInstanceOf(Result.Accepted.class);
    assertThat(uneven.publication("q", "acme", NIGHTLY, rule.withJitter(600_001), 0))
        .asString()
        .contains("600000 milliseconds");
  }

  private long offset(String queue, String tenant, Recurrence rule) {
    var accepted =
        (Result.Accepted<Publication>) times.publication(queue, tenant, NIGHTLY, rule, 0);
    return ((Publication.Schedule) accepted.value()).rule().offsetMillis();
  }

  private List<String> inBerlin(String cron, String after) {
    List<String> found = new ArrayList<>();
    Instant time = Instant.parse(after);
    while (found.size() < 3) {
      time = next(new Recurrence(0, cron, "Europe/Berlin"), time);
      found.add(time.atZone(ZoneId.of("Europe/Berlin")).toOffsetDateTime().toString());
    }
    return found;
  }

  private Instant next(Recurrence rule, Instant after) {
    return Instant.ofEpochMilli(
        ((Result.Accepted<Long>) times.next(rule, after.toEpochMilli())).value());
  }
}
