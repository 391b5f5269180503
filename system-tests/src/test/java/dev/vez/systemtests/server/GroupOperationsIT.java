package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.address;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.filesIn;
import static dev.vez.systemtests.server.BackupSteps.flipBit;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.runAt;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.ports.runtime.Conditions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backup, salvage and export of a standalone broker with Raft groups. */
@Timeout(120)
final class GroupOperationsIT {

  @TempDir private Path folder;

  @Test
  void shouldRestoreAllGroupsFromAnIncrementalBackup() throws IOException {
    Path target = folder.resolve("backups");
    try (VezServer server = withGroups()) {
      String first = backUp(server, target);
      run(server, "publish mail.out later");
      backUp(server, target);
      outputOf(vez("backup", "delete", target, first));
    }

    assertThat(outputOf(vez("backup", "verify", target))).contains("1 backup is intact");
    assertThat(outputOf(restore(target, folder.resolve("new"))))
        .contains("(queues: 6, messages: 4)", "groups.max = 2");
    assertThatThrownBy(() -> VezServer.start(TestConfig.in(folder.resolve("new"))).close())
        .hasMessageContaining("raise groups.max");
    try (VezServer server = start("new")) {
      assertThat(run(server, "consume plain --count 1")).contains("to-plain");
      assertThat(run(server, "consume invoices --count 1")).contains("to-invoices");
      assertThat(run(server, "consume mail.out --count 2")).contains("to-mail.out", "later");
    }

    flipBit(
        filesIn(target).stream()
            .filter(file -> file.toString().matches(".*-g2-\\d+\\.sst"))
            .findFirst()
            .orElseThrow());
    assertThat(errorOf(vez("backup", "verify", target))).contains("-g2-", "is damaged");
  }

  @Test
  void shouldDetectAGroupThatIsLostRightAfterARestore() throws IOException {
    try (VezServer server = withGroups()) {
      backUp(server, folder.resolve("backups"));
    }
    outputOf(restore(folder.resolve("backups"), folder.resolve("new")));

    Files.move(folder.resolve("new/groups/group-1"), folder.resolve("away"));

    assertThatThrownBy(() -> start("new").close())
        .hasMessageContainingAll("missing or damaged", "billing");
  }

  @Test
  void shouldDetectAMissingGroupAndSalvageTheOthers() throws IOException {
    withGroups().close();
    Path data = folder.resolve("old");
    assertThat(outputOf(vez("store", "check", "--data-dir", data)))
        .contains("All 3 stores are intact");

    Files.move(
        data.resolve("groups/group-1"),
        Files.createDirectory(folder.resolve("away")).resolve("group-1"));

    assertThat(errorOf(vez("store", "check", "--data-dir", data))).contains("group 1 is missing");
    assertThatThrownBy(() -> start("old").close())
        .hasMessageContainingAll("missing or damaged", "billing");
    assertThat(outputOf(vez("store", "salvage", "--data-dir", data, "--to", folder.resolve("new"))))
        .contains("Lost all queues of group billing", "(queues: 4, messages: 2)");
    try (VezServer server = start("new")) {
      assertThat(run(server, "consume mail.out --count 1")).contains("to-mail.out");
      run(server, "queue create invoices");
    }

    Files.move(folder.resolve("away"), data.resolve("groups/set-aside"));
    outputOf(
        vez("store", "salvage", "--data-dir", data, "--to", folder.resolve("one"), "--group", 1));
    try (VezServer server = VezServer.start(TestConfig.in(folder.resolve("one")))) {
      assertThat(run(server, "consume invoices --count 1")).contains("to-invoices");
    }
  }

  @Test
  void shouldImportQueuesIntoTheirGroups() throws IOException {
    Path file = folder.resolve("definitions.toml");
    try (VezServer server = withGroups()) {
      run(server, "config set groups.per_queue true");
      run(server, "queue create own");
      run(server, "group add queue:own --limits smtp");
      run(server, "limit set smtp --rate 5/s");
      Files.writeString(file, run(server, "export"));
    }

    try (VezServer server = VezServer.start(TestConfig.in(folder.resolve("new")))) {
      for (String option : List.of("--dry-run", "--yes")) {
        assertThat(errorOf(vez("--addr", address(server), "import", file, option)))
            .contains("groups.max");
      }
      assertThat(run(server, "queue list")).contains("No queues");
    }
    try (VezServer server = start("new")) {
      run(server, "group create billing --queues invoices");
      assertThat(vez("--addr", address(server), "import", file, "--dry-run").err())
          .contains("new queues plain, so they go to \"default\"");
      run(server, "import --yes " + file);

      assertThat(run(server, "export")).isEqualTo(Files.readString(file));
      assertThat(run(server, "queue list"))
          .containsPattern("invoices .* billing\n")
          .containsPattern("mail.out .* mail\n");
      assertThat(run(server, "import " + file)).contains("already matches");
    }
  }

  @Test
  void shouldDeleteOnlyAnEmptyGroup() {
    try (VezServer server = withGroups()) {
      assertThat(run(server, "group list"))
          .containsPattern("billing +1 +local .* invoices +stripe:\\*");
      assertThat(errorOf(vez("--addr", address(server), "group", "delete", "billing")))
          .contains("invoices");

      run(server, "queue delete invoices --yes");
      run(server, "group delete billing");

      assertThat(run(server, "group list")).doesNotContain("billing");
      Conditions.await(() -> Files.notExists(folder.resolve("old/groups/group-1")));
    }
  }

  /** Starts a broker with one queue and one message in each of three groups. */
  private VezServer withGroups() {
    VezServer server = start("old");
    run(server, "group create billing --queues invoices --limits stripe:*");
    run(server, "group create mail --queues mail.*");
    for (String queue : List.of("plain", "invoices", "mail.out")) {
      run(server, "queue create " + queue);
      run(server, "publish " + queue + " to-" + queue);
    }
    return server;
  }

  private VezServer start(String name) {
    return VezServer.start(TestConfig.with(folder.resolve(name), "groups.max=4"));
  }

  private static String run(VezServer server, String command) {
    return runAt(address(server), command);
  }
}
