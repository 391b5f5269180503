package dev.vez.systemtests.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.client.Message;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.BrokerSpec;
import dev.vez.systemtests.harness.ClusterMember;
import dev.vez.systemtests.harness.TestCluster;
import io.grpc.Channel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator sees while a new node copies a snapshot. */
@Tag("long")
@Tag("rotation-1")
@Timeout(600)
final class SnapshotCopyIT {

  private static final int MIB = 1 << 20;
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** At 1 MiB per second, the copy outlasts a third node's start and its 30 seconds of waiting. */
  private static final int MESSAGES = 70;

  @ParameterizedTest
  @ValueSource(strings = {"jraft", "ratis"})
  void shouldShowProgressInsteadOfADeadNode(String library, @TempDir Path folder) {
    Map<String, String> settings =
        Map.of(
            "cluster.consensus", '"' + library + '"',
            "cluster.snapshot_log_bytes", String.valueOf(MIB),
            "cluster.snapshot_copy_bytes_per_second", String.valueOf(MIB));
    try (TestCluster cluster = new TestCluster(BrokerSpec.in(folder).withSettings(settings))) {
      ClusterMember leader = cluster.member(1);
      leader.start();
      leader.awaitServing(PATIENCE);
      fill(leader);
      String address = leader.process().address().toString();

      ClusterMember joining = cluster.member(2);
      joining.start();

      Conditions.await(
          "the status to show the copy",
          () ->
              Invocation.of("cluster", "status", "--addr", address)
                  .out()
                  .matches("(?s).*\n +2 +copying .*Node 2 is copying a snapshot: .* s left.*"));
      joining.process().awaitPort(PATIENCE);
      assertThat(healthOf(joining)).isEqualTo(ServingStatus.NOT_SERVING);
      checkThatAThirdNodeWaits(cluster.member(3), address);
      assertThat(
              Invocation.of("cluster", "status", "--addr", address, "--wait-in-sync", "180").code())
          .isZero();
      Conditions.await(() -> healthOf(joining) == ServingStatus.SERVING);
      assertThat(joining.process().output())
          .containsPattern("Node 2 is catching up with the leader, copying a snapshot: .* MB/s")
          .doesNotContain(
              "has no contact with a leader", "No data for snapshot reader", "term_unmatched");
      assertThat(leader.process().output())
          .contains("Completed: make node 2 a voter")
          .doesNotContain("another membership change is in progress");
    }
  }

  private static void checkThatAThirdNodeWaits(ClusterMember third, String leader) {
    third.start();
    Conditions.await(
        "node 3 to say why it waits",
        PATIENCE,
        () -> third.process().output().contains("Node 3 is waiting for the leader to add it"));
    third.kill();
    assertThat(Invocation.of("cluster", "remove", "3", "--addr", leader).code()).isZero();
  }

  private static ServingStatus healthOf(ClusterMember node) {
    try (VezClient client = VezClient.of(node.process().address())) {
      return HealthGrpc.newBlockingStub(client.unwrap(Channel.class))
          .check(HealthCheckRequest.getDefaultInstance())
          .getStatus();
    }
  }

  private static void fill(ClusterMember leader) {
    Random random = new Random(1);
    byte[] payload = new byte[MIB];
    try (VezClient client = VezClient.of(leader.process().address())) {
      client.declareQueue("backlog");
      for (int i = 0; i < MESSAGES; i++) {
        random.nextBytes(payload);
        client.publish(Message.of("backlog", ByteString.copyFrom(payload)));
      }
    }
  }
}
