package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.Settings;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The clients of all languages publish and consume while a cluster changes its leader. None of them
 * may report an error, or lose or repeat a job.
 */
@Tag("ci")
@Timeout(300)
final class LeaderChangeClientsIT {

  /** A message whose delivery is lost with its connection waits this long. */
  private static final Duration LEASE = Duration.ofSeconds(15);

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Cluster cluster;
  private static TestClient root;

  @BeforeAll
  static void start() {
    cluster = brokers.cluster(3).each(node -> node.withTls().withApiKey()).start();
    root = brokers.closeLater(cluster.connect());
  }

  @Test
  void shouldContinueWhileTheLeaderChanges() throws Exception {
    checkThatAllClientsContinue(
        () -> {
          for (int i = 0; i < 3; i++) {
            cluster.awaitWhole();
            int next = cluster.awaitLeader().node() % 3 + 1;
            var _ =
                join(
                    root.call(
                        ClusterAdminGrpc.getTransferLeadershipMethod(),
                        TransferLeadershipRequest.newBuilder().setNodeId(next).build()));
          }
        });
  }

  @Test
  void shouldContinueDuringARollingRestart() throws Exception {
    checkThatAllClientsContinue(
        () -> {
          for (Broker node : cluster.nodes()) {
            node.start();
            cluster.awaitWhole();
          }
        });
  }

  private static void checkThatAllClientsContinue(Runnable disturbance) throws Exception {
    Map<String, String> environment = cluster.node(1).clientVariables();
    environment.put("VEZ_ADDR", cluster.nodes().stream().map(Broker::url).collect(joining(",")));
    Map<String, ClientDriver> drivers = new HashMap<>(); // by queue
    for (Language language : Language.values()) {
      if (language.isAvailable()) {
        String queue = Brokers.newQueue() + "-" + language;
        root.vez().declareQueue(queue, Settings.of().visibilityTimeout(LEASE));
        ClientDriver driver = brokers.closeLater(new ClientDriver(language, environment));
        driver.consume(queue, 10);
        publish(driver, queue, "first job");
        driver.await("finished", "first job");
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
    drivers.values().forEach(ClientDriver::close);
  }

  private static void publishUntil(AtomicBoolean isOver, ClientDriver driver, String queue) {
    List<String> published = new ArrayList<>();
    while (!isOver.get()) {
      String payload = queue + "-" + published.size();
      publish(driver, queue, payload);
      published.add(payload);
    }

    Attempts.until(
        queue + " to be empty",
        ClientDriver.LIMIT,
        () -> join(root.queueStats(queue)).getDepth() == 0);
    driver.awaitEvents(queue);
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
