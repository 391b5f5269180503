package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Struct;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.CancelResult;
import dev.vez.client.Job;
import dev.vez.client.LaneLimits;
import dev.vez.client.Message;
import dev.vez.client.Settings;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.LinkProxy;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What the client of each language must do if its user makes a mistake, a handler misbehaves, or a
 * connection breaks. Languages that are not installed are skipped.
 */
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
final class ClientFailuresIT {

  private static final Duration SHORT_LEASE = Duration.ofSeconds(1);
  private static final Duration LONG_LEASE = Duration.ofMinutes(5);

  /** Longer than the broker keeps an expired lease for a worker whose connection broke. */
  private static final Duration FROZEN = Duration.ofSeconds(12);

  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Broker broker;
  private static TestClient client;

  @BeforeAll
  static void startBroker() {
    broker = brokers.shared();
    client = broker.client();
  }

  // Publishing

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldLetTheCallerReuseItsBufferAndHeaders(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    List<String> lines = IntStream.range(0, 1_000).mapToObj(i -> "line " + i).toList();
    try (ClientDriver driver = start(language, Map.of())) {
      assertThat(driver.publish("reuse", queue, Map.of(), lines)).isEmpty();
    }

    List<Job> messages = client.take(queue, lines.size());
    assertThat(messages).map(Job::text).isEqualTo(lines);
    assertThat(messages).map(each -> "line " + each.headers().get("index")).isEqualTo(lines);
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldDeliverAMessageAtOnceIfItsDelayIsNegative(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    try (ClientDriver driver = start(language, Map.of())) {
      var _ = publish(driver, queue, Map.of("delay_ms", "-3600000"));
    }

    assertThat(client.take(queue, 1)).hasSize(1);
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldTellThatAMessageIsADuplicate(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    try (ClientDriver driver = start(language, Map.of())) {
      Struct first = driver.answer("single", queue, Map.of("key", "k"), List.of("a"));
      Struct second = driver.answer("single", queue, Map.of("key", "k"), List.of("a"));

      assertThat(only(first, "statuses")).isEqualTo("created");
      assertThat(only(second, "statuses")).isEqualTo("duplicate");
      assertThat(only(second, "published")).isEqualTo(only(first, "published"));
    }
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldOpenAnotherStreamIfAQueueHasChangedItsGroup(Language language) throws Exception {
    try (RejectingBroker rejecting = new RejectingBroker("none");
        ClientDriver driver = start(language, Map.of("VEZ_ADDR", address(rejecting.port())))) {
      rejecting.misroutesNextStream.set(true);

      assertThat(driver.publish("batch", "q", Map.of(), List.of("a", "b"))).isEmpty();
      assertThat(rejecting.misroutesNextStream).isFalse();
    }
  }

  /** Otherwise, the broker would take the message for another one of the first attempt. */
  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldNameThePositionOfAMessageThatIsSentAgainAlone(Language language) throws Exception {
    try (RejectingBroker rejecting = new RejectingBroker("c");
        ClientDriver driver = start(language, Map.of("VEZ_ADDR", address(rejecting.port())))) {
      assertThat(driver.publish("batch", "q", Map.of(), List.of("a", "b", "c"))).isEmpty();

      assertThat(rejecting.attempts()).hasSize(2);
      PublishRequest first = rejecting.attempts().getFirst();
      PublishRequest again = rejecting.attempts().getLast();
      assertThat(again.getRetry().getKey()).isNotEmpty().isEqualTo(first.getRetry().getKey());
      assertThat(again.getRetry().getPositionsList()).containsExactly(first.getMessagesCount() - 1);
    }
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldSayWhyPublishingIsStalledAndContinueOnceTheDiskHasSpace(Language language)
      throws Exception {
    language.assumeAvailable();
    long diskBytes = 4L << 30;
    try (Broker full = brokers.start("storage.max_bytes=" + diskBytes);
        ClientDriver driver =
            start(language, Map.of("VEZ_ADDR", full.url(), "DRIVER_TIMEOUT_MS", "120000"))) {
      TestClient admin = full.client();
      admin.vez().declareQueue("probe");
      admin.vez().declareQueue("limited");
      Path filler = full.dataFolder().resolve("filler");
      try (RandomAccessFile sparse = new RandomAccessFile(filler.toFile(), "rw")) {
        sparse.setLength(diskBytes);
      }
      Conditions.await(
          () ->
              join(
                  admin
                      .enqueue("probe", Map.of(), ByteString.EMPTY)
                      .handle((id, _) -> id == null)));
      CompletableFuture<String> answer =
          CompletableFuture.supplyAsync(
              () -> driver.publish("single", "limited", Map.of(), List.of("late")),
              Thread::startVirtualThread);

      driver.awaitLog("publishing is stalled", "limited", "storage.disk_reserve_bytes");
      Files.delete(filler);

      assertThat(answer.join()).isEmpty();
      assertThat(join(admin.queueStats("limited")).getDepth()).isEqualTo(1);
    }
  }

  // Connections

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldIgnoreProxiesAndCertificatesOfTheEnvironmentForALocalHttpAddress(Language language)
      throws Exception {
    String queue = createQueue(LONG_LEASE);
    int nobody = LoopbackPorts.free();
    Map<String, String> environment = new HashMap<>();
    for (String name : List.of("http_proxy", "https_proxy", "HTTPS_PROXY", "grpc_proxy")) {
      environment.put(name, "http://127.0.0.1:" + nobody);
    }
    environment.put("no_proxy", "");
    environment.put("NO_PROXY", "");
    environment.put("JAVA_TOOL_OPTIONS", "-Dhttps.proxyHost=127.0.0.1 -Dhttps.proxyPort=" + nobody);
    environment.put("VEZ_TLS_CA_CERT", brokers.folder().resolve("missing.pem").toString());
    environment.put("VEZ_ADDR", "http://localhost:" + broker.port());
    try (ClientDriver driver = start(language, environment)) {
      var _ = publish(driver, queue, Map.of());
    }
  }

  /** This address is not a loopback address, but leads to this machine. */
  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldWarnIfItSendsAnApiKeyInClearText(Language language) throws Exception {
    String address = "http://0.0.0.0:" + broker.port();
    try (ClientDriver driver = start(language, Map.of("VEZ_ADDR", address, "VEZ_API_KEY", "key"))) {
      var _ = publish(driver, createQueue(LONG_LEASE), Map.of());

      driver.awaitLog("clear text");
    }
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldPublishOverANewConnectionIfTheIdleOneWasReset(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    int port = LoopbackPorts.free();
    try (LinkProxy proxy = LinkProxy.open(port, broker.port());
        ClientDriver driver =
            start(language, Map.of("VEZ_ADDR", address(port), "DRIVER_IDEMPOTENT", "false"))) {
      var _ = publish(driver, queue, Map.of());
      proxy.breakConnections();
      Elapse.of(Duration.ofSeconds(2));

      var _ = publish(driver, queue, Map.of());
    }
    assertThat(stats(queue).getDepth()).isEqualTo(2);
  }

  /** Connecting alone may take 20 seconds in gRPC. */
  @Tag("timing")
  @ParameterizedTest
  @EnumSource
  void shouldKeepItsTimeoutIfTheBrokerDoesNotAnswer(Language language) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
        ClientDriver driver =
            start(
                language,
                Map.of("VEZ_ADDR", address(silent.getLocalPort()), "DRIVER_TIMEOUT_MS", "1000"))) {
      // The first call also waits for the program to start.
      assertThat(driver.publish("single", "q", Map.of(), List.of("a"))).isNotEmpty();
      long begin = System.nanoTime();

      String reason = driver.publish("single", "q", Map.of(), List.of("b"));

      assertThat(Duration.ofNanos(System.nanoTime() - begin)).isLessThan(Duration.ofSeconds(8));
      assertThat(reason).isNotEmpty().isNotEqualTo("OUTCOME_UNKNOWN");
    }
  }

  // Workers

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldFailOnlyTheJobWhateverItsHandlerThrows(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    join(client.override(queue, dev.vez.protos.vez.v1.Settings.newBuilder().setMaxAttempts(1)));
    List<String> failures = List.of("invalid_text", "huge_text", "no_text", "fatal");
    try (ClientDriver driver = start(language, Map.of())) {
      failures.forEach(each -> publish(driver, queue, Map.of("fails_with", each)));
      var _ = publish(driver, queue, Map.of("takes_ms", "1"));

      driver.consume(queue, 1);

      awaitEmpty(queue);
      driver.awaitEvents(queue);
      assertThat(driver.events("finished")).hasSize(1);
    }
    assertThat(client.take(queue + ".dlq", failures.size()))
        .allMatch(each -> each.headers().getOrDefault("vez-attempts", "").contains("nacked"))
        .map(each -> each.headers().get("fails_with"))
        .containsExactlyInAnyOrderElementsOf(failures);
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldWaitForAQueueThatDoesNotExist(Language language) throws Exception {
    String queue = Brokers.newQueue();
    try (ClientDriver driver = start(language, Map.of())) {
      driver.consume(queue, 1);
      driver.awaitLog(queue, "does not exist");

      for (String payload : List.of("created", "created again")) {
        var _ = join(client.createQueue(NewQueue.named(queue).withVisibilityTimeout(LONG_LEASE)));
        assertThat(driver.publish("single", queue, Map.of(), List.of(payload))).isEmpty();
        driver.await("finished", payload);
        join(client.deleteQueue(queue));
      }
      assertThat(driver.events("ended")).isEmpty();
    }
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldLogAndReleaseAJobThatIgnoresTheShutdown(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    try (ClientDriver driver = start(language, Map.of("DRIVER_SHUTDOWN_MS", "200"))) {
      String id = publish(driver, queue, Map.of("blocks_ms", "600000"));
      driver.consume(queue, 1);
      driver.await("started", "job");

      driver.terminate();

      driver.awaitLog("ignores the stop signal", id);
      var _ = driver.awaitExit();
      driver.awaitOutcomes(id, "released");
    }
    assertThat(client.take(queue, 1).getFirst().attempts()).isZero();
  }

  @Tag("clients")
  @ParameterizedTest
  @EnumSource
  void shouldKeepTheJobOfAFrozenWorkerForItsVisibilityTimeout(Language language) throws Exception {
    String queue = createQueue(LONG_LEASE);
    int port = LoopbackPorts.free();
    try (LinkProxy proxy = LinkProxy.open(port, broker.port());
        ClientDriver driver = start(language, Map.of("VEZ_ADDR", address(port)))) {
      var _ = publish(driver, queue, Map.of("together", "2"));
      driver.consume(queue, 2);
      driver.await("started", "job");

      driver.signal("STOP");
      proxy.breakConnections();
      Elapse.of(FROZEN);
      assertThat(stats(queue).getInFlight()).isOne();
      driver.signal("CONT");

      assertThat(driver.publish("single", queue, Map.of(), List.of("next"))).isEmpty();
      awaitEmpty(queue);
      driver.awaitEvents(queue);
      assertThat(driver.events("started")).containsExactly("job", "next");
    }
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldStopAJobWhoseLeaseItHasLost(Language language) throws Exception {
    String queue = createQueue(SHORT_LEASE);
    try (ClientDriver driver = start(language, Map.of())) {
      String id = publish(driver, queue, Map.of("awaits_stop", "throw"));
      driver.consume(queue, 1);
      driver.await("started", "job");

      driver.signal("STOP");
      assertThat(client.take(queue, 1)).map(Job::id).containsExactly(id);
      driver.signal("CONT");

      driver.awaitLog("lost the lease", id);
      driver.awaitStop("job", "lease_lost");
      driver.awaitOutcomes(id, "lost");
    }
  }

  /** Only the stream that delivered a job is notified, so an extension must tell the worker. */
  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldStopAJobThatIsCancelledAfterItsConnectionBroke(Language language) throws Exception {
    String queue = createQueue(Duration.ofSeconds(4));
    int port = LoopbackPorts.free();
    try (LinkProxy proxy = LinkProxy.open(port, broker.port());
        ClientDriver driver = start(language, Map.of("VEZ_ADDR", address(port)))) {
      String id = publish(driver, queue, Map.of("awaits_stop", "throw", "handle", "true"));
      driver.consume(queue, 1);
      driver.await("started", "job");

      proxy.breakConnections();
      assertThat(client.vez().cancel(queue, id)).isEqualTo(CancelResult.RUNNING);

      driver.awaitStop("job", "cancelled");
    }
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldPublishWithALateAck(Language language) throws Exception {
    String queue = createQueue(SHORT_LEASE);
    String next = createQueue(LONG_LEASE);
    try (ClientDriver driver = start(language, Map.of())) {
      var _ = publish(driver, queue, Map.of("then", next, "awaits_stop", "return"));
      driver.consume(queue, 1);
      driver.await("started", "job");
      // No second attempt can publish the message.
      client.vez().declareQueue(queue, Settings.of().visibilityTimeout(SHORT_LEASE).paused(true));

      driver.signal("STOP");
      Conditions.await("the lease to expire", () -> stats(queue).getInFlight() == 0);
      driver.signal("CONT");

      awaitEmpty(queue);
      assertThat(stats(next).getDepth()).isOne();
    }
  }

  // Late deliveries

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldNotStartAJobThatWasDeliveredWhileItWasFrozen(Language language) throws Exception {
    String queue = Brokers.newQueue();
    client
        .vez()
        .declareQueue(
            queue,
            Settings.of()
                .visibilityTimeout(Duration.ofSeconds(2))
                .keepOrder(true)
                .perLane(LaneLimits.of().concurrency(1)));
    try (ClientDriver driver = start(language, Map.of())) {
      driver.consume(queue, 1);
      publishInLane(queue, "before");
      awaitEmpty(queue);
      driver.signal("STOP");

      publishInLane(queue, "created", "paid", "shipped");
      Conditions.await(() -> stats(queue).getInFlight() == 1);
      List<Job> others = client.take(queue, 3);
      assertThat(others).map(Job::text).containsExactly("created", "paid", "shipped");
      driver.signal("CONT");

      publishInLane(queue, "after");
      driver.await("finished", "after");
      assertThat(driver.events("started")).containsExactly("before", "after");
      driver.awaitLog("skipped message", others.getFirst().id());
      assertThat(driver.log()).noneMatch(line -> line.contains("may run twice"));
    }
  }

  @Tag("ci")
  @ParameterizedTest
  @EnumSource
  void shouldContinueWhateverTheDurationOfALease(Language language) throws Exception {
    List<Delivery> jobs =
        LongStream.of(0, 1, Long.MAX_VALUE, Long.MIN_VALUE, -1)
            .mapToObj(
                millis ->
                    FuzzedBroker.delivery("lease of " + millis, Map.of()).toBuilder()
                        .setLeaseMs(millis)
                        .setVisibilityTimeoutMs(millis)
                        .setClientDeadlineMs(millis)
                        .build())
            .toList();
    try (FuzzedBroker fake = new FuzzedBroker();
        ClientDriver driver = start(language, Map.of("VEZ_ADDR", fake.address()))) {
      FuzzedBroker.Queue queue = fake.queue("q", Fault.NONE, jobs::stream);

      driver.consume("q", jobs.size());

      Conditions.await("an ack for each job", () -> queue.acks.size() == jobs.size());
      assertThat(queue.extensions).hasSize(jobs.size());
      assertThat(queue.extensions.values())
          .allMatch(millis -> millis >= 1_000 && millis <= 43_200_000);
      assertThat(queue.traffic().requests()).isLessThan(10 * jobs.size());
    }
  }

  private static void publishInLane(String queue, String... payloads) {
    var _ =
        client
            .vez()
            .publishAll(
                Stream.of(payloads).map(each -> Message.of(queue, each).lane("order")).toList());
  }

  private static ClientDriver start(Language language, Map<String, String> settings)
      throws IOException, InterruptedException {
    Map<String, String> environment = new HashMap<>(settings);
    environment.putIfAbsent("VEZ_ADDR", broker.url());
    return new ClientDriver(language, environment);
  }

  private static String address(int port) {
    return "http://127.0.0.1:" + port;
  }

  private static String createQueue(Duration lease) {
    return join(
        client.createQueue(NewQueue.named(Brokers.newQueue()).withVisibilityTimeout(lease)));
  }

  /** Publishes a message with the payload {@code job}, and returns its ID. */
  private static String publish(ClientDriver driver, String queue, Map<String, String> headers) {
    return only(driver.answer("single", queue, headers, List.of("job")), "published");
  }

  private static String only(Struct answer, String list) {
    return ClientDriver.list(answer, list).getFirst();
  }

  private static void awaitEmpty(String queue) {
    Attempts.until(queue + " to be empty", ClientDriver.LIMIT, () -> stats(queue).getDepth() == 0);
  }

  private static GetStatsResponse stats(String queue) {
    return join(client.queueStats(queue));
  }
}
