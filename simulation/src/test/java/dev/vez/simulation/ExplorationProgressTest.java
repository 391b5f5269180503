package dev.vez.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.audit.Invariant;
import dev.vez.simulation.audit.Violation;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ExplorationProgressTest {

  @Test
  void shouldNameEachFailedSeedOnceBeforeTheEnd() {
    StringWriter screen = new StringWriter();
    var progress = new ExplorationProgress(new PrintWriter(screen), /* isTerminal= */ false);

    new Exploration(ExplorationProgressTest::failIfEven, () -> 0, progress::show)
        .explore(1, 5, Long.MAX_VALUE, 1, /* untilFailure= */ false);

    assertThat(screen.toString().lines()).containsExactly("Seed 2 failed", "Seed 4 failed");
  }

  private static RunReport failIfEven(long seed) {
    Optional<Violation> violation =
        seed % 2 == 0
            ? Optional.of(new Violation(Invariant.NO_ACCEPTED_MESSAGE_LOST, "", 0))
            : Optional.empty();
    return new RunReport(seed, violation, 0, 0, 0, 0, 0, 0, 0, 0, 0, Map.of(), 0);
  }
}
