package dev.vez.app.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClockOffsetFileIT {

  @Test
  void shouldKeepTheLastOffsetForTheNextProcess(@TempDir Path folder) {
    assertThat(new ClockOffsetFile(folder.resolve(ClockOffsetFile.NAME)).load()).isEmpty();

    new ClockOffsetFile(folder.resolve(ClockOffsetFile.NAME)).save(36_000_000);
    new ClockOffsetFile(folder.resolve(ClockOffsetFile.NAME)).save(-7);

    assertThat(new ClockOffsetFile(folder.resolve(ClockOffsetFile.NAME)).load()).hasValue(-7);
  }

  @Test
  void shouldIgnoreADamagedFile(@TempDir Path folder) throws IOException {
    Files.write(folder.resolve(ClockOffsetFile.NAME), new byte[] {'3', -1, 0});

    assertThat(new ClockOffsetFile(folder.resolve(ClockOffsetFile.NAME)).load()).isEmpty();
  }
}
