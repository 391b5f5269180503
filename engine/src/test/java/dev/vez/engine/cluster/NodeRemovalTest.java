package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.NamePatterns;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeRemovalTest {

  @Test
  void shouldRemoveADeadNodeButNotTheOneThatTheMajorityNeeds() {
    TestCluster cluster = TestCluster.of(3);
    cluster.network.cutOff(TestCluster.address(2));

    assertThat(cluster.rejected(cluster.clusterAdmin(1).removeNode(3)))
        .asString()
        .contains("\"default\" would lose its majority");

    cluster.accepted(cluster.clusterAdmin(1).removeNode(2));
    cluster.scheduler.advanceMillis(5_000);
    assertThat(cluster.logs.members()).containsExactly(1L, 3L);
  }

  @Test
  void shouldNotRemoveASecondNodeOfThreeWhileTheFirstStillVotes() {
    TestCluster cluster = TestCluster.of(3);
    cluster.accepted(cluster.clusterAdmin(1).removeNode(3));

    assertThat(cluster.rejected(cluster.clusterAdmin(1).removeNode(2)))
        .asString()
        .contains("\"default\" would lose its majority");
  }

  @Test
  void shouldShrinkAClusterWithAGroupToOneNode() {
    TestCluster cluster = TestCluster.withGroups(5, 1);
    cluster.accepted(cluster.groups().create("g", NamePatterns.ofQueues("q"), List.of(5L, 4L, 3L)));
    cluster.createQueue(1, "q");

    for (long node = 5; node > 1; node--) {
      cluster.accepted(cluster.clusterAdmin(1).removeNode(node));
      cluster.scheduler.advanceMillis(10_000);
    }

    assertThat(cluster.logs.members()).containsExactly(1L);
    assertThat(cluster.logs.group(1).members()).containsExactly(1L);
    cluster.accepted(cluster.publish(1, "q", "m"));
  }
}
