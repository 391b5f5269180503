package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.vez.app.config.ConsensusLibrary;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests the training run for the start-up cache. A failure would otherwise go unnoticed: servers
 * would only start more slowly.
 */
@Tag("extended")
final class StartUpTrainingIT {

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource
  void shouldWorkInAClusterOfEachLibrary(ConsensusLibrary library) {
    assertThatCode(() -> StartUpTraining.workInCluster(folder, library)).doesNotThrowAnyException();
  }
}
