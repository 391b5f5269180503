package dev.vez.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.Violation;
import dev.vez.simulation.mutant.Broker;
import dev.vez.simulation.mutant.Mutants;
import dev.vez.simulation.world.NodeFactory;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A failed run is shortened to a beginning that still fails. */
@Tag("simulation")
class ShrinkingTest {

  private static final int SEEDS_MAX = 50;

  @Test
  void shouldFindTheShortestBeginningThatFails() {
    NodeFactory losing = Mutants.named("accepted-and-dropped").fittings();
    RunPlan plan =
        LongStream.rangeClosed(1, SEEDS_MAX)
            .mapToObj(RunPlan::of)
            .map(each -> each.using(Set.of()).with(losing))
            .map(each -> each.heeding(Set.of(Invariant.NO_ACCEPTED_MESSAGE_LOST)))
            .filter(each -> Simulation.run(each).violation().isPresent())
            .findFirst()
            .orElseThrow();
    RunReport failed = Simulation.run(plan);

    RunPlan shorter = Shrinking.shorten(Broker.SOUND, plan, failed);

    assertThat(shorter.faultyEventsMax()).isPositive().isLessThan(failed.faultyEvents() / 10);
    assertThat(broken(Simulation.run(shorter))).isEqualTo(Invariant.NO_ACCEPTED_MESSAGE_LOST);
    assertThat(Simulation.run(shorter.endingFaultsAfter(shorter.faultyEventsMax() - 1)).violation())
        .isEmpty();
  }

  private static Invariant broken(RunReport report) {
    return report.violation().map(Violation::invariant).orElseThrow();
  }
}
