package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.repeated;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.NewQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A standalone broker becomes a cluster under load, without moving its messages. */
@Timeout(300)
final class GrowthIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("ci")
  void shouldKeepAllMessagesWhenAStandaloneBrokerBecomesACluster(String consensus) {
    grow(brokers.cluster(3), consensus, 1_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  @Tag("clusters")
  void shouldKeepALargeBacklogIfTheFormerStandaloneBrokerIsKilled(String consensus) {
    grow(brokers.cluster(3).asProcesses("-Xmx512m"), consensus, 10_000);
  }

  private static void grow(Cluster cluster, String consensus, int messages) {
    Broker first = cluster.node(1).start("cluster.enabled=false");
    join(first.client().createQueue(NewQueue.named("jobs")));

    JobLoad load = new JobLoad(cluster.connect(), messages);
    try (load) {
      Conditions.await(() -> load.accepted.size() >= messages);
      first.stop();
      cluster.with("cluster.enabled=true", "cluster.consensus=" + consensus).start();
      awaitWork(load);

      first.close();
      awaitWork(load);
    }

    // The outcome of the last calls is unknown.
    assertThat(repeated(() -> cluster.node(2).client().queueStats("jobs")).getDepth())
        .isBetween(
            (long) load.accepted.size() - load.ackSent.size(),
            (long) load.sent.size() - load.acked.size());
  }

  private static void awaitWork(JobLoad load) {
    int acked = load.acked.size();
    Conditions.await(() -> load.acked.size() > acked + 100);
  }
}
