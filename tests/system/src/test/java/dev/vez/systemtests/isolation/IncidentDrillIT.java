package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.cli.Invocation;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ExplainRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.harness.AlertRules;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A tenant floods a queue, and the disk fills up. An operator follows the runbook in
 * docs/operations/incidents.md, and other tenants notice nothing.
 */
@Timeout(300)
@Tag("timing")
final class IncidentDrillIT {

  private static final Path INCIDENTS = Path.of("../..", "docs", "operations", "incidents.md");
  private static final Pattern RUNBOOK =
      Pattern.compile("(?s)\n## A tenant floods a queue\n(.*?)\n## ");

  private static final String QUEUE = "orders";

  private static final String SCRIPT =
      "function on_enqueue(msg) return { fairness_key = msg.headers.tenant } end";

  private static final Duration JOB = Duration.ofMillis(10);

  /** So the backlog grows even if the machine is slow and the flood with it. */
  private static final Duration JOB_OF_FLOOD = Duration.ofMillis(50);

  private static final long MIB = 1L << 20;
  private static final long RESERVE = 32 * MIB;
  private static final long DISK = 8 * RESERVE;

  /** The rules think in minutes. The drill is faster, so they see each second as a minute. */
  private static final Duration SCRAPE_INTERVAL = Duration.ofSeconds(1);

  private static final Duration SEEN_INTERVAL = Duration.ofMinutes(1);

  @RegisterExtension final Brokers brokers = new Brokers();

  private final List<String> commands = new ArrayList<>();
  private final Map<String, AtomicLong> deliveries = new ConcurrentHashMap<>();
  private Broker broker;
  private volatile boolean isFloodOn = true;

  @BeforeEach
  void start() {
    broker = brokers.create().withHttp().asProcess();
    broker.start(
        "storage.max_bytes=" + DISK,
        "storage.disk_reserve_bytes=" + RESERVE,
        "memory.store_bytes=" + 16 * MIB);
  }

  @Test
  void shouldServeOthersWhileAnOperatorStopsAFlood() throws IOException {
    TestClient client = broker.client();
    try (Bystander bystander = Bystander.start(broker)) {
      client
          .createQueue(new NewQueue(QUEUE, SCRIPT, "", Duration.ofSeconds(30)))
          .toCompletableFuture()
          .join();
      AlertRules alerts = new AlertRules(broker.httpPort(), brokers.folder(), SEEN_INTERVAL, 1);
      try (Consumer _ = client.subscribe(QUEUE, ConsumeOptions.DEFAULT, this::work);
          Tenant zenith = new Tenant("zenith");
          Flood flood = new Flood("acme")) {

        awaitAlert(alerts, true);

        // Which queue, and which tenant?
        assertThat(vez("queue list")).containsPattern("orders +\\d{3,}");
        assertThat(vez("explain orders")).containsPattern("LONGEST BACKLOGS +PENDING\n +acme +\\d");
        assertThat(vez("queue peek orders --tenant acme --limit 3")).contains("tenant: acme\n");

        vez("tenant pause orders acme");
        vez("tenant set orders acme --backlog 0");
        assertThatThrownBy(() -> send(client, "acme", ByteString.EMPTY).join())
            .hasMessageContaining("backlog");
        Conditions.await(() -> inFlight(client, "acme") == 0);
        long floodJobs = deliveriesTo("acme");

        vez("queue purge orders --tenant acme");
        awaitAlert(alerts, false);
        assertThat(client.queueStats(QUEUE).toCompletableFuture().join().getDepth())
            .as("messages left")
            .isLessThan(10);
        assertThat(deliveriesTo("acme")).as("jobs of the flood").isEqualTo(floodJobs);

        flood.end();
        vez("tenant reset orders acme --backlog");
        vez("tenant resume orders acme");
        send(client, "acme", ByteString.EMPTY).join();
        Conditions.await(() -> deliveriesTo("acme") > floodJobs);
        assertThat(deliveriesTo("acme")).isEqualTo(floodJobs + 1);

        zenith.assertServed();
      }
      bystander.assertServed();
    }
    assertThat(commands).isEqualTo(documentedCommands());
  }

  /** Waits until the alert about the disk fires, or until it no longer does. */
  private void awaitAlert(AlertRules alerts, boolean firing) {
    Conditions.await(
        firing ? "the alert" : "the end of the alert",
        Duration.ofMinutes(3),
        () -> {
          Elapse.of(SCRAPE_INTERVAL);
          alerts.scrape();
          boolean isAlarmed = isAlarmed(alerts);
          isFloodOn = !isAlarmed && alerts.latest("vez_disk_free_bytes") > 2 * RESERVE;
          return isAlarmed == firing;
        });
    assertThat(alerts.latest("vez_disk_free_bytes")).isGreaterThan(RESERVE);
  }

  private static boolean isAlarmed(AlertRules alerts) {
    return AlertRules.canBeEvaluated()
        ? alerts.firing().contains("VezDiskFillsUp")
        : alerts.latest("vez_disk_free_bytes") < 4 * alerts.latest("vez_disk_reserve_bytes");
  }

  /** Runs a command of the runbook. */
  private String vez(String command) {
    commands.add(command);
    List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
    if (command.startsWith("queue purge")) {
      words.add("--yes"); // Operators are asked at their terminal.
    }
    Invocation run = broker.invoke(words.toArray());
    assertThat(run.code()).as("%s: %s", command, run.err()).isZero();
    return run.out();
  }

  private static List<String> documentedCommands() throws IOException {
    return RUNBOOK
        .matcher(Files.readString(INCIDENTS))
        .results()
        .flatMap(section -> section.group(1).lines())
        .filter(line -> line.startsWith("    vez "))
        .map(line -> line.strip().substring("vez ".length()))
        .toList();
  }

  private void work(Job job) {
    String tenant = job.headers().getOrDefault("tenant", "");
    deliveries.computeIfAbsent(tenant, _ -> new AtomicLong()).incrementAndGet();
    Elapse.of(tenant.equals("acme") ? JOB_OF_FLOOD : JOB);
  }

  private long deliveriesTo(String tenant) {
    return deliveries.getOrDefault(tenant, new AtomicLong()).get();
  }

  private static long inFlight(TestClient client, String key) {
    return client
        .call(
            VezAdminGrpc.getExplainMethod(),
            ExplainRequest.newBuilder().setQueue(QUEUE).setTenant(key).build())
        .toCompletableFuture()
        .join()
        .getTenantsList()
        .getFirst()
        .getRunning();
  }

  private static CompletableFuture<String> send(
      TestClient client, String tenant, ByteString payload) {
    return client.enqueue(QUEUE, Map.of("tenant", tenant), payload).toCompletableFuture();
  }

  /** A well-behaved tenant of the queue: sends a message, waits for its delivery, and repeats. */
  private final class Tenant implements AutoCloseable {

    private static final int WARM_UP = 200;

    private final String name;
    private final TestClient client;
    private final CompletableFuture<Void> work;
    private final AtomicLong slowestNanos = new AtomicLong();
    private volatile boolean closed;

    Tenant(String name) {
      this.name = name;
      this.client = TestClient.of(broker.address());
      // Connects, and lets Java compile: incidents do not happen in the first second of a broker.
      for (int i = 0; i < WARM_UP; i++) {
        awaitDelivery();
      }
      this.work = inBackground(() -> closed, this::measure);
    }

    private void measure() {
      long start = System.nanoTime();
      awaitDelivery();
      slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
      Elapse.of(JOB);
    }

    private void awaitDelivery() {
      long before = deliveriesTo(name);
      send(client, name, ByteString.EMPTY).join();
      Conditions.await(() -> deliveriesTo(name) > before);
    }

    /** A message behind the flood would wait for minutes. */
    void assertServed() {
      closed = true;
      work.join();
      assertThat(Duration.ofNanos(slowestNanos.get()))
          .as("longest wait of %s from enqueue to delivery", name)
          .isPositive()
          .isLessThan(Bystander.RESPONSE_TIME_MAX);
    }

    @Override
    public void close() {
      closed = true;
      client.close();
    }
  }

  /**
   * Sends at most 4 MB per second, with ten messages under way, until the alert fires. So the disk
   * never becomes full, and the machine is not overloaded.
   */
  private final class Flood implements AutoCloseable {

    private static final int BATCH = 10;
    private static final int MESSAGE_BYTES = 16_000;
    private static final Duration PAUSE = Duration.ofMillis(40);

    private final Random random = new Random(1);
    private final TestClient client;
    private final CompletableFuture<Void> work;
    private volatile boolean closed;

    Flood(String tenant) {
      client = TestClient.of(broker.address());
      work = inBackground(() -> closed, () -> sendBatch(tenant));
    }

    private void sendBatch(String tenant) {
      List<CompletableFuture<Void>> calls = new ArrayList<>();
      for (int i = 0; i < BATCH && isFloodOn; i++) {
        byte[] payload = new byte[MESSAGE_BYTES];
        random.nextBytes(payload); // incompressible
        calls.add(
            send(client, tenant, ByteString.copyFrom(payload))
                .handle((_, _) -> null)); // Rejected once the operator has limited the backlog.
      }
      calls.forEach(CompletableFuture::join);
      Elapse.of(PAUSE);
    }

    void end() {
      closed = true;
      work.join();
    }

    @Override
    public void close() {
      end();
      client.close();
    }
  }

  private static CompletableFuture<Void> inBackground(BooleanSupplier ended, Runnable step) {
    return CompletableFuture.runAsync(
        () -> {
          while (!ended.getAsBoolean()) {
            step.run();
          }
        },
        task -> Thread.ofPlatform().daemon().start(task));
  }
}
