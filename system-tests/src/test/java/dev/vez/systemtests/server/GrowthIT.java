package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A standalone broker becomes a cluster under load, without moving its messages. */
@Tag("cluster")
@Timeout(300)
@Tag("long")
@Tag("rotation-4")
final class GrowthIT extends ClusterProcesses {

  private static final int MESSAGES = 10_000;

  @Test
  void shouldKeepAllMessagesWhenAStandaloneBrokerBecomesACluster()
      throws IOException, InterruptedException {
    shouldKeepAllMessagesWhenAStandaloneBrokerBecomesACluster("jraft");
  }

  @Test
  void shouldKeepAllMessagesWhenAStandaloneBrokerBecomesAClusterWithRatis()
      throws IOException, InterruptedException {
    shouldKeepAllMessagesWhenAStandaloneBrokerBecomesACluster("ratis");
  }

  private void shouldKeepAllMessagesWhenAStandaloneBrokerBecomesACluster(String consensus)
      throws IOException, InterruptedException {
    startAlone(1);
    try (TestClient client = client(1)) {
      join(client.createQueue(NewQueue.named("jobs")));
    }
    JobLoad load = new JobLoad(client(1, 2, 3), MESSAGES);
    try (load) {
      Conditions.await(() -> load.accepted.size() >= MESSAGES);
      node(1).terminate();
      node(1).awaitExit();
      startAll(consensus);
      awaitStatus(1, ClusterProcesses::hasAllNodes);
      awaitWork(load);
      node(1).kill();
      node(1).awaitExit();
      awaitWork(load);
    }
    try (TestClient client = client(2)) {
      // The outcome of the last calls is unknown.
      assertThat(join(client.queueStats("jobs")).getDepth())
          .isBetween(
              (long) load.accepted.size() - load.ackSent.size(),
              (long) load.sent.size() - load.acked.size());
    }
  }

  private static void awaitWork(JobLoad load) {
    int acked = load.acked.size();
    Conditions.await(() -> load.acked.size() > acked + 100);
  }
}
