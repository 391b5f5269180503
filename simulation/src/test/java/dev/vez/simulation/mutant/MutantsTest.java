package dev.vez.simulation.mutant;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.audit.Invariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class MutantsTest {

  @Test
  void shouldHaveOneMutantForEachInvariant() {
    assertThat(Mutants.all())
        .extracting(Mutant::invariant)
        .containsExactlyInAnyOrder(Invariant.values());
  }

  @Test
  void shouldHaveUniqueNames() {
    assertThat(Mutants.all()).extracting(Mutant::name).doesNotHaveDuplicates();
  }

  @Test
  void shouldHaveEveryMutantThatTheDocumentationNames() throws IOException {
    String page = Files.readString(Path.of("..", "docs", "internals", "simulation.md"));
    String table = page.substring(page.indexOf("| mutant |"));
    List<String> rows = table.lines().skip(2).takeWhile(line -> line.startsWith("|")).toList();

    assertThat(rows)
        .isNotEmpty()
        .allSatisfy(
            row -> {
              Mutant mutant = Mutants.named(row.split("`", -1)[1]);
              assertThat(row).contains(mutant.what(), mutant.invariant().label());
            });
  }
}
