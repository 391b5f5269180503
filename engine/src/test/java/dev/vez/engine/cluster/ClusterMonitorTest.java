package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.Problem;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterMonitorTest {

  private final TestCluster cluster = TestCluster.of(3);

  /** Otherwise, sums over all nodes would count each message three times. */
  @Test
  void shouldReadEachQueueOnOneNode() {
    List<String> queues = IntStream.range(0, 4).mapToObj(i -> "queue-" + i).toList();
    queues.forEach(queue -> cluster.createQueue(1, queue));
    cluster.scheduler.advanceMillis(10_000);

    assertThat(LongStream.rangeClosed(1, 3).boxed().flatMap(this::queuesOf))
        .containsExactlyInAnyOrderElementsOf(
            queues.stream().flatMap(queue -> Stream.of(queue, queue + ".dlq")).toList());
  }

  @Test
  void shouldShowOneLeaderAndNoLag() {
    cluster.scheduler.advanceMillis(10_000);
    List<ReplicaReading> readings =
        LongStream.rangeClosed(1, 3)
            .boxed()
            .flatMap(node -> cluster.node(node).monitor().replica(GroupId.DEFAULT).stream())
            .toList();

    assertThat(readings).hasSize(3);
    assertThat(readings).filteredOn(ReplicaReading::isLeader).hasSize(1);
    assertThat(readings)
        .extracting(ReplicaReading::appliedIndex)
        .containsOnly(readings.getFirst().appliedIndex());
    assertThat(readings).allMatch(reading -> reading.leaderChanges() > 0);
  }

  @Test
  void shouldReportNodesThatAreDownOrLowOnDiskAlsoWithoutAMajority() {
    cluster.lead(1);
    assertThat(problemsAt(1)).isEmpty();

    cluster.network.cutOff(TestCluster.address(3));
    assertThat(problemsAt(1)).containsExactly("Node 3 is down");

    cluster.network.cutOff(TestCluster.address(2));
    cluster.freeSpace.leave(1);
    assertThat(problemsAt(1))
        .containsExactly(
            "The cluster has no leader, because a majority of its nodes is unreachable",
            "The disk on node 1 is nearly full",
            "Node 2 is down",
            "Node 3 is down");
  }

  @Test
  void shouldReportDivergedReplicasUntilTheOddOneIsRemoved() {
    cluster.lead(1);
    cluster.scheduler.advanceMillis(3_000);
    assertThat(hasFoundDivergence(1)).isFalse();

    cluster.logs.skipNextEntry(3);
    cluster.createQueue(1, "missed");
    cluster.createQueue(1, "orders");
    cluster.scheduler.advanceMillis(3_000);

    assertThat(hasFoundDivergence(1)).isTrue();
    assertThat(cluster.status(2).group().divergedNodes()).containsExactly(3L);
    assertThat(problemsAt(2))
        .containsExactly("The replicas have diverged: nodes [3] differ from the others");

    cluster.lead(2);
    cluster.scheduler.advanceMillis(3_000);
    assertThat(hasFoundDivergence(1)).isFalse();
    assertThat(hasFoundDivergence(2)).isTrue();

    cluster.accepted(cluster.clusterAdmin(2).removeNode(3));
    cluster.scheduler.advanceMillis(10_000);
    assertThat(hasFoundDivergence(2)).isFalse();
  }

  /** Under load, replicas are almost never at the same index. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldCompareAReplicaThatLagsBehind(boolean diverges) {
    cluster.lead(1);
    cluster.scheduler.advanceMillis(3_000);
    if (diverges) {
      cluster.logs.skipNextEntry(3);
    }
    cluster.createQueue(1, "missed");
    cluster.createQueue(1, "orders");
    while (cluster.logs.entries() < 1_100) {
      cluster.accepted(cluster.publish(1, "orders", "a"));
    }
    cluster.logs.holdBack(3);
    cluster.accepted(cluster.publish(1, "orders", "b"));
    cluster.scheduler.advanceMillis(3_000);

    assertThat(hasFoundDivergence(1)).isEqualTo(diverges);
  }

  private boolean hasFoundDivergence(long node) {
    return cluster.node(node).monitor().replica(GroupId.DEFAULT).orElseThrow().hasFoundDivergence();
  }

  private List<String> problemsAt(long node) {
    cluster.scheduler.advanceMillis(3_000);
    return cluster.accepted(cluster.services(node).monitoring().health()).problems().stream()
        .map(Problem::summary)
        .toList();
  }

  private Stream<String> queuesOf(long node) {
    return cluster.await(cluster.node(node).monitor().queues(GroupId.DEFAULT))
            instanceof Result.Accepted<QueueReadings>(var readings)
        ? readings.queues().stream().map(QueueReading::name)
        : Stream.of();
  }
}
