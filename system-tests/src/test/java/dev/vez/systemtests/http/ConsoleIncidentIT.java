package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.Invocation;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/** An operator who has nothing but the web console finds the cause of an incident. */
@Timeout(240)
@Tag("long")
@Tag("rotation-6")
final class ConsoleIncidentIT {

  private static final String QUEUE = "orders";

  /** Cuts names at the first hyphen, so acme and acme-eu get the same key. */
  private static final String WRONG_SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant:match('%w+') } end";

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  /** So much work that the flood lasts longer than the test. */
  private static final int FLOOD = 5_000;

  private static final Duration JOB = Duration.ofMillis(50);

  private static final int ORDERS = 20;

  private static final String DECLARE = "vez.v1.VezAdmin/Declare";

  /** Matches the default name of the workers in this process. */
  private static final String THIS_WORKER = "\\S+:" + ProcessHandle.current().pid();

  private final AtomicInteger failures = new AtomicInteger();
  private final Map<String, AtomicInteger> deliveries = new ConcurrentHashMap<>();

  @TempDir private Path folder;

  /** Processes of Chromium may still write here when the browser has ended. */
  @TempDir(deletionStrategy = IgnoreFailures.class)
  private Path profile;

  private VezServer start() {
    return VezServer.start(
        TestConfig.with(folder, "http.listen_addr=127.0.0.1:0", "console.actions=true"));
  }

  private static String address(VezServer server) {
    return "http://localhost:" + server.httpPort() + "/";
  }

  /** Creates the queue, and a healthy one that precedes it by name. */
  private static void declare(ApiClient api, String settings)
      throws IOException, InterruptedException {
    api.call(DECLARE, "{'target': {'queue': 'audit'}}");
    api.call(DECLARE, "{'target': {'queue': 'orders'}, 'settings': %s}".formatted(settings));
  }

  private static void publish(ApiClient api, int count, String message)
      throws IOException, InterruptedException {
    api.call(
        ApiClient.PUBLISH,
        "{'queue': 'orders', 'messages': [%s]}"
            .formatted(String.join(", ", Collections.nCopies(count, message))));
  }

  private static TestClient clientOf(VezServer server) {
    return TestClient.of(new BrokerAddress("127.0.0.1", server.port()));
  }

  @Test
  void shouldLeadToTheStackTraceOfABadDeployment() throws IOException, InterruptedException {
    try (VezServer server = start();
        ApiClient api = new ApiClient(server.httpPort());
        TestClient client = clientOf(server);
        Browser browser = new Browser(profile)) {
      declare(api, "{}");
      publish(api, 40, "{'tenant': 'acme'}");
      try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, this::failToRender)) {
        browser.open(address(server));

        browser.await("orders: .*fail[\\s\\S]+1 of 2 queues has a problem");
        browser.click("Show errors");
        browser.await("Latest errors[\\s\\S]+no template for order \\d+");
        assertThat(browser.count(".errors tbody tr")).as("rows for 40 orders").isOne();
        browser.clickFirst(".errors a");
        browser.await("Last error[\\s\\S]+ConsoleIncidentIT.failToRender");
      }
    }
  }

  private void failToRender(Job job) {
    throw new IllegalStateException("no template for order " + failures.incrementAndGet());
  }

  @Test
  void shouldSayThatNoWorkerIsConnected() throws IOException, InterruptedException {
    try (VezServer server = start();
        ApiClient api = new ApiClient(server.httpPort());
        TestClient client = clientOf(server);
        Browser browser = new Browser(profile)) {
      declare(api, "{}");
      publish(api, 7, "{'tenant': 'acme'}");
      browser.open(address(server));

      browser.await("orders: No worker is connected");
      browser.click("Show queue");
      browser.await("Start a worker[\\s\\S]+Pending\\s+7\\s[\\s\\S]+workers connected\\s+0\\s");

      try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, _ -> {})) {
        browser.await("No pending messages[\\s\\S]+Workers[\\s\\S]+" + THIS_WORKER);
        browser.click("Queues");
        browser.await("No queue has a problem");
      }
    }
  }

  @Test
  void shouldLeadToTheHungJobThatBlocksATenant() throws IOException, InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    try (VezServer server = start();
        ApiClient api = new ApiClient(server.httpPort());
        TestClient client = clientOf(server);
        Browser browser = new Browser(profile)) {
      declare(api, "{'perTenant': {'concurrency': 1}}");
      publish(api, 1, "{'tenant': 'acme', 'uniqueKey': 'export-7'}");
      publish(api, 5, "{'tenant': 'acme'}");
      try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, _ -> end.await())) {
        browser.open(address(server));

        browser.await("orders: acme .*concurrency limit");
        browser.click("Show tenant");
        browser.await("1 of 1[\\s\\S]+Running jobs[\\s\\S]+export-7\\s+" + THIS_WORKER);
        browser.click("export-7");
        browser.await("This job is running[\\s\\S]+Stop");
        end.countDown();
        browser.await("This message is no longer here");
      }
    }
  }

  @Test
  void shouldLeadToTheExhaustedLimitOfAProvider() throws IOException, InterruptedException {
    try (VezServer server = start();
        ApiClient api = new ApiClient(server.httpPort());
        TestClient client = clientOf(server);
        Browser browser = new Browser(profile)) {
      declare(api, "{'sharedLimits': ['payments']}");
      api.call(DECLARE, "{'target': {'limit': 'payments'}, 'settings': {'rate': 50}}");
      publish(api, ORDERS, "{'tenant': 'acme'}");
      api.nackNext(QUEUE, "'error': '429', 'pause': {'durationMs': 600000, 'limit': 'payments'}");
      try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, this::work)) {
        browser.open(address(server));

        browser.await("orders: .*payments");
        browser.click("Show limit");
        browser.await(
            "Shared limit payments[\\s\\S]+until the pause ends\\s+\\d min\\s+rate\\s+50/s");
        assertThat(deliveries).isEmpty();

        browser.click("Resume payments");
        browser.await("vez limit resume payments");
        browser.click("Resume");
        Conditions.await(() -> deliveriesTo("") >= ORDERS - 1);
      }
    }
  }

  @Test
  @Tag("cluster")
  void shouldLeadToTheNodesOfALostMajority() throws IOException, InterruptedException {
    String secret = "cluster.secret=" + GeneratedSecret.create();
    String firstAddress = "127.0.0.1:" + LoopbackPorts.free();
    try (VezServer first = startNode(1, secret, "cluster.bind_addr=" + firstAddress);
        VezServer second = startNode(2, secret, bindAddress(), "cluster.peers=" + firstAddress);
        VezServer third = startNode(3, secret, bindAddress(), "cluster.peers=" + firstAddress);
        Browser browser = new Browser(profile)) {
      browser.open(address(third) + "#/cluster");
      browser.await("Node \\d is the leader\\s+All 3 nodes are reachable[\\s\\S]+voters\\s+3\\s");
      // On a busy machine, the first node may already have lost the leadership.
      int leader =
          browser.evaluate("+document.querySelector('h1').innerText.match(/\\d/)[0]").getAsInt();
      List<VezServer> nodes = new ArrayList<>(List.of(first, second, third));
      VezServer leading = nodes.remove(leader - 1);
      browser.open(address(nodes.getLast()) + "?follower#/limits");
      browser.await("Set one");

      leading.close();

      browser.await("Node %d .*Show nodes[\\s\\S]+Set one".formatted(leader));
      browser.click("Show nodes");
      browser.await("Node [^%d] is the leader\\s+Node %d is unreachable".formatted(leader, leader));

      nodes.getFirst().close();
      browser.open(address(nodes.getLast()) + "?again");

      browser.await("no leader[\\s\\S]+The cluster is unavailable");
      browser.click("Show nodes");
      browser.await("There is no leader\\s+Node \\d and Node \\d are unreachable");
    }
  }

  @Test
  @Tag("cluster")
  void shouldShowTheOtherQueuesIfAGroupHasLostItsMajority()
      throws IOException, InterruptedException {
    String secret = "cluster.secret=" + GeneratedSecret.create();
    String firstAddress = "127.0.0.1:" + LoopbackPorts.free();
    String peers = "cluster.peers=" + firstAddress;
    String groups = "groups.max=2";
    try (VezServer first = startNode(1, secret, groups, "cluster.bind_addr=" + firstAddress);
        VezServer _ = startNode(2, secret, groups, bindAddress(), peers);
        VezServer third = startNode(3, secret, groups, bindAddress(), peers);
        VezServer fourth = startNode(4, secret, groups, bindAddress(), peers);
        Browser browser = new Browser(profile)) {
      vez(first, "cluster status --wait-in-sync 60");
      vez(first, "group create billing --queues billing-* --limits stripe:* --nodes 2,3,4");
      vez(first, "group create mail --queues emails --nodes 1,2,3");
      vez(first, "queue create emails");

      List.of(fourth, third).forEach(VezServer::close);
      browser.open(address(first));

      browser.await(
          "Group billing has no leader[\\s\\S]+Some queues are unavailable[\\s\\S]+emails");
      browser.click("Show nodes");
      browser.await("billing\\s+no leader\\s+2, 3, 4[\\s\\S]+mail\\s+Node [12]");
      assertThat(vez(first, "top --once")).contains("Group billing has no leader", "emails");
      assertThat(browser.evaluate("fetch('/metrics').then(page => page.text())").getAsString())
          .containsPattern("vez_raft_leader\\{group=\"billing\".* 0")
          .contains("vez_raft_applied_index{group=\"mail\"")
          .doesNotContain("vez_raft_applied_index{group=\"billing\"");
    }
  }

  private static String vez(VezServer server, String command) {
    Invocation run =
        Invocation.of(("--addr 127.0.0.1:" + server.port() + " " + command).split(" ", -1));
    assertThat(run.code()).as(run.err()).isZero();
    return run.out();
  }

  private VezServer startNode(int node, String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("cluster.enabled=true");
    all.add("cluster.node_id=" + node);
    all.add("server.listen_addr=127.0.0.1:" + LoopbackPorts.free());
    all.add("http.listen_addr=127.0.0.1:0");
    return VezServer.start(
        TestConfig.with(folder.resolve("node-" + node), all.toArray(String[]::new)));
  }

  private static String bindAddress() {
    return "cluster.bind_addr=127.0.0.1:" + LoopbackPorts.free();
  }

  /** The incident of {@code IncidentDrillIT}: a tenant floods a queue whose script is wrong. */
  @Test
  void shouldRepairAQueueWithTheConsoleAlone() throws IOException, InterruptedException {
    try (VezServer server = start();
        TestClient client = clientOf(server);
        Browser browser = new Browser(profile)) {
      client
          .createQueue(new NewQueue(QUEUE, WRONG_SCRIPT, "", Duration.ofSeconds(30)))
          .toCompletableFuture()
          .join();
      send(client, "acme", FLOOD);
      send(client, "acme-eu", ORDERS);
      try (Consumer _ =
          client.subscribe(QUEUE, ConsumeOptions.DEFAULT.withPrefetch(1), this::work)) {
        browser.open(address(server));
        browser.click(QUEUE);

        // Which tenant, and what has it sent?
        browser.await("Tenants with pending messages");
        browser.click("acme");
        browser.await("tenant: acme\\s");

        browser.click("Pause");
        browser.await("Pause acme in orders\\?\n+[\\d,]+ pending messages will wait");
        browser.await("vez tenant pause orders acme");
        browser.click("Pause");
        browser.await("acme in orders is paused");
        browser.click("Settings");
        browser.click("Change backlog");
        browser.type("backlog", "0");
        browser.await("vez tenant set orders acme --backlog=0");
        browser.click("Change");
        browser.await("backlog of acme in orders is 0");
        assertThatThrownBy(() -> send(client, "acme", 1)).hasMessageContaining("backlog");
        assertThat(deliveriesTo("acme-eu")).as("orders behind the flood").isZero();

        browser.click(QUEUE);
        browser.await("workers? connected");
        browser.click("Settings");
        browser.type("Script on_enqueue", SCRIPT);
        browser.click("Preview");
        browser.await("Nothing has changed yet");
        browser.click("Save");
        browser.await("vez queue set orders --on-enqueue @script.lua --rekey");
        browser.click("Save");
        Conditions.await(() -> deliveriesTo("acme-eu") == ORDERS);

        browser.open(address(server) + "#/queues/orders/tenants/acme/settings");
        browser.await("Settings of acme in orders");
        browser.click("Delete messages");
        browser.await("Delete [\\d,]+ messages of acme in orders\\?");
        browser.click("Delete messages");
        browser.await("[\\d,]+ messages of acme in orders deleted");

        browser.click("Reset backlog");
        browser.click("Reset");
        browser.await("backlog of acme in orders is reset");
        browser.click("Summary");
        browser.click("Resume");
        browser.click("Resume");
        browser.await("acme in orders is resumed");
        int before = deliveriesTo("acme");
        send(client, "acme", 1);
        Conditions.await(() -> deliveriesTo("acme") == before + 1);
      }
    }
  }

  private void work(Job job) {
    String tenant = job.headers().getOrDefault("tenant", "");
    deliveries.computeIfAbsent(tenant, _ -> new AtomicInteger()).incrementAndGet();
    Elapse.of(JOB);
  }

  private int deliveriesTo(String tenant) {
    return deliveries.getOrDefault(tenant, new AtomicInteger()).get();
  }

  private static void send(TestClient client, String tenant, int count) {
    IntStream.range(0, count)
        .mapToObj(_ -> client.enqueue(QUEUE, Map.of("tenant", tenant), ByteString.EMPTY))
        .toList()
        .forEach(sent -> sent.toCompletableFuture().join());
  }
}
