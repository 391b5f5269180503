package dev.vez.systemtests.server;

import static dev.vez.systemtests.server.Answers.healthOf;
import static dev.vez.systemtests.server.Answers.join;
import static dev.vez.systemtests.server.Answers.repeated;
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
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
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
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes form a new cluster, and continue when one of them stops or is killed. */
@Timeout(600)
final class ClusterIT {

  private static final Duration PATIENCE = Duration.ofMinutes(2);

  @RegisterExtension final Brokers brokers = new Brokers();

  /** Payloads of all accepted messages by ID. */
  private final Map<String, String> accepted = new ConcurrentHashMap<>();

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  void shouldFormAClusterAndGoOnWhenALeaderStops(String consensus) {
    Cluster cluster = brokers.cluster(3).with("cluster.consensus=" + consensus).start();
    cluster.node(2).client().vez().declareQueue("orders");
    cluster.nodes().forEach(this::enqueueUntilAccepted);

    Broker leader = cluster.awaitLeader();
    leader.stop();
    cluster.others(leader.node()).forEach(this::enqueueUntilAccepted);

    cluster.start();
    enqueueUntilAccepted(leader);
    awaitAllAccepted(leader);
    cluster.awaitAgreement();
  }

  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  @Tag("clusters")
  void shouldFormAClusterAndGoOnWhenALeaderIsKilled(String consensus) {
    Cluster cluster =
        brokers.cluster(3).asProcesses().with("cluster.consensus=" + consensus).start();
    String clusterId = cluster.statusAt(cluster.node(1)).orElseThrow().getClusterId();
    join(cluster.node(2).client().createQueue(NewQueue.named("orders")));
    cluster.nodes().forEach(node -> enqueue(node.client(), "m"));
    assertThat(join(cluster.node(3).client().queueStats("orders")).getDepth()).isEqualTo(3);

    Broker killed = leaderOfOrders(cluster);
    killWhileClientsWork(cluster, killed);
    Broker survivor = cluster.others(killed.node()).getFirst();
    enqueueUntilAccepted(survivor);
    awaitAllAccepted(survivor);

    cluster.start();
    assertThat(cluster.statusAt(killed).orElseThrow().getClusterId()).isEqualTo(clusterId);
    enqueue(killed.client(), "after");

    Broker leader = leaderOfOrders(cluster);
    Broker last = cluster.others(leader.node()).getFirst();
    stopWhileAnotherNodeIsCalled(leader, last.client());
    assertThat(healthOf(last)).isEqualTo(ServingStatus.SERVING);
    cluster.others(last.node()).forEach(Broker::stop);
    Attempts.until(
        "the last node to be unhealthy",
        PATIENCE,
        () -> healthOf(last) == ServingStatus.NOT_SERVING);
    last.stop();

    cluster.start();
    awaitAllAccepted(cluster.node(1));
  }

  private static Broker leaderOfOrders(Cluster cluster) {
    long leader = join(cluster.node(1).client().queueStats("orders")).getLeaderNodeId();
    return cluster.node(Math.toIntExact(leader));
  }

  /** Kills a node. A producer and a worker that know all nodes continue within seconds. */
  private static void killWhileClientsWork(Cluster cluster, Broker node) {
    Set<String> done = ConcurrentHashMap.newKeySet();
    try (TestClient client = cluster.connect()) {
      join(client.createQueue(NewQueue.named("jobs")));
      try (Producer producer = client.producer(ProducerOptions.DEFAULT);
          Consumer _ =
              client.subscribe("jobs", ConsumeOptions.DEFAULT, job -> done.add(job.text()))) {
        producer.publish(Message.of("jobs", "before"));
        // A delivery that is lost with its leader is repeated only after the visibility timeout.
        Conditions.await("the first job to be done", () -> done.size() == 1);
        node.kill();
        producer.publish(Message.of("jobs", "after"));
        Conditions.await("both jobs to be done", Duration.ofSeconds(20), () -> done.size() == 2);
      }
    }
  }

  /** A learner has no vote. So the only other node must have every accepted message on disk. */
  @ParameterizedTest
  @ValueSource(strings = {"ratis", "jraft"})
  @Tag("ci")
  void shouldTakeCallsAtALearner(String consensus) throws IOException {
    Cluster cluster = brokers.cluster(2).with("cluster.consensus=" + consensus);
    Broker voter = cluster.node(1).start();
    Broker learner = cluster.node(2).start("cluster.learner=true");
    GetStatusResponse status =
        cluster.awaitStatus(
            learner, "a learner", seen -> seen.getGroup().getLearnersList().equals(List.of(2L)));
    assertThat(status.getGroup().getVotersList()).containsExactly(1L);

    join(learner.client().createQueue(NewQueue.named("orders")));
    enqueue(learner.client(), "m");

    awaitAllAccepted(learner);
    PowerFailureCheck.run(learner.client(), "orders", voter.dataFolder());
  }

  /**
   * Stops the leader gracefully while a client enqueues through another node without retries. No
   * call is rejected. Calls in progress at that moment may have an unknown outcome.
   */
  private void stopWhileAnotherNodeIsCalled(Broker leader, TestClient other) {
    AtomicBoolean goesOn = new AtomicBoolean(true);
    CompletableFuture<Void> calls =
        CompletableFuture.runAsync(
            () -> {
              while (goesOn.get()) {
                enqueueOrNotKnow(other);
              }
            });
    leader.stop();
    assertThat(leader.process().output()).contains("Transferred leadership to node");
    enqueueOrNotKnow(other);
    goesOn.set(false);
    assertThat(calls).succeedsWithin(PATIENCE);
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
  private void enqueueUntilAccepted(Broker node) {
    String payload = "through node " + node.node();
    accepted.put(
        repeated(() -> node.client().enqueue("orders", Map.of(), ByteString.copyFromUtf8(payload))),
        payload);
  }

  /**
   * Waits until all accepted messages were delivered, without settling them. Resumes consuming if
   * the leader changes once more.
   */
  private void awaitAllAccepted(Broker node) {
    Map<String, String> received = new ConcurrentHashMap<>();
    CountDownLatch never = new CountDownLatch(1);
    try (Consumer _ =
        node.client()
            .subscribe(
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
          PATIENCE,
          () -> received.entrySet().containsAll(accepted.entrySet()));
    }
  }
}
