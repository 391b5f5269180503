package dev.vez.systemtests.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the classes of all modules against the architecture rules. */
class ArchitectureTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          // Fakes and contract tests are in the packages of the ports, but are not bound by their
          // rules.
          .withImportOption(location -> !location.contains("/tests/contracts/"))
          .withImportOption(location -> !location.contains("-tests.jar"))
          // vez-cli.jar refers to copies of the other modules, which would be imported twice.
          .withImportOption(
              location -> !location.matches(Pattern.compile(".*/vez/lib/vez-(?!cli).*")))
          .importPackages("dev.vez");

  static Stream<ArchRule> rules() {
    return Stream.of(
            ModuleRules.all(),
            DeterminismRules.all().values().stream(),
            StateMachineRules.all(),
            ClientRules.all())
        .flatMap(rules -> rules);
  }

  @ParameterizedTest
  @MethodSource("rules")
  void shouldHold(ArchRule rule) {
    rule.check(CLASSES);
  }

  /** The simulation is exempt: its command line runs mutants, and each mutant runs a simulation. */
  @Test
  void shouldHaveNoCyclesBetweenPackages() {
    slices()
        .matching("dev.vez.(**)")
        .should()
        .beFreeOfCycles()
        .check(CLASSES.that(resideOutsideOfPackage("dev.vez.simulation..")));
  }

  @Test
  void shouldSeeTheModules() {
    assertThat(CLASSES.contain("dev.vez.domain.id.QueueId")).isTrue();
    assertThat(CLASSES.contain("dev.vez.ports.consensus.ReplicatedLog")).isTrue();
    assertThat(CLASSES.contain("dev.vez.app.server.VezServer")).isTrue();
    assertThat(CLASSES.contain("dev.vez.cli.Vez")).isTrue();
  }
}
