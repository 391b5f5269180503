package dev.vez.systemtests.http;

import static dev.vez.systemtests.harness.Broker.ROOT_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Elapse;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.ImageOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;

/** The web console in a browser, with real brokers. */
@Timeout(600)
final class ConsoleIT {

  private static final String DECLARE = "vez.v1.VezAdmin/Declare";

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

  private static final String RETRY_LATER = "'retryAfter': {'delayMs': 3600000}";

  private static final int WORKERS = 10;
  private static final Duration JOB = Duration.ofMillis(250);
  private static final Duration JOB_OF_ACME = Duration.ofMillis(900);

  @RegisterExtension final Brokers brokers = new Brokers();

  /** Processes of Chromium may still write here when the browser has ended. */
  @TempDir(deletionStrategy = IgnoreFailures.class)
  private Path profile;

  private Broker broker;
  private ApiClient api;
  private Browser browser;

  @BeforeEach
  void prepare() throws IOException, InterruptedException {
    broker = brokers.create().withHttp();
    api = brokers.closeLater(new ApiClient(broker));
    browser = brokers.closeLater(new Browser(profile));
  }

  private void open(String page) {
    browser.open("http://localhost:" + broker.httpPort() + "/" + page);
  }

  /** Also writes the pictures of the documentation, with {@code -Dvez.docs=write}. */
  @Test
  @Tag("extended")
  void shouldShowToEverybodyWhoWaitsAndWhy() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    TestClient client = broker.client();
    client
        .createQueue(new NewQueue("jobs", SCRIPT, "", Duration.ofSeconds(30)))
        .toCompletableFuture()
        .join();
    broker.vez("tenant set jobs acme --concurrency 3");
    broker.vez("limit set llm --rate 0.5/s --burst 1");
    broker.vez("queue set jobs --max-attempts 1");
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
    open("");
    browser.click("jobs");
    browser.await("3 of 3.*is at its concurrency limit of 3");
    browser.await("is waiting for the shared limit llm");
    browser.await("Dead\\s+12\\s[\\s\\S]+Latest errors[\\s\\S]+HTTP 503");
    assertThat(browser.evaluate("document.title").getAsString()).isEqualTo("jobs – Vez");
    if ("write".equals(System.getProperty("vez.docs"))) {
      writePictures(client);
    }
    checkAccessibility();

    browser.show(1240, 1180, "light");
    browser.evaluate("location.hash = '#/queues/jobs/dead'; 0");
    browser.click("Redrive all");
    browser.await("vez redrive jobs.dlq --count 12");
    browser.click("Redrive all");
    browser.await("12 dead letters redriven");

    send(client, ATTACK, 50);
    browser.evaluate("location.hash = '#/search/%3C'; 0");
    browser.await(Pattern.quote(ATTACK));
    assertThat(browser.evaluate("document.images.length").getAsInt()).isZero();
    workers.forEach(Consumer::close);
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

  /** Adds queues for the overview, and waits until the charts, which show 3 minutes, are full. */
  private void writePictures(TestClient client) throws IOException, InterruptedException {
    AtomicBoolean isBroken = new AtomicBoolean();
    List<String> queues = List.of("mail", "thumbnails", "webhooks");
    List<Consumer> workers = new ArrayList<>();
    for (String queue : queues) {
      api.call(DECLARE, "{'target': {'queue': '%s'}}".formatted(queue));
      JobHandler handler =
          job -> {
            if (queue.equals("mail") && isBroken.get()) {
              throw new IllegalStateException("no template for message " + job.id());
            }
          };
      workers.add(client.subscribe(queue, ConsumeOptions.DEFAULT, handler));
    }
    Random random = new Random(1);
    for (int second = 0; second < 190; second++) {
      isBroken.set(second > 120);
      for (String queue : queues) {
        String messages = ", {}".repeat(random.nextInt(queue.length() * 2));
        api.call(
            ApiClient.PUBLISH, "{'queue': '%s', 'messages': [{}%s]}".formatted(queue, messages));
      }
      Elapse.of(Duration.ofSeconds(1));
    }
    writePicture("light", "console-light.png");
    writePicture("dark", "console-dark.png");
    browser.click("Queues");
    browser.await("Throughput, last 3 min");
    writePicture("light", "console-overview.png");
    workers.forEach(Consumer::close);
  }

  /** The picture ends before the table of workers. */
  private void writePicture(String scheme, String name) throws IOException {
    String bottom = "document.querySelector('.pair, #overview').getBoundingClientRect().bottom";
    browser.show(
        1240,
        browser.evaluate("Math.round(scrollY + %s)".formatted(bottom)).getAsInt() + 19,
        scheme);
    writeSmall(browser.picture(), Path.of("../..", "docs", "images", name));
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

  private void checkAccessibility() throws IOException {
    browser.loadAccessibilityRules();
    Map<String, String> pages =
        Map.of(
            "#/", "Throughput, last 3 min",
            "#/queues/jobs", "Tenants with pending messages",
            "#/queues/jobs/running", "Lease ends in",
            "#/queues/jobs/tenants/acme", "of worker time[\\s\\S]+Running jobs",
            "#/queues/jobs/settings", "Settings of jobs",
            "#/queues/jobs/dead", "Dead letters stay in jobs.dlq",
            "#/limits", "Limits with settings",
            "#/limits/llm", "A limit that tenants and queues share",
            "#/cluster", "A single node",
            "#/search/ac", "Search for ac");
    for (String scheme : List.of("light", "dark")) {
      browser.show(1240, 1180, scheme);
      pages.forEach(
          (address, text) -> {
            browser.evaluate("location.hash = '%s'; 0".formatted(address));
            browser.await(text);
            browser.assertAccessible(address);
            browser.show(360, 800, scheme);
            assertThat(browser.evaluate("document.documentElement.scrollWidth").getAsInt())
                .as("width of %s on a phone", address)
                .isEqualTo(360);
            browser.show(1240, 1180, scheme);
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
      browser.click("Show payload");
      browser.await("\"report\": \\d+");
      browser.assertAccessible("a message");
    }
    browser.evaluate("location.hash = '#/queues/jobs'; 0");
    browser.click("Pause");
    browser.await("pending messages will wait");
    browser.assertAccessible("a dialog");
  }

  @Test
  @Tag("extended")
  void shouldLogInAndOut() throws IOException, InterruptedException {
    broker.withApiKey().start();
    ApiClient admin = brokers.closeLater(ApiClient.withKey(broker, ROOT_KEY));
    String stranger =
        admin.call("vez.v1.VezAdmin/CreateApiKey", "{'name': 'x'}").get("key").getAsString();
    open("");

    logIn("wrong");
    browser.await("(?i)log in[\\s\\S]+API key[\\s\\S]+(unknown|invalid)");
    logIn(stranger);
    browser.await("This API key cannot view this page");
    browser.click("Log out");
    logIn(ROOT_KEY);
    browser.await("There are no queues yet");
    assertThat(browser.evaluate("document.cookie").getAsString())
        .as("what scripts can read")
        .isEmpty();
    assertThat(admin.get("/").headers().firstValue("Content-Security-Policy"))
        .hasValueSatisfying(policy -> assertThat(policy).startsWith("default-src 'self'"));

    browser.click("Log out");
    browser.await("^Vez[\\s\\S]+Log in");
  }

  @Test
  @Tag("ci")
  void shouldShowAllPagesButNoPayloadsToAViewer() throws IOException, InterruptedException {
    broker.withApiKey().start("console.actions=true");
    ApiClient admin = brokers.closeLater(ApiClient.withKey(broker, ROOT_KEY));
    admin.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
    admin.call(ApiClient.PUBLISH, "{'queue': 'jobs', 'messages': [{}, {'payload': 'YQ=='}]}");
    admin.nackNext("jobs", "'error': 'secret', 'stackTrace': 'secret', " + RETRY_LATER);
    JsonObject viewer = admin.call("vez.v1.VezAdmin/CreateApiKey", "{'name': 'dashboard'}");
    admin.call(
        "vez.v1.VezAdmin/SetPermissions",
        "{'keyId': %s, 'permissions': [{'kind': 'view', 'pattern': '*'}]}"
            .formatted(viewer.get("keyId")));
    open("");
    logIn(viewer.get("key").getAsString());

    browser.click("jobs");
    browser.await("No worker is connected[\\s\\S]+workers connected");
    assertThat(browser.text()).doesNotContain("Pause", "secret");
    browser.evaluate("location.hash = '#/queues/jobs/retrying'; 0");
    browser.await("1 retrying message");
    assertThat(browser.text()).doesNotContain("Retry now", "secret");
    browser.clickFirst("a.id");
    browser.await("This message is retrying");
    assertThat(browser.text()).doesNotContain("Delete", "secret");
    browser.evaluate("location.hash = '#/cluster'; 0");
    browser.await("A single node");
    browser.evaluate("location.hash = '#/queues/jobs/settings'; 0");
    browser.await("visibility_timeout_ms");
    browser.evaluate("location.hash = '#/queues/jobs/tenants/default'; 0");
    browser.await("Pending messages");
    browser.clickFirst("a.id");
    browser.click("Show payload");
    browser.await("Payload[\\s\\S]+permission");
    browser.evaluate("location.hash = '#/queues/%zz'; 0");
    browser.await("Not found");
  }

  @Test
  @Tag("extended")
  void shouldCountExactlyTheMessagesThatItDeletes() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
    api.call(
        ApiClient.PUBLISH,
        "{'queue': 'jobs', 'messages': [{}, {}, {}, {}%s]}"
            .formatted(", {'delayMs': 86400000}".repeat(3)));
    api.nackNext("jobs", RETRY_LATER);
    api.call(DECLARE, "{'target': {'queue': 'jobs'}, 'settings': {'visibilityTimeoutMs': 600000}}");
    api.receive("jobs");

    for (String page : List.of("settings", "tenants/default")) {
      open("#/queues/jobs/" + page);
      browser.await(page.equals("settings") ? "Settings of jobs" : "Pending messages");
      browser.click("Delete messages");
      browser.await(
          "Delete 6 messages (of default )?in jobs\\?\\s+2 pending, 1 retrying, 3 scheduled");
    }
    api.call(ApiClient.PUBLISH, "{'queue': 'jobs', 'messages': [{}]}");
    browser.await("Delete 7 messages of default in jobs");
    browser.click("Delete messages");
    browser.await("7 messages of default in jobs deleted");
  }

  @Test
  @Tag("extended")
  void shouldRedriveExactlyTheDeadLettersOfAnError() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(DECLARE, "{'target': {'queue': 'jobs'}}");
    api.call(
        ApiClient.PUBLISH, "{'queue': 'jobs', 'messages': [{}%s]}".formatted(", {}".repeat(4)));
    for (String error : List.of("no user 17", "timeout", "no user 230", "no user 4")) {
      api.nackNext("jobs", "'error': '%s', 'permanent': {}".formatted(error));
    }
    open("#/queues/jobs/dead");
    browser.await(
        "4 dead letters[\\s\\S]+no user 17\\s+default\\s+3\\s+Redrive\\s*Delete\\s+timeout");

    browser.click("Redrive: no user *");
    browser.await("Redrive 3 dead letters in jobs.dlq");
    api.nackNext("jobs", "'error': 'no user 5', 'permanent': {}");
    browser.click("Redrive");

    browser.await("3 dead letters redriven");
    browser.await("Pending\\s+3\\s[\\s\\S]+Dead\\s+2\\s");
  }

  @Test
  @Tag("extended")
  void shouldFindAndChangeOneMessage() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(DECLARE, "{'target': {'queue': 'jobs'}}");
    api.call(
        ApiClient.PUBLISH,
        "{'queue': 'jobs', 'messages': [{'tenant': 'acme', 'uniqueKey': 'invoice-7'}]}");
    api.nackNext("jobs", "'error': 'timeout', 'stackTrace': 'at send', " + RETRY_LATER);
    open("#/search/invoice-7");
    browser.click("invoice-7");
    browser.await("This message is retrying[\\s\\S]+timeout\\s+at send");

    confirm("Retry now");
    browser.await("This message is pending");
    api.nackNext("jobs", "'error': 'no address', 'permanent': {}");
    browser.await("This message is a dead letter[\\s\\S]+no address");
    confirm("Redrive");
    browser.await("This message is pending");
    confirm("Delete");
    browser.await("This message is no longer here");
  }

  @Test
  @Tag("extended")
  void shouldRedriveFromASharedDeadLetterQueue() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(DECLARE, "{'target': {'queue': 'failed'}}");
    for (String queue : List.of("mail", "orders", "gone")) {
      api.call(
          DECLARE,
          "{'target': {'queue': '%s'}, 'settings': {'deadLetterQueue': 'failed'}}"
              .formatted(queue));
      api.call(ApiClient.PUBLISH, "{'queue': '%s', 'messages': [{}]}".formatted(queue));
      api.nackNext(queue, "'error': 'timeout', 'permanent': {}");
    }
    open("#/queues/mail/dead");
    browser.await("3 dead letters[\\s\\S]+Source[\\s\\S]+mail[\\s\\S]+orders");
    api.call("vez.v1.VezAdmin/DeleteQueue", "{'queue': 'gone'}");

    for (String button : List.of("Redrive: timeout", "Redrive all")) {
      browser.evaluate("document.querySelector('dialog').close()");
      browser.click(button);
      browser.await("Redrive 2 dead letters in failed");
    }
    browser.click("Redrive all");

    browser.await("2 dead letters redriven");
    browser.await("Pending\\s+1\\s[\\s\\S]+Dead\\s+1\\s");
  }

  @Test
  @Tag("extended")
  void shouldPauseAndPurgeALane() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(DECLARE, "{'target': {'queue': 'jobs'}}");
    api.call(
        ApiClient.PUBLISH,
        """
          {'queue': 'jobs', 'messages': [
            {'lane': 'import', 'uniqueKey': 'row-1'}, {'lane': 'import'},
            {'lane': 'import', 'delayMs': 86400000}, {'lane': 'mail', 'uniqueKey': 'welcome'}]}
          """);
    open("#/queues/jobs/tenants/default");

    browser.click("Pause import");
    browser.await("2 pending messages will wait");
    browser.click("Pause");
    browser.await("Lanes[\\s\\S]+import.*is paused \\(\\d+ min left\\)");
    browser.click("import");
    browser.await("The lane import is paused[\\s\\S]+row-1");
    assertThat(browser.text()).doesNotContain("welcome");
    browser.click("Resume import");
    browser.click("Resume");
    browser.await("The lane import is waiting for its turn");

    browser.click("Delete messages of import");
    browser.await("Delete 3 messages of the lane import of default in jobs");
    browser.click("Delete messages");
    browser.await("3 messages of the lane import of default in jobs deleted");
  }

  @Test
  @Tag("extended")
  void shouldShowSchedulesBatchesAndResults() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(DECLARE, "{'target': {'queue': 'jobs'}}");
    String publish = "{'queue': 'jobs', 'messages': [%s]}";
    api.call(
        ApiClient.PUBLISH,
        publish.formatted("{'uniqueKey': 'daily', 'repeat': {'everyMs': 86400000}}"));
    JsonObject followUp =
        api.call(
                ApiClient.PUBLISH,
                publish.formatted("{'uniqueKey': 'mail', 'batchTimeoutMs': 86400000}"))
            .getAsJsonArray("results")
            .get(0)
            .getAsJsonObject();
    String batch =
        "'batch': {'queue': 'jobs', 'uniqueKey': 'mail', 'messageId': %s}"
            .formatted(followUp.get("messageId"));
    api.call(
        ApiClient.PUBLISH,
        publish.formatted(
            "{'uniqueKey': 'row', 'keepMs': 600000, %s}, {%s}".formatted(batch, batch)));
    String settle = "{'queue': 'jobs', '%s': [{'leaseId': %s, %s}]}";
    JsonElement lease = api.receive("jobs").get("leaseId");
    api.call(
        ApiClient.SETTLE,
        settle.formatted("extends", lease, "'durationMs': 600000, 'progress': 'aGFsZg=='"));

    open("#/search/row");
    browser.click("row");
    browser.await("This job is running[\\s\\S]+Progress\\s+half");
    api.call(ApiClient.SETTLE, settle.formatted("done", lease, "'result': 'Zm91cg=='"));
    browser.await("This job has succeeded[\\s\\S]+Result\\s+four");
    open("#/search/row");
    browser.click("row");
    browser.await("Result\\s+four");

    open("#/queues/jobs/batches");
    browser.await("1 unfinished batch[\\s\\S]+mail\\s+default\\s+open\\s+1\\s+1\\s");
    open("#/queues/jobs/tenants/default/schedules");
    browser.await("1 recurring schedule[\\s\\S]+daily\\s+every 1d");

    browser.click("Summary");
    browser.click("Delete messages");
    browser.await("Delete 2 messages.*\\s+1 pending, 1 batch follow-up. The members .* cancelled");
    browser.click("Delete messages");
    browser.await("2 messages of default in jobs deleted");
    browser.click("Cancel all");
    browser.await("Cancel up to 1 message.*\\s+1 recurring schedule.*Declared schedules remain");
    browser.click("Cancel all");
    browser.await("1 message of default in jobs cancelled");
  }

  @Test
  @Tag("extended")
  void shouldShowTypesAndNoTimeoutForAClosedBatch() throws IOException, InterruptedException {
    broker.start();
    api.call(DECLARE, "{'target': {'queue': 'jobs'}}");
    String publish = "{'queue': 'jobs', 'messages': [%s]}";
    String followUp = "{'type': 'summary', 'uniqueKey': 'import-7', 'batchTimeoutMs': 86400000}";
    JsonElement id =
        api.call(ApiClient.PUBLISH, publish.formatted(followUp))
            .getAsJsonArray("results")
            .get(0)
            .getAsJsonObject()
            .get("messageId");
    String member =
        "{'batch': {'queue': 'jobs', 'uniqueKey': 'import-7', 'messageId': %s}}".formatted(id);
    api.call(ApiClient.PUBLISH, publish.formatted(member));
    api.receive("jobs");

    open("#/queues/jobs/batches");
    browser.await("Times out in[\\s\\S]+import-7\\s+summary\\s+default\\s+open\\s+1\\s");
    broker.vez("batch close jobs import-7");
    browser.await("Idle for\\s+import-7\\s+summary\\s+default\\s+closed");
    browser.click("import-7");
    browser.await(
        "\\A(?![\\s\\S]*times out)[\\s\\S]+is closed[\\s\\S]+Type\\s+summary\\s+Unique key\\s+import-7");
  }

  @Test
  @Tag("extended")
  void shouldFollowTheJobsOfOneKey() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    broker.vez("queue create jobs --require-tenant --visibility-timeout 1h");
    String publish = "publish jobs text --tenant acme --unique-key doc --on-conflict replace";
    broker.vez(publish);
    api.nackNext("jobs", "'permanent': {}");
    broker.vez(publish);
    api.receive("jobs");
    String blocked = broker.vez(publish + " --keep 1h").strip();
    broker.vez("publish jobs other --tenant acme");
    api.receive("jobs");

    open("#/queues/jobs/dead");
    browser.click("Redrive all");
    browser.await("Redrive 1 dead letter");
    browser.click("Redrive all");
    browser.await("0 dead letters redriven. 1 left");

    open("#/queues/jobs/scheduled");
    browser.await("\\A(?![\\s\\S]*(Run now|Due in))[\\s\\S]+a running job with the same key");
    browser.checkAppearance("blocked-jobs");
    open("#/search/doc");
    browser.await("doc\\s+jobs\\s+acme\\s+scheduled");
    open("#/search/" + blocked);
    browser.await("\\A(?![\\s\\S]*(Run now|is due))[\\s\\S]+This job is waiting for a running job");
    browser.checkAppearance("blocked-job");

    broker.vez(publish);
    browser.await("This job was replaced");
    open("#/search/" + blocked);
    browser.await("1 message[\\s\\S]+jobs\\s+replaced");
  }

  @Test
  @Tag("extended")
  void shouldNotOfferToDeleteADeclaredSchedule() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(DECLARE, "{'target': {'queue': 'jobs'}}");
    api.call(
        "vez.v1.VezAdmin/DeclareSchedules",
        "{'queue': 'jobs', 'schedules': [{'uniqueKey': 'daily',"
            + " 'repeat': {'everyMs': 86400000, 'catchUpMs': 604800000}}]}");

    open("#/queues/jobs/schedules");
    browser.await("Declared[\\s\\S]+every 1d, catch-up 7d\\s+yes");
    browser.checkAppearance("declared-schedules");
    browser.click("daily");
    browser.await("\\A(?![\\s\\S]*Delete)[\\s\\S]+Pause[\\s\\S]+Only its application");
    browser.checkAppearance("declared-schedule");
  }

  private void confirm(String action) {
    browser.click(action);
    browser.click(action);
  }

  @Test
  @Tag("extended")
  void shouldPageThroughManyQueues() throws IOException, InterruptedException {
    broker.start();
    for (int i = 10; i < 70; i++) {
      api.call(DECLARE, "{'target': {'queue': 'q%d'}}".formatted(i));
    }
    api.call(ApiClient.PUBLISH, "{'queue': 'q69', 'messages': [{}]}");
    open("");

    browser.await("q69: No worker is connected[\\s\\S]+1 of 60 queues has a problem");
    browser.click("Next page");
    browser.await("Queues 51 to 60[\\s\\S]+q68");
    browser.type("Filter queues by name", "q2");
    browser.evaluate("document.querySelector('.filter').requestSubmit()");
    browser.await("No queue has a problem\\s+10 queues with “q2” in the name");
    browser.click("Cluster");
    browser.await("A single node");
    assertThat(
            browser
                .evaluate(
                    """
                      performance.getEntriesByType('resource')
                          .filter(each => each.responseStatus >= 400).map(each => each.name)
                      """)
                .getAsJsonArray())
        .as("failed requests")
        .isEmpty();
  }

  @Test
  @Tag("extended")
  void shouldEditAScriptWithBothHooksOnce() throws IOException, InterruptedException {
    String script = "function on_enqueue(msg) return {} end function on_failure(msg) return {} end";
    broker.start("console.actions=true");
    api.call(
        DECLARE,
        "{'target': {'queue': 'jobs'}, 'settings': {'onEnqueue': '%s', 'onFailure': '%s'}}"
            .formatted(script, script));
    open("#/queues/jobs/settings");

    browser.type("Script on_enqueue and on_failure", script + " -- new");
    assertThat(browser.count("textarea")).isOne();
    confirm("Save");

    browser.await("jobs uses the new script");
    JsonObject effective =
        api.call("vez.v1.VezAdmin/GetSettings", "{'queue': 'jobs'}").getAsJsonObject("effective");
    assertThat(List.of("onEnqueue", "onFailure"))
        .allSatisfy(hook -> assertThat(effective.get(hook).getAsString()).endsWith("-- new"));
  }

  @Test
  @Tag("extended")
  void shouldOverrideAndResetADeclaredSetting() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(
        DECLARE, "{'target': {'queue': 'jobs'}, 'settings': {'timeoutMs': 60000, 'paused': true}}");
    open("#/queues/jobs/settings");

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

    browser.await("1s, 10s, 1m, 5m, 10m");
    browser.click("Change retry_delays_ms");
    browser.type("retry_delays_ms", "0,1s,2s,4s,8s,16s,32s,64s,128s,256s,512s, 10m");
    browser.await("vez queue set jobs --retry-delays='0,1s,");
    browser.click("Change");
    browser.await("retry_delays_ms of jobs is 0, 1s, .*, 512s, 10m");
    browser.checkAppearance("settings");

    browser.click("Change per_tenant.concurrency");
    browser.type("per_tenant.concurrency", "2000000");
    browser.click("Change");
    browser.await("vez queue set jobs --tenant-concurrency=2000000\\s+.*per_tenant.concurrency");

    open("#/queues/jobs");
    browser.click("Resume");
    browser.click("Resume");
    browser.await("No pending messages");

    open("#/limits/llm");
    browser.click("Change rate");
    browser.type("rate", "2.5");
    browser.click("Change");
    browser.await("rate of llm is 2.5");
    browser.click("Shared limits");
    browser.await("llm\\s+rate 2.5");
  }

  @Test
  @Tag("extended")
  void shouldStopAJobAndCancelATenant() throws IOException, InterruptedException {
    broker.start("console.actions=true");
    api.call(ApiClient.CREATE_QUEUE, "{'name': 'jobs'}");
    api.call(
        ApiClient.PUBLISH,
        "{'queue': 'jobs', 'messages': [{'tenant': 'acme'}, {'tenant': 'acme'}]}");
    JsonObject job = api.receive("jobs");
    open("#/queues/jobs/tenants/acme");

    browser.click("Stop " + job.getAsJsonObject("message").get("id").getAsString());
    browser.click("Stop");
    browser.await("Stop requested");
    String extend =
        "{'queue': 'jobs', 'extends': [{'leaseId': %s, 'durationMs': 30000}]}"
            .formatted(job.get("leaseId"));
    assertThat(api.call(ApiClient.SETTLE, extend).toString()).contains("SETTLE_STATUS_CANCELLED");

    browser.click("Cancel all");
    browser.await("Cancel 2 messages of acme in jobs\\?\\s+1 pending, 1 running");
    browser.click("Cancel all");
    browser.await("1 message of acme in jobs cancelled");
  }

  private void logIn(String key) {
    browser.type("API key", key);
    browser.click("Log in");
  }

  @Test
  @Tag("extended")
  void shouldSayThatTheBrokerDoesNotAnswerAndRecover() {
    broker.start();
    open("");
    browser.await("There are no queues yet");

    broker.stop();
    browser.await("The broker is not responding. Showing data as of \\d\\d:\\d\\d:\\d\\d");
    browser.evaluate("location.hash = '#/cluster'; 0");
    browser.await("This page cannot be loaded\\s+The broker is not responding");

    broker.start();
    browser.await("^(?![\\s\\S]*is not responding)[\\s\\S]*A single node");
  }
}
