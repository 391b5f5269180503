package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.BackupSteps.assertHasJobs;
import static dev.vez.systemtests.server.BackupSteps.errorOf;
import static dev.vez.systemtests.server.BackupSteps.outputOf;
import static dev.vez.systemtests.server.BackupSteps.vez;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The last node of a cluster becomes a standalone broker, but only on explicit request. */
@Tag("long")
@Tag("rotation-3")
final class LostClusterIT extends ClusterProcesses {

  private static final int JOBS = 20;

  @Test
  void shouldSalvageTheLastNodeAndSayUpToWhichTime() throws IOException, InterruptedException {
    startAll("jraft");
    int last =
        Math.toIntExact(awaitStatus(1, ClusterProcesses::hasAllNodes).getGroup().getLeaderNodeId());
    Instant before = Instant.now();
    try (TestClient client = client(last)) {
      join(client.createQueue(NewQueue.named("jobs")));
      Jobs.enqueue(client, 0, JOBS);
    }
    for (int other : List.of(last % 3 + 1, (last + 1) % 3 + 1)) {
      node(other).kill();
      node(other).awaitExit();
    }
    node(last).terminate();
    node(last).awaitExit();
    Path from = folderOf(last);
    Path to = folderOf(4);

    assertThat(errorOf(vez("store", "salvage", "--data-dir", from, "--to", to)))
        .contains("replace this node", "--cluster-is-lost");
    assertThat(to).doesNotExist();
    String output =
        outputOf(vez("store", "salvage", "--data-dir", from, "--to", to, "--cluster-is-lost"));

    assertThat(output).contains("(queues: 2, messages: 20)").doesNotContain("everything");
    Instant complete =
        Instant.parse(output.replaceFirst("(?s).*complete up to (\\S+)\\.\n.*", "$1"));
    assertThat(complete).isBetween(before.minusSeconds(1), Instant.now());
    assertHasJobs(to, JOBS);
    // The old members are forgotten, so it can found a new cluster.
    start(4, "jraft", "cluster.peers=");
    node(4).awaitPort();
    assertThat(awaitStatus(4, status -> status.getNodesCount() > 0).getNodesCount()).isOne();
  }
}
