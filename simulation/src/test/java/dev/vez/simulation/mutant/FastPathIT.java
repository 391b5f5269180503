package dev.vez.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.RunPlan;
import dev.vez.simulation.RunReport;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The simulation runs the fast path of a standalone node, and detects more with it. */
@Tag("simulation")
@Tag("long")
@Tag("rotation-3")
class FastPathIT {

  private static final int SEEDS_MAX = 100;

  private static final ClassPatch NO_FAST_PATH =
      ClassPatch.bodyOf(
          "dev.vez.ports.runtime.VirtualScheduler",
          "takesFastPath",
          code -> code.iconst_0().ireturn());

  @Test
  void shouldDetectALostWakeUpOnlyWithTheFastPath() {
    Broker mutant = new PatchedBroker(FastPathMutants.LOST_WAKE_UP);
    long seed =
        LongStream.rangeClosed(1, SEEDS_MAX)
            .filter(each -> run(mutant, each).violation().isPresent())
            .findFirst()
            .orElseThrow();

    RunReport hidden = run(new PatchedBroker(FastPathMutants.LOST_WAKE_UP, NO_FAST_PATH), seed);

    assertThat(hidden.violation()).isEmpty();
    assertThat(hidden.traceHash())
        .as("without the fast path, the mutant does exactly what the broker does")
        .isEqualTo(run(new PatchedBroker(NO_FAST_PATH), seed).traceHash());
  }

  private static RunReport run(Broker broker, long seed) {
    return broker.run(RunPlan.of(seed).using(Set.of()), null);
  }
}
