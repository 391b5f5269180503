package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.BackupSteps.backUp;
import static dev.vez.systemtests.server.BackupSteps.createBackup;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.restore;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.ExpectErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A restored broker with Raft groups grows into a cluster, which rebuilds a damaged node and is
 * backed up in turn.
 */
@Timeout(400)
@ExpectErrors("Rebuilding this node from its peers")
final class GroupRestoreIT {

  private static final String GROUPS = "groups.max=2";

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  @Tag("ci")
  void shouldKeepTheMessagesOfAllGroups() throws IOException {
    restoreAndRebuild(brokers.cluster(3));
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("clusters")
  void shouldKeepTheMessagesOfAllGroupsIfANodeIsKilled(String consensus) throws IOException {
    restoreAndRebuild(
        brokers.cluster(3).asProcesses("-Xmx512m").with("cluster.consensus=" + consensus));
  }

  @Test
  @Tag("ci")
  void shouldCompleteABackupAlthoughALeaderChangesAndAGroupIsDeleted() throws IOException {
    Cluster cluster = brokers.cluster(3).with(GROUPS).start();
    Broker node = cluster.node(3);
    node.vez("group create idle --queues idle");
    node.vez("group create busy --queues jobs");
    node.vez("queue create jobs");
    node.vez("queue create large");
    Jobs.enqueue(node.client(), 0, 10);
    for (int i = 0; i < 10; i++) {
      byte[] incompressible = new byte[300_000];
      new Random(i).nextBytes(incompressible);
      node.vez("publish large " + HexFormat.of().formatHex(incompressible));
    }
    node.vez("cluster status --wait-in-sync 90");
    node.vez("cluster transfer 1");
    Path target = brokers.folder().resolve("backups");

    var backup =
        CompletableFuture.supplyAsync(() -> node.invoke("backup", "create", target, "--rate", "1"));
    Conditions.await(
        () ->
            backup.isDone()
                || Stream.ofNullable(target.toFile().list())
                    .flatMap(Stream::of)
                    .findAny()
                    .isPresent());
    node.vez("cluster transfer 2");
    node.vez("group delete idle");

    outputOf(backup.join());
    Broker restored = brokers.create();
    outputOf(restore(target, restored.dataFolder()));
    assertThat(Jobs.consume(restored.start(GROUPS).client(), 10)).isEqualTo(Jobs.numbers(0, 10));
  }

  private void restoreAndRebuild(Cluster cluster) throws IOException {
    Path target = brokers.folder().resolve("backups");
    try (Broker old = brokers.start(GROUPS)) {
      old.vez("group create idle --queues idle");
      old.vez("group create busy --queues jobs");
      old.vez("queue create jobs");
      Jobs.enqueue(old.client(), 0, 10);
      backUp(old, target);
    }

    Broker first = cluster.node(1);
    outputOf(restore(target, first.dataFolder()));
    startInSync(cluster.with(GROUPS, "memory.store_bytes=67108864"));

    // Node 1 loses the restored store, so the messages must come from the other nodes.
    first.close();
    Files.move(first.dataFolder().resolve("groups/group-2"), brokers.folder().resolve("lost"));
    startInSync(cluster);
    assertThat(first.dataFolder().resolve("damaged-1/groups/replicas")).exists();

    first.vez("publish jobs 10");
    assertThat(createBackup(cluster.node(3), target).code()).isZero();
    Broker restored = brokers.create();
    outputOf(restore(target, restored.dataFolder()));
    assertThat(Jobs.consume(restored.start(GROUPS).client(), 11)).isEqualTo(Jobs.numbers(0, 11));
  }

  private static void startInSync(Cluster cluster) {
    assertThat(cluster.start().node(2).vez("cluster status --wait-in-sync 90"))
        .containsPattern(" 1,2,3 .* busy\n");
  }
}
