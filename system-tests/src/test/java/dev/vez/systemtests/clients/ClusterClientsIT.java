package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs the scenarios with the Java client and a cluster of three nodes. */
@Tag("cluster")
@Tag("long")
class ClusterClientsIT extends ClientScenarios {

  private static final int NODES = 3;
  private static final String SECRET = GeneratedSecret.create();

  private final List<Integer> ports = Stream.generate(LoopbackPorts::free).limit(NODES).toList();
  private final List<Integer> peerPorts =
      Stream.generate(LoopbackPorts::free).limit(NODES).toList();
  private final Map<Integer, VezServer> nodes = new HashMap<>();

  @Override
  List<Language> languages() {
    return List.of(Language.JAVA);
  }

  @Override
  List<Integer> startBrokers() {
    for (int node = 1; node <= NODES; node++) {
      startNode(node);
    }
    return ports;
  }

  private void startNode(int node) {
    nodes.put(
        node,
        startBroker(
            "node-" + node,
            "server.listen_addr=127.0.0.1:" + ports.get(node - 1),
            "cluster.enabled=true",
            "cluster.node_id=" + node,
            "cluster.secret=" + SECRET,
            "cluster.peers=" + (node == 1 ? "" : "127.0.0.1:" + peerPorts.getFirst()),
            "cluster.bind_addr=127.0.0.1:" + peerPorts.get(node - 1)));
  }

  @Override
  void stopBrokers() {
    nodes.values().forEach(VezServer::close);
  }

  @Test
  @ResourceLock(BROKERS)
  void shouldContinueWhileTheLeaderChanges() throws Exception {
    checkThatAllClientsContinue(
        "transferred",
        () -> {
          for (int i = 0; i < NODES; i++) {
            long next = awaitWhole().getLeaderNodeId() % NODES + 1;
            var _ =
                join(
                    root()
                        .call(
                            ClusterAdminGrpc.getTransferLeadershipMethod(),
                            TransferLeadershipRequest.newBuilder().setNodeId(next).build()));
          }
        });
  }

  @Test
  @ResourceLock(BROKERS)
  void shouldContinueDuringARollingRestart() throws Exception {
    checkThatAllClientsContinue(
        "restarted",
        () -> {
          for (int node = 1; node <= NODES; node++) {
            var _ = awaitWhole();
            Objects.requireNonNull(nodes.get(node)).close();
            startNode(node);
          }
        });
  }

  /** Waits until there is a leader and all nodes are voters. */
  private ClusterGroup awaitWhole() {
    List<ClusterGroup> seen = new ArrayList<>();
    Conditions.await(
        "the cluster to be whole",
        () -> {
          try {
            ClusterGroup group =
                join(root()
                        .call(
                            ClusterAdminGrpc.getGetStatusMethod(),
                            GetStatusRequest.getDefaultInstance()))
                    .getGroup();
            seen.add(group);
            return group.getLeaderNodeId() != 0
                && group.getVotersCount() == NODES
                && group.getReplicasCount() == NODES;
          } catch (CompletionException notYet) {
            return false;
          }
        });
    return seen.getLast();
  }

  /** Publishes and consumes meanwhile. No client may report an error, or lose or repeat a job. */
  private void checkThatAllClientsContinue(String name, Runnable disturbance) throws Exception {
    Map<String, ClientDriver> drivers = new HashMap<>(); // by queue
    for (Language language : languages()) {
      if (language.isAvailable()) {
        ClientDriver driver = driver(language);
        String queue = createQueue(language, name);
        driver.consume(queue, 10);
        publish(driver, queue, "first job of " + queue);
        driver.await("finished", "first job of " + queue);
        drivers.put(queue, driver);
      }
    }
    AtomicBoolean isOver = new AtomicBoolean();
    List<CompletableFuture<Void>> clients = new ArrayList<>();
    drivers.forEach(
        (queue, driver) ->
            clients.add(
                CompletableFuture.runAsync(
                    () -> publishUntil(isOver, driver, queue), Thread::startVirtualThread)));
    try {
      disturbance.run();
    } finally {
      isOver.set(true);
    }
    CompletableFuture.allOf(clients.toArray(CompletableFuture[]::new)).join();
  }

  private void publishUntil(AtomicBoolean isOver, ClientDriver driver, String queue) {
    List<String> published = new ArrayList<>();
    while (!isOver.get()) {
      String payload = queue + "-" + published.size();
      publish(driver, queue, payload);
      published.add(payload);
    }
    Conditions.await(() -> depth(queue) == 0);
    assertThat(driver.events("started").stream().filter(each -> each.startsWith(queue)))
        .containsExactlyInAnyOrderElementsOf(published);
    assertThat(driver.events("ended")).as(queue).isEmpty();
  }

  private static void publish(ClientDriver driver, String queue, String payload) {
    assertThat(driver.publish("single", queue, Map.of(), List.of(payload)))
        .as("rejection of " + payload)
        .isEmpty();
  }
}
