package dev.vez.systemtests.telemetry;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.app.server.StartFailure;
import dev.vez.app.server.TestConfig;
import dev.vez.app.telemetry.BrokerTelemetry;
import dev.vez.client.Consumer;
import dev.vez.ports.telemetry.Telemetry;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import io.opentelemetry.api.common.Attributes;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Reads the metrics of a complete server as Prometheus does. */
@Timeout(120)
final class MetricsIT {

  @RegisterExtension final Brokers brokers = new Brokers();

  @Test
  void shouldShowPrometheusWhatHappensToMessages() throws Exception {
    Broker broker = brokers.create().withHttp().start();
    TestClient client = broker.client();
    join(client.createQueue(NewQueue.named("orders")));
    for (int i = 0; i < 3; i++) {
      join(client.enqueue("orders", Map.of(), ByteString.copyFromUtf8("m" + i)));
    }
    CompletableFuture<Void> acked = new CompletableFuture<>();
    try (Consumer _ =
        client.consume(
            "orders",
            1,
            message -> client.ack("orders", message.id()).thenRun(() -> acked.complete(null)))) {
      acked.join();
    }

    String page = metrics(broker);

    assertThat(page)
        .containsPattern("(?m)^vez_messages_published_total\\{.*queue=\"orders\".*} 3")
        .containsPattern("(?m)^vez_messages_acked_total\\{.*queue=\"orders\".*} [123]")
        .containsPattern("(?m)^vez_messages_delivered_total\\{.*queue=\"orders\".*} [123]")
        .containsPattern("(?m)^vez_queue_depth\\{.*queue=\"orders\".*} [012]")
        .containsPattern("(?m)^vez_queue_depth\\{.*queue=\"orders.dlq\".*} 0")
        .containsPattern("(?m)^vez_delivery_latency_seconds_count\\{.*queue=\"orders\"")
        .containsPattern(
            "(?m)^vez_tenant_deliveries_total\\{.*queue=\"orders\".*tenant=\"default\"");

    join(client.deleteQueue("orders"));
    assertThat(metrics(broker))
        .as("after the queue was deleted")
        .doesNotContainPattern("(?m)^vez_queue_depth\\{.*orders");
  }

  @Test
  void shouldShowPrometheusWhatIsHeldBack() throws Exception {
    Broker broker = brokers.create().withHttp().start();
    TestClient client = broker.client();
    join(client.setConfig("throttle.api", "0,2"));
    join(
        client.createQueue(
            NewQueue.named("orders")
                .withOnEnqueue(
                    "function on_enqueue(msg) return { throttle_keys = { 'api' } } end")));
    for (int i = 0; i < 3; i++) {
      join(client.enqueue("orders", Map.of(), ByteString.EMPTY));
    }
    CountDownLatch delivered = new CountDownLatch(2);
    try (Consumer _ =
        client.consume(
            "orders",
            3,
            message -> {
              delivered.countDown();
              return client.ack("orders", message.id());
            })) {
      delivered.await();

      String page = metrics(broker);

      assertThat(page)
          .containsPattern(
              "(?m)^vez_shared_limit_decisions_total\\{.*result=\"pass\".*shared_limit=\"api\".*} 2")
          .containsPattern(
              "(?m)^vez_shared_limit_decisions_total\\{.*result=\"hit\".*shared_limit=\"api\".*} [1-9]")
          .containsPattern("(?m)^vez_shared_limit_tokens\\{.*shared_limit=\"api\".*} 0")
          .containsPattern("(?m)^vez_scheduler_turns_total\\{.*queue=\"orders\".*} [1-9]")
          .containsPattern(
              "(?m)^vez_lua_execution_duration_seconds_count\\{.*hook=\".*queue=\"orders\"");
      assertThat(undescribed(page)).isEmpty();
    }
  }

  @Test
  void shouldMeasureNothingThatNobodyReads() {
    try (BrokerTelemetry telemetry =
        BrokerTelemetry.open(TestConfig.in(brokers.folder()), Attributes.empty())) {
      assertThat(telemetry.telemetry()).isSameAs(Telemetry.NONE);
      assertThat(telemetry.interceptors()).isEmpty();
    }
  }

  @Test
  void shouldNotStartWhereTheAddressIsTaken() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String address = "127.0.0.1:" + taken.getLocalPort();

      assertThatThrownBy(() -> brokers.start("http.listen_addr=" + address))
          .isInstanceOf(StartFailure.class)
          .hasMessage("cannot listen on " + address + ": the address is in use");
    }
  }

  /** Names of metrics that have samples but no HELP or TYPE line. */
  private static List<String> undescribed(String page) {
    return page.lines()
        .filter(line -> !line.startsWith("#"))
        .map(line -> line.split("[{ ]", 2)[0])
        .distinct()
        .filter(name -> !isDescribed(page, name))
        .toList();
  }

  private static boolean isDescribed(String page, String sample) {
    String metric = sample.replaceFirst("_(bucket|count|sum)$", "");
    return Stream.of("# HELP ", "# TYPE ")
        .allMatch(line -> page.contains(line + metric + " ") || page.contains(line + sample + " "));
  }

  private static String metrics(Broker broker) throws Exception {

    try (HttpClient http = HttpClient.newHttpClient()) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create(broker.httpUrl() + "/metrics")).build();
      return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
  }
}
