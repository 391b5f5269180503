package dev.vez.systemtests.clients;

import static dev.vez.systemtests.clients.JobTypeScenarios.invoice;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.JobStatus;
import dev.vez.client.Limits;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.Settings;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What the worker of each language must do with a job that it cannot run, that hangs, or that kills
 * its process. Languages that are not installed are skipped.
 */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
final class WorkerFailuresIT {

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Broker broker;
  private static VezClient vez;

  private final String queue = Brokers.newQueue();

  @BeforeAll
  static void connect() {
    broker = brokers.shared();
    vez = broker.client().vez();
  }

  /** Errors are stored and logged, so they must not quote a payload. */
  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldDeclineWhatItCannotRunWithoutQuotingThePayload(Language language) throws Exception {
    List<String> invalid =
        List.of(
            "secret",
            "null",
            "[\"secret\"]",
            invoice("a").replace("\"a\"", "{\"a\": \"secret\"}"),
            invoice("a").replace("2026-01-02T03:04:05Z", "secret"),
            invoice("a").replace("EUR", "secret"));
    List<Delivery> jobs = new ArrayList<>(List.of(typed("report", "unknown"), typed("", "none")));
    invalid.forEach(payload -> jobs.add(typed("invoice-v2", payload)));
    try (FuzzedBroker broker = new FuzzedBroker();
        ClientDriver driver = start(language, Map.of("VEZ_ADDR", broker.address()))) {
      Map<String, Nack> nacks = broker.queue("typed", Fault.NONE, jobs::stream).nacks;

      driver.consumeTyped("typed", 1);

      Conditions.await("a nack for each job", () -> nacks.size() == jobs.size());
      for (Delivery job : jobs) {
        String type = job.getMessage().getType();
        Nack nack =
            nacks.getOrDefault(
                job.getMessage().getPayload().toStringUtf8(), Nack.getDefaultInstance());
        assertThat(nack.getVerdictCase()).as("%s", nack).isEqualTo(Nack.VerdictCase.DECLINE);
        assertThat(nack.getDecline().getUnknownType()).isEqualTo(type.equals("report"));
        assertThat(nack.getJobType()).isEqualTo(type);
        assertThat(nack.getError()).contains(type.isEmpty() ? "type" : "[" + type + "] ");
        assertThat(nack.getError() + nack.getStackTrace()).doesNotContain("secret");
      }
      driver.awaitLog("declined", "invoice-v2");
      assertThat(driver.log()).noneMatch(line -> line.contains("secret"));
      assertThat(driver.events("started")).isEmpty();
    }
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldReplaceTheSlotOfAHungHandlerAndStayHealthy(Language language, @TempDir Path folder)
      throws Exception {
    vez.declareQueue(
        queue, Settings.of().timeout(Duration.ofMillis(200)).perTenant(Limits.of().concurrency(1)));
    Path heartbeat = folder.resolve("heartbeat");
    try (ClientDriver driver =
        start(language, Map.of("VEZ_HEARTBEAT_FILE", heartbeat.toString()))) {
      String hung = hang("hung");
      driver.consume(queue, 1);
      driver.await("started", "hung");
      Files.delete(heartbeat);

      var _ = vez.publish(Message.of(queue, "other").tenant("zenith"));

      driver.await("started", "other");
      assertThat(driver.awaitOutcomes(hung, "retrying error").getFirst()).isNotEmpty();
      driver.awaitLog("ignores the stop signal", hung);
      PeekedMessage retry =
          vez.admin()
              .peekMessages(
                  PeekMessagesRequest.newBuilder().setQueue(queue).setTenant("acme").build())
              .getMessages(0);
      assertThat(retry.getMessage().getMetadata().getAttempts()).isOne();
      assertThat(Duration.ofMillis(retry.getRemainingMs())).isGreaterThan(Duration.ofSeconds(30));
      assertThat(driver.health()).isEqualTo("OK");
      assertThat(heartbeat).exists();
    }
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldFailItsProbesAndExitOnceTooManyHandlersHang(Language language, @TempDir Path folder)
      throws Exception {
    vez.declareQueue(queue);
    Path heartbeat = folder.resolve("heartbeat");
    try (ClientDriver driver =
        start(
            language,
            Map.of("VEZ_HEARTBEAT_FILE", heartbeat.toString(), "DRIVER_SHUTDOWN_MS", "6000"))) {
      String healthy =
          vez.publish(Message.of(queue, "healthy").tenant("zenith").header("awaits_stop", "throw"))
              .id();
      driver.consume(queue, 4);
      driver.await("started", "healthy");
      hangAndCancel(driver, "first", "second", "third");
      assertThat(driver.health()).isEqualTo("OK");

      hangAndCancel(driver, "fourth");

      driver.awaitLog("4 abandoned handlers");
      assertThat(driver.health()).isEqualTo("HANDLERS_HUNG");
      assertThat(driver.awaitExit()).isOne();
      assertThat(Files.getLastModifiedTime(heartbeat).toInstant())
          .as("the last heartbeat, which precedes the shutdown timeout")
          .isBefore(Instant.now().minusSeconds(3));
      assertThat(driver.events("ended")).containsExactly("HANDLERS_HUNG");
      driver.awaitStop("healthy", "shutdown");
      driver.awaitOutcomes(healthy, "released");
    }
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldNotStartAJobTwiceWhoseTypeAllowsOneAttempt(Language language) throws Exception {
    vez.declareQueue(queue, Settings.of().visibilityTimeout(Duration.ofSeconds(5)));
    Published payment =
        vez.publish(
            Message.of(queue, "{}")
                .type("payment")
                .header("takes_ms", "600000")
                .keep(Duration.ofHours(1)));
    try (ClientDriver killed = start(language, Map.of())) {
      killed.consumeTyped(queue, 1);
      killed.await("started", "payment");
    }

    try (ClientDriver restarted = start(language, Map.of())) {
      restarted.consumeTyped(queue, 1);

      restarted.awaitOutcomes(payment.id(), "dead error");
      JobStatus status = vez.lookup(payment);
      assertThat(status.state()).isEqualTo(JobStatus.State.DEAD);
      assertThat(status.error()).contains("its worker was lost", "only one attempt");
      assertThat(restarted.events("started")).isEmpty();
    }
  }

  /** Publishes a job that ignores the stop signal, and returns its ID. */
  private String hang(String payload) {
    return vez.publish(Message.of(queue, payload).tenant("acme").header("blocks_ms", "600000"))
        .id();
  }

  /** Returns once the worker has abandoned these jobs. */
  private void hangAndCancel(ClientDriver driver, String... payloads) {
    List<String> ids = Stream.of(payloads).map(this::hang).toList();
    Stream.of(payloads).forEach(each -> driver.await("started", each));
    var _ = vez.cancelAll(queue, "acme");
    ids.forEach(id -> driver.awaitOutcomes(id, "cancelled"));
  }

  private static Delivery typed(String type, String payload) {
    Delivery.Builder delivery = FuzzedBroker.delivery(payload, Map.of()).toBuilder();
    delivery.getMessageBuilder().setType(type);
    return delivery.build();
  }

  private static ClientDriver start(Language language, Map<String, String> settings)
      throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(settings);
    environment.putIfAbsent("VEZ_ADDR", broker.url());
    return new ClientDriver(language, environment);
  }
}
