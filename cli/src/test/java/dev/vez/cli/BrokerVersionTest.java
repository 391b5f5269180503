package dev.vez.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.runtime.CurrentVersion;
import dev.vez.protos.vez.v1.Checkpoint;
import dev.vez.protos.vez.v1.CheckpointFile;
import dev.vez.protos.vez.v1.Version;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line sends no request to a broker that could ignore or misread its fields. */
@Timeout(60)
final class BrokerVersionTest {

  private final CannedBroker broker = new CannedBroker();

  @AfterEach
  void stop() {
    broker.close();
  }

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

    Invocation created =
        Invocation.of("backup", "create", folder.toString(), "--addr", broker.address());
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
    assertThat(Invocation.of("queue", "list", "--addr", broker.address()).code()).isZero();
  }

  private static Version supporting(int oldest, int newest) {
    return Version.newBuilder()
        .setRelease("vez 9.9.9")
        .setOldestMachineVersion(oldest)
        .setNewestMachineVersion(newest)
        .build();
  }

  private void assertRejected(String command, String brokerVersion) {
    Invocation run = Invocation.of((command + " --addr " + broker.address()).split(" "));

    assertThat(run.code()).as(run.err()).isEqualTo(1);
    assertThat(run.err())
        .contains(
            brokerVersion, CurrentVersion.VERSION.describe(), "Use a CLI of the same version");
    assertThat(broker.requests).isEmpty();
  }
}
