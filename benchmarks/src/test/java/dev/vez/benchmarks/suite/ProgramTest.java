package dev.vez.benchmarks.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {

  @TempDir private Path folder;

  private final List<String> notes = new ArrayList<>();

  @Test
  void shouldSayWhatASkippedBenchmarkNeeds() throws Exception {
    Bench bench = bench();

    assertThat(bench.has("a_*", Requirement.of("a shell", "sh", "-c", "test -f quiet.go")))
        .isTrue();
    assertThat(bench.has("b_*", Requirement.of("a program", "no-such-program"))).isFalse();
    assertThat(bench.has("c_*", Requirement.of("a library", "sh", "-c", "exit 1"))).isFalse();

    assertThat(notes)
        .containsExactly("Skipping b_*: install a program", "Skipping c_*: install a library");
  }

  @Test
  void shouldShowTheErrorsOfAProgramThatEndsEarly() throws Exception {
    try (Program program = bench().start(List.of("sh", "-c", "echo 1; echo $((6 * 7)) >&2"))) {
      assertThat(program.readLine()).isEqualTo("1");
      assertThatThrownBy(program::readLine).hasMessageContaining("exited early:\n42");
    }
  }

  private Bench bench() {
    return new Bench(folder, 1, 1, 1, _ -> true, notes::add);
  }
}
