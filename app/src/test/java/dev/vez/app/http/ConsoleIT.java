package dev.vez.app.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.vez.app.demo.LoopbackPorts;
import dev.vez.app.harness.Elapse;
import dev.vez.app.harness.NewQueue;
import dev.vez.app.harness.TestClient;
import dev.vez.app.server.TestConfig;
import dev.vez.app.server.VezServer;
import dev.vez.app.tls.GeneratedSecret;
import dev.vez.client.BrokerAddress;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/** The web console in a browser, with real brokers. */
@Timeout(600)
@Tag("long")
final class ConsoleIT {

  private static final String KEY = "a-bootstrap-key-of-more-than-32-characters";

  private static final String SCRIPT =
      """
      function on_enqueue(msg)
        return {
          fairness_key = msg.headers.tenant,
          throttle_keys = msg.headers.model and { msg.headers.model },
        }
      end
      """;

  /** A name that would be executed if the console used it as HTML. */
  private static final String ATTACK = "<img src=x onerror=document.title='attacked'>";

  /**
   * Tenants with a few waiting messages. Workers send a new message for each that they have done.
   */
  private static final List<String> TENANTS =
      List.of("zenith", "initech", "globex", "soylent", "stark", "wayne");

  private static final int WORKERS = 10;
  private static final Duration JOB = Duration.ofMillis(250);
  private static final Duration JOB_OF_ACME = Duration.ofMillis(900);

  @TempDir private Path folder;

  /** Processes of Chromium may still write here when the browser has ended. */
  @TempDir(deletionStrategy = IgnoreFailures.class)
  private Path profile;

  private VezServer start(String name, String... settings) {
    return VezServer.start(TestConfig.with(folder.resolve(name), settings));
  }

  private static String address(VezServer server) {
    return "http://localhost:" + server.httpPort() + "/";
  }

  /** Also writes the pictures of the documentation, with {@code -Dvez.docs=write}. */
  @Test
  void shouldShowToEverybodyWhoWaitsAndWhy() throws IOException, InterruptedException {
    try (VezServer server = start("data", "http.listen_addr=127.0.0.1:0", "console.actions=true");
        TestClient client = TestClient.of(new BrokerAddress("127.0.0.1", server.port()));
        ApiClient api = new ApiClient(server.httpPort());
        Browser browser = new Browser(profile)) {
      client
          .createQueue(new NewQueue("jobs", SCRIPT, "", Duration.ofSeconds(30)))
          .toCompletableFuture()
          .join();
      set(api, "concurrency.jobs/acme", "3");
      set(api, "throttle.llm", "0.5,1");
      set(api, "queue.jobs.max_attempts", "1");
      send(client, "acme", 1_200);
      send(client, "hooli", 300);
      TENANTS.forEach(tenant -> send(client, tenant, 5));
      send(client, "umbrella", 12);
      List<Consumer> workers = new ArrayList<>();
      for (int i = 0; i < WORKERS; i++) {
        workers.add(
            client.subscribe(
                "jobs", ConsumeOptions.DEFAULT.withPrefetch(1), job -> work(client, job)));
      }

      browser.show(1240, 1180, "light");
      browser.open(address(server));
      browser.await("acme is at its concurrency limit of 3");
      browser.await("waits for the shared limit llm");
      browser.await("Dead letters[\\s\\S]+HTTP 503");
      if ("write".equals(System.getProperty("vez.docs"))) {
        writePictures(browser);
      }
      checkAccessibility(browser);

      browser.show(1240, 1180, "light");
      browser.evaluate("location.hash = '#/queues/jobs.dlq'; 0");
      browser.click("Redrive: java.lang.IllegalStateException: HTTP 503");
      browser.await("vez redrive jobs.dlq --error 'java.lang.IllegalStateException: HTTP 503'");
      browser.click("Redrive");
      browser.await("12 dead letters redriven to jobs");

      send(client, ATTACK, 50);
      browser.evaluate("location.hash = '#/search/%3C'; 0");
      browser.await(Pattern.quote(ATTACK));
      assertThat(browser.evaluate("document.images.length").getAsInt()).isZero();
      workers.forEach(Consumer::close);
    }
  }

  private static void work(TestClient client, Job job) {
    String tenant = job.headers().getOrDefault("tenant", "");
    Elapse.of(tenant.equals("acme") ? JOB_OF_ACME : JOB);
    if (tenant.equals("umbrella")) {
      throw new IllegalStateException("HTTP 503");
    }
    send(client, tenant, 1);
  }

  private static void send(TestClient client, String tenant, int count) {
    Map<String, String> headers =
        tenant.equals("hooli")
            ? Map.of("tenant", tenant, "model", "llm")
            : Map.of("tenant", tenant);
    for (int i = 0; i < count; i++) {
      client.enqueue("jobs", headers, ByteString.copyFromUtf8("{\"report\": " + i + "}"));
    }
  }

  private static void set(ApiClient api, String key, String value)
      throws IOException, InterruptedException {
    api.call("vez.v1.VezAdmin/SetConfig", "{'key': '%s', 'value': '%s'}".formatted(key, value));
  }

  /** Waits until the chart, which shows three minutes, is full. */
  private static void writePictures(Browser browser) throws IOException {
    Elapse.of(Duration.ofSeconds(190));
    Path images = Files.createDirectories(Path.of("..", "docs", "images"));
    int height = browser.evaluate("document.documentElement.scrollHeight").getAsInt();
    for (String scheme : List.of("light", "dark")) {
      browser.show(1240, height, scheme);
      writeSmall(browser.picture(), images.resolve("console-" + scheme + ".png"));
    }
  }

  /** Chromium compresses fast, not well. */
  private static void writeSmall(byte[] picture, Path file) throws IOException {
    ImageWriter writer = ImageIO.getImageWritersByFormatName("png").next();
    ImageWriteParam options = writer.getDefaultWriteParam();
    options.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
    options.setCompressionQuality(0); // the smallest file, without loss
    Files.deleteIfExists(file);
    try (ImageOutputStream out = ImageIO.createImageOutputStream(file.toFile())) {
      writer.setOutput(out);
      writer.write(
          null, new IIOImage(ImageIO.read(new ByteArrayInputStream(picture)), null, null), options);
    }
  }

  private static void checkAccessibility(Browser browser) throws IOException {
    try (InputStream axe = ConsoleIT.class.getResourceAsStream("/axe.min.js")) {
      browser.evaluate(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + "; 0");
    }
    Map<String, String> pages =
        Map.of(
            "#/queues/jobs", "Waiting tenants",
            "#/queues/jobs/tenants/acme", "Running jobs",
            "#/queues/jobs/settings", "Settings of jobs",
            "#/queues/jobs.dlq", "12 dead letters",
            "#/limits", "llm",
            "#/limits/llm", "A limit that tenants and queues share",
            "#/cluster", "A single node",
            "#/search/ac", "Search for ac");
    for (String scheme : List.of("light", "dark")) {
      browser.show(1240, 1180, scheme);
      pages.forEach(
          (address, text) -> {
            browser.evaluate("location.hash = '%s'; 0".formatted(address));
            browser.await(text);
            assertNoProblems(browser, address);
          });
      browser.evaluate("location.hash = '#/queues/jobs/tenants/hooli'; 0");
      browser.await("model: llm");
      // The last ones remain for a while. The console still shows the payload of the one before.
      browser.evaluate(
          """
          window.opened = [...document.querySelectorAll('a.id')]
              .findLast(link => link.href !== window.opened?.href);
          opened.click()
          """);
      browser.click("Show the payload");
      browser.await("\"report\": \\d+");
      assertNoProblems(browser, "a message");
    }
    browser.evaluate("location.hash = '#/queues/jobs'; 0");
    browser.click("Pause");
    assertNoProblems(browser, "a dialog");
    browser.show(360, 800, "light");
    assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
        .as("width on a phone")
        .isEqualTo(360);
  }

  private static void assertNoProblems(Browser browser, String page) {
    assertThat(
            browser
                .evaluate(
                    """
                    axe.run().then(({ violations }) => violations
                        .filter(({ impact }) => ['serious', 'critical'].includes(impact))
                        .map(({ help, nodes }) => [help, nodes[0].html, nodes[0].failureSummary]))
                    """)
                .getAsJsonArray())
        .as(page)
        .isEmpty();
  }

  @Test
  void shouldLogInAndOut() throws IOException, InterruptedException {
    try (VezServer server =
            start("data", "http.listen_addr=127.0.0.1:0", "auth.bootstrap_apikey=" + KEY);
        ApiClient admin = new ApiClient(server.httpPort(), "Authorization", "Bearer " + KEY);
        Browser browser = new Browser(profile)) {
      String stranger =
          admin.call("vez.v1.VezAdmin/CreateApiKey", "{'name': 'x'}").get("key").getAsString();
      browser.open(address(server));

      logIn(browser, "wrong");
      browser.await("(?i)log in[\\s\\S]+API key[\\s\\S]+(unknown|invalid)");
      logIn(browser, stranger);
      browser.await("This API key may not see this page");
      browser.click("Log out");
      logIn(browser, KEY);
      browser.await("There are no queues yet");
      assertThat(browser.evaluate("document.cookie").getAsString())
          .as("what scripts can read")
          .isEmpty();
      assertThat(admin.get("/").headers().firstValue("Content-Security-Policy"))
          .hasValueSatisfying(policy -> assertThat(policy).startsWith("default-src 'self'"));

      browser.click("Log out");
      browser.await("^Vez[\\s\\S]+Log in");
    }
  }

  @Test
  void shouldShowAllPagesButNoPayloadsToAViewer() throws IOException, InterruptedException {
    try (VezServer server =
            start(
                "data",
                "http.listen_addr=127.0.0.1:0",
                "console.actions=true",
                "auth.bootstrap_apikey=" + KEY);
        ApiClient admin = new ApiClient(server.httpPort(), "Authorization", "Bearer " + KEY);
        Browser browser = new Browser(profile)) {
      admin.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
      admin.call(ApiClient.PUBLISH, "{'queue': 'jobs', 'messages': [{'payload': 'YQ=='}]}");
      JsonObject viewer = admin.call("vez.v1.VezAdmin/CreateApiKey", "{'name': 'dashboard'}");
      admin.call(
          "vez.v1.VezAdmin/SetPermissions",
          "{'keyId': %s, 'permissions': [{'kind': 'view', 'pattern': '*'}]}"
              .formatted(viewer.get("keyId")));
      browser.open(address(server));
      logIn(browser, viewer.get("key").getAsString());

      browser.await("No worker is connected");
      assertThat(browser.text()).doesNotContain("Pause");
      browser.evaluate("location.hash = '#/cluster'; 0");
      browser.await("A single node");
      browser.evaluate("location.hash = '#/queues/jobs/settings'; 0");
      browser.await("visibility_timeout_ms");
      browser.evaluate("location.hash = '#/queues/jobs/tenants/default'; 0");
      browser.await("Next messages");
      browser.evaluate("document.querySelector('a.id').click()");
      browser.click("Show the payload");
      browser.await("Payload[\\s\\S]+permission");
      browser.evaluate("location.hash = '#/queues/%zz'; 0");
      browser.await("There is nothing here");
    }
  }

  @Test
  void shouldCountScheduledMessagesBeforeDeletingThem() throws IOException, InterruptedException {
    try (VezServer server = start("data", "http.listen_addr=127.0.0.1:0", "console.actions=true");
        ApiClient api = new ApiClient(server.httpPort());
        Browser browser = new Browser(profile)) {
      api.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
      api.call(
          ApiClient.PUBLISH,
          "{'queue': 'jobs', 'messages': [{}, {}%s]}"
              .formatted(", {'delayMs': 86400000}".repeat(3)));

      for (String page : List.of("settings", "tenants/default")) {
        browser.open(address(server) + "#/queues/jobs/" + page);
        browser.await(page.equals("settings") ? "Settings of jobs" : "Next messages");
        browser.click("Delete messages");
        browser.await("Delete 5 messages (of default )?in jobs\\?\\s+2 pending, 3 scheduled");
      }
      browser.click("Delete messages");
      browser.await("5 messages of default in jobs deleted");
    }
  }

  @Test
  void shouldOverrideAndResetADeclaredSetting() throws IOException, InterruptedException {
    try (VezServer server = start("data", "http.listen_addr=127.0.0.1:0", "console.actions=true");
        ApiClient api = new ApiClient(server.httpPort());
        Browser browser = new Browser(profile)) {
      api.call(
          "vez.v1.VezAdmin/Declare",
          "{'target': {'queue': 'jobs'}, 'settings': {'timeoutMs': 60000, 'paused': true}}");
      browser.open(address(server) + "#/queues/jobs/settings");

      browser.click("Change timeout_ms");
      browser.type("timeout_ms", "90");
      browser.click("Change");
      browser.await("timeout_ms: expected a whole number with a unit");
      browser.type("timeout_ms", "90s");
      browser.await("vez queue set jobs --timeout=90s");
      browser.click("Change");
      browser.await("90s\\s+1m\\s+90s");
      browser.click("Reset timeout_ms");
      browser.click("Reset");
      browser.await("1m\\s+1m\\s+–");

      browser.click("Change per_tenant.concurrency");
      browser.type("per_tenant.concurrency", "2000000");
      browser.click("Change");
      browser.await("vez queue set jobs --tenant-concurrency=2000000\\s+.*per_tenant.concurrency");

      browser.open(address(server) + "#/queues/jobs");
      browser.click("Resume");
      browser.click("Resume");
      browser.await("No pending messages");

      browser.open(address(server) + "#/limits/llm");
      browser.click("Change rate");
      browser.type("rate", "2.5");
      browser.click("Change");
      browser.await("rate of llm is 2.5");
      browser.click("Shared limits");
      browser.await("llm\\s+rate 2.5");
    }
  }

  @Test
  void shouldStopAJobAndCancelATenant() throws IOException, InterruptedException {
    try (VezServer server = start("data", "http.listen_addr=127.0.0.1:0", "console.actions=true");
        ApiClient api = new ApiClient(server.httpPort());
        Browser browser = new Browser(profile)) {
      api.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
      api.call(
          ApiClient.PUBLISH,
          "{'queue': 'jobs', 'messages': [{'tenant': 'acme'}, {'tenant': 'acme'}]}");
      JsonObject job =
          api.call(ApiClient.RECEIVE, "{'queue': 'jobs', 'waitMs': 20000}")
              .getAsJsonArray("deliveries")
              .get(0)
              .getAsJsonObject();
      browser.open(address(server) + "#/queues/jobs/tenants/acme");

      browser.click("Stop " + job.getAsJsonObject("message").get("id").getAsString());
      browser.click("Stop");
      browser.await("The job has been told to stop");
      String extend =
          "{'queue': 'jobs', 'extends': [{'leaseId': %s, 'durationMs': 30000}]}"
              .formatted(job.get("leaseId"));
      assertThat(api.call(ApiClient.SETTLE, extend).toString()).contains("SETTLE_STATUS_CANCELLED");

      browser.click("Cancel all");
      browser.await("Cancel 2 messages of acme in jobs\\?\\s+1 running job will be told to stop");
      browser.click("Cancel all");
      browser.await("1 message of acme in jobs cancelled");
    }
  }

  private static void logIn(Browser browser, String key) {
    browser.type("API key", key);
    browser.click("Log in");
  }

  @Test
  void shouldSayThatTheBrokerDoesNotAnswerAndRecover() throws IOException, InterruptedException {
    String port = "http.listen_addr=127.0.0.1:" + LoopbackPorts.free();
    try (Browser browser = new Browser(profile)) {
      try (VezServer server = start("data", port)) {
        browser.open(address(server));
        browser.await("There are no queues yet");
      }
      browser.await("The broker does not answer. The page shows the state of \\d\\d:\\d\\d:\\d\\d");
      browser.evaluate("location.hash = '#/cluster'; 0");
      browser.await("This page cannot be loaded\\s+The broker does not answer");
      try (VezServer _ = start("data", port)) {
        browser.await("^(?![\\s\\S]*does not answer)[\\s\\S]*A single node");
      }
    }
  }

  @Test
  @Tag("cluster")
  void shouldShowALeaderChange() throws IOException, InterruptedException {
    String secret = "cluster.secret=" + GeneratedSecret.create();
    String firstAddress = "127.0.0.1:" + LoopbackPorts.free();
    try (VezServer first = startNode(1, secret, "cluster.bind_addr=" + firstAddress);
        VezServer second = startNode(2, secret, bindAddress(), "cluster.peers=" + firstAddress);
        VezServer third = startNode(3, secret, bindAddress(), "cluster.peers=" + firstAddress);
        Browser browser = new Browser(profile)) {
      browser.open(address(third) + "#/cluster");
      browser.await("Node \\d is the leader\\s+All 3 nodes answer[\\s\\S]+voters\\s+3\\s");
      // On a busy machine, the first node may already have lost the leadership.
      int leader =
          browser.evaluate("+document.querySelector('h1').innerText.match(/\\d/)[0]").getAsInt();
      List<VezServer> nodes = new ArrayList<>(List.of(first, second, third));
      VezServer leading = nodes.remove(leader - 1);
      browser.open(address(nodes.getLast()) + "?follower#/cluster");
      browser.await("All 3 nodes answer");

      leading.close();

      browser.await(
          "Node [^%d] is the leader\\s+Node %d does not answer".formatted(leader, leader));

      nodes.getFirst().close();
      browser.open(address(nodes.getLast()) + "?again#/cluster");

      browser.await("Node \\d and Node \\d do not answer");
    }
  }

  private VezServer startNode(int node, String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("cluster.enabled=true");
    all.add("cluster.node_id=" + node);
    all.add("server.listen_addr=127.0.0.1:" + LoopbackPorts.free());
    all.add("http.listen_addr=127.0.0.1:0");
    return start("node-" + node, all.toArray(String[]::new));
  }

  private static String bindAddress() {
    return "cluster.bind_addr=127.0.0.1:" + LoopbackPorts.free();
  }
}
