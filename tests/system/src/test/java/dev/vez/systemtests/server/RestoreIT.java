package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.createBackup;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.flipBit;
import static dev.vez.systemtests.server.BackupSteps.largestTableIn;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.startWithJobs;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Backup commands report which broker and data they handle, and create files that only their owner
 * can read.
 */
final class RestoreIT {

  @RegisterExtension final Brokers brokers = new Brokers();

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
    try (Broker broker = startWithJobs(brokers.at(old), 7)) {
      outputOf(broker.invoke("config", "set", "backup.broker", "prod"));
      full = backUp(broker, backups);
      Files.writeString(definitions, outputOf(broker.invoke("export")));
    }
    String advice = "The latest one is " + full + " (queues: 2, messages: 7)";

    try (Broker empty = brokers.start()) {
      assertThat(createBackup(empty, backups).err()).contains("another broker, prod", advice);
      // Neither a first backup nor the old definitions make it the old broker.
      outputOf(empty.invoke("import", definitions, "--yes"));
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
    try (Broker restored = brokers.at(data).start()) {
      assertThat(createBackup(restored, backups).out()).contains("of broker prod");
    }
  }

  @Test
  void shouldNotBackUpADamagedStore() throws IOException {
    startWithJobs(brokers.at(old), 7).stop();
    try (Broker broker = brokers.at(old).start()) {
      Path table = largestTableIn(old);
      flipBit(table);

      assertThat(errorOf(createBackup(broker, backups)))
          .contains("its store is damaged", table.getFileName().toString());
    }
    assertThat(errorOf(vez("backup", "list", backups))).contains("there is no backup");
  }

  @Test
  void shouldNeverRestoreOverABroker() {
    try (Broker broker = startWithJobs(brokers.at(old), 7)) {
      backUp(broker, backups);
      assertThat(errorOf(restore(backups, old))).contains("is not empty");
    }
    assertThat(errorOf(restore(backups, old))).contains("is not empty", "\"groups\"");
    assertThat(errorOf(vez("store", "salvage", "--data-dir", old, "--to", old)))
        .contains("is not empty");

    assertHasJobs(old, 7);
  }

  @Test
  void shouldKeepMessagesPrivateInVolumesThatEveryoneCanRead() throws IOException {
    Broker restored = brokers.cluster(1).node(1);
    Broker fresh = brokers.cluster(1).node(1);
    data = restored.dataFolder();
    Path volume = folder.resolve("volume");
    Path salvaged = folder.resolve("salvaged");
    for (Path each : List.of(old, volume, data, salvaged)) {
      Files.createDirectories(each.resolve("lost+found"));
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    try (Broker broker = startWithJobs(brokers.at(old), 7)) {
      backUp(broker, backups);
      backUp(broker, volume);
    }
    outputOf(restore(volume, data));
    outputOf(vez("store", "salvage", "--data-dir", old, "--to", salvaged));
    restored.start().stop();
    fresh.start().stop();

    for (Path file : filesIn(volume)) {
      assertThat(permissionsOf(file)).isEqualTo("rw-------");
    }
    for (Path each :
        List.of(
            backups,
            old.resolve("groups"),
            data.resolve("groups"),
            data.resolve("consensus"),
            fresh.dataFolder().resolve("consensus"),
            salvaged.resolve("groups"))) {
      assertThat(permissionsOf(each)).as("%s", each).isEqualTo("rwx------");
    }
  }

  @Test
  void shouldSalvageANodeOfAClusterOnlyOnRequest() throws IOException {
    Broker node = startWithJobs(brokers.cluster(1).node(1), 7);
    node.stop();
    old = node.dataFolder();
    Files.writeString(old.resolve("identity"), "damaged");

    assertThat(errorOf(vez("store", "salvage", "--data-dir", old, "--to", data)))
        .contains("--cluster-is-lost");
    assertThat(
            outputOf(vez("store", "salvage", "--data-dir", old, "--to", data, "--cluster-is-lost")))
        .contains("(queues: 2, messages: 7)", "Lost file identity", "it is complete up to ");

    assertHasJobs(data, 7);
  }

  private static String permissionsOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
