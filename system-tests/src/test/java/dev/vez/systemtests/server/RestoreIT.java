package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.BackupSteps.address;
import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.brokerWithJobs;
import static dev.vez.systemtests.server.BackupSteps.connect;
import static dev.vez.systemtests.server.BackupSteps.createBackup;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.flipBit;
import static dev.vez.systemtests.server.BackupSteps.largestTableIn;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.config.Config;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backup commands report which broker and data they handle, and create files that only their owner
 * can read.
 */
final class RestoreIT {

  @TempDir private Path folder;
  private Path old;
  private Path backups;
  private Path data;

  @BeforeEach
  void nameFolders() {
    old = folder.resolve("old");
    backups = folder.resolve("backups");
    data = folder.resolve("data");
  }

  @Test
  void shouldWarnOfABrokerThatHasLostItsData() throws IOException {
    String full;
    Path definitions = folder.resolve("definitions.toml");
    try (VezServer server = brokerWithJobs(old, 7)) {
      outputOf(vez("--addr", address(server), "config", "set", "backup.broker", "prod"));
      full = backUp(server, backups);
      Files.writeString(definitions, outputOf(vez("--addr", address(server), "export")));
    }
    String advice = "The latest one is " + full + " (queues: 2, messages: 7)";

    try (VezServer empty = VezServer.start(TestConfig.in(folder.resolve("empty")))) {
      assertThat(createBackup(empty, backups).err()).contains("another broker, prod", advice);
      // Neither a first backup nor the old definitions make it the old broker.
      outputOf(vez("--addr", address(empty), "import", definitions, "--yes"));
      Invocation created = createBackup(empty, backups);
      assertThat(created.code()).isZero();
      assertThat(created.out()).contains("(queues: 2, messages: 0)");
      assertThat(created.err()).contains("another broker, prod", advice);
    }

    assertThat(outputOf(vez("backup", "list", backups)))
        .containsPattern("BACKUP +BROKER +QUEUES +MESSAGES")
        .containsPattern(full + " +prod +2 +7 ")
        .containsPattern("Z +[0-9a-f]{8} +0 +0 ");
    Invocation latest = restore(backups, folder.resolve("latest"));
    assertThat(latest.out()).contains("(queues: 2, messages: 0)");
    assertThat(latest.err()).contains(advice, "--backup");
    assertThat(outputOf(vez("backup", "restore", backups, "--data-dir", data, "--backup", full)))
        .contains("of broker prod", "(queues: 2, messages: 7)");
    try (VezServer restored = VezServer.start(TestConfig.in(data))) {
      assertThat(createBackup(restored, backups).out()).contains("of broker prod");
    }
  }

  @Test
  void shouldNotBackUpADamagedStore() throws IOException {
    brokerWithJobs(old, 7).close();
    try (VezServer server = VezServer.start(TestConfig.in(old))) {
      Path table = largestTableIn(old);
      flipBit(table);

      assertThat(errorOf(createBackup(server, backups)))
          .contains("its store is damaged", table.getFileName().toString());
    }
    assertThat(errorOf(vez("backup", "list", backups))).contains("there is no backup");
  }

  @Test
  void shouldNeverRestoreOverABroker() {
    try (VezServer server = brokerWithJobs(old, 7)) {
      backUp(server, backups);
      assertThat(errorOf(restore(backups, old))).contains("is not empty");
    }
    assertThat(errorOf(restore(backups, old))).contains("is not empty", "\"groups\"");
    assertThat(errorOf(vez("store", "salvage", "--data-dir", old, "--to", old)))
        .contains("is not empty");

    assertHasJobs(old, 7);
  }

  @Test
  void shouldKeepMessagesPrivateInVolumesThatEveryoneCanRead() throws IOException {
    Path volume = folder.resolve("volume");
    Path salvaged = folder.resolve("salvaged");
    for (Path each : List.of(old, volume, data, salvaged)) {
      Files.createDirectories(each.resolve("lost+found"));
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    try (VezServer server = brokerWithJobs(old, 7)) {
      backUp(server, backups);
      backUp(server, volume);
    }
    outputOf(restore(volume, data));
    outputOf(vez("store", "salvage", "--data-dir", old, "--to", salvaged));
    VezServer.start(firstNode(data)).close();
    VezServer.start(firstNode(folder.resolve("node"))).close();

    for (Path file : filesIn(volume)) {
      assertThat(permissionsOf(file)).isEqualTo("rw-------");
    }
    for (String each :
        List.of(
            "backups",
            "old/groups",
            "data/groups",
            "data/consensus",
            "node/consensus",
            "salvaged/groups")) {
      assertThat(permissionsOf(folder.resolve(each))).as(each).isEqualTo("rwx------");
    }
  }

  @Test
  void shouldSalvageANodeOfAClusterOnlyOnRequest() throws IOException {
    try (VezServer node = VezServer.start(firstNode(old));
        TestClient client = connect(node)) {
      join(client.createQueue(NewQueue.named("jobs")));
      Jobs.enqueue(client, 0, 7);
    }
    Files.writeString(old.resolve("identity"), "damaged");

    assertThat(errorOf(vez("store", "salvage", "--data-dir", old, "--to", data)))
        .contains("--cluster-is-lost");
    assertThat(
            outputOf(vez("store", "salvage", "--data-dir", old, "--to", data, "--cluster-is-lost")))
        .contains("(queues: 2, messages: 7)", "Lost file identity", "it is complete up to ");

    assertHasJobs(data, 7);
  }

  private static Config firstNode(Path data) {
    return TestConfig.with(
        data,
        "server.listen_addr=127.0.0.1:" + LoopbackPorts.free(),
        "cluster.enabled=true",
        "cluster.secret=" + GeneratedSecret.create(),
        "cluster.bind_addr=127.0.0.1:" + LoopbackPorts.free());
  }

  private static String permissionsOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
