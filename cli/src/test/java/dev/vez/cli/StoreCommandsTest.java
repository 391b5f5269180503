package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class StoreCommandsTest {

  @TempDir private Path data;

  @ParameterizedTest
  @CsvSource({
    "'', an older version",
    "'version=vez 9.9.9 (abc)\nmachine_version=x', vez 9.9.9 (abc)",
    "'version=vez 9.9.9 (abc)\nmachine_version=99', vez 9.9.9 (abc) with machine version 99",
  })
  void shouldSayThatAnotherVersionHasWrittenTheData(String written, String version)
      throws IOException {
    Path salvaged = data.resolve("salvaged");
    Files.createDirectory(data.resolve("groups"));
    if (!written.isEmpty()) {
      Files.writeString(data.resolve("version"), written);
    }

    for (String command :
        List.of("store check", "store salvage --to " + salvaged, "server --set log.level=error")) {
      Invocation run = Invocation.of((command + " --data-dir " + data).split(" "));

      assertThat(run.code()).as(command).isEqualTo(1);
      assertThat(run.err())
          .as(command)
          .contains("was written by " + version, "this is vez ", "new data folder")
          .doesNotContain("backup");
    }
    assertThat(salvaged).doesNotExist();
  }
}
