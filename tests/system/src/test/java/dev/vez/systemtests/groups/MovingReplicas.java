package dev.vez.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Drain;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * While a client publishes, a group moves away and back, a node is replaced, another is removed,
 * and a third loses its store.
 */
final class MovingReplicas extends GroupScenario {

  private static final String QUEUE = "invoices";

  private final List<String> accepted = new ArrayList<>();
  private volatile boolean isDone;

  MovingReplicas(Brokers brokers, String consensus) {
    super(brokers, consensus, 4);
  }

  @Override
  void play() {
    cluster.node(1).vez("group create billing --queues invoices --nodes 1,2,3");
    TestClient client = root(1);
    join(client.createQueue(NewQueue.named(QUEUE)));
    // Enough to truncate the log, so that new replicas need a snapshot.
    for (int i = 0; i < 100; i++) {
      publish(client, 20_000);
    }
    var load =
        CompletableFuture.runAsync(
            () -> {
              while (!isDone) {
                publish(client, 100);
                Elapse.of(Duration.ofMillis(50));
              }
            },
            Thread::startVirtualThread);
    try {
      moveAwayAndBack();
      replaceAndRemove();
      rebuildWithoutItsStore();
    } finally {
      isDone = true;
    }
    join(load);

    assertThat(Drain.depth(client, QUEUE)).isEqualTo(accepted.size());
    assertThat(client.takeInAnyOrder(QUEUE, accepted.size()))
        .map(Job::id)
        .containsExactlyInAnyOrderElementsOf(accepted);
  }

  private void moveAwayAndBack() {
    Path store = storeOf(cluster.node(1));
    assertThat(store).exists();
    cluster.node(1).vez("group move billing --nodes 4,2,3");
    awaitVoters(2L, 3L, 4L);
    Conditions.await("node 1 to delete its replica", () -> !Files.exists(store));
    assertThat(cluster.node(4).process().output()).contains("Installed a snapshot from the leader");

    cluster.node(1).vez("group move billing --nodes 1,3,4");
    awaitVoters(1L, 3L, 4L);
  }

  private void replaceAndRemove() {
    Broker replaced = cluster.node(4);
    replaced.kill();
    replaced.wipe();
    remove(4);
    awaitVoters(1L, 2L, 3L);
    recover();

    // Node 3 is a founder, and keeps running.
    remove(3);
    awaitVoters(1L, 2L, 4L);
  }

  private void rebuildWithoutItsStore() {
    Broker damaged = cluster.node(2);
    Path store = storeOf(damaged);
    damaged.kill();
    assertThat(store.toFile().renameTo(damaged.dataFolder().resolveSibling("lost").toFile()))
        .isTrue();

    damaged.start();

    awaitVoters(1L, 2L, 4L);
    assertThat(damaged.dataFolder().resolve("damaged-1")).isDirectory();
  }

  private Path storeOf(Broker member) {
    return member.dataFolder().resolve("groups/group-" + groups.get("billing").getNumber());
  }

  private void awaitVoters(Long... nodes) {
    groups.awaitWhole();
    assertThat(groups.get("billing").getRaft().getVotersList()).containsExactlyInAnyOrder(nodes);
  }

  private void publish(TestClient client, int bytes) {
    accepted.add(client.vez().publish(Message.of(QUEUE, "x".repeat(bytes))).id());
  }
}
