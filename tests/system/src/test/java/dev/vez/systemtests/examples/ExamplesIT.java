package dev.vez.systemtests.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.demo.LoopbackPorts;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.vez.v1.ListSharedLimitsRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.systemtests.examples.WebStub.Request;
import dev.vez.systemtests.harness.Attempts;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.LinkProxy;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestClient;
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
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the programs in {@code examples} against a broker with TLS and API keys, and against a stub
 * for the web servers that they call. Needs the programs that {@code .ci/run install} installs.
 */
@Timeout(300)
final class ExamplesIT {

  private static final Path EXAMPLES = Path.of("../..", "examples").toAbsolutePath().normalize();
  private static final Path CLIENTS = EXAMPLES.resolveSibling("clients");
  private static final String PYTHON = "python3";
  private static final String PROTOS =
      Path.of("../..", "protos", "src", "main", "protobuf").toAbsolutePath().normalize().toString();

  /** More than the 4 MiB that gRPC accepts in other languages by default. */
  private static final String LARGE = "large" + " ".repeat(5_000_000);

  /** How long a program may take to start and connect. */
  private static final Duration START = Duration.ofMinutes(1);

  @RegisterExtension final Brokers brokers = new Brokers();

  @TempDir private Path folder;
  private Broker broker;
  private TestClient client;
  private WebStub web;

  @BeforeEach
  void start() throws IOException {
    broker = brokers.create().withTls().withApiKey().start("server.max_message_bytes=" + (8 << 20));
    client = broker.client();
    web = brokers.closeLater(new WebStub());
  }

  @Test
  @Tag("ci")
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
  @Tag("ci")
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
  @Tag("ci")
  void shouldPublishAndWorkWithPlainGrpc() throws IOException, InterruptedException {
    installGrpcExample();
    // Each job lasts until the test sends a line, so that the worker cannot run ahead of it.
    String worker = Files.readString(folder.resolve("worker.mjs"));
    String work = "sleep(500, null, { signal })";
    assertThat(worker).contains(work);
    Path paced =
        write(
            "paced.mjs",
            worker.replace(work, "new Promise((go) => process.stdin.once('data', go))"));
    check(List.of("node", "producer.mjs"), List.of("node", paced.toString()));
    checkForwarding(List.of("node", "forward.mjs"));
  }

  /** A worker that waits for messages must notice that its connection is dead, and open another. */
  @Test
  @Tag("clients")
  void shouldReplaceADeadConnectionWithPlainGrpc() throws IOException, InterruptedException {
    installGrpcExample();
    client.createQueue(NewQueue.named("idle")).toCompletableFuture().join();
    int port = LoopbackPorts.free();
    try (LinkProxy firewall = LinkProxy.open(port, broker.port())) {
      start(List.of("node", "worker.mjs", "idle"), "https://localhost:" + port);
      Attempts.until(
          "the worker to connect",
          START,
          () -> client.queueStats("idle").toCompletableFuture().join().getActiveConsumers() == 1);

      firewall.forgetConnections();

      Conditions.await(
          "the worker to connect again", Duration.ofSeconds(90), firewall::isConnected);
    }
  }

  private void installGrpcExample() throws IOException, InterruptedException {
    Programs.assumeInstalled("npm");
    copy(EXAMPLES.resolve("grpc"), folder);
    run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
  }

  /** Starts a worker, and waits until it has declared its queue. */
  private Process startWorker(String queue, String... command) throws IOException {
    Process worker = start(List.of(command), broker.url());
    Attempts.until(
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

    Process working = start(with(worker, "orders"), broker.url());
    try (BufferedReader output = working.inputReader()) {
      List<String> lines = new ArrayList<>();
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.add(line.strip());
        if (line.equals("started one")) {
          // Acks the message before its worker does.
          String id = sent.replaceFirst("(?s).*published one (\\S+).*", "$1");
          client.ack("orders", id).toCompletableFuture().join();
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
    }
    GetStatsResponse stats = client.queueStats("orders").toCompletableFuture().join();
    assertThat(stats.getDepth()).isEqualTo(1);
    assertThat(stats.getInFlight()).isZero();
  }

  /** Moves the message that the worker has left to another broker. */
  private void checkForwarding(List<String> program) throws IOException {
    Broker other = brokers.start();
    other.client().createQueue(NewQueue.named("orders")).toCompletableFuture().join();

    start(with(program, broker.url(), "orders"), other.url());

    Attempts.until("the message to be forwarded", START, () -> depth(client) == 0);
    assertThat(depth(other.client())).isEqualTo(1);
  }

  private static long depth(TestClient client) {
    return client.queueStats("orders").toCompletableFuture().join().getDepth();
  }

  private String run(String... command) throws IOException, InterruptedException {
    Process process = start(List.of(command), broker.url());
    String output = String.join("\n", process.inputReader().lines().toList());
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  /** Starts a program, which is killed after the test. */
  private Process start(List<String> command, String address) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    Map<String, String> environment = builder.environment();
    environment.putAll(broker.clientVariables());
    environment.put("VEZ_ADDR", address);
    environment.put("VEZ_PROTOS", PROTOS);
    environment.put("PYTHONPATH", CLIENTS.resolve("python").toString());
    environment.put("PYTHONDONTWRITEBYTECODE", "1");
    environment.put("LLM_URL", web.url());
    environment.put("LLM_MODEL", "stub");
    Process process = builder.start();
    brokers.<AutoCloseable>closeLater(process::destroyForcibly);
    return process;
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
