package dev.vez.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.app.harness.Elapse;
import dev.vez.app.harness.NewQueue;
import dev.vez.app.harness.TestClient;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.ports.runtime.Conditions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/**
 * The incident of {@code IncidentDrillIT}: a tenant floods a queue whose script is wrong. An
 * operator finds, contains and repairs it with nothing but the web console.
 */
@Timeout(180)
@Tag("long")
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

  private final Map<String, AtomicInteger> deliveries = new ConcurrentHashMap<>();

  @Test
  void shouldRepairAQueueWithTheConsoleAlone(
      @TempDir Path folder, @TempDir(deletionStrategy = IgnoreFailures.class) Path profile)
      throws IOException, InterruptedException {
    try (VezServer server =
            VezServer.start(
                TestConfig.with(folder, "http.listen_addr=127.0.0.1:0", "console.actions=true"));
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.port()));
        Browser browser = new Browser(profile)) {
      client
          .createQueue(new NewQueue(QUEUE, WRONG_SCRIPT, "", Duration.ofSeconds(30)))
          .toCompletableFuture()
          .join();
      send(client, "acme", FLOOD);
      send(client, "acme-eu", ORDERS);
      try (Consumer _ =
          client.subscribe(QUEUE, ConsumeOptions.DEFAULT.withPrefetch(1), this::work)) {
        browser.open("http://localhost:" + server.httpPort());

        // Which tenant, and what has it sent?
        browser.await("acme has waited longest");
        browser.click("acme");
        browser.await("tenant: acme\\s");

        browser.click("Pause");
        browser.await("Pause acme in orders\\?\n+[\\d,]+ pending messages will wait");
        browser.await("vez tenant pause orders acme");
        browser.click("Pause");
        browser.await("acme in orders is paused");
        browser.click("Change backlog");
        browser.type("backlog", "0");
        browser.await("vez tenant set orders acme --backlog=0");
        browser.click("Change");
        browser.await("backlog of acme in orders is 0");
        assertThatThrownBy(() -> send(client, "acme", 1)).hasMessageContaining("backlog");
        assertThat(deliveriesTo("acme-eu")).as("orders behind the flood").isZero();

        browser.click(QUEUE);
        browser.click("Settings and scripts");
        browser.type("Script on_enqueue", SCRIPT);
        browser.click("Preview");
        browser.await("Nothing has changed yet");
        browser.click("Save");
        browser.await("vez queue set orders --on-enqueue @script.lua --rekey");
        browser.click("Save");
        Conditions.await(() -> deliveriesTo("acme-eu") == ORDERS);

        browser.open("http://localhost:" + server.httpPort() + "/#/queues/orders/tenants/acme");
        browser.await("Next messages");
        browser.click("Delete messages");
        browser.await("Delete [\\d,]+ messages of acme in orders\\?");
        browser.click("Delete messages");
        browser.await("[\\d,]+ messages of acme in orders deleted");

        browser.click("Reset backlog");
        browser.click("Reset");
        browser.await("backlog of acme in orders is reset");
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
