package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.Struct;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.client.Cells;
import dev.vez.client.ClientOptions;
import dev.vez.client.Job;
import dev.vez.client.TlsOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.CreateApiKeyResponse;
import dev.vez.systemtests.harness.ApiKeys;
import dev.vez.systemtests.harness.BrokerProcess;
import dev.vez.systemtests.harness.BrokerSpec;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.Release;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceAccessMode;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What the client of each language must do, with TLS and an API key. Languages that are not
 * installed are skipped.
 */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ClientScenarios {

  private static final String ROOT = "a-bootstrap-key-of-more-than-32-characters";
  private static final Duration LEASE = Duration.ofSeconds(1);
  private static final Duration SHUTDOWN = Duration.ofSeconds(20);
  private static final String TRACE = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

  /** Exit code of a Java process that was ended by SIGTERM. */
  private static final int TERMINATED = 128 + 15;

  /** A test that restarts brokers or changes their leader must hold this lock. */
  static final String BROKERS = "brokers";

  private final Map<Language, List<String>> commands = new EnumMap<>(Language.class);
  private final Map<Language, ClientDriver> drivers = new EnumMap<>(Language.class);
  private Path folder;
  private String addresses;
  private Cells cells;

  /** Administrators, by the name of their cell. */
  private final Map<String, TestClient> roots = new LinkedHashMap<>();

  abstract List<Language> languages();

  /** The build whose clients are tested. */
  Release clients() {
    return Release.CURRENT;
  }

  /** Starts the brokers. Returns their ports. */
  abstract List<Integer> startBrokers();

  abstract void stopBrokers();

  /** Returns the address for the clients. By default, the brokers are one cluster. */
  String address(List<String> brokers) {
    return String.join(",", brokers);
  }

  @BeforeAll
  void start(@TempDir Path empty) throws IOException {
    folder = empty;
    CertificateAuthority authority = CertificateAuthority.create("Test CA", Duration.ofDays(1));
    Identity broker = authority.issueServer(List.of("localhost"), Duration.ofDays(1));
    write("ca.pem", PemFile.of(authority.identity().certificate()));
    write("broker.pem", PemFile.of(broker.certificate()));
    write("broker.key", PemFile.of(broker.key()));
    addresses = address(startBrokers().stream().map(port -> "https://localhost:" + port).toList());
    cells = Cells.parse(addresses);
    ClientOptions options =
        ClientOptions.DEFAULT
            .withTls(new TlsOptions(folder.resolve("ca.pem"), null, null))
            .withApiKey(ROOT);
    cells.names().forEach(cell -> roots.put(cell, TestClient.of(cells.nodes(cell), options)));
  }

  private void write(String name, String content) throws IOException {
    var _ = Files.writeString(folder.resolve(name), content);
  }

  @AfterAll
  void stop() {
    drivers.values().forEach(ClientDriver::close);
    roots.values().forEach(TestClient::close);
    stopBrokers();
  }

  /** Starts a broker that requires TLS and an API key. */
  final VezServer startBroker(String name, String... settings) {
    return VezServer.start(
        TestConfig.with(
            folder.resolve(name),
            Stream.concat(security(), Stream.of(settings)).toArray(String[]::new)));
  }

  /** Like {@link #startBroker}, in a process of its own. */
  final BrokerProcess startProcess(Release release) {
    BrokerProcess broker =
        BrokerProcess.start(
            BrokerSpec.in(folder)
                .with(release)
                .withJvmFlags("-Xmx256m")
                .withSettings(
                    security()
                        .map(each -> each.split("=", 2))
                        .collect(Collectors.toMap(each -> each[0], each -> "'" + each[1] + "'"))));
    broker.awaitPort(Duration.ofMinutes(2));
    return broker;
  }

  private Stream<String> security() {
    return Stream.of(
        "tls.cert_file=" + folder.resolve("broker.pem"),
        "tls.key_file=" + folder.resolve("broker.key"),
        "auth.bootstrap_apikey=" + ROOT);
  }

  @ParameterizedTest
  @MethodSource("languages")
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

    Conditions.await(() -> depth(queue) == 0);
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
  @MethodSource("languages")
  void shouldMoveAPoisonMessageToTheDeadLetters(Language language) throws Exception {
    String queue = createQueue(language, "poison");
    join(root(queue).setConfig("queue." + queue + ".max_attempts", "2"));
    ClientDriver driver = driver(language);
    driver.consume(queue, 1);

    assertThat(driver.publish("single", queue, Map.of("fails", "no such file"), List.of("poison")))
        .isEmpty();

    Job letter = take(queue + ".dlq");
    assertThat(letter.headers().get("vez-failure")).contains("no such file");
    assertThat(driver.events("started").stream().filter("poison"::equals)).hasSize(2);
  }

  @ParameterizedTest
  @MethodSource("languages")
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
  @MethodSource("languages")
  void shouldFinishAJobOnceThatTakesLongerThanItsLease(Language language) throws Exception {
    String queue = createQueue(language, "long");
    ClientDriver driver = driver(language);
    driver.consume(queue, 2);

    assertThat(driver.publish("single", queue, Map.of("takes_ms", "2500"), List.of("long")))
        .isEmpty();

    Conditions.await(() -> depth(queue) == 0);
    assertThat(driver.events("started").stream().filter("long"::equals)).hasSize(1);
    assertThat(depth(queue + ".dlq")).isZero();
  }

  @ParameterizedTest
  @MethodSource("languages")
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
    }
    assertThat(depth(queue)).isEqualTo(1);
    assertThat(take(queue).attempts()).isZero();
  }

  @ParameterizedTest
  @MethodSource("languages")
  void shouldStopAndReleaseItsJobAfterTheShutdownTimeout(Language language) throws Exception {
    String queue = "released-" + language;
    roots().forEach(root -> root.vez().declareQueue(queue));
    try (ClientDriver driver = start(language, ROOT, Duration.ofMillis(200))) {
      // After the shutdown signal, not even this verdict counts.
      Map<String, String> headers = Map.of("awaits_stop", "return", "verdict", "permanent");
      assertThat(driver.publish("single", queue, headers, List.of("endless"))).isEmpty();
      driver.consume(queue, 1);
      driver.await("started", "endless");

      driver.terminate();

      assertThat(driver.awaitExit()).isIn(0, TERMINATED);
      Conditions.await(() -> !driver.events("stopped").isEmpty());
      driver.awaitStop("endless", "shutdown");
    }
    assertThat(join(root(queue).queueStats(queue)).getInFlight()).isZero();
    assertThat(depth(queue)).isOne();
    assertThat(take(queue).attempts()).isZero();
  }

  /** Nested, so that its scenarios run in parallel, except with tests that disturb the brokers. */
  @Nested
  @ResourceLock(value = BROKERS, mode = ResourceAccessMode.READ)
  final class Jobs extends JobScenarios {
    Jobs() {
      super(ClientScenarios.this);
    }
  }

  @ParameterizedTest
  @MethodSource("languages")
  void shouldTellThatItsKeyIsRevoked(Language language) throws Exception {
    String queue = createQueue(language, "revoked");
    Map<String, CreateApiKeyResponse> keys = new LinkedHashMap<>();
    roots.forEach(
        (cell, root) ->
            keys.put(cell, ApiKeys.create(root, "worker", "produce:" + queue, "consume:" + queue)));
    List<String> tokens = new ArrayList<>();
    keys.forEach((cell, key) -> tokens.add((cell.isEmpty() ? "" : cell + "=") + key.getKey()));
    try (ClientDriver driver = start(language, String.join(";", tokens), SHUTDOWN)) {
      driver.consume(queue, 1);
      assertThat(driver.publish("single", queue, Map.of(), List.of("hello"))).isEmpty();
      driver.await("finished", "hello");

      ApiKeys.revoke(
          root(queue), Objects.requireNonNull(keys.get(cells.cellOf(queue, ""))).getKeyId());

      driver.await("ended", "UNAUTHENTICATED");
    }
  }

  @ParameterizedTest
  @MethodSource("languages")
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
      driver = start(language);
      drivers.put(language, driver);
    }
    return driver;
  }

  /** Starts another driver, which the caller must close. */
  final ClientDriver start(Language language) throws IOException, InterruptedException {
    return start(language, ROOT, SHUTDOWN);
  }

  private synchronized ClientDriver start(Language language, String apiKey, Duration shutdown)
      throws IOException, InterruptedException {
    language.assumeAvailable();
    if (!commands.containsKey(language)) {
      commands.put(language, language.prepare(clients(), folder));
    }
    return new ClientDriver(
        commands.get(language),
        Map.of(
            "PYTHONPATH",
            clients().sources().resolve("clients/python").toString(),
            "VEZ_ADDR",
            addresses,
            "VEZ_API_KEY",
            apiKey,
            "DRIVER_SHUTDOWN_MS",
            Long.toString(shutdown.toMillis()),
            "VEZ_TLS_CA_CERT",
            folder.resolve("ca.pem").toString()));
  }

  /** Creates a queue whose leases are short. */
  final String createQueue(Language language, String name) {
    NewQueue queue = NewQueue.named(name + "-" + language).withVisibilityTimeout(LEASE);
    return roots().stream().map(root -> join(root.createQueue(queue))).toList().getFirst();
  }

  /** Number of messages that are pending or in flight. */
  final long depth(String queue) {
    return roots().stream().mapToLong(root -> join(root.queueStats(queue)).getDepth()).sum();
  }

  private Job take(String queue) {
    return root(queue).take(queue, 1).getFirst();
  }

  final TestClient root() {
    return roots().iterator().next();
  }

  /** The administrator of the cell with the messages of a queue that have no tenant. */
  final TestClient root(String queue) {
    return Objects.requireNonNull(roots.get(cells.cellOf(queue.replace(".dlq", ""), "")));
  }

  final Collection<TestClient> roots() {
    return roots.values();
  }
}
