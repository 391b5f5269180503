package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Cluster;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.Programs;
import dev.vez.systemtests.harness.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import software.amazon.awssdk.services.sqs.SqsClient;

/**
 * Runs the programs in {@code examples/sqs}, which use unmodified libraries for Amazon SQS. {@code
 * .ci/run install} installs what they need.
 */
@Timeout(300)
final class SqsClientsIT {

  private static final Path EXAMPLES =
      Path.of("../..", "examples", "sqs").toAbsolutePath().normalize();
  private static final Path SPRING = EXAMPLES.resolve("spring/target/worker.jar");

  /** Debian's older AWS libraries use the query protocol. */
  private static final String DEBIAN_PYTHON = "/usr/bin/python3";

  /** A proxy that does not exist, so that Python and OpenTofu cannot fall back to Amazon. */
  private static final String NO_NETWORK = "http://127.0.0.1:1";

  @RegisterExtension final Brokers brokers = new Brokers();

  private final Map<String, String> environment = new HashMap<>();

  @SuppressWarnings("NullAway.Init") // by start
  private SqsClient admin;

  /** A consume-only key for a standalone broker; the bootstrap key in a cluster. */
  private String workerKey = ROOT_KEY;

  /** Starts a standalone broker, or a cluster with TLS whose follower the clients use. */
  private void start(boolean isCluster) throws IOException, InterruptedException {
    if (isCluster) {
      Cluster cluster =
          brokers.cluster(3).each(node -> node.withHttp().withTls().withApiKey()).start();
      admin = brokers.closeLater(Sqs.client(cluster.node(1), ROOT_KEY));
      environment.put("VEZ_URL", cluster.node(2).httpUrl());
      environment.put("AWS_CA_BUNDLE", TestCertificates.AUTHORITY.toString());
      environment.put("NODE_EXTRA_CA_CERTS", TestCertificates.AUTHORITY.toString());
    } else {
      Broker broker = brokers.create().withHttp().withApiKey().start();
      admin = brokers.closeLater(Sqs.client(broker, ROOT_KEY));
      environment.put("VEZ_URL", broker.httpUrl());
      try (ApiClient api = ApiClient.withKey(broker, ROOT_KEY)) {
        workerKey = api.createApiKey("consume", "*");
      }
    }
  }

  @Test
  @Tag("ci")
  void shouldServeTheJavaScriptSdk() throws Exception {
    serveTheJavaScriptSdk(/* isCluster= */ false);
  }

  @Test
  @Tag("clients")
  void shouldServeTheJavaScriptSdkInACluster() throws Exception {
    serveTheJavaScriptSdk(/* isCluster= */ true);
  }

  private void serveTheJavaScriptSdk(boolean isCluster) throws Exception {
    assumeNodeModules();
    start(isCluster);
    admin.createQueue(it -> it.queueName("jobs"));
    run(
        Stream.concat(
                Stream.of("node", example("producer.mjs"), "jobs", "noisy"),
                IntStream.range(0, 50).mapToObj(i -> "job" + i))
            .toArray(String[]::new));
    run("node", example("producer.mjs"), "jobs", "quiet", "please");

    assertQuietTenantGoesFirst("node", example("worker.mjs"), "jobs");
  }

  @Test
  @Tag("clients")
  void shouldCountEveryMessageOfTheFailedBatchesOfSqsConsumer() throws Exception {
    assumeNodeModules();
    assertFailedJobsRunTwice("node", example("worker.mjs"), "jobs");
  }

  private static void assumeNodeModules() {
    assumeTrue(
        Files.exists(EXAMPLES.resolve("node_modules")), "requires npm install in examples/sqs");
  }

  @Test
  @Tag("clients")
  void shouldCountEveryExceptionOfASpringListener() throws Exception {
    assumeTrue(Files.exists(SPRING), "requires mvn package in examples/sqs/spring");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    assertFailedJobsRunTwice(java, "-XX:TieredStopAtLevel=1", "-jar", SPRING.toString());
  }

  @Test
  @Tag("ci")
  void shouldServeBoto3() throws Exception {
    serveBoto3(/* isCluster= */ false);
  }

  @Test
  @Tag("clients")
  void shouldServeBoto3InACluster() throws Exception {
    serveBoto3(/* isCluster= */ true);
  }

  private void serveBoto3(boolean isCluster) throws Exception {
    String python = python("boto3", /* isRecent= */ isCluster);
    start(isCluster);
    run(
        python,
        "-c",
        """
        from worker import sqs
        dead = sqs.create_queue(QueueName="failed")["QueueUrl"]
        arn = sqs.get_queue_attributes(QueueUrl=dead, AttributeNames=["QueueArn"])["Attributes"]["QueueArn"]
        policy = {"RedrivePolicy": '{"deadLetterTargetArn":"%s","maxReceiveCount":3}' % arn}
        url = sqs.create_queue(QueueName="jobs", Attributes=policy, tags={"a": "1", "b": ""})["QueueUrl"]
        assert sqs.get_queue_attributes(QueueUrl=url, AttributeNames=["RedrivePolicy"])["Attributes"] == policy
        sqs.tag_queue(QueueUrl=url, Tags={"c": "3"})
        sqs.untag_queue(QueueUrl=url, TagKeys=["a"])
        assert sqs.list_queue_tags(QueueUrl=url)["Tags"] == {"b": "", "c": "3"}
        assert sqs.list_dead_letter_source_queues(QueueUrl=dead)["queueUrls"] == [url]
        token = sqs.list_queues(MaxResults=1)["NextToken"]
        assert sqs.list_queues(MaxResults=1, NextToken=token)["QueueUrls"] == [url]
        for batch in range(5):
          sqs.send_message_batch(QueueUrl=url, Entries=[
            {"Id": str(i), "MessageBody": f"job{i}", "MessageGroupId": "noisy"} for i in range(10)])
        sqs.send_message(QueueUrl=url, MessageBody="please", MessageGroupId="quiet")
        """);

    assertQuietTenantGoesFirst(python, example("worker.py"), "jobs");
  }

  @Test
  @Tag("ci")
  void shouldServeTheTenantsOfCelery() throws Exception {
    serveTheTenantsOfCelery(/* isCluster= */ false);
  }

  @Test
  @Tag("clients")
  void shouldServeTheTenantsOfCeleryInACluster() throws Exception {
    serveTheTenantsOfCelery(/* isCluster= */ true);
  }

  /** Celery creates the queue itself. */
  private void serveTheTenantsOfCelery(boolean isCluster) throws Exception {
    String python = python("celery", /* isRecent= */ !isCluster);
    start(isCluster);
    run(
        python,
        "-c",
        """
        from tasks import send
        for i in range(50):
          send("noisy", f"job{i}")
        send("quiet", "please")
        """);

    assertQuietTenantGoesFirst(python, "-m", "celery", "-A", "tasks", "worker", "--pool", "solo");
  }

  private static String python(String library, boolean isRecent) {
    if (isRecent) {
      Programs.assumePythonModules(library);
      return "python3";
    }
    assumeTrue(
        Files.exists(Path.of("/usr/lib/python3/dist-packages", library)),
        "requires python3-" + library);
    return DEBIAN_PYTHON;
  }

  /** The provider waits until it has read back the attributes of each queue for 25 seconds. */
  @Test
  @Tag("clients")
  void shouldLetOpenTofuCreateQueuesAndFindNoChanges() throws Exception {
    Programs.assumeInstalled("tofu");
    Path plugins = Programs.find("tofu").orElseThrow().resolveSibling("../plugins").normalize();
    assumeTrue(Files.exists(plugins), "requires terraform-provider-aws from conda-forge");
    start(/* isCluster= */ false);
    Files.copy(EXAMPLES.resolve("opentofu/main.tf"), brokers.folder().resolve("main.tf"));
    environment.put("TF_VAR_vez_url", environment.get("VEZ_URL"));
    environment.put("TF_VAR_vez_api_key", ROOT_KEY);

    run("tofu", "init", "-no-color", "-plugin-dir=" + plugins);
    run("tofu", "apply", "-no-color", "-auto-approve");
    run("tofu", "plan", "-no-color", "-detailed-exitcode");

    assertThat(admin.listQueues().queueUrls())
        .map(url -> url.replaceFirst(".*/", ""))
        .containsExactly("jobs", "jobs-dlq", "orders.fifo");
  }

  @Test
  void shouldShowOnlyTestedRecipesInTheGuide() throws IOException {
    StringBuilder tested = new StringBuilder();
    for (String file :
        List.of(
            "client.mjs",
            "worker.mjs",
            "worker.py",
            "tasks.py",
            "opentofu/main.tf",
            "spring/src/main/resources/application.properties",
            "spring/src/main/java/example/Worker.java")) {
      tested.append(unindented(Files.readString(EXAMPLES.resolve(file))));
    }

    assertThat(
            Pattern.compile("(?s)```(?:js|python|java|properties|hcl)\n(.*?)```")
                .matcher(Files.readString(Path.of("../..", "docs", "guides", "sqs.md")))
                .results())
        .hasSizeGreaterThanOrEqualTo(5)
        .allSatisfy(recipe -> assertThat(tested).contains(unindented(recipe.group(1))));
  }

  private static String unindented(String code) {
    return code.lines().map(String::strip).collect(Collectors.joining("\n"));
  }

  private void assertQuietTenantGoesFirst(String... worker) throws IOException {
    List<String> jobs = work(() -> jobs().size() >= 5, worker);

    assertThat(jobs.subList(0, 5)).contains("quiet: please");
  }

  private void assertFailedJobsRunTwice(String... worker) throws Exception {
    start(/* isCluster= */ false);
    String dead = admin.createQueue(it -> it.queueName("jobs-dlq")).queueUrl();
    Map<String, String> attributes =
        Map.of(
            "VisibilityTimeout",
            "3",
            "RedrivePolicy",
            "{\"deadLetterTargetArn\": \"arn:aws:sqs:eu-west-1:1:jobs-dlq\", \"maxReceiveCount\": 2}");
    String url =
        admin.createQueue(it -> it.queueName("jobs").attributesWithStrings(attributes)).queueUrl();
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      String job = "fail" + i;
      admin.sendMessage(it -> it.queueUrl(url).messageBody(job).messageGroupId("noisy"));
      expected.addAll(List.of("noisy: " + job, "noisy: " + job));
    }

    List<String> jobs = work(() -> jobs().size() >= 20 && visible(dead) == 10, worker);

    assertThat(jobs).containsExactlyInAnyOrderElementsOf(expected);
  }

  private int visible(String url) {
    String name = "ApproximateNumberOfMessages";
    return Integer.parseInt(
        admin
            .getQueueAttributes(it -> it.queueUrl(url).attributeNamesWithStrings(name))
            .attributesAsStrings()
            .getOrDefault(name, ""));
  }

  /** Runs a worker until a condition holds, and returns the jobs that it has started. */
  private List<String> work(BooleanSupplier isDone, String... worker) throws IOException {
    Process process = launch(workerKey, worker);
    try {
      Conditions.await("the worker", () -> !process.isAlive() || isDone.getAsBoolean());
    } catch (AssertionError late) {
      throw new AssertionError(output(), late);
    }
    assertThat(process.isAlive()).as(this::output).isTrue();
    return jobs();
  }

  /** Libraries also print warnings, and Celery adds a prefix. */
  private List<String> jobs() {
    return Pattern.compile("(?m)((?:noisy|quiet): \\w+)\n")
        .matcher(output())
        .results()
        .map(each -> each.group(1))
        .toList();
  }

  private String output() {
    return Folders.read(brokers.folder().resolve("output"));
  }

  private static String example(String file) {
    return EXAMPLES.resolve(file).toString();
  }

  private void run(String... command) throws IOException, InterruptedException {
    assertThat(launch(ROOT_KEY, command).waitFor()).as(this::output).isZero();
  }

  /** The program gets no AWS settings of the user. */
  private Process launch(String apiKey, String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(brokers.folder().toFile())
            .redirectErrorStream(true)
            .redirectOutput(brokers.folder().resolve("output").toFile());
    Map<String, String> variables = builder.environment();
    variables.keySet().retainAll(List.of("PATH"));
    variables.putAll(environment);
    variables.putAll(
        Map.of(
            "VEZ_API_KEY",
            apiKey,
            "HOME",
            brokers.folder().toString(),
            "http_proxy",
            NO_NETWORK,
            "https_proxy",
            NO_NETWORK,
            "no_proxy",
            "127.0.0.1,localhost",
            "AWS_EC2_METADATA_DISABLED",
            "true",
            "PYTHONPATH",
            EXAMPLES.toString(),
            "PYTHONDONTWRITEBYTECODE",
            "1"));
    Process process = builder.start();
    brokers.closeLater(
        () -> {
          process.descendants().forEach(ProcessHandle::destroyForcibly);
          process.destroyForcibly().waitFor();
        });
    return process;
  }
}
