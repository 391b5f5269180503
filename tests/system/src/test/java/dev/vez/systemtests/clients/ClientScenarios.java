package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Struct;
import dev.vez.client.BrokerAddress;
import dev.vez.client.Job;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.Release;
import dev.vez.systemtests.harness.TestCertificates;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What the client of each language must do, with TLS and an API key. Languages that are not
 * installed are skipped.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClientScenarios {

  private static final Duration SHUTDOWN = Duration.ofSeconds(20);
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  /** Exit code of a Java process that was ended by SIGTERM. */
  private static final int TERMINATED = 128 + 15;

  @RegisterExtension static final Brokers brokers = new Brokers();

  private final Map<Language, ClientDriver> drivers = new EnumMap<>(Language.class);
  private String addresses;
  private TestClient root;

  /** The build whose clients are tested. */
  Release clients() {
    return Release.CURRENT;
  }

  /** Starts a broker or the nodes of a cluster, each with TLS and an API key. */
  abstract List<Broker> startBrokers();

  @BeforeAll
  void connect() {
    List<Broker> started = startBrokers();
    addresses = String.join(",", started.stream().map(Broker::url).toList());
    root =
        brokers.closeLater(
            TestClient.of(BrokerAddress.parseAll(addresses), started.getFirst().options()));
  }

  @ParameterizedTest
  @EnumSource
  void shouldPublishAndProcessTenJobsInParallel(Language language) throws Exception {
    ClientDriver driver = driver(language);
    String queue = createQueue(language, "parallel");
    int together = driver.events("started").size() + 10;
    Map<String, String> headers = Map.of("tenant", "acme", "together", "" + together);
    List<String> payloads = IntStream.range(0, 200).mapToObj(i -> "parallel " + i).toList();
    assertThat(driver.publish("single", queue, headers, payloads.subList(0, 1))).isEmpty();
    assertThat(driver.publish("batch", queue, headers, payloads.subList(1, 10))).isEmpty();
    assertThat(driver.publish("stream", queue, headers, payloads.subList(10, 200))).isEmpty();

    driver.consume(queue, 10);

    awaitEmpty(driver, queue);
    List<Struct> events =
        driver.events().stream().filter(each -> each.toString().contains("parallel ")).toList();
    assertThat(ClientDriver.texts(events, "finished"))
        .containsExactlyInAnyOrderElementsOf(payloads);
    assertThat(ClientDriver.texts(events, "tenant")).containsOnly("acme");
    int running = 0;
    for (Struct event : events) {
      running += event.containsFields("started") ? 1 : -1;
      assertThat(running).isBetween(0, 10);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldMoveAPoisonMessageToTheDeadLetters(Language language) throws Exception {
    String queue = createQueue(language, "poison");
    join(root.override(queue, Settings.newBuilder().setMaxAttempts(2).addRetryDelaysMs(0)));
    ClientDriver driver = driver(language);
    driver.consume(queue, 1);

    assertThat(driver.publish("single", queue, Map.of("fails", "no such file"), List.of("poison")))
        .isEmpty();

    Job letter = take(queue + ".dlq");
    assertThat(letter.headers().get("vez-failure")).contains("no such file");
    driver.awaitEvents(queue);
    assertThat(driver.events("started").stream().filter("poison"::equals)).hasSize(2);
    assertThat(driver.awaitOutcomes(letter.id(), "retrying error", "dead error"))
        .allMatch(error -> error.contains("no such file"));
  }

  @ParameterizedTest
  @EnumSource
  void shouldDelayAndCancelMessages(Language language) throws Exception {
    String queue = createQueue(language, "scheduled");
    ClientDriver driver = driver(language);
    Map<String, String> tomorrow = Map.of("delay_ms", "86400000", "unique_key", "tomorrow");
    Map<String, String> soon =
        Map.of("delay_ms", "500", "unique_key", "soon", "on_conflict", "replace");
    Instant before = Instant.now();
    assertThat(driver.publish("single", queue, tomorrow, List.of("tomorrow"))).isEmpty();
    assertThat(driver.publish("single", queue, soon, List.of("replaced"))).isEmpty();
    assertThat(driver.publish("batch", queue, soon, List.of("soon"))).isEmpty();

    assertThat(driver.cancel(queue, "", "tomorrow")).isEqualTo("CANCELLED");
    assertThat(depth(queue)).isEqualTo(1);
    assertThat(driver.cancel(queue, "", "tomorrow")).isEqualTo("NOT_FOUND");

    Job message = take(queue);
    assertThat(message.text()).isEqualTo("soon");
    assertThat(Instant.now()).isAfterOrEqualTo(before.plusMillis(500));
    assertThat(depth(queue)).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void shouldFinishItsJobAndLeaveTheOthersOnSigterm(Language language) throws Exception {
    String queue = createQueue(language, "stopped");
    try (ClientDriver driver = start(language)) {
      Map<String, String> headers = Map.of("takes_ms", "1000");
      assertThat(driver.publish("batch", queue, headers, List.of("first", "second"))).isEmpty();
      driver.consume(queue, 1);
      driver.await("started", "first");

      driver.terminate();

      assertThat(driver.awaitExit()).isIn(0, TERMINATED);
      assertThat(driver.events("finished")).containsExactly("first");
      assertThat(driver.events("kind")).as("the outcomes").containsExactly("succeeded");
    }
    assertThat(depth(queue)).isEqualTo(1);
    assertThat(take(queue).attempts()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void shouldStopAndReleaseItsJobAfterTheShutdownTimeout(Language language) throws Exception {
    String queue = createQueue(language, "released");
    try (ClientDriver driver = start(language, Broker.ROOT_KEY, Duration.ofMillis(200))) {
      // After the shutdown signal, not even this verdict counts.
      Map<String, String> headers = Map.of("awaits_stop", "return", "verdict", "permanent");
      assertThat(driver.publish("single", queue, headers, List.of("endless"))).isEmpty();
      driver.consume(queue, 1);
      driver.await("started", "endless");

      driver.terminate();

      assertThat(driver.awaitExit()).isIn(0, TERMINATED);
      driver.awaitStop("endless", "shutdown");
      assertThat(driver.events("kind")).as("the outcomes").containsExactly("released");
    }
    assertThat(join(root.queueStats(queue)).getInFlight()).isZero();
    assertThat(depth(queue)).isOne();
    assertThat(take(queue).attempts()).isZero();
  }

  /** Nested, so that its scenarios run in parallel. */
  @Nested
  final class Jobs extends JobScenarios {
    Jobs() {
      super(ClientScenarios.this);
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldTellThatItsKeyIsRevoked(Language language) throws Exception {
    String queue = createQueue(language, "revoked");
    CreateApiKeyResponse key =
        ApiKeys.create(root, "worker", "produce:" + queue, "consume:" + queue);
    try (ClientDriver driver = start(language, key.getKey(), SHUTDOWN)) {
      driver.consume(queue, 1);
      assertThat(driver.publish("single", queue, Map.of(), List.of("hello"))).isEmpty();
      driver.await("finished", "hello");

      ApiKeys.revoke(root, key.getKeyId());

      driver.await("ended", "UNAUTHENTICATED");
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldContinueTheTraceOfTheProducer(Language language) throws Exception {
    String queue = createQueue(language, "traced");
    ClientDriver driver = driver(language);
    driver.consume(queue, 1);

    assertThat(driver.publish("single", queue, Map.of("trace", TRACE), List.of("traced")))
        .isEmpty();

    driver.await("finished", "traced");
    assumeTrue(!driver.events("trace").isEmpty(), "requires the API of OpenTelemetry");
    assertThat(driver.events("trace")).contains(TRACE);
  }

  /**
   * Returns the driver of a language, which several tests share. Skips the test if it cannot run.
   */
  final synchronized ClientDriver driver(Language language)
      throws IOException, InterruptedException {
    ClientDriver driver = drivers.get(language);
    if (driver == null) {
      driver = brokers.closeLater(start(language));
      drivers.put(language, driver);
    }
    return driver;
  }

  /** Starts another driver, which the caller must close. */
  final ClientDriver start(Language language) throws IOException, InterruptedException {
    return start(language, Broker.ROOT_KEY, SHUTDOWN);
  }

  private ClientDriver start(Language language, String apiKey, Duration shutdown)
      throws IOException, InterruptedException {
    return new ClientDriver(
        language,
        clients(),
        Map.of(
            "VEZ_ADDR",
            addresses,
            "VEZ_API_KEY",
            apiKey,
            "VEZ_TLS_CA_CERT",
            TestCertificates.AUTHORITY.toString(),
            "DRIVER_SHUTDOWN_MS",
            Long.toString(shutdown.toMillis())));
  }

  private String createQueue(Language language, String name) {
    NewQueue queue = NewQueue.named(name + "-" + language);
    join(root.createQueue(queue));
    return queue.name();
  }

  /** Waits until all messages are settled, and the driver's events about them have arrived. */
  final void awaitEmpty(ClientDriver driver, String queue) {
    Attempts.until(queue + " to be empty", ClientDriver.LIMIT, () -> depth(queue) == 0);
    driver.awaitEvents(queue);
  }

  /** Number of messages that are pending or in flight. */
  final long depth(String queue) {
    return join(root.queueStats(queue)).getDepth();
  }

  private Job take(String queue) {
    return root.take(queue, 1).getFirst();
  }

  /** A client with all permissions. */
  final TestClient root() {
    return root;
  }
}
