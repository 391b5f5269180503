package dev.vez.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.RunPlan;
import dev.vez.simulation.RunReport;
import dev.vez.simulation.Simulation;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every mutant must be detected by its invariant. */
class MutantIT {

  /** Many times what any mutant needs, so that a search does not fail by chance. */
  private static final int RUNS_MAX = 100;

  /** Many mutants are detected by the same run, which needs to pass only once. */
  private static final Map<RunPlan, RunReport> WITHOUT_DEFECT = new ConcurrentHashMap<>();

  /** One mutant for each way of inserting a defect. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "delivered-twice",
        "tenant-ignored",
        "log-time-overflows",
        "replica-clock-in-apply"
      })
  void shouldDetectASampleOfTheMutants(String name) {
    var _ = detect(Mutants.named(name));
  }

  @ParameterizedTest
  @MethodSource("names")
  @Tag("mutants")
  void shouldDetectEveryMutant(String name) {
    RunPlan plan = detect(Mutants.named(name));

    assertThat(WITHOUT_DEFECT.computeIfAbsent(plan, Simulation::run).violation())
        .as("seed %d without the defect", plan.seed())
        .isEmpty();
  }

  static List<String> names() {
    return Mutants.all().stream().map(Mutant::name).toList();
  }

  /** Returns the first run that detects a mutant. */
  private static RunPlan detect(Mutant mutant) {
    return mutant.plans(RUNS_MAX).stream()
        .filter(plan -> mutant.run(plan).violation().isPresent())
        .findFirst()
        .orElseThrow(
            () ->
                new AssertionError(
                    "%s did not detect %s in %d runs: %s"
                        .formatted(
                            mutant.invariant().label(), mutant.name(), RUNS_MAX, mutant.what())));
  }
}
