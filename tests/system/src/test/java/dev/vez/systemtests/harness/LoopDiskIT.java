package dev.vez.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("crashes")
@EnabledOnOs(OS.LINUX)
final class LoopDiskIT {

  @Test
  void shouldKeepOnlySyncedWritesAfterAPowerFailure(@TempDir Path folder) throws IOException {
    Path root = folder.resolve("disk");
    try (LoopDisk disk = new LoopDisk(root)) {
      Path log = root.resolve("log");
      Files.writeString(log, "synced", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
      Files.writeString(log, " and more", StandardOpenOption.APPEND);
      Path renamed = Files.move(log, root.resolve("renamed"));

      disk.losePower();

      assertThat(log).hasContent("synced");
      assertThat(renamed).doesNotExist();
    }
    assertThat(root).as("unmounted").isEmptyDirectory();
  }
}
