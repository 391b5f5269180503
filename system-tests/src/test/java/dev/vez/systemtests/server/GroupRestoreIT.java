package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.address;
import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.connect;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static dev.vez.systemtests.server.BackupSteps.runAt;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A restored broker with Raft groups grows into a cluster, which rebuilds a damaged node and is
 * backed up in turn.
 */
@Tag("cluster")
@Tag("long")
@Tag("rotation-5")
@Timeout(400)
final class GroupRestoreIT extends ClusterProcesses {

  private static final String GROUPS = "groups.max=2";

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  void shouldKeepTheMessagesOfAllGroups(String consensus, @TempDir Path work)
      throws IOException, InterruptedException {
    Path target = work.resolve("backups");
    try (VezServer server = VezServer.start(TestConfig.with(work.resolve("old"), GROUPS));
        TestClient client = connect(server)) {
      runAt(address(server), "group create idle --queues idle");
      runAt(address(server), "group create busy --queues jobs");
      runAt(address(server), "queue create jobs");
      Jobs.enqueue(client, 0, 10);
      backUp(server, target);
    }

    outputOf(restore(target, folderOf(1)));
    for (int node = 1; node <= 3; node++) {
      startWithGroups(node, consensus);
    }
    awaitSync();

    // Node 1 loses the restored store, so the messages must come from the other nodes.
    node(1).kill();
    node(1).awaitExit();
    Files.move(folderOf(1).resolve("groups/group-2"), work.resolve("lost"));
    startWithGroups(1, consensus);
    awaitSync();
    assertThat(folderOf(1).resolve("damaged-1/groups/replicas")).exists();
    runAt(addressOf(1), "publish jobs 10");

    runAt(addressOf(3), "backup create " + target);
    outputOf(restore(target, work.resolve("new")));
    try (VezServer server = VezServer.start(TestConfig.with(work.resolve("new"), GROUPS));
        TestClient client = connect(server)) {
      assertThat(Jobs.consume(client, 11)).isEqualTo(Jobs.numbers(0, 11));
    }
  }

  private void startWithGroups(int node, String consensus)
      throws IOException, InterruptedException {
    start(node, consensus, GROUPS, "memory.store_bytes=67108864");
    node(node).awaitPort();
  }

  private void awaitSync() throws InterruptedException {
    awaitStatus(2, ClusterProcesses::hasAllNodes);
    assertThat(runAt(addressOf(2), "cluster status --wait-in-sync 90"))
        .containsPattern(" 1,2,3 .* busy\n");
  }
}
