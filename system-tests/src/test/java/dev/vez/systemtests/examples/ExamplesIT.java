package dev.vez.systemtests.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.CertificateAuthority;
import dev.vez.app.tls.Identity;
import dev.vez.app.tls.PemFile;
import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ClientOptions;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.TlsOptions;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.AckRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.vez.v1.ListSharedLimitsRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.examples.WebStub.Request;
import dev.vez.systemtests.harness.LinkProxy;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestClient;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the programs in {@code examples} against a broker with TLS and API keys, and against a stub
 * for the web servers that they call. Needs the programs that {@code .ci/run install} installs.
 */
@Tag("long")
@Timeout(300)
final class ExamplesIT {

  private static final Path EXAMPLES = Path.of("..", "examples").toAbsolutePath().normalize();
  private static final Path CLIENTS = EXAMPLES.resolveSibling("clients");
  private static final String PYTHON = "python3";
  private static final String PROTOS =
      Path.of("..", "protos", "src", "main", "protobuf").toAbsolutePath().normalize().toString();
  private static final String API_KEY = "a-bootstrap-key-of-more-than-32-characters";

  /** More than the 4 MiB that gRPC accepts in other languages by default. */
  private static final String LARGE = "large" + " ".repeat(5_000_000);

  /** How long a program may take to start and connect. */
  private static final Duration START = Duration.ofMinutes(1);

  private final List<Process> workers = new ArrayList<>();

  @TempDir private Path folder;

  @SuppressWarnings("NullAway.Init") // before each test
  private VezServer server;

  @SuppressWarnings("NullAway.Init")
  private TestClient client;

  @SuppressWarnings("NullAway.Init")
  private WebStub web;

  @BeforeEach
  void start() throws IOException {
    CertificateAuthority authority = CertificateAuthority.create("Example CA", Duration.ofDays(1));
    Identity broker = authority.issueServer(List.of("localhost"), Duration.ofDays(1));
    Path authorities = write("ca.pem", PemFile.of(authority.identity().certificate()));
    server =
        VezServer.start(
            TestConfig.with(
                folder.resolve("data"),
                "tls.cert_file=" + write("broker.pem", PemFile.of(broker.certificate())),
                "tls.key_file=" + write("broker.key", PemFile.of(broker.key())),
                "server.max_message_bytes=" + 8 * 1024 * 1024,
                "auth.bootstrap_apikey_file=" + write("api.key", API_KEY)));
    client =
        TestClient.of(
            new BrokerAddress("localhost", server.port()).secured(),
            ClientOptions.DEFAULT
                .withTls(new TlsOptions(authorities, null, null))
                .withApiKey(API_KEY));
    web = new WebStub();
  }

  @AfterEach
  void stop() {
    workers.forEach(Process::destroyForcibly);
    web.close();
    client.close();
    server.close();
  }

  @Test
  void shouldDeliverWebhooksWhileTheServerOfOneTenantHangs() throws Exception {
    Programs.assumeInstalled("go");
    copy(EXAMPLES.resolve("webhooks"), folder.resolve("examples/webhooks"));
    copy(CLIENTS.resolve("go"), folder.resolve("clients/go"));
    run("go", "-C", "examples/webhooks", "mod", "tidy");
    run("go", "-C", "examples/webhooks", "build", "-trimpath", "-o", folder + "/webhooks");
    Process worker = startWorker("webhooks", folder + "/webhooks");

    for (int i = 0; i < 5; i++) {
      publishWebhook("hanging", "endpoint-" + i);
    }
    List<Request> hanging = List.of(web.next(), web.next(), web.next(), web.next());

    // The next request is not the fifth webhook of the hanging tenant.
    publishWebhook("busy", "orders");
    Request first = web.next();
    assertThat(first.path()).isEqualTo("/busy/orders");
    Request second = rejectForTwoSeconds(first);
    assertThat(second.body()).isEqualTo("{\"order\":7}");
    assertThat(second.header("Webhook-Id")).isNotNull().isEqualTo(first.header("Webhook-Id"));
    second.answer(200, "");

    // An endpoint that is paused for ten minutes delays no other endpoint of its tenant.
    publishWebhook("limited", "paused");
    Request refused = web.next();
    refused.exchange().getResponseHeaders().set("Retry-After", "600");
    refused.answer(429, "");
    Conditions.await(
        () ->
            client.queueStats("webhooks").toCompletableFuture().join().getInFlight()
                == hanging.size());
    publishWebhook("limited", "paused");
    publishWebhook("limited", "other");
    Request other = web.next();
    assertThat(other.path()).isEqualTo("/limited/other");
    assertThat(client.vez().cancelAll("webhooks", "limited")).isEqualTo(2);
    other.answer(200, "");

    publishWebhook("broken", "orders");
    web.next().answer(400, "");
    Job dead = client.take("webhooks.dlq", 1).getFirst();
    assertThat(dead.tenant()).isEqualTo("broken");
    assertThat(dead.headers().get("vez-failure")).contains("HTTP 400");

    for (Request request : hanging) {
      request.answer(200, "");
    }
    web.next().answer(200, "");
    assertStopsWithNothingLeft(worker, "webhooks");
  }

  @Test
  void shouldChargeTheEstimatedTokensAndThenTheUsedOnes() throws Exception {
    Programs.assumePythonModules("grpc", "aiohttp");
    Process worker = startWorker("summaries", PYTHON, EXAMPLES + "/llm/worker.py");
    // The estimate is a minute of the budget, so only a report of the worker can end the debt soon.
    run(PYTHON, EXAMPLES + "/llm/publish.py", "acme", write("text", "word".repeat(200_000)) + "");

    Request request = rejectForTwoSeconds(web.next());
    assertThat(request.body()).contains("wordword");
    assertThat(tokens()).isLessThan(-100_000);
    request.answer(
        200,
        """
        {"choices": [{"message": {"content": "Words."}}], "usage": {"total_tokens": 10}}
        """);

    Conditions.await("the refund", Duration.ofSeconds(20), () -> tokens() > 0);
    assertThat(assertStopsWithNothingLeft(worker, "summaries")).contains("acme Words.");
  }

  /**
   * The worker must accept large messages, and continue if its message is already settled. If it is
   * stopped, it must finish its job and leave all other messages to the next worker at once.
   */
  @Test
  void shouldPublishAndWorkWithPlainGrpc() throws IOException, InterruptedException {
    Programs.assumeInstalled("npm");
    copy(EXAMPLES.resolve("grpc"), folder);
    run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
    // Each job lasts until the test sends a line, so that the worker cannot run ahead of it.
    String worker = Files.readString(folder.resolve("worker.mjs"));
    String work = "sleep(500, null, { signal })";
    assertThat(worker).contains(work);
    Path paced =
        write(
            "paced.mjs",
            worker.replace(work, "new Promise((go) => process.stdin.once('data', go))"));
    check(List.of("node", "producer.mjs"), List.of("node", paced.toString()));
    checkPings(List.of("node", "worker.mjs"));
    checkForwarding(List.of("node", "forward.mjs"));
  }

  /** Starts a worker, and waits until it has declared its queue. */
  private Process startWorker(String queue, String... command) throws IOException {
    Process worker = start(List.of(command), "https://localhost:" + server.port());
    workers.add(worker);
    Conditions.await(
        "the queue " + queue,
        START,
        () ->
            client.listQueues().toCompletableFuture().join().getQueuesList().stream()
                .anyMatch(each -> each.getName().equals(queue)));
    return worker;
  }

  private void publishWebhook(String tenant, String endpoint) {
    String payload =
        "{\"url\":\"%s/%s/%s\",\"event\":{\"order\":7}}".formatted(web.url(), tenant, endpoint);
    client.vez().publish(Message.of("webhooks", payload).tenant(tenant).lane(endpoint));
  }

  /** Answers with 429, and returns the retry. Without a verdict, that would follow at once. */
  private Request rejectForTwoSeconds(Request request) throws IOException, InterruptedException {
    long start = System.nanoTime();
    request.exchange().getResponseHeaders().set("Retry-After", "2");
    request.answer(429, "");
    Request retry = web.next();
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1_900));
    assertThat(retry.path()).isEqualTo(request.path());
    return retry;
  }

  private double tokens() {
    return client
        .call(
            VezAdminGrpc.getListSharedLimitsMethod(), ListSharedLimitsRequest.getDefaultInstance())
        .toCompletableFuture()
        .join()
        .getLimitsList()
        .stream()
        .filter(limit -> limit.getName().equals("llm:tokens"))
        .findAny()
        .orElseThrow()
        .getTokens();
  }

  /** Sends SIGTERM, and returns the output. */
  private String assertStopsWithNothingLeft(Process worker, String queue)
      throws InterruptedException {
    worker.toHandle().destroy();
    String output = String.join("\n", worker.inputReader().lines().toList());
    assertThat(worker.waitFor()).as(output).isZero();
    GetStatsResponse stats = client.queueStats(queue).toCompletableFuture().join();
    assertThat(stats.getDepth() + stats.getInFlight()).as(output).isZero();
    return output;
  }

  private void check(List<String> producer, List<String> worker)
      throws IOException, InterruptedException {
    client.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
    client.vez().publish(Message.of("orders", LARGE).tenant("acme"));
    String sent =
        run(with(producer, "orders", "acme", "one", "two", "three").toArray(String[]::new));
    assertThat(sent).containsSubsequence("published one ", "published two ", "published three ");

    Process working = start(with(worker, "orders"), "https://localhost:" + server.port());
    try (BufferedReader output = working.inputReader()) {
      List<String> lines = new ArrayList<>();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.add(line.strip());
        if (line.equals("started one")) {
          ack(sent.replaceFirst("(?s).*published one (\\S+).*", "$1"));
        } else if (line.equals("started two")) {
          working.toHandle().destroy();
        }
        if (line.startsWith("started ")) {
          working.outputWriter().append('\n').flush();
        } else if (line.equals("finished two")) {
          working.outputWriter().close(); // An open input would keep Node.js running.
        }
      }
      assertThat(working.waitFor(1, TimeUnit.MINUTES)).isTrue();
      assertThat(working.exitValue()).as("%s", lines).isZero();
      assertThat(lines)
          .containsExactly(
              "started large",
              "finished large",
              "started one",
              "finished one",
              "started two",
              "finished two");
    } finally {
      working.destroyForcibly();
    }
    GetStatsResponse stats = client.queueStats("orders").toCompletableFuture().join();
    assertThat(stats.getDepth()).isEqualTo(1);
    assertThat(stats.getInFlight()).isZero();
  }

  /** A worker that waits for messages must notice that its connection is dead, and open another. */
  private void checkPings(List<String> worker) throws IOException {
    client.createQueue(NewQueue.named("idle")).toCompletableFuture().join();
    int port = LoopbackPorts.free();
    try (LinkProxy firewall = LinkProxy.open(port, server.port())) {
      Process waiting = start(with(worker, "idle"), "https://localhost:" + port);
      try {
        Conditions.await(
            () -> client.queueStats("idle").toCompletableFuture().join().getActiveConsumers() == 1);
        firewall.forgetConnections();
        Conditions.await(
            "the worker to connect again", Duration.ofSeconds(90), firewall::isConnected);
      } finally {
        waiting.destroyForcibly();
      }
    }
  }

  /** Moves the message that the worker has left to another broker. */
  private void checkForwarding(List<String> program) throws IOException {
    try (VezServer other = VezServer.start(TestConfig.with(folder.resolve("other")));
        TestClient target = TestClient.of(new BrokerAddress("localhost", other.port()))) {
      target.createQueue(NewQueue.named("orders")).toCompletableFuture().join();
      Process forwarding =
          start(
              with(program, "https://localhost:" + server.port(), "orders"),
              "http://localhost:" + other.port());
      try {
        Conditions.await(() -> depth(client) == 0);
      } finally {
        forwarding.destroyForcibly();
      }
      assertThat(depth(target)).isEqualTo(1);
    }
  }

  private static long depth(TestClient broker) {
    return broker.queueStats("orders").toCompletableFuture().join().getDepth();
  }

  /** Acks a message before its worker does. */
  private void ack(String messageId) throws IOException {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + API_KEY);
    ManagedChannel channel =
        Grpc.newChannelBuilderForAddress(
                "localhost",
                server.port(),
                TlsChannelCredentials.newBuilder()
                    .trustManager(folder.resolve("ca.pem").toFile())
                    .build())
            .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
            .build();
    try {
      FilaServiceGrpc.newBlockingStub(channel)
          .ack(AckRequest.newBuilder().setQueue("orders").setMessageId(messageId).build());
    } catch (StatusRuntimeException e) {
      // On a slow machine, the worker may be first.
      assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
    } finally {
      channel.shutdownNow();
    }
  }

  private String run(String... command) throws IOException, InterruptedException {
    Process process = start(List.of(command), "https://localhost:" + server.port());
    String output = String.join("\n", process.inputReader().lines().toList());
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private Process start(List<String> command, String broker) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder
        .environment()
        .putAll(
            Map.of(
                "VEZ_ADDR",
                broker,
                "VEZ_TLS_CA_CERT",
                folder.resolve("ca.pem").toString(),
                "VEZ_API_KEY",
                API_KEY,
                "VEZ_PROTOS",
                PROTOS,
                "PYTHONPATH",
                CLIENTS.resolve("python").toString(),
                "PYTHONDONTWRITEBYTECODE",
                "1"));
    builder.environment().putAll(Map.of("LLM_URL", web.url(), "LLM_MODEL", "stub"));
    return builder.start();
  }

  private Path write(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content);
  }

  private static void copy(Path source, Path target) throws IOException {
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Path copy = target.resolve(source.relativize(file));
        Files.createDirectories(copy.getParent());
        Files.copy(file, copy);
      }
    }
  }

  private static List<String> with(List<String> command, String... arguments) {
    return Stream.concat(command.stream(), Stream.of(arguments)).toList();
  }
}
