package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.flipBit;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Backup, salvage and export of a standalone broker with Raft groups. */
@Timeout(120)
final class GroupOperationsIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;

  @Test
  void shouldRestoreAllGroupsFromAnIncrementalBackup() throws IOException {
    Path target = folder.resolve("backups");
    try (Broker broker = withGroups()) {
      String first = backUp(broker, target);
      broker.vez("publish mail.out later");
      backUp(broker, target);
      outputOf(vez("backup", "delete", target, first));
    }

    assertThat(outputOf(vez("backup", "verify", target))).contains("1 backup is intact");
    assertThat(outputOf(restore(target, folder.resolve("new"))))
        .contains("(queues: 6, messages: 4)", "groups.max = 2");
    assertThatThrownBy(() -> brokers.at(folder.resolve("new")).start())
        .hasMessageContaining("raise groups.max");
    try (Broker broker = start("new")) {
      assertThat(broker.vez("consume plain --count 1")).contains("to-plain");
      assertThat(broker.vez("consume invoices --count 1")).contains("to-invoices");
      assertThat(broker.vez("consume mail.out --count 2")).contains("to-mail.out", "later");
    }

    flipBit(
        filesIn(target).stream()
            .filter(file -> file.toString().matches(".*-g2-\\d+\\.sst"))
            .findFirst()
            .orElseThrow());
    assertThat(errorOf(vez("backup", "verify", target))).contains("-g2-", "is damaged");
  }

  @Test
  @Tag("ci")
  void shouldDetectAGroupThatIsLostRightAfterARestore() throws IOException {
    try (Broker broker = withGroups()) {
      backUp(broker, folder.resolve("backups"));
    }
    outputOf(restore(folder.resolve("backups"), folder.resolve("new")));

    Files.move(folder.resolve("new/groups/group-1"), folder.resolve("away"));

    assertThatThrownBy(() -> start("new")).hasMessageContainingAll("missing or damaged", "billing");
  }

  @Test
  @Tag("ci")
  void shouldDetectAMissingGroupAndSalvageTheOthers() throws IOException {
    withGroups().close();
    Path data = folder.resolve("old");
    assertThat(outputOf(vez("store", "check", "--data-dir", data)))
        .contains("All 3 stores are intact");

    Files.move(
        data.resolve("groups/group-1"),
        Files.createDirectory(folder.resolve("away")).resolve("group-1"));

    assertThat(errorOf(vez("store", "check", "--data-dir", data))).contains("group 1 is missing");
    assertThatThrownBy(() -> start("old")).hasMessageContainingAll("missing or damaged", "billing");
    assertThat(outputOf(vez("store", "salvage", "--data-dir", data, "--to", folder.resolve("new"))))
        .contains("Lost all queues of group billing", "(queues: 4, messages: 2)");
    try (Broker broker = start("new")) {
      assertThat(broker.vez("consume mail.out --count 1")).contains("to-mail.out");
      broker.vez("queue create invoices");
    }

    Files.move(folder.resolve("away"), data.resolve("groups/set-aside"));
    outputOf(
        vez("store", "salvage", "--data-dir", data, "--to", folder.resolve("one"), "--group", 1));
    try (Broker broker = brokers.at(folder.resolve("one")).start()) {
      assertThat(broker.vez("consume invoices --count 1")).contains("to-invoices");
    }
  }

  @Test
  @Tag("ci")
  void shouldImportQueuesIntoTheirGroups() throws IOException {
    Path file = folder.resolve("definitions.toml");
    try (Broker broker = withGroups()) {
      broker.vez("config set groups.per_queue true");
      broker.vez("queue create own");
      broker.vez("group add queue:own --limits smtp");
      broker.vez("limit set smtp --rate 5/s");
      Files.writeString(file, broker.vez("export"));
    }

    try (Broker broker = brokers.at(folder.resolve("new")).start()) {
      for (String option : List.of("--dry-run", "--yes")) {
        assertThat(errorOf(broker.invoke("import", file, option))).contains("groups.max");
      }
      assertThat(broker.vez("queue list")).contains("No queues");
    }
    try (Broker broker = start("new")) {
      broker.vez("group create billing --queues invoices");
      assertThat(broker.invoke("import", file, "--dry-run").err())
          .contains("new queues plain, so they go to \"default\"");
      broker.vez("import --yes " + file);

      assertThat(broker.vez("export")).isEqualTo(Files.readString(file));
      assertThat(broker.vez("queue list"))
          .containsPattern("invoices .* billing\n")
          .containsPattern("mail.out .* mail\n");
      assertThat(broker.vez("import " + file)).contains("already matches");
    }
  }

  @Test
  @Tag("ci")
  void shouldDeleteOnlyAnEmptyGroup() {
    try (Broker broker = withGroups()) {
      assertThat(broker.vez("group list"))
          .containsPattern("billing +1 +local .* invoices +stripe:\\*");
      assertThat(errorOf(broker.invoke("group", "delete", "billing"))).contains("invoices");

      broker.vez("queue delete invoices --yes");
      broker.vez("group delete billing");

      assertThat(broker.vez("group list")).doesNotContain("billing");
      Conditions.await(() -> Files.notExists(folder.resolve("old/groups/group-1")));
    }
  }

  /** Starts a broker with one queue and one message in each of three groups. */
  private Broker withGroups() {
    Broker broker = start("old");
    broker.vez("group create billing --queues invoices --limits stripe:*");
    broker.vez("group create mail --queues mail.*");
    for (String queue : List.of("plain", "invoices", "mail.out")) {
      broker.vez("queue create " + queue);
      broker.vez("publish " + queue + " to-" + queue);
    }
    return broker;
  }

  private Broker start(String name) {
    return brokers.at(folder.resolve(name)).start("groups.max=4");
  }
}
