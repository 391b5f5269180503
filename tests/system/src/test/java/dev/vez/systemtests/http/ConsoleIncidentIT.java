package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/** An operator who has nothing but the web console finds the cause of an incident. */
@Timeout(240)
@Tag("extended")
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

  @RegisterExtension final Brokers brokers = new Brokers();

  /** Processes of Chromium may still write here when the browser has ended. */
  @TempDir(deletionStrategy = IgnoreFailures.class)
  private Path profile;

  private Broker broker;
  private ApiClient api;
  private Browser browser;

  @BeforeEach
  void prepare() throws IOException, InterruptedException {
    broker = brokers.create().withHttp().with("console.actions=true");
    api = brokers.closeLater(new ApiClient(broker));
    browser = brokers.closeLater(new Browser(profile));
  }

  private static String address(Broker node) {
    return "http://localhost:" + node.httpPort() + "/";
  }

  /** Creates the queue, and a healthy one that precedes it by name. */
  private void declare(String settings) throws IOException, InterruptedException {
    api.call(DECLARE, "{'target': {'queue': 'audit'}}");
    api.call(DECLARE, "{'target': {'queue': 'orders'}, 'settings': %s}".formatted(settings));
  }

  private void publish(int count, String message) throws IOException, InterruptedException {
    api.call(
        ApiClient.PUBLISH,
        "{'queue': 'orders', 'messages': [%s]}"
            .formatted(String.join(", ", Collections.nCopies(count, message))));
  }

  @Test
  void shouldLeadToTheStackTraceOfABadDeployment() throws IOException, InterruptedException {
    TestClient client = broker.start().client();
    declare("{}");
    publish(40, "{'tenant': 'acme'}");
    try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, this::failToRender)) {
      browser.open(address(broker));

      browser.await("orders: .*fail[\\s\\S]+1 of 2 queues has a problem");
      browser.click("Show errors");
      browser.await("Latest errors[\\s\\S]+no template for order \\d+");
      assertThat(browser.count(".errors tbody tr")).as("rows for 40 orders").isOne();
      browser.clickFirst(".errors a");
      browser.await("Last error[\\s\\S]+ConsoleIncidentIT.failToRender");
    }
  }

  private void failToRender(Job job) {
    throw new IllegalStateException("no template for order " + failures.incrementAndGet());
  }

  @Test
  void shouldSayThatNoWorkerIsConnected() throws IOException, InterruptedException {
    TestClient client = broker.start().client();
    declare("{}");
    publish(7, "{'tenant': 'acme'}");
    browser.open(address(broker));

    browser.await("orders: No worker is connected");
    browser.click("Show queue");
    browser.await("Start a worker[\\s\\S]+Pending\\s+7\\s[\\s\\S]+workers connected\\s+0\\s");

    try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, _ -> {})) {
      browser.await("No pending messages[\\s\\S]+Workers[\\s\\S]+" + THIS_WORKER);
      browser.click("Queues");
      browser.await("No queue has a problem");
    }
  }

  @Test
  void shouldLeadToTheHungJobThatBlocksATenant() throws IOException, InterruptedException {
    CountDownLatch end = new CountDownLatch(1);
    TestClient client = broker.start().client();
    declare("{'perTenant': {'concurrency': 1}}");
    publish(1, "{'tenant': 'acme', 'uniqueKey': 'export-7'}");
    publish(5, "{'tenant': 'acme'}");
    try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, _ -> end.await())) {
      browser.open(address(broker));

      browser.await("orders: acme .*concurrency limit");
      browser.click("Show tenant");
      browser.await("1 of 1[\\s\\S]+Running jobs[\\s\\S]+export-7\\s+" + THIS_WORKER);
      browser.click("export-7");
      browser.await("This job is running[\\s\\S]+Stop");
      end.countDown();
      browser.await("This message is no longer here");
    }
  }

  @Test
  void shouldLeadToTheExhaustedLimitOfAProvider() throws IOException, InterruptedException {
    TestClient client = broker.start().client();
    declare("{'sharedLimits': ['payments']}");
    api.call(DECLARE, "{'target': {'limit': 'payments'}, 'settings': {'rate': 50}}");
    publish(ORDERS, "{'tenant': 'acme'}");
    api.nackNext(QUEUE, "'error': '429', 'pause': {'durationMs': 600000, 'limit': 'payments'}");
    try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, this::work)) {
      browser.open(address(broker));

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

  @Test
  void shouldLeadToTheNodesOfALostMajority() {
    Cluster cluster = brokers.cluster(3).each(Broker::withHttp).start();
    browser.open(address(cluster.node(3)) + "#/cluster");
    browser.await("Node \\d is the leader\\s+All 3 nodes are reachable[\\s\\S]+voters\\s+3\\s");
    // On a busy machine, the first node may already have lost the leadership.
    int leader =
        browser.evaluate("+document.querySelector('h1').innerText.match(/\\d/)[0]").getAsInt();
    List<Broker> nodes = cluster.others(leader);
    browser.open(address(nodes.getLast()) + "?follower#/limits");
    browser.await("Set one");

    cluster.node(leader).stop();

    browser.await("Node %d .*Show nodes[\\s\\S]+Set one".formatted(leader));
    browser.click("Show nodes");
    browser.await("Node [^%d] is the leader\\s+Node %d is unreachable".formatted(leader, leader));

    nodes.getFirst().stop();
    browser.open(address(nodes.getLast()) + "?again");

    browser.await("no leader[\\s\\S]+The cluster is unavailable");
    browser.click("Show nodes");
    browser.await("There is no leader\\s+Node \\d and Node \\d are unreachable");
  }

  @Test
  void shouldShowTheOtherQueuesIfAGroupHasLostItsMajority() {
    Cluster cluster = brokers.cluster(4).each(Broker::withHttp).with("groups.max=2");
    cluster.each(Broker::start).awaitWhole(); // One at a time, so that nodes 1 to 3 are the voters.
    Broker first = cluster.node(1);
    first.vez("cluster status --wait-in-sync 60");
    first.vez("group create billing --queues billing-* --limits stripe:* --nodes 2,3,4");
    first.vez("group create mail --queues emails --nodes 1,2,3");
    first.vez("queue create emails");

    cluster.node(4).stop();
    cluster.node(3).stop();
    browser.open(address(first));

    browser.await("Group billing has no leader[\\s\\S]+Some queues are unavailable[\\s\\S]+emails");
    browser.click("Show nodes");
    browser.await("billing\\s+no leader\\s+2, 3, 4[\\s\\S]+mail\\s+Node [12]");
    assertThat(first.vez("top --once")).contains("Group billing has no leader", "emails");
    assertThat(browser.evaluate("fetch('/metrics').then(page => page.text())").getAsString())
        .containsPattern("vez_raft_leader\\{group=\"billing\".* 0")
        .contains("vez_raft_applied_index{group=\"mail\"")
        .doesNotContain("vez_raft_applied_index{group=\"billing\"");
  }

  /** A tenant floods a queue whose script is wrong. */
  @Test
  void shouldRepairAQueueWithTheConsoleAlone() {
    TestClient client = broker.start().client();
    client
        .createQueue(new NewQueue(QUEUE, WRONG_SCRIPT, "", Duration.ofSeconds(30)))
        .toCompletableFuture()
        .join();
    send(client, "acme", FLOOD);
    try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT.withPrefetch(1), this::work)) {
      browser.open(address(broker));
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
      assertThatThrownBy(() -> send(client, "acme-eu", 1))
          .as("the script takes it for acme")
          .hasMessageContaining("backlog");

      browser.click(QUEUE);
      browser.await("workers? connected");
      browser.click("Settings");
      browser.type("Script on_enqueue", SCRIPT);
      browser.click("Preview");
      browser.await("Nothing has changed yet");
      browser.click("Save");
      browser.await("vez queue set orders --on-enqueue @script.lua");
      browser.click("Save");
      browser.await("orders uses the new script");
      send(client, "acme-eu", ORDERS);
      Conditions.await(() -> deliveriesTo("acme-eu") == ORDERS);

      browser.open(address(broker) + "#/queues/orders/tenants/acme/settings");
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
