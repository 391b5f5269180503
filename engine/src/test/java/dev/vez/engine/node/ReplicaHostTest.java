package dev.vez.engine.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.id.GroupId;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.ReplicaList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A standalone node restarts with the group "billing", which has a queue. */
class ReplicaHostTest {

  private static final GroupId BILLING = new GroupId(1, "billing");

  private final TestNode node =
      new TestNode(new VirtualScheduler(), TestNode.OPTIONS.withGroupsMax(2));

  @BeforeEach
  void createGroupAndStop() {
    node.start();
    node.accepted(
        node.broker().groupAdmin().create("billing", NamePatterns.ofQueues("invoices"), List.of()));
    node.accepted(
        node.broker()
            .services(BILLING)
            .orElseThrow()
            .admin()
            .createQueue(new NewQueue("invoices", "", "", 0)));
    node.stop();
    node.replaceProcess();
  }

  @Test
  void shouldKeepAStoreThatIsNotListed() {
    node.files.saveReplicas(ReplicaList.EMPTY);
    node.start();
    assertThat(
            node.broker()
                .services(BILLING)
                .orElseThrow()
                .group()
                .catalogue()
                .queues()
                .find("invoices"))
        .isNotNull();
  }

  @Test
  void shouldNeverCreateAListedStoreAgain() {
    node.disk.delete(BILLING.number());
    assertThatThrownBy(node::start)
        .hasRootCauseInstanceOf(DamagedStoreException.class)
        .hasMessageContaining("billing");
    assertThat(node.disk.exists(BILLING.number())).isFalse();
  }

  @Test
  void shouldFinishAnInterruptedDeletion() {
    node.disk.open(7).close();
    ReplicaList list = node.files.loadReplicas();
    node.files.saveReplicas(
        list.with(
            new ReplicaList.Replica(7, 1, ReplicaList.State.DELETING), list.directoryIndex()));
    node.start();
    assertThat(node.disk.exists(7)).isFalse();
    assertThat(node.files.loadReplicas()).isEqualTo(list);
  }

  @Test
  void shouldRefuseToStartWithMoreReplicasThanItsLimit() {
    node.useOptions(TestNode.OPTIONS);
    node.replaceProcess();
    assertThatThrownBy(node::start).hasMessageContaining("raise groups.max");
  }
}
