package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.vez.ports.api.WorkerUse;
import java.util.List;
import org.junit.jupiter.api.Test;

class WorkerUseMeterTest {

  private static final long SECOND = 1_000_000;

  /** Log times are large, and need not be multiples of a period. */
  private static final long START = 1_700_000_000 * SECOND;

  private final WorkerUseMeter meter = new WorkerUseMeter(START);

  @Test
  void shouldDivideTheTimeOfAMessageAmongPeriods() {
    meter.used("a", START + 3 * SECOND, START + 12 * SECOND);
    meter.used("b", START + 11 * SECOND, START + 12 * SECOND);

    WorkerUse use = meter.read(START + 15 * SECOND);

    assertThat(use.busiestTenants()).containsExactly("a", "b");
    assertThat(use.periods())
        .containsExactly(
            List.of(2_000L, 0L, 0L), List.of(5_000L, 0L, 0L), List.of(2_000L, 1_000L, 0L));
    assertThat(use.share("a")).hasValue(0.9);
    assertThat(use.share("c")).hasValue(0);
  }

  @Test
  void shouldForgetWhatIsOlderThanThreeMinutes() {
    meter.used("old", START, START + SECOND);
    meter.used("long", START, START + 400 * SECOND);

    WorkerUse use = meter.read(START + 400 * SECOND);

    assertThat(use.busiestTenants()).containsExactly("long");
    assertThat(use.periods()).hasSize(36).containsOnly(List.of(5_000L, 0L));
    assertThat(meter.read(START + 900 * SECOND).share("long")).isEmpty();
  }

  /** A thousand tenants with short jobs, and one whose jobs take as long as those of a hundred. */
  @Test
  void shouldFindTheBusiestOfManyTenants() {
    long now = START;
    for (int i = 0; i < 20_000; i++) {
      now += SECOND / 1_000;
      boolean isBig = i % 200 == 0;
      meter.used(isBig ? "big" : "small-" + i % 1_000, now - (isBig ? SECOND / 10 : 1_000), now);
    }

    WorkerUse use = meter.read(now);

    assertThat(use.busiestTenants()).hasSize(8).startsWith("big");
    assertThat(use.share("big").orElseThrow()).isCloseTo(0.33, within(0.02));
    assertThat(use.share("small-7")).as("not counted").isEmpty();
    assertThat(use.periods())
        .as("the total is exact")
        .allSatisfy(
            period ->
                assertThat(period.stream().mapToLong(each -> each).sum())
                    .isCloseTo(7_475, within(150L)));
  }

  @Test
  void shouldNoticeWhenATenantBecomesBusy() {
    long now = START;
    for (int i = 0; i < 20_000; i++) {
      now += SECOND / 1_000;
      boolean isBig = i > 10_000 && i % 10 == 0;
      meter.used(isBig ? "big" : "small-" + i % 1_000, now - (isBig ? 5_000 : 1_000), now);
    }

    WorkerUse use = meter.read(now);

    assertThat(use.busiestTenants()).startsWith("big");
    assertThat(use.share("big").orElseThrow()).isCloseTo(0.2, within(0.02));
  }

  @Test
  void shouldNotClaimThatATenantThatWasReplacedHasUsedNothing() {
    meter.used("old", START, START + 100 * SECOND);
    long now = START + 250 * SECOND;
    for (int i = 2; i < WorkerUseMeter.TENANTS_MAX; i++) {
      meter.used("key-" + i, now - 10 * SECOND, now);
    }
    meter.used("small", now - SECOND, now);
    meter.used("next", now - 10 * SECOND, now);

    WorkerUse use = meter.read(now + 40 * SECOND);

    assertThat(use.share("next")).isPresent();
    assertThat(use.share("small")).isEmpty();
  }

  @Test
  void shouldRememberTheLastDeliveries() {
    for (int i = 0; i < 250; i++) {
      meter.delivered("key-" + i);
    }

    assertThat(meter.read(START).lastDeliveries())
        .hasSize(200)
        .startsWith("key-50")
        .endsWith("key-249");
  }
}
