package dev.vez.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.message.DelayedCounts;
import dev.vez.domain.queue.stats.QueueLoad;
import dev.vez.ports.api.QueueStats.TenantStats;
import dev.vez.ports.monitoring.QueueReading;
import dev.vez.ports.monitoring.QueueReadings;
import dev.vez.ports.monitoring.ReplicaReading;
import dev.vez.ports.monitoring.TenantWait;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class NodeMonitorTest {

  private final TestNode node = TestNode.withQueue("orders");

  @Test
  void shouldReadQueues() {
    node.published("orders", "first");
    node.scheduler.advanceMillis(5_000);
    node.published("orders", "second");
    node.consume("orders", 1);
    node.scheduler.advanceMillis(1_000);

    QueueReadings readings = readings();

    assertThat(readings.queues())
        .containsExactly(
            new QueueReading(
                "orders",
                1,
                0,
                1,
                1,
                1,
                OptionalLong.of(1_000),
                List.of(new TenantStats("default", 1, 0, 1)),
                new QueueLoad(2, 1_000),
                DelayedCounts.NONE,
                false,
                List.of()),
            new QueueReading(
                "orders.dlq",
                0,
                0,
                0,
                0,
                0,
                OptionalLong.of(0),
                List.of(),
                QueueLoad.NONE,
                DelayedCounts.NONE,
                true,
                List.of()));
    assertThat(readings.longestWaits()).containsExactly(new TenantWait("orders", "default", 1_000));
  }

  @Test
  void shouldReadTheReplica() {
    assertThat(node.broker().monitor().isServing()).isTrue();
    ReplicaReading before = node.broker().monitor().replica(GroupId.DEFAULT).orElseThrow();

    node.published("orders", "hello");

    assertThat(node.broker().monitor().replica(GroupId.DEFAULT))
        .contains(new ReplicaReading(true, 1, before.appliedIndex() + 1, false));
  }

  @Test
  void shouldReportHowLongCommitsTake() {
    int before = node.telemetry.commits();

    node.published("orders", "hello");

    assertThat(node.telemetry.commits()).isEqualTo(before + 1);
  }

  @Test
  void shouldReportThatTheNodeHasStopped() {
    node.stop();

    assertThat(node.broker().monitor().isServing()).isFalse();
    assertThat(node.broker().monitor().replica(GroupId.DEFAULT).map(ReplicaReading::isLeader))
        .contains(false);
  }

  private QueueReadings readings() {
    return node.accepted(node.broker().monitor().queues(GroupId.DEFAULT));
  }
}
