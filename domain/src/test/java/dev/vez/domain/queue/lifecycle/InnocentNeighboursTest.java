package dev.vez.domain.queue.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Setbacks;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Measures how often a job dies together with one that kills its worker. The model uses the
 * broker's delays, and assumes that all jobs start together on one worker, and that a random worker
 * runs each job as soon as it is due again. docs/internals/how-we-know.md publishes these figures.
 */
class InnocentNeighboursTest {

  private static final int TRIALS = 10_000;

  /** The default visibility timeout. */
  private static final long LEASE_MILLIS = 30_000;

  private final Random random = new Random(1);

  @ParameterizedTest
  @CsvSource({
    // workers, culprits, seconds until the crash, seconds of the neighbour,
    // percent of the neighbours that die, minutes until the last crash
    "1, 1, 0, 1, 0, 26",
    "1, 1, 0, 60, 0, 26",
    "1, 1, 0, 3600, 0.18, 26",
    "1, 1, 10, 60, 0, 27",
    "1, 1, 10, 3600, 2.53, 27",
    "1, 1, 300, 3600, 62.12, 76",
    "2, 1, 300, 3600, 0.18, 76",
    "1, 5, 0, 1, 0, 32",
    "1, 5, 0, 60, 4.97, 32",
    "1, 5, 0, 3600, 58.58, 32",
    "2, 5, 0, 3600, 20.47, 32",
    "4, 5, 0, 3600, 1.59, 32",
  })
  void shouldMatchThePublishedFigures(
      int workers,
      int culprits,
      long crashSeconds,
      long workSeconds,
      double percent,
      long minutes) {
    int deaths = 0;
    long millis = 0;
    for (int i = 0; i < TRIALS; i++) {
      Job neighbour = new Job(workSeconds, workers);

      millis +=
          run(
              Stream.generate(() -> new Job(crashSeconds, workers)).limit(culprits).toList(),
              neighbour);
      deaths += neighbour.isDead() ? 1 : 0;
    }

    assertThat(100.0 * deaths / TRIALS).isCloseTo(percent, within(0.005));
    assertThat(Math.round(millis / 60_000.0 / TRIALS)).isEqualTo(minutes);
  }

  /** Starts all jobs at once. Returns the time of the last crash, in milliseconds. */
  private static long run(List<Job> culprits, Job neighbour) {
    long crashMillis = 0;
    List<Job> alive = new ArrayList<>(culprits);
    while (!alive.isEmpty()) {
      Job first = Collections.min(alive, Comparator.comparingLong(Job::endMillis));
      crashMillis = first.endMillis();
      int crashed = first.worker;
      for (Job culprit : alive) {
        culprit.interrupt(crashed, crashMillis);
      }
      alive.removeIf(Job::isDead);
      if (!neighbour.isDead() && neighbour.endMillis() > crashMillis) {
        neighbour.interrupt(crashed, crashMillis);
      }
    }
    return crashMillis;
  }

  private final class Job {
    private final MessageId id = new MessageId(0, random.nextLong());
    private final long durationMillis;
    private final int workers;
    private int worker;
    private long startMillis;
    private int losses;

    Job(long seconds, int workers) {
      this.workers = workers;
      durationMillis = 1_000 * seconds;
    }

    long endMillis() {
      return startMillis + durationMillis;
    }

    boolean isDead() {
      return losses == Setbacks.LOSSES_MAX;
    }

    /** Counts a loss if the job runs on the worker that crashes. */
    void interrupt(int crashed, long crashMillis) {
      if (worker == crashed && startMillis <= crashMillis) {
        worker = random.nextInt(workers);
        startMillis = crashMillis + LEASE_MILLIS + RetryBackoff.afterLoss(id, ++losses);
      }
    }
  }
}
