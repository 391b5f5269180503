package dev.vez.app.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.app.harness.Programs;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.sqs.SqsClient;

/**
 * Runs workers that were written for Amazon SQS, with the libraries of other languages. A tenant
 * sends many jobs, and those of others must not wait behind them. Needs the programs that
 * CONTRIBUTING.md lists.
 */
@Tag("long")
@Timeout(300)
final class SqsClientsIT {

  private static final Path EXAMPLES =
      Path.of("..", "examples", "sqs").toAbsolutePath().normalize();
  private static final Path DEBIAN = Path.of("/usr/lib/python3/dist-packages");
  private static final String PYTHON = "/usr/bin/python3";
  private static final String QUEUE = "jobs";

  @TempDir private Path folder;

  private final Map<String, String> environment =
      new HashMap<>(
          Map.of(
              "AWS_REGION", "us-east-1",
              "AWS_DEFAULT_REGION", "us-east-1",
              "AWS_ACCESS_KEY_ID", "any",
              "AWS_SECRET_ACCESS_KEY", "any",
              "PYTHONDONTWRITEBYTECODE", "1"));

  /**
   * Starts a standalone broker, or a cluster with TLS and API keys whose followers the clients use.
   */
  private AutoCloseable start(boolean isCluster) throws IOException, InterruptedException {
    if (isCluster) {
      SecureCluster cluster = new SecureCluster(Files.createDirectory(folder.resolve("cluster")));
      try (SqsClient client = cluster.client(1)) {
        client.createQueue(it -> it.queueName(QUEUE));
      }
      environment.put("AWS_ENDPOINT_URL_SQS", cluster.url(2));
      environment.put("AWS_SESSION_TOKEN", SecureCluster.KEY);
      environment.put("AWS_CA_BUNDLE", cluster.authorityFile().toString());
      environment.put("NODE_EXTRA_CA_CERTS", cluster.authorityFile().toString());
      return cluster;
    }
    VezServer server =
        VezServer.start(TestConfig.with(folder.resolve("data"), "http.listen_addr=127.0.0.1:0"));
    environment.put("AWS_ENDPOINT_URL_SQS", "http://127.0.0.1:" + server.httpPort());
    try (ApiClient client = new ApiClient(server.httpPort())) {
      client.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
    }
    return server;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldServeTheJavaScriptSdk(boolean isCluster) throws Exception {
    Programs.assumeInstalled("npm");
    try (AutoCloseable _ = start(isCluster)) {
      for (String file : List.of("package.json", "producer.mjs", "worker.mjs")) {
        Files.copy(EXAMPLES.resolve(file), folder.resolve(file));
      }
      run("npm", "install", "--ignore-scripts", "--no-audit", "--no-fund");
      send("noisy", IntStream.range(0, 50).mapToObj(i -> "job" + i));
      send("quiet", Stream.of("please"));

      assertThat(firstJobs(5, "node", "worker.mjs", QUEUE)).contains("quiet: please");
    }
  }

  private void send(String tenant, Stream<String> jobs) throws IOException, InterruptedException {
    run(
        Stream.concat(Stream.of("node", "producer.mjs", QUEUE, tenant), jobs)
            .toArray(String[]::new));
  }

  /** Debian's version uses the query protocol. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldServeBoto3(boolean isCluster) throws Exception {
    assumeTrue(Files.exists(DEBIAN.resolve("boto3")), "requires python3-boto3");
    try (AutoCloseable _ = start(isCluster)) {
      String producer =
          """
          import boto3, os
          sqs = boto3.client("sqs", endpoint_url=os.environ["AWS_ENDPOINT_URL_SQS"])
          url = sqs.get_queue_url(QueueName="jobs")["QueueUrl"]
          for batch in range(5):
            sqs.send_message_batch(QueueUrl=url, Entries=[
              {"Id": str(i), "MessageBody": f"job{i}", "MessageGroupId": "noisy"} for i in range(10)])
          sqs.send_message(QueueUrl=url, MessageBody="please", MessageGroupId="quiet")
          """;
      run(PYTHON, "-c", producer);

      assertThat(firstJobs(5, PYTHON, EXAMPLES.resolve("worker.py").toString(), QUEUE))
          .contains("quiet: please");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldServeCelery(boolean isCluster) throws Exception {
    assumeTrue(
        Files.exists(DEBIAN.resolve("celery")), "requires python3-celery and python3-pycurl");
    try (AutoCloseable _ = start(isCluster)) {
      Files.copy(EXAMPLES.resolve("tasks.py"), folder.resolve("tasks.py"));
      run(
          PYTHON,
          "-c",
          "from tasks import work; work.apply_async(args=['resize'], queue='%s')".formatted(QUEUE));

      List<String> lines = new ArrayList<>();
      read(
          lines,
          line -> line.contains("celery: resize"),
          PYTHON,
          "-m",
          "celery",
          "-A",
          "tasks",
          "worker",
          "--pool",
          "solo",
          "--queues",
          QUEUE);

      assertThat(lines).anyMatch(line -> line.contains("celery: resize"));
    }
  }

  /** Returns the first jobs that a worker has processed, and stops it. */
  private List<String> firstJobs(int count, String... worker)
      throws IOException, InterruptedException {
    List<String> lines = new ArrayList<>();
    read(lines, _ -> lines.stream().filter(SqsClientsIT::isJob).count() == count, worker);
    return lines.stream().filter(SqsClientsIT::isJob).toList();
  }

  /** SDKs also print warnings. */
  private static boolean isJob(String line) {
    return line.matches("(noisy|quiet): .*");
  }

  private void read(List<String> lines, Predicate<String> isLast, String... worker)
      throws IOException, InterruptedException {
    Process process = start(worker);
    try (BufferedReader output = process.inputReader()) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        lines.add(line);
        if (isLast.test(line)) {
          return;
        }
      }
    } finally {
      process.destroyForcibly();
      process.waitFor();
    }
  }

  private void run(String... command) throws IOException, InterruptedException {
    Process process = start(command);
    String output = String.join("\n", process.inputReader().lines().toList());
    assertThat(process.waitFor()).as(output).isZero();
  }

  private Process start(String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
    builder.environment().putAll(environment);
    return builder.start();
  }
}
