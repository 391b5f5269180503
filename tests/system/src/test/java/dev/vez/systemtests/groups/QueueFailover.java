package dev.vez.systemtests.groups;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Consumer;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Answer;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A {@code fila.v1} client uses six queues, each with its own group, while one of three nodes is
 * killed.
 */
final class QueueFailover extends GroupScenario {

  private static final List<String> QUEUES = List.of("a", "b", "c", "d", "e", "f");

  private final Duration failoverMax;
  private final Set<String> accepted = new HashSet<>();
  private final Set<String> received = ConcurrentHashMap.newKeySet();

  QueueFailover(Brokers brokers, String consensus, Duration failoverMax) {
    super(brokers, consensus, 3);
    this.failoverMax = failoverMax;
  }

  @Override
  void play() {
    // The victim also leads the group default.
    int victim = cluster.leader();
    TestClient client = root(victim % 3 + 1);
    join(client.setConfig("groups.per_queue", "true"));
    QUEUES.forEach(queue -> join(client.createQueue(NewQueue.named(queue))));
    groups.awaitWhole();
    assertThat(QUEUES)
        .map(queue -> leader(client, queue))
        .containsExactlyInAnyOrder(1L, 1L, 2L, 2L, 3L, 3L);
    List<String> affected =
        QUEUES.stream().filter(queue -> leader(client, queue) == victim).toList();
    List<String> others = QUEUES.stream().filter(queue -> !affected.contains(queue)).toList();
    List<Consumer> streams = others.stream().map(queue -> consume(client, queue)).toList();
    List<Long> terms = terms(others);
    enqueueToAll(client);

    cluster.node(victim).kill();
    long start = System.nanoTime();
    affected.forEach(queue -> Conditions.await("a new leader", () -> accepts(client, queue)));
    Duration failover = Duration.ofNanos(System.nanoTime() - start);
    System.out.println("The queues accepted messages again after " + failover.toMillis() + " ms");
    assertThat(failover).isLessThan(failoverMax);

    enqueueToAll(client);
    affected.forEach(queue -> consume(client, queue));
    Conditions.await("all messages", () -> received.containsAll(accepted));
    recover();
    assertThat(streams).noneMatch(stream -> stream.ended().toCompletableFuture().isDone());
    assertThat(terms(others)).isEqualTo(terms);
  }

  private void enqueueToAll(TestClient client) {
    for (int i = 0; i < 10; i++) {
      QUEUES.forEach(queue -> accepted.add(queue + enqueue(client, queue)));
    }
  }

  private boolean accepts(TestClient client, String queue) {
    try {
      return accepted.add(queue + enqueue(client, queue));
    } catch (CompletionException failure) {
      assertThat(Answer.of(failure)).as("%s", failure).isIn(Answer.REFUSED, Answer.UNKNOWN);
      return false;
    }
  }

  private Consumer consume(TestClient client, String queue) {
    return client.consume(
        queue,
        4,
        message ->
            client.ack(queue, message.id()).thenRun(() -> received.add(queue + message.id())));
  }

  private List<Long> terms(List<String> queues) {
    return queues.stream().map(queue -> groups.get("queue:" + queue).getRaft().getTerm()).toList();
  }

  private static long leader(TestClient client, String queue) {
    return join(client.queueStats(queue)).getLeaderNodeId();
  }
}
