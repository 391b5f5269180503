package dev.vez.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezException;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Drain;
import dev.vez.systemtests.harness.FaultyNetwork;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.util.List;

/**
 * On six nodes, one group loses its majority. The others continue, and a key that is revoked
 * meanwhile stays revoked.
 */
final class LostMajority extends GroupScenario {

  LostMajority(Brokers brokers, String consensus) {
    super(brokers, consensus, 6);
  }

  @Override
  void play() {
    groups.create("intact", "a", 2L, 1L, 3L);
    groups.create("degraded", "b", 5L, 3L, 4L);
    groups.create("lost", "c", 4L, 5L, 6L);
    groups.awaitWhole();
    TestClient root = root(1);
    Producer producer = root.producer(ProducerOptions.DEFAULT.withTimeout(LIMIT.multipliedBy(2)));
    var key = ApiKeys.create(root, "app", "produce:*", "consume:*");
    TestClient app = client(4, key.getKey());
    for (String queue : List.of("a", "b", "c")) {
      join(root.createQueue(NewQueue.named(queue)));
      join(producer.send(Message.of(queue, "before")));
      enqueue(app, queue);
    }

    List<Broker> victims = List.of(cluster.node(5), cluster.node(6));
    victims.forEach(Broker::kill);
    var stuck = producer.send(Message.of("c", "during"));
    join(producer.send(Message.of("a", "during")));
    join(producer.send(Message.of("b", "during")));
    Attempts.until("the leader to step down", LIMIT, () -> !groups.get("lost").getHasLeader());
    assertThatThrownBy(() -> enqueue(root, "c")).hasMessageContaining("\"lost\"");
    assertThat(stuck.toCompletableFuture()).isNotDone();

    assertThatThrownBy(() -> ApiKeys.revoke(root, key.getKeyId()))
        .hasMessageContaining("have not confirmed it: lost.");
    assertRevoked(app, "a");
    assertRevoked(app, "b");

    recover();
    join(stuck);
    assertRevoked(app, "c");
    for (String queue : List.of("a", "b", "c")) {
      assertThat(Drain.depth(root, queue)).isEqualTo(3);
      assertThat(root.take(queue, 3))
          .map(Job::text)
          .containsExactlyInAnyOrder("before", "hello", "during");
    }
    revokeAtALeaderThatLags(root);
  }

  /** The leader of a group still reaches its followers, but not the leader of {@code default}. */
  private void revokeAtALeaderThatLags(TestClient root) {
    var key = ApiKeys.create(root, "worker", "produce:*", "consume:*");
    int leader = Math.toIntExact(groups.get("lost").getRaft().getLeaderNodeId());
    TestClient worker = client(leader, key.getKey());
    Consumer stream = worker.consume("c", 1, message -> worker.ack("c", message.id()));
    enqueue(worker, "c");
    Attempts.until("the ack", LIMIT, () -> Drain.depth(root, "c") == 0);

    cluster.network().cutBothWays(leader, cluster.leader(), FaultyNetwork.Cut.SILENT);
    ApiKeys.revoke(root, key.getKeyId());

    assertRevoked(worker, "c");
    assertThatThrownBy(() -> join(stream.ended())).hasCauseInstanceOf(VezException.class);
    cluster.network().heal();
  }

  private static void assertRevoked(TestClient client, String queue) {
    assertThatThrownBy(() -> enqueue(client, queue))
        .cause()
        .isInstanceOfSatisfying(
            VezException.class,
            failure -> assertThat(failure.code()).as("%s", failure).hasToString("UNAUTHENTICATED"));
  }
}
