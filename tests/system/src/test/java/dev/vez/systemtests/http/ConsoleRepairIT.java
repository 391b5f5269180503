package dev.vez.systemtests.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy.IgnoreFailures;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Work is stuck: the overview names the incident, one click leads to its cause, and the offered
 * repair ends it. Each incident has its own queue. {@code -Dvez.pictures=FOLDER} saves pictures of
 * the pages.
 */
@Timeout(240)
@Tag("extended")
final class ConsoleRepairIT {
  private static final String LATER = "'retryAfter': {'delayMs': 3600000}";
  private static final String ACME = "'tenant': 'acme'";

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  /** Processes of Chromium may still write here when the browser has ended. */
  @TempDir(deletionStrategy = IgnoreFailures.class)
  private static Path profile;

  private static Browser browser;
  private static Broker broker;
  private static ApiClient api;

  /** Opens the batches, and then restarts the broker as if two hours had passed. */
  @BeforeAll
  static void stageBatches() throws IOException, InterruptedException {
    broker = BROKERS.create().withHttp().start("console.actions=true");
    api = BROKERS.closeLater(new ApiClient(broker));
    browser = BROKERS.closeLater(new Browser(profile));
    openBatch("abandoned");
    declare("gone", "");
    publish("gone", 1, openBatch("orphaned"));
    api.call("vez.v1.VezAdmin/DeleteQueue", "{'queue': 'gone'}");
    declare("rows", "'visibilityTimeoutMs': 36000000");
    publish("rows", 1, openBatch("hung"));
    api.receive("rows");
    declare("steps", "");
    publish("steps", 2, openBatch("healthy-batch"));
    publish("healthy-pause", 1, openBatch("healthy-pause"));
    api.call(
        "vez.v1.VezAdmin/Override",
        "{'target': {'queue': 'healthy-pause', 'tenant': 'acme'}, 'settings': {'paused': true}}");
    declare("healthy-skip", "");
    publish("healthy-skip", 1, ACME + ", 'uniqueKey': 'sync', 'repeat': {'everyMs': 5400000}");
    api.call(
        "vez.v1.VezAdmin/ChangeSchedule",
        "{'queue': 'healthy-skip', 'tenant': 'acme', 'uniqueKey': 'sync',"
            + " 'action': 'SCHEDULE_ACTION_RUN_NOW'}");
    api.nackNext("healthy-skip", "'snooze': {'delayMs': 36000000}");
    broker.stop();
    Files.writeString(
        broker.dataFolder().resolve("clock-offset"), "-" + Duration.ofHours(2).toMillis());
    broker.start();
  }

  @Test
  void shouldNotReportProgressOneSkippedRunOrAPause() throws IOException, InterruptedException {
    succeed("steps", 1);
    open("queues/healthy-skip/schedules");
    browser.await("sync[^\\n]*\\t1\\s");

    awaitOverview("healthy", "No queue has a problem\\s+3 queues");
  }

  @Test
  void shouldCloseTheBatchOfADeadProducer() throws IOException, InterruptedException {
    awaitOverview("abandoned", "The batch import-7 of acme was never closed");
    browser.click("Show batch");
    browser.await("the producer has not closed the batch");

    confirm("Close batch", "vez batch close abandoned import-7 --tenant acme");
    finish("abandoned", 1);
  }

  @Test
  void shouldReleaseABatchWhoseMembersWereDeleted() throws IOException, InterruptedException {
    awaitOverview("orphaned", "has stalled with 1 unfinished member");
    browser.click("Show batch");
    browser.await("1 member was not found");

    confirm(
        "Release follow-up", "Cancel the unfinished members[\\s\\S]+vez batch release orphaned");
    finish("orphaned", 1);
  }

  @Test
  void shouldFindAHungMemberAndCancelItsBatch() throws IOException, InterruptedException {
    awaitOverview("hung", "has stalled with 1 unfinished member");
    browser.click("Show batch");
    browser.await("Unfinished members[\\s\\S]+rows\\s+running\\s+0\\s+Stop");
    browser.checkAppearance("batch");
    browser.clickFirst("td a.id");
    browser.await("This job is running");
    browser.click("import-7");

    confirm("Cancel batch", "vez cancel hung import-7");
    browser.await("no longer here");
    finish("hung", 0);
  }

  @Test
  void shouldRestartSchedulesWhoseRunsFailOrHang() throws IOException, InterruptedException {
    for (String queue : List.of("reports", "exports")) {
      declare(queue, "'visibilityTimeoutMs': 3600000");
      publish(queue, 1, ACME + ", 'uniqueKey': 'sync', 'repeat': {'everyMs': 1000}");
    }
    api.nackNext("reports", "'error': 'no such column: total', " + LATER);
    JsonElement hung = api.receive("exports").get("leaseId");

    awaitOverview("reports", "The schedule sync of acme has skipped \\d+ runs in a row");
    browser.click("Show schedule");
    browser.await("Unfinished run[\\s\\S]+no such column");
    browser.checkAppearance("schedule");
    confirm("Run now", "vez schedule run reports sync --tenant acme");
    confirm("Pause", "vez schedule pause reports");
    browser.await("This schedule is paused");
    finish("reports", 1);
    open("queues/reports/schedules");
    browser.await("every 1s\\s+paused");
    browser.checkAppearance("schedules");
    confirm("Resume", "vez schedule resume reports");
    succeed("reports", 1);

    awaitOverview("exports", "has skipped \\d+ runs in a row");
    browser.click("Show schedule");
    confirm("Stop", "vez stop exports \\S+ --drop");
    api.call(ApiClient.SETTLE, "{'queue': 'exports', 'nacks': [{'leaseId': %s}]}".formatted(hung));
    assertThat(api.receive("exports").has("attempts")).as("a new run").isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "hooks, endpoint-7, Retry now, 3",
    "mails, inbox, Move to dead letters, 2",
    "ledger, '', Retry all, 3"
  })
  void shouldUnblockOrderedMessages(String queue, String lane, String repair, int left)
      throws IOException, InterruptedException {
    declare(queue, "'keepOrder': true, 'perTenant': {'concurrency': 1}");
    publish(queue, 3, ACME + ", 'lane': '%s'".formatted(lane));
    for (int i = 1; i <= 11; i++) {
      api.nackNext(queue, "'error': 'HTTP 500', " + (i < 11 ? "'retryAfter': {}" : LATER));
    }

    awaitOverview(queue, "acme is blocked by a message with 11 failed attempts");
    browser.click("Show blocking message");
    browser.await("First message.*\\s+HTTP 500");
    browser.checkAppearance(queue);
    confirm(repair, "vez (message|retry) ");
    succeed(queue, left);

    if (left < 3) {
      confirm("Redrive all", "vez redrive mails.dlq --tenant acme --lane inbox --count 1");
      succeed(queue, 1);
    }
  }

  @Test
  void shouldNameTheFailingTenantAndRetryAllOfItsJobs() throws IOException, InterruptedException {
    declare("orders", "");
    publish("orders", 441, ACME);
    fail("orders", 41, "'error': 'invalid token', " + LATER);
    fail("orders", 400, "'error': 'timeout after 30s', " + LATER);
    publish("orders", 10, "'tenant': 'zenith'");
    succeed("orders", 10);

    awaitOverview("orders", "attempts failed, all for acme");
    browser.click("Show errors");
    browser.await("Retry all[\\s\\S]+Latest errors[\\s\\S]+timeout");
    browser.clickFirst(".tabs [data-key=retrying]");
    browser.await("441 retrying messages");
    browser.checkAppearance("retrying");
    browser.click("Retry: invalid token");
    submit("Retry", "Retry 41 messages of acme in orders now");
    confirm("Retry all", "Retry 400 messages of acme in orders now");
    finish("orders", 441);
  }

  @Test
  void shouldEmptyADeadLetterQueueByError() throws IOException, InterruptedException {
    declare("parked", "");
    declare("invoices", "'deadLetterQueue': 'parked'");
    publish("invoices", 3, ACME);
    fail("invoices", 2, "'error': 'spam', 'permanent': {}");
    fail("invoices", 1, "'error': 'timeout', 'permanent': {}");

    awaitOverview("invoices", "3 messages are in the dead-letter queue parked");
    browser.click("Show dead letters");
    browser.click("Delete: spam");
    submit("Delete", "Delete 2 dead letters in parked");
    confirm("Redrive all", "Redrive 1 dead letter in parked");
    finish("invoices", 1);
  }

  private static void open(String page) {
    browser.open("http://localhost:" + broker.httpPort() + "/#/" + page);
  }

  private static void awaitOverview(String queue, String text) {
    open("?filter=" + queue);
    browser.await("Queue\\s+Pending[\\s\\S]+" + queue);
    browser.await(text);
  }

  private static void confirm(String button, String dialog) {
    browser.click(button);
    submit(button, dialog);
  }

  private static void submit(String button, String dialog) {
    browser.await(dialog);
    browser.click(button);
    browser.await("\\A(?![\\s\\S]*Equivalent command)");
  }

  /** Runs the jobs that a repair has released, after which the incident must be over. */
  private static void finish(String queue, int jobs) throws IOException, InterruptedException {
    succeed(queue, jobs);
    awaitOverview(queue, "No queue has a problem");
  }

  private static void declare(String queue, String settings)
      throws IOException, InterruptedException {
    api.call(
        "vez.v1.VezAdmin/Declare",
        "{'target': {'queue': '%s'}, 'settings': {%s}}".formatted(queue, settings));
  }

  /** Creates a queue with an open batch, and returns the fields of a member. */
  private static String openBatch(String queue) throws IOException, InterruptedException {
    declare(queue, "");
    JsonElement id =
        publish(queue, 1, ACME + ", 'uniqueKey': 'import-7', 'batchTimeoutMs': 604800000");
    return ACME
        + ", 'batch': {'queue': '%s', 'uniqueKey': 'import-7', 'messageId': %s}"
            .formatted(queue, id);
  }

  /** Returns the ID of the first message. */
  private static JsonElement publish(String queue, int count, String fields)
      throws IOException, InterruptedException {
    return api.call(
            ApiClient.PUBLISH,
            "{'queue': '%s', 'messages': %s}"
                .formatted(queue, Collections.nCopies(count, "{" + fields + "}")))
        .getAsJsonArray("results")
        .get(0)
        .getAsJsonObject()
        .get("messageId");
  }

  private static void succeed(String queue, int count) throws IOException, InterruptedException {
    settle(queue, count, "done", "");
  }

  private static void fail(String queue, int count, String fields)
      throws IOException, InterruptedException {
    settle(queue, count, "nacks", ", " + fields);
  }

  private static void settle(String queue, int count, String kind, String fields)
      throws IOException, InterruptedException {
    int left = count;
    while (left > 0) {
      JsonArray jobs =
          api.call(
                  ApiClient.RECEIVE,
                  "{'queue': '%s', 'maxMessages': %d, 'waitMs': 20000}"
                      .formatted(queue, Math.min(left, 100)))
              .getAsJsonArray("deliveries");
      assertThat(jobs).as("jobs of %s", queue).isNotNull();
      List<String> settlements =
          jobs.asList().stream()
              .map(job -> "{'leaseId': " + job.getAsJsonObject().get("leaseId") + fields + "}")
              .toList();
      api.call(ApiClient.SETTLE, "{'queue': '%s', '%s': %s}".formatted(queue, kind, settlements));
      left -= jobs.size();
    }
  }
}
