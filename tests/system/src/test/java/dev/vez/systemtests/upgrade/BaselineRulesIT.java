package dev.vez.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.simulation.mutant.RecordedLogs;
import dev.vez.systemtests.harness.Release;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Replays logs from the baseline's simulation. If this build reaches another state, a rule has
 * changed without a new machine version, and the replicas of a cluster would diverge during an
 * upgrade.
 */
@Tag("baseline")
final class BaselineRulesIT {

  private static final int RUNS = 500;

  @TempDir private Path folder;

  @Test
  void shouldApplyTheLogsOfTheBaselineByItsRules() throws IOException {
    Release.BASELINE.runMain("dev.vez.simulation.mutant.RecordedLogs", folder + " " + RUNS);
    long entries = 0;
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(folder)) {
      for (Path log : logs) {
        List<String> recorded = Files.readAllLines(log);
        List<String> replayed = RecordedLogs.replay(recorded);
        for (int i = 0; i < recorded.size(); i++) {
          assertThat(replayed.get(i))
              .as("entry and digest in %s", log.getFileName())
              .isEqualTo(recorded.get(i));
        }
        entries += recorded.size();
      }
    }
    assertThat(entries).isGreaterThan(100L * RUNS);
  }
}
