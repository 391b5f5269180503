package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.ports.api.ClusterStatus;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The version is part of the state, so replicas that change to it at different entries have
 * different digests.
 */
class MachineVersionUpgradeTest {

  private static final int OLD = MachineVersion.FIRST;
  private static final int NEW = MachineVersion.FIRST + 1;

  @Test
  void shouldKeepTheOldVersionUntilTheLastOldNodeHasLeft() {
    TestCluster cluster = TestCluster.of(3, Map.of(1L, OLD, 2L, NEW, 3L, NEW));

    cluster.scheduler.advanceMillis(60_000);

    assertThat(versions(cluster, 2)).containsOnly(OLD);
    assertThat(cluster.status(2).nodes())
        .extracting(ClusterStatus.Node::newestMachineVersion)
        .containsExactly(OLD, NEW, NEW);

    cluster.accepted(cluster.clusterAdmin(2).removeNode(1));
    cluster.scheduler.advanceMillis(60_000);

    assertThat(versions(cluster, 2)).containsOnly(NEW);
    assertThat(cluster.status(2).group().replicas())
        .extracting(ClusterStatus.Replica::digest)
        .containsOnly(cluster.status(2).group().replicas().getFirst().digest());
  }

  @Test
  void shouldRaiseTheVersionOnlyAsFarAsEveryNodeSupportsIt() {
    TestCluster cluster = TestCluster.of(4, Map.of(1L, OLD, 2L, NEW + 1, 3L, NEW, 4L, NEW + 2));

    cluster.accepted(cluster.clusterAdmin(2).removeNode(1));
    cluster.scheduler.advanceMillis(60_000);

    assertThat(versions(cluster, 2)).containsOnly(NEW);
  }

  @Test
  void shouldKeepTheOldVersionWhileTheUpgradeIsHeld() {
    TestCluster cluster = TestCluster.of(3, Map.of(1L, OLD, 2L, NEW, 3L, NEW));
    cluster.accepted(cluster.config(1).setConfig("upgrade.hold", "true"));
    cluster.lead(2);
    cluster.scheduler.advanceMillis(100);
    cluster.accepted(cluster.clusterAdmin(2).removeNode(1));
    cluster.scheduler.advanceMillis(60_000);
    assertThat(versions(cluster, 2)).containsOnly(OLD);

    cluster.accepted(cluster.config(2).setConfig("upgrade.hold", "false"));
    cluster.scheduler.advanceMillis(5_000);

    assertThat(versions(cluster, 2)).containsOnly(NEW);
  }

  /** It may be an old node that is only down. */
  @Test
  void shouldNotRaiseTheVersionWhileANodeDoesNotAnswer() {
    TestCluster cluster = TestCluster.of(5, Map.of(1L, OLD, 2L, NEW, 3L, NEW, 4L, NEW, 5L, NEW));
    cluster.network.cutOff(TestCluster.address(3));
    cluster.accepted(cluster.clusterAdmin(2).removeNode(1));

    cluster.scheduler.advanceMillis(60_000);

    assertThat(versions(cluster, 2)).containsOnly(OLD);
  }

  /** Otherwise, the cluster would not let it in again before it is upgraded. */
  @Test
  void shouldKeepTheOldVersionWhileAnOldNodeIsRebuilt() {
    TestCluster cluster = TestCluster.of(3, Map.of(1L, OLD, 2L, NEW, 3L, NEW));
    cluster.lead(2);
    cluster.scheduler.advanceMillis(100);

    cluster.accepted(
        JoinClient.leave(
            cluster.network.peersOf(1, TestCluster.address(1)),
            TestCluster.address(2),
            TestCluster.CLUSTER_ID,
            1));
    cluster.scheduler.advanceMillis(60_000);

    assertThat(versions(cluster, 2)).containsOnly(OLD);
    assertThat(cluster.join(1, "new folder")).isInstanceOf(JoinClient.Outcome.Joined.class);
  }

  @Test
  void shouldRejectAnOldNodeThatJoinsAnUpgradedCluster() {
    TestCluster cluster = TestCluster.of(2, Map.of(1L, NEW, 2L, NEW, 3L, OLD));

    assertThat(cluster.joinOnce(3, "folder-3"))
        .isEqualTo(
            new JoinClient.Outcome.Refused(
                "this node supports machine versions up to 1, but the cluster uses 2; install a"
                    + " newer version of Vez on this node"));
  }

  /** The versions that the replicas use. */
  private static Stream<Integer> versions(TestCluster cluster, long node) {
    return cluster.status(node).group().replicas().stream()
        .map(ClusterStatus.Replica::machineVersion);
  }
}
