package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SnapshotCopyMeterTest {

  private static final long SECOND = 1_000_000_000;
  private static final long MB = 1_000_000;

  private long now = -5 * SECOND;
  private final SnapshotCopyMeter unlimited = new SnapshotCopyMeter(0, () -> now);
  private final SnapshotCopyMeter limited = new SnapshotCopyMeter(10 * MB, () -> now);

  @Test
  void shouldCountKeptFilesAsCopiedButNotForTheRate() {
    assertThat(unlimited.progress()).isEmpty();
    unlimited.begin(3_700 * MB, 1_000 * MB);
    assertThat(description()).isEqualTo("copying a snapshot: 1,000 of 3,700 MB");

    now += 2 * SECOND;
    assertThat(unlimited.received(200 * MB)).isZero();
    assertThat(description())
        .isEqualTo("copying a snapshot: 1,200 of 3,700 MB at 100.0 MB/s, 25 s left");

    now += 18 * SECOND;
    assertThat(description()).endsWith("at 10.0 MB/s, 4 min left");
  }

  @Test
  void shouldReportAnInstallationHoweverLongItTakes() {
    unlimited.begin(MB, 0);
    unlimited.received(MB);
    now += 3_600 * SECOND;
    assertThat(description()).isEqualTo("installing a snapshot of 1 MB");

    unlimited.end();
    assertThat(unlimited.progress()).isEmpty();
  }

  @Test
  void shouldForgetACopyThatTheLeaderHasGivenUp() {
    unlimited.begin(2 * MB, 0);
    now += 20 * SECOND;
    unlimited.received(MB);
    now += 30 * SECOND;
    assertThat(unlimited.progress()).isPresent();

    now++;
    assertThat(unlimited.progress()).isEmpty();
  }

  @Test
  void shouldKeepToTheRateLimit() {
    limited.begin(100 * MB, 0);
    long start = now;
    for (int part = 0; part < 100; part++) {
      now += SECOND / 50;
      long wait = limited.received(MB);
      now += wait;
    }

    assertThat(now - start).isEqualTo(10 * SECOND);
  }

  @Test
  void shouldNotMakeUpForAPauseWithABurst() {
    limited.begin(100 * MB, 0);
    now += 10 * SECOND;

    assertThat(limited.received(MB)).isZero();
    assertThat(limited.received(MB)).isEqualTo(SECOND / 10);
  }

  @Test
  void shouldShareTheLimitButNotTheProgressAmongReplicas() {
    SnapshotCopyMeter first = limited.forReplica();
    SnapshotCopyMeter second = limited.forReplica();

    first.begin(100 * MB, 0);
    assertThat(first.received(MB)).isEqualTo(SECOND / 10);
    assertThat(second.progress()).isEmpty();

    second.begin(100 * MB, 0);
    assertThat(second.received(MB)).isEqualTo(2 * SECOND / 10);
  }

  private String description() {
    return unlimited.progress().orElseThrow().describe();
  }
}
