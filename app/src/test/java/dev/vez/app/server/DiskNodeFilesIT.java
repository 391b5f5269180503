package dev.vez.app.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.ReplicaList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskNodeFilesIT {

  private static final ReplicaList LIST =
      new ReplicaList(
          1L << 41,
          List.of(
              new ReplicaList.Replica(3, 17, ReplicaList.State.ACTIVE),
              new ReplicaList.Replica(1, 9, ReplicaList.State.SETTING_ASIDE)));

  @TempDir private Path folder;

  @Test
  void shouldLoadTheSavedList() {
    assertThat(files().loadReplicas()).isEqualTo(ReplicaList.EMPTY);

    files().saveReplicas(LIST);

    assertThat(files().loadReplicas()).isEqualTo(LIST);
  }

  @Test
  void shouldDetectEveryTruncationAndChangedByte() throws IOException {
    files().saveReplicas(LIST);
    Path file = folder.resolve("replicas");
    byte[] intact = Files.readAllBytes(file);

    for (int i = 0; i < intact.length; i++) {
      byte[] changed = intact.clone();
      changed[i] ^= 1;
      for (byte[] damaged : List.of(changed, Arrays.copyOf(intact, i))) {
        Files.write(file, damaged);
        assertThatThrownBy(files()::loadReplicas).isInstanceOf(DamagedStoreException.class);
      }
    }
  }

  @Test
  void shouldKeepAClockOffsetForEachGroup() {
    for (int group = 0; group < 3; group++) {
      files().clockOffset(group).save(group + 10);
    }

    files().deleteClockOffset(1);

    assertThat(files().clockOffset(0).load()).hasValue(10);
    assertThat(files().clockOffset(1).load()).isEmpty();
    assertThat(files().clockOffset(2).load()).hasValue(12);
  }

  @Test
  void shouldNeverLowerTheRecordedMachineVersion() {
    files().recordMachineVersion(99);
    files().recordMachineVersion(1);

    assertThatThrownBy(() -> VersionFile.requireSupported(folder))
        .hasMessageContaining("with machine version 99");
  }

  private DiskNodeFiles files() {
    return new DiskNodeFiles(folder, folder);
  }
}
