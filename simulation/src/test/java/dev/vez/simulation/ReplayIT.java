package dev.vez.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed produces the same run in every process, with every garbage collector. */
@Tag("simulation")
class ReplayIT {

  private static final List<Long> SEEDS = LongStream.rangeClosed(1, 10).boxed().toList();

  @Test
  void shouldDoTheSameInAnotherProcess() throws IOException {
    // This process has another garbage collector.
    Process other = start("-XX:+UseG1GC", SEEDS);
    List<String> hashes = TraceHashes.of(SEEDS);

    assertThat(hashes).hasSameSizeAs(SEEDS).doesNotHaveDuplicates();
    assertThat(hashes(other)).isEqualTo(hashes);
  }

  private static Process start(String collector, List<Long> seeds) throws IOException {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            collector,
            "-XX:TieredStopAtLevel=1",
            "--sun-misc-unsafe-memory-access=allow",
            "-cp",
            System.getProperty("java.class.path"),
            TraceHashes.class.getName(),
            seeds.stream().map(String::valueOf).collect(Collectors.joining(",")))
        .redirectError(ProcessBuilder.Redirect.DISCARD)
        .start();
  }

  private static List<String> hashes(Process process) throws IOException {
    String out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return out.lines().filter(line -> line.matches("[0-9a-f]+")).toList();
  }
}
