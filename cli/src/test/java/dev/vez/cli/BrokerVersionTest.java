package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.runtime.CurrentVersion;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.Version;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line sends no request to a broker that could ignore or misread its fields. */
@Timeout(60)
final class BrokerVersionTest {

  @AutoClose private final CannedBroker broker = new CannedBroker();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "queue purge orders --yes",
        "publish orders hello",
        "backup create target/backups"
      })
  void shouldRejectABrokerWithoutACommonMachineVersion(String command) {
    broker.version = supporting(98, 99);
    assertRejected(command, "runs vez 9.9.9");

    broker.version = null;
    assertRejected(command, "runs an older version");
  }

  @Test
  void shouldLabelABackupWithTheVersionOfTheBroker(@TempDir Path folder) {
    broker.checkpoint =
        Checkpoint.newBuilder()
            .setDigest("d")
            .setVersion(Version.newBuilder().setRelease("vez 9.9.9"))
            .setMachineVersion(99)
            .addFiles(CheckpointFile.newBuilder().setName("CURRENT").setRevision("1"))
            .build();

    Invocation created = broker.vez("backup", "create", folder.toString());
    Invocation verified = Invocation.of("backup", "verify", folder.toString());

    assertThat(created.err()).isEmpty();
    assertThat(verified.code()).isEqualTo(1);
    assertThat(verified.err())
        .contains("vez 9.9.9 with machine version 99", CurrentVersion.VERSION.release());
  }

  @Test
  void shouldUseANewerBrokerButNotExportItsSettings() {
    broker.version = supporting(1, 99);

    assertRejected("export", "runs vez 9.9.9");
    assertThat(broker.vez("queue", "list").code()).isZero();
  }

  private static Version supporting(int oldest, int newest) {
    return Version.newBuilder()
        .setRelease("vez 9.9.9")
        .setOldestMachineVersion(oldest)
        .setNewestMachineVersion(newest)
        .build();
  }

  private void assertRejected(String command, String brokerVersion) {
    Invocation run = broker.vez(command.split(" "));

    assertThat(run.code()).as(run.err()).isEqualTo(1);
    assertThat(run.err())
        .contains(
            brokerVersion, CurrentVersion.VERSION.describe(), "Use a CLI of the same version");
    assertThat(broker.requests).isEmpty();
  }
}
