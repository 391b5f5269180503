package dev.vez.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.workload.Feature;
import dev.vez.simulation.world.FaultKind;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * No invariant is violated, whatever faults occur. The failure message contains the command for a
 * replay.
 */
final class SimulationIT {

  private static final long QUICK_SEEDS = 12;

  /** The seeds that follow the default ones, in {@code .ci/run}. */
  private static final long CI_SEEDS = 10;

  /** The seeds that follow the default ones at night. Enough for every kind of fault. */
  private static final long NIGHTLY_SEEDS = 476;

  private static final long NEW_SEEDS_MINUTES = Long.getLong("vez.simulation.minutes", 20);

  /** Each day has its own range of this many seeds. */
  private static final long SEEDS_PER_DAY = 1_000_000;

  private static final int THREADS = Runtime.getRuntime().availableProcessors();
  private static final SummaryText TEXT = new SummaryText("this", Optional.empty());

  @Test
  void shouldKeepEveryPromise() {
    Summary summary = explore(1, QUICK_SEEDS);

    assertThat(summary.failures()).as(() -> TEXT.of(summary)).isEmpty();
    assertThat(summary.accepted()).isGreaterThan(2_000);
    assertThat(summary.runsWithGroups()).isBetween(1L, QUICK_SEEDS - 1);
  }

  @Test
  void shouldUseEveryFeatureInTheDefaultSeeds() {
    assertThat(
            LongStream.rangeClosed(1, QUICK_SEEDS)
                .mapToObj(seed -> RunPlan.of(seed).scenario())
                .flatMap(scenario -> scenario.features().stream()))
        .containsOnly(Feature.values());
  }

  @Test
  @Tag("ci")
  void shouldKeepEveryPromiseInMoreSeeds() {
    Summary summary = explore(QUICK_SEEDS + 1, CI_SEEDS);

    assertThat(summary.failures()).as(() -> TEXT.of(summary)).isEmpty();
    assertThat(summary.accepted()).isGreaterThan(1_000);
  }

  @Test
  @Tag("simulation")
  void shouldKeepEveryPromiseWithEveryKindOfFault() {
    Summary summary = explore(QUICK_SEEDS + 1, NIGHTLY_SEEDS);

    assertThat(summary.failures()).as(() -> TEXT.of(summary)).isEmpty();
    // With fewer messages, the test would prove nothing.
    assertThat(summary.accepted()).isGreaterThan(90_000);
    assertThat(summary.faults()).containsOnlyKeys(FaultKind.values());
  }

  /**
   * The order of events changes with the engine, but the workload and fault rates of a seed stay.
   */
  @Test
  @Tag("ci")
  void shouldPassTheScenariosThatOnceFailed() {
    List<RunPlan> plans =
        List.of(
            // A node that shuts down answers an administrative call.
            RunPlan.of(1_007_431).using(Set.of()),
            // A store fails after a late ack.
            RunPlan.of(1_005_429).using(Set.of()),
            // A lane is purged in a queue that no longer gets dead letters.
            RunPlan.of(2_000_703)
                .using(Set.of(Feature.SHARED_DEAD_LETTERS, Feature.BATCHES, Feature.LANES)),
            // One entry lifts the limit on attempts, applies a nack, and sets the limit again.
            RunPlan.of(4_002_959).using(Set.of(Feature.RESULTS)),
            // Dispatching completes a batch during a purge, and the follow-up has a lane.
            RunPlan.of(77_003_376),
            // A node joins a restored cluster before its first node has become a member.
            RunPlan.of(45),
            // A node is removed while it is down, and a new group needs its vote.
            RunPlan.of(131),
            // A leader must leave its group while the other nodes are behind the fence.
            RunPlan.of(1_595),
            // A damaged node asks to leave while a group that needs its vote is being created.
            RunPlan.of(800_002_717).endingFaultsAfter(1_465));

    assertThat(plans).allSatisfy(plan -> assertThat(Simulation.run(plan).violation()).isEmpty());
  }

  /**
   * {@code -Dvez.simulation.minutes} sets the duration, and {@code -Dvez.simulation.firstSeed}
   * repeats the seeds of another day.
   */
  @Test
  @Tag("new-seeds")
  @SuppressWarnings("SystemOut") // Tells which seeds were explored.
  void shouldKeepEveryPromiseWithNewSeedsEachDay() {
    long today = LocalDate.now(ZoneOffset.UTC).toEpochDay();
    long firstSeed = Long.getLong("vez.simulation.firstSeed", today * SEEDS_PER_DAY);
    long nanosMax = TimeUnit.MINUTES.toNanos(NEW_SEEDS_MINUTES);
    System.out.printf(
        "./vez simulate --first-seed %d --minutes %d%n", firstSeed, NEW_SEEDS_MINUTES);

    Summary summary = explore(firstSeed, SEEDS_PER_DAY, nanosMax);

    System.out.print(TEXT.of(summary));
    assertThat(summary.failures()).as(() -> TEXT.of(summary)).isEmpty();
    assertThat(summary.accepted()).isPositive();
  }

  private static Summary explore(long firstSeed, long seeds) {
    return explore(firstSeed, seeds, Long.MAX_VALUE);
  }

  private static Summary explore(long firstSeed, long seedsMax, long nanosMax) {
    return new Exploration(Simulation::run, System::nanoTime, _ -> {})
        .explore(firstSeed, seedsMax, nanosMax, THREADS, false);
  }
}
