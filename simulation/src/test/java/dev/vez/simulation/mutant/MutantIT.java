package dev.vez.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Rotation;
import dev.vez.simulation.RunPlan;
import dev.vez.simulation.Simulation;
import dev.vez.simulation.audit.Violation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Every mutant must be detected. The file {@code seeds.txt} has a seed for each of them, which runs
 * first. If it no longer detects its mutant, the test searches for another one.
 *
 * <p>For {@link #shouldFindOutEveryMutant}, {@code -Dvez.simulation.renew=true} saves the seeds
 * that worked, and renews the table in {@code docs/internals/simulation.md}. {@code
 * -Dvez.simulation.mutants=REGEX} selects mutants by name.
 */
@Tag("simulation")
class MutantIT {

  private static final int MUTANTS_MIN = 30;
  private static final int SAMPLE = 3;
  private static final int PARTS = 30;

  /** Many times what the rarest defect needs, so that a search never fails by chance. */
  private static final int RUNS_MAX = 20_000;

  private static final boolean RENEWS = Boolean.getBoolean("vez.simulation.renew");
  private static final Path SEEDS =
      Path.of("src/test/resources/dev/vez/simulation/mutant/seeds.txt");
  private static final Path DOCUMENT = Path.of("..", "docs", "internals", "simulation.md");
  private static final String BEGIN = "<!-- mutants: written by MutantIT -->";
  private static final String END = "<!-- end of mutants -->";

  /** How a mutant was detected. */
  private record Caught(Mutant mutant, long seed, Optional<Violation> violation) {

    String row() {
      return "| `"
          + mutant.name()
          + "` | "
          + mutant.what()
          + " | "
          + mutant.seenIn()
          + " | "
          + violation.map(it -> it.invariant().label()).orElse("none")
          + " |";
    }
  }

  private final Map<String, Long> known = knownSeeds();

  @Test
  void shouldFindOutASampleOfTheMutants() {
    assertThat(Mutants.all().subList(0, SAMPLE))
        .allSatisfy(mutant -> assertThat(hunt(mutant).violation()).isPresent());
  }

  @Test
  @Tag("long")
  void shouldFindOutTheMutantsOfThisRotation() {
    List<String> names = Rotation.part("mutants", names(), PARTS);

    assertSound(findOut(names));
  }

  @Test
  @Tag("soak")
  void shouldFindOutEveryMutant() throws IOException {
    String selection = System.getProperty("vez.simulation.mutants", ".*");
    List<String> names = names().stream().filter(name -> name.matches(selection)).toList();

    List<Caught> caught = findOut(names);

    if (RENEWS && names.equals(names())) {
      write(caught.stream().filter(it -> !it.mutant().seenIn().isEmpty()).toList());
    }
    assertSound(caught);
  }

  @Test
  @Tag("long")
  void shouldApplyThePatchesOfEveryMutant() {
    List<PatchedBroker> patched =
        Mutants.all().stream()
            .map(Mutant::broker)
            .filter(PatchedBroker.class::isInstance)
            .map(PatchedBroker.class::cast)
            .toList();

    assertThat(patched).isNotEmpty().allSatisfy(PatchedBroker::checkPatches);
  }

  @Test
  void shouldHaveASeedAndDocumentationForEveryMutant() throws IOException {
    assertThat(names()).hasSizeGreaterThanOrEqualTo(MUTANTS_MIN).doesNotHaveDuplicates();
    assertThat(known.keySet())
        .as("mutants in %s", SEEDS)
        .containsExactlyInAnyOrderElementsOf(names());
    assertThat(Files.readString(DOCUMENT))
        .contains(
            Mutants.all().stream()
                .filter(it -> !it.seenIn().isEmpty())
                .map(it -> "| `" + it.name() + "` |")
                .toList());
  }

  private static List<String> names() {
    return Mutants.all().stream().map(Mutant::name).toList();
  }

  private List<Caught> findOut(List<String> names) {
    List<Caught> caught = names.parallelStream().map(name -> hunt(Mutants.named(name))).toList();

    assertThat(caught).isNotEmpty();
    assertThat(caught.stream().filter(it -> it.violation().isEmpty()).map(Caught::mutant))
        .extracting(Mutant::name)
        .as("mutants that %s runs did not detect", RUNS_MAX)
        .isEmpty();
    return caught;
  }

  /** If the broker had the defect of a mutant, the run that detects this mutant would fail. */
  private static void assertSound(List<Caught> caught) {
    List<RunPlan> violating =
        caught.parallelStream()
            .map(it -> RunPlan.of(it.seed()).using(it.mutant().features()))
            .distinct()
            .filter(plan -> Simulation.run(plan).violation().isPresent())
            .toList();

    assertThat(violating).as("runs that violate an invariant").isEmpty();
  }

  @SuppressWarnings("SystemOut") // Explains why the test was slow.
  private Caught hunt(Mutant mutant) {
    long knownSeed = known.getOrDefault(mutant.name(), 1L);
    for (int run = 0; run < RUNS_MAX; run++) {
      long seed = seedOf(run, knownSeed);
      Optional<Violation> violation = mutant.run(RunPlan.of(seed), null).violation();
      if (violation.isPresent()) {
        if (run > 0) {
          System.out.printf(
              "The seed of %s is stale. Run %d detected it, with seed %d%n",
              mutant.name(), run + 1, seed);
        }
        if (RENEWS) {
          save(mutant.name(), seed);
        }
        return new Caught(mutant, seed, violation);
      }
    }
    return new Caught(mutant, knownSeed, Optional.empty());
  }

  /**
   * A change of the engine alters the events of a seed, but not its scenario, which probably still
   * suits the mutant. So the search alternates between that scenario and new ones.
   */
  private static long seedOf(int run, long knownSeed) {
    if (run == 0) {
      return knownSeed;
    }
    return run % 2 == 1
        ? knownSeed % RunPlan.SCENARIOS + (run / 2 + 1) * RunPlan.SCENARIOS
        : run / 2;
  }

  /** Saves a seed at once, so that an interrupted search keeps its results. */
  private synchronized void save(String mutant, long seed) {
    known.put(mutant, seed);
    try {
      Files.write(
          SEEDS, names().stream().map(name -> name + " " + known.getOrDefault(name, 1L)).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the seed that last detected each mutant, by its name. */
  private static Map<String, Long> knownSeeds() {
    try {
      return Files.readAllLines(SEEDS).stream()
          .map(line -> line.split(" ", 2))
          .collect(Collectors.toConcurrentMap(it -> it[0], it -> Long.parseLong(it[1])));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void write(List<Caught> caught) throws IOException {
    String document = Files.readString(DOCUMENT, StandardCharsets.UTF_8);
    String table =
        Stream.concat(
                Stream.of(
                    BEGIN,
                    "| mutant | defect | seen in | violated invariant |",
                    "|---|---|---|---|"),
                caught.stream().map(Caught::row))
            .collect(Collectors.joining("\n", "", "\n"));
    Files.writeString(
        DOCUMENT,
        document.substring(0, document.indexOf(BEGIN))
            + table
            + document.substring(document.indexOf(END)),
        StandardCharsets.UTF_8);
  }
}
