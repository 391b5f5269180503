package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.PowerFailureCheck;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three processes form a new cluster, and continue when one of them is killed. */
@Tag("cluster")
@Timeout(600)
@Tag("long")
@Tag("rotation-7")
final class ClusterProcessIT extends ClusterProcesses {

  /** Payloads of all accepted messages by ID. */
  private final Map<String, String> accepted = new ConcurrentHashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  void shouldFormAClusterAndGoOnWhenALeaderIsKilled(String consensus)
      throws IOException, InterruptedException {
    startAll(consensus);
    GetStatusResponse whole =
        awaitStatus(
            1,
            status ->
                hasAllNodes(status)
                    && status.getNodesList().stream()
                        .allMatch(node -> node.getReachable() && !node.getJoining()));

    try (TestClient first = client(1);
        TestClient second = client(2);
        TestClient third = client(3)) {
      join(second.createQueue(NewQueue.named("orders")));
      for (TestClient each : List.of(first, second, third)) {
        enqueue(each, "m");
      }
      assertThat(join(third.queueStats("orders")).getDepth()).isEqualTo(3);

      int leader = Math.toIntExact(join(first.queueStats("orders")).getLeaderNodeId());
      killWhileClientsWork(leader);
      int other = leader % 3 + 1;
      try (TestClient survivor = client(other)) {
        enqueueUntilAccepted(survivor);
        awaitAllAccepted(survivor);
      }
    }

    int killed =
        nodes.entrySet().stream()
            .filter(each -> !each.getValue().isAlive())
            .findFirst()
            .orElseThrow()
            .getKey();
    start(killed, consensus);
    node(killed).awaitPort();
    GetStatusResponse again = awaitStatus(killed, ClusterProcesses::hasAllNodes);
    assertThat(again.getClusterId()).isEqualTo(whole.getClusterId());
    try (TestClient client = client(killed)) {
      enqueue(client, "after");
    }
    int ended = endTheLeaderAsPlannedWhileAnotherNodeIsCalled();

    int last = ended % 3 + 1;
    int other = last % 3 + 1;
    assertThat(health(last)).isEqualTo(ServingStatus.SERVING);
    node(other).terminate();
    node(other).awaitExit();
    Conditions.await(() -> health(last) == ServingStatus.NOT_SERVING);
    node(last).terminate();
    node(last).awaitExit();
    startAll(consensus);
    awaitStatus(1, ClusterProcesses::hasAllNodes);
    try (TestClient client = client(1)) {
      awaitAllAccepted(client);
    }
  }

  /** Kills a node. A producer and a worker that know all nodes continue within seconds. */
  private void killWhileClientsWork(int node) throws InterruptedException {
    Set<String> done = ConcurrentHashMap.newKeySet();
    try (TestClient client = client(1, 2, 3)) {
      join(client.createQueue(NewQueue.named("jobs")));
      try (Producer producer = client.producer(ProducerOptions.DEFAULT);
          Consumer _ =
              client.subscribe("jobs", ConsumeOptions.DEFAULT, job -> done.add(job.text()))) {
        producer.publish(Message.of("jobs", "before"));
        // A delivery that is lost with its leader is repeated only after the visibility timeout.
        Conditions.await("the first job to be done", () -> done.size() == 1);
        node(node).kill();
        node(node).awaitExit();
        producer.publish(Message.of("jobs", "after"));
        Conditions.await("both jobs to be done", Duration.ofSeconds(20), () -> done.size() == 2);
      }
    }
  }

  /** A learner has no vote. So the only other node must have every accepted message on disk. */
  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  void shouldTakeCallsAtALearner(String consensus) throws IOException, InterruptedException {
    start(1, consensus);
    node(1).awaitPort();
    start(2, consensus, "cluster.learner=true");
    node(2).awaitPort();

    GetStatusResponse status =
        awaitStatus(2, seen -> seen.getGroup().getLearnersList().equals(List.of(2L)));
    assertThat(status.getGroup().getVotersList()).containsExactly(1L);
    try (TestClient client = client(2)) {
      join(client.createQueue(NewQueue.named("orders")));
      enqueue(client, "m");
      awaitAllAccepted(client);

      PowerFailureCheck.run(client, "orders", folderOf(1));
    }
  }

  /**
   * Stops the leader gracefully while a client enqueues through another node without retries. No
   * call is rejected. Calls in progress at that moment may have an unknown outcome.
   *
   * @return the leader
   */
  private int endTheLeaderAsPlannedWhileAnotherNodeIsCalled() throws InterruptedException {
    try (TestClient asking = client(1)) {
      int leader = Math.toIntExact(join(asking.queueStats("orders")).getLeaderNodeId());
      try (TestClient other = client(leader % 3 + 1)) {
        AtomicBoolean goesOn = new AtomicBoolean(true);
        CompletableFuture<Void> calls =
            CompletableFuture.runAsync(
                () -> {
                  while (goesOn.get()) {
                    enqueueOrNotKnow(other);
                  }
                });
        node(leader).terminate();
        node(leader).awaitExit();
        assertThat(node(leader).lines())
            .anyMatch(line -> line.contains("Transferred leadership to node"));
        enqueueOrNotKnow(other);
        goesOn.set(false);
        assertThat(calls).succeedsWithin(PATIENCE_NANOS, TimeUnit.NANOSECONDS);
        return leader;
      }
    }
  }

  private void enqueue(TestClient client, String payload) {
    accepted.put(
        join(client.enqueue("orders", Map.of(), ByteString.copyFromUtf8(payload))), payload);
  }

  private void enqueueOrNotKnow(TestClient client) {
    try {
      enqueue(client, "meanwhile");
    } catch (CompletionException failure) {
      if (!(failure.getCause() instanceof VezException why)
          || !why.reason().equals("OUTCOME_UNKNOWN")) {
        throw failure;
      }
    }
  }

  /** Retries calls that had no effect, and calls with an unknown outcome. Both are safe here. */
  private void enqueueUntilAccepted(TestClient client) throws InterruptedException {
    long end = System.nanoTime() + PATIENCE_NANOS;
    while (true) {
      try {
        enqueue(client, "after the kill");
        return;
      } catch (CompletionException failure) {
        if (!(failure.getCause() instanceof VezException) || System.nanoTime() - end > 0) {
          throw failure;
        }
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
  }

  /**
   * Waits until all accepted messages were delivered, without settling them. Resumes consuming if
   * the leader changes once more.
   */
  private void awaitAllAccepted(TestClient client) {
    Map<String, String> received = new ConcurrentHashMap<>();
    CountDownLatch never = new CountDownLatch(1);
    try (Consumer _ =
        client.subscribe(
            "orders",
            // Closing the consumer releases the messages.
            ConsumeOptions.DEFAULT
                .withConcurrency(2 * accepted.size() + 1_000)
                .withShutdownTimeout(Duration.ZERO),
            job -> {
              received.put(job.id(), job.text());
              never.await();
            })) {
      Conditions.await(
          "all accepted messages to be delivered",
          Duration.ofNanos(PATIENCE_NANOS),
          () -> received.entrySet().containsAll(accepted.entrySet()));
    }
  }
}
