package dev.vez.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SimulateCommandTest {

  @TempDir private Path folder;

  @Test
  void shouldReplayASeedWithItsTraceAndTheHashLast() {
    Invocation first = Invocation.of("--seed", "7", "--events", "300");
    Invocation second = Invocation.of("--seed", "7", "--events", "300", "--quiet");

    assertThat(first.code()).isZero();
    assertThat(first.out()).contains("NodeStarted");
    assertThat(second.out()).doesNotContain("NodeStarted");
    assertThat(lastLine(first)).matches("trace hash {2}[0-9a-f]{16}").isEqualTo(lastLine(second));
  }

  @Test
  @Tag("simulation")
  void shouldExploreSeedsAndWriteASummary() throws IOException {
    Path summary = folder.resolve("summary.json");

    Invocation run =
        Invocation.of("--seeds", "2", "--first-seed", "6", "--json", summary.toString());

    assertThat(run.code()).isZero();
    assertThat(run.out()).contains("from 6, 0 failed");
    assertThat(Files.readString(summary))
        .startsWith("{\"build\":\"vez ")
        .contains("\"first_seed\":6,\"seeds\":2,\"failed\":0,");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--seed 1 --seeds 5",
        "--seed 1 --minutes 5",
        "--events 5",
        "--seeds 0",
        "--minutes -1",
        "--threads 0",
        "--seed x",
        "--mutant no-such-mutant",
        "--sed 1",
        "1"
      })
  void shouldRefuseWhatMakesNoSense(String arguments) {
    Invocation run = Invocation.of(arguments.split(" ", -1));

    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).startsWith("Error: ").endsWith("Run 'vez simulate --help' for usage.\n");
  }

  @Test
  void shouldSuggestTheNearestOption() {
    assertThat(Invocation.of("--sed", "1").err())
        .startsWith("Error: Unknown option '--sed'; did you mean --seed?");
  }

  @Test
  void shouldCallItselfACommandOfVezInTheHelp() {
    Invocation run = Invocation.of("--help");

    assertThat(run.code()).isZero();
    assertThat(run.out())
        .startsWith("Usage: vez simulate [-h]")
        .containsSubsequence("--seed=SEED", "--json=FILE", "-h, --help", "vez simulate --seed 42");
  }

  private record Invocation(int code, String out, String err) {

    static Invocation of(String... args) {
      StringWriter out = new StringWriter();
      StringWriter err = new StringWriter();
      int code = SimulateCommand.run(new PrintWriter(out), new PrintWriter(err), args);
      return new Invocation(code, out.toString(), err.toString());
    }
  }

  private static String lastLine(Invocation run) {
    return run.out().lines().toList().getLast();
  }
}
