package dev.vez.engine.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.NamePatterns;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a rolling update may continue. The group "billing" is on nodes 2, 3 and 4. */
class ReadinessTest {

  private final TestCluster cluster = TestCluster.withGroups(4, 2);
  private final SharedLogs billing = cluster.logs.group(1);

  @BeforeEach
  void createGroup() {
    cluster.accepted(
        cluster.groups().create("billing", NamePatterns.ofQueues("billing"), List.of(2L, 3L, 4L)));
    cluster.createQueue(1, "billing");
    cluster.createQueue(1, "orders");
  }

  @ParameterizedTest
  @CsvSource({"0, orders", "1, billing"})
  void shouldWaitForEachGroupAndThenStayReady(int group, String queue) {
    SharedLogs log = cluster.logs.group(group);
    fallBehind(log, queue);
    cluster.node(3).watchReadiness();
    assertThat(isReadyAfter(60)).isFalse();

    log.holdBack(0);
    assertThat(isReadyAfter(4)).isTrue();

    fallBehind(log, queue);
    log.lead(0);
    assertThat(isReadyAfter(10)).isTrue();
  }

  @Test
  void shouldWaitForAnElectionButNotForALostGroup() {
    billing.lead(0);
    cluster.node(3).watchReadiness();
    cluster.node(1).watchReadiness();

    assertThat(isReadyAfter(20)).isFalse();
    assertThat(cluster.node(1).hasCaughtUp()).as("a node without this group").isTrue();
    assertThat(isReadyAfter(15)).isTrue();
  }

  @Test
  void shouldNotWaitForAGroupForWhichItHasNoRoom() {
    TestCluster small = TestCluster.withGroups(2, 1);
    small.accepted(small.groups().create("mail", NamePatterns.ofQueues("mail"), List.of()));
    small.groupsMax = 0;
    small.join(3, "folder-3");
    var _ = small.add(3, /* founder= */ false).thenRun(small.node(3)::watchReadiness);

    small.scheduler.advanceMillis(20_000);

    assertThat(small.node(3).hasCaughtUp()).isTrue();
  }

  private void fallBehind(SharedLogs log, String queue) {
    log.holdBack(3);
    cluster.accepted(cluster.publish(1, queue, "m"));
  }

  private boolean isReadyAfter(int seconds) {
    cluster.scheduler.advanceMillis(seconds * 1_000L);
    return cluster.node(3).hasCaughtUp();
  }
}
