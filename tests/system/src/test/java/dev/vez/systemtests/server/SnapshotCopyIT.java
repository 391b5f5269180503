package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.healthOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator sees while a new node copies a snapshot. */
@Timeout(600)
@Tag("clusters")
final class SnapshotCopyIT {

  private static final int MIB = 1 << 20;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** At 1 MiB per second, the copy outlasts a third node's start and its 30 seconds of waiting. */
  private static final int MESSAGES = 70;

  @RegisterExtension final Brokers brokers = new Brokers();

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  void shouldShowProgressInsteadOfADeadNode(String library) {
    Cluster cluster =
        brokers
            .cluster(3)
            .asProcesses("-Xmx512m")
            .with(
                "cluster.consensus=" + library,
                "cluster.snapshot_log_bytes=" + MIB,
                "cluster.snapshot_copy_bytes_per_second=" + MIB);
    Broker leader = cluster.node(1).start();
    fill(leader.client().vez());

    Broker joining = cluster.node(2).launch();
    Attempts.until(
        "the status to show the copy",
        PATIENCE,
        () ->
            leader
                .invoke("cluster", "status")
                .out()
                .matches("(?s).*\n +2 +copying .*Node 2 is copying a snapshot: .* s left.*"));
    joining.awaitServing();
    assertThat(healthOf(joining)).isEqualTo(ServingStatus.NOT_SERVING);
    checkThatAThirdNodeWaits(cluster.node(3), leader);
    leader.vez("cluster status --wait-in-sync 180");
    Attempts.until(
        "node 2 to be healthy", PATIENCE, () -> healthOf(joining) == ServingStatus.SERVING);
    assertThat(joining.process().output())
        .containsPattern("Node 2 is catching up with the leader, copying a snapshot: .* MB/s")
        .doesNotContain(
            "has no contact with a leader", "No data for snapshot reader", "term_unmatched");
    assertThat(leader.process().output())
        .contains("Completed: make node 2 a voter")
        .doesNotContain("another membership change is in progress");
  }

  private static void checkThatAThirdNodeWaits(Broker third, Broker leader) {
    third.launch().process().awaitOutput("Node 3 is waiting for the leader to add it");
    third.kill();
    leader.vez("cluster remove 3");
  }

  private static void fill(VezClient client) {
    Random random = new Random(1);
    byte[] payload = new byte[MIB];
    client.declareQueue("backlog");
    for (int i = 0; i < MESSAGES; i++) {
      random.nextBytes(payload);
      client.publish(Message.of("backlog", ByteString.copyFrom(payload)));
    }
  }
}
