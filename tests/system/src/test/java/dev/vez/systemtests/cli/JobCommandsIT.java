package dev.vez.systemtests.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.cli.Invocation;
import dev.vez.client.Message;
import dev.vez.client.RetryAfter;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Queues;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Job types, unique keys and handles as a shell script uses them, with a real broker. */
final class JobCommandsIT {
  @RegisterExtension static final Brokers brokers = new Brokers();

  private static Broker broker;

  @BeforeAll
  static void start() {
    broker = brokers.start();
  }

  @BeforeEach
  void createQueue() {
    output("queue create jobs");
  }

  @AfterEach
  void deleteQueues() {
    Queues.deleteAll(broker);
  }

  @Test
  void shouldCancelByThePrintedId() {
    String id = output("publish jobs text --type mail --keep 1m");
    String other = output("publish jobs text");

    assertThat(output("queue peek jobs")).startsWith(id + "  type=mail").doesNotContain("key=");
    assertThat(output("cancel jobs " + id + " " + other).lines())
        .hasSize(2)
        .allMatch(line -> line.startsWith("Cancelled"));
    assertThat(output("lookup jobs " + id)).contains("cancelled");
  }

  @Test
  void shouldReportConflictsOnStandardError() {
    String id = output("publish jobs first --unique-key k");

    assertThat(error("publish jobs second --unique-key k")).contains("skip", "replace");
    Invocation skipped = vez("publish jobs third --unique-key k --on-conflict skip");
    assertThat(skipped.out()).isEqualTo(id + "\n");
    assertThat(skipped.err()).startsWith("Skipped");
    assertThat(vez("publish jobs fourth --unique-key k --on-conflict replace").err())
        .startsWith("Replaced");
    assertThat(output("queue peek jobs --unique-key k")).contains("key=k");
    assertThat(output("consume jobs --count 1")).contains("key=k", "fourth");
  }

  @Test
  void shouldFindAJobByItsIdWithoutTheTenantThatItsKeyNeeds() {
    output("queue set jobs --require-tenant");
    String publish = "publish jobs text --tenant acme --unique-key k --on-conflict replace";
    String older = output(publish + " --keep 1m");
    String newer = output(publish);

    assertThat(output("lookup jobs --id " + older)).contains("replaced by a newer job");
    assertThat(output("cancel jobs --id " + older)).startsWith("Not found");
    assertThat(output("lookup jobs " + newer)).contains("pending");
    assertThat(error("lookup jobs k")).contains("tenant");
    assertThat(error("cancel jobs " + UUID.randomUUID())).contains("tenant");

    assertThat(output("cancel jobs " + newer)).startsWith("Cancelled");
    assertThat(output("cancel jobs " + newer)).startsWith("Not found");
    assertThat(output("lookup jobs " + newer)).contains("unknown");
    assertThat(vez("lookup jobs " + newer).err()).contains("--handle", "--tenant");
  }

  @Test
  void shouldNeitherCancelADeadLetterNorRedriveItWhileItsKeyIsHeld() {
    String id = output("publish jobs first --unique-key k --keep 1m");
    output("message dead-letter jobs " + id);
    assertThat(error("cancel jobs k")).contains("vez message delete", "vez message redrive");

    output("publish jobs second --unique-key k");
    Invocation redrive = vez("redrive jobs.dlq");

    assertThat(redrive.out()).contains(" 0 messages");
    assertThat(redrive.err()).startsWith("Left 1 dead letter, because unfinished jobs hold");
  }

  @Test
  void shouldShowThatAJobWaitsForItsKey() {
    output("publish jobs first --unique-key k");
    CompletableFuture<Void> end = new CompletableFuture<>();
    try (VezClient client = VezClient.of(broker.address())) {
      client.consume("jobs", 2, _ -> end.join());
      try {
        Conditions.await(() -> output("lookup jobs k").contains("running"));
        String id = output("publish jobs second --unique-key k --on-conflict replace");
        Conditions.await(() -> output("queue peek jobs --state scheduled").contains(id));

        assertThat(output("message show jobs " + id))
            .contains("waiting for a running job with the same key  age=");
        assertThat(error("message retry jobs " + id)).contains("a running job has its key");
      } finally {
        end.complete(null);
      }
    }
  }

  @Test
  void shouldReportTheKeyThatAScriptChose() {
    output("queue set jobs --on-enqueue on_enqueue=function(msg)return{name=msg.type}end");

    assertThat(vez("publish jobs text --type sync").err()).contains("chose the key \"sync\"");
  }

  @Test
  void shouldLeaveTheExistingBatchAloneAfterASkip() {
    String first = output("batch open jobs done --unique-key k --type summary");
    assertThat(error("batch open jobs done --unique-key k --type summary")).contains("to skip");

    String skipped =
        output("batch open jobs done --unique-key k --type summary --on-conflict skip");
    output("batch add " + skipped + " jobs row");
    output("batch close " + skipped);

    assertThat(output("lookup jobs k")).contains("an open batch (0 unfinished");
    output("batch close " + first);
    assertThat(output("consume jobs --count 1 --output json"))
        .contains("\"type\":\"summary\",\"unique_key\":\"k\"", "\"all_succeeded\":true");
  }

  @Test
  void shouldFailToCloseACancelledBatch() {
    String batch = output("batch open jobs done --unique-key k");
    output("batch add " + batch + " jobs row");

    output("cancel jobs k");

    assertThat(output("lookup jobs k")).contains("unknown");
    assertThat(error("batch close " + batch)).contains("was cancelled");
  }

  @Test
  void shouldWaitForRoomInTheBacklog() {
    output("queue create rows --tenant-backlog 1");
    String add =
        "batch add " + output("batch open jobs done --tenant acme") + " rows --tenant acme ";
    output(add + "first");
    assertThat(error(add + "rejected --wait 0")).contains("backlog");

    StringWriter printed = new StringWriter();
    CompletableFuture<Integer> exitCode =
        CompletableFuture.supplyAsync(
            () ->
                Invocation.in(broker.clientVariables(), printed, (add + "second").split(" "))
                    .code(),
            Thread::startVirtualThread);
    Conditions.await(() -> printed.toString().contains("waiting for workers"));

    assertThat(output("consume rows --count 2 --timeout 1m"))
        .containsSubsequence("first", "second");
    assertThat(exitCode.join()).isZero();
  }

  @Test
  void shouldRetrySkipAndRedriveTheMessageThatBlocksALane() {
    output("queue create hooks --keep-order");
    String first = output("publish hooks first --tenant acme --lane one");
    output("publish hooks second --tenant acme --lane one");
    assertThat(error("lane skip hooks acme one")).contains("no failed message");

    failForAnHour("hooks");
    assertThat(output("retry hooks --tenant acme --lane two")).startsWith("Retried 0 jobs");
    assertThat(output("retry hooks --tenant acme --lane one")).startsWith("Retried 1 job");
    failForAnHour("hooks");
    assertThat(output("lane skip hooks acme one")).contains(first);
    assertThat(output("consume hooks --count 1 --timeout 1m")).contains("second");

    assertThat(output("queue purge hooks.dlq --error other --yes")).startsWith("Deleted 0");
    assertThat(output("redrive hooks.dlq --tenant acme --lane two")).contains(" 0 messages");
    assertThat(output("redrive hooks.dlq --tenant acme --lane one")).contains(" 1 message");
    output("message dead-letter hooks " + first);
    assertThat(output("queue peek hooks.dlq")).contains(first);
  }

  private static void failForAnHour(String queue) {
    AtomicBoolean hasStarted = new AtomicBoolean();
    try (VezClient client = VezClient.of(broker.address())) {
      client.consume(
          queue,
          1,
          _ -> {
            hasStarted.set(true);
            throw new RetryAfter(Duration.ofHours(1));
          });
      Conditions.await(hasStarted::get);
    }
  }

  @Test
  void shouldRepairABatchByItsKey() {
    output("queue create rows");
    String open = "batch open jobs done --unique-key import --tenant acme";
    String member = output("batch add " + output(open) + " rows row --tenant acme");
    assertThat(output("batch members jobs import --tenant acme"))
        .containsSubsequence(member, "rows", "pending", "Found 1 of 1");
    output("cancel jobs import --tenant acme");

    output("batch add " + output(open) + " rows row --tenant acme");
    output("queue delete rows --yes");
    List<String> views = List.of("lookup jobs import --tenant acme", "queue peek jobs");
    assertThat(views).allSatisfy(view -> assertThat(output(view)).contains("times out"));
    output("batch close jobs import --tenant acme");
    assertThat(views)
        .allSatisfy(
            view ->
                assertThat(output(view)).contains("a closed batch").doesNotContain("times out"));
    assertThat(output("batch members jobs import --tenant acme")).contains("0 of 1", "deleted");
    output("batch release jobs import --tenant acme --yes");
    assertThat(output("consume jobs --count 1 --timeout 1m")).contains("done");
  }

  @Test
  void shouldPauseRunAndResumeASchedule() {
    output("publish jobs report --unique-key nightly --every 1d --catch-up 7d --tenant acme");
    output("schedule pause jobs nightly --tenant acme");
    assertThat(output("schedule list jobs"))
        .containsSubsequence("nightly", "acme", "every 1d, catch-up 7d", "no", "paused");
    output("schedule run jobs nightly --tenant acme");
    assertThat(output("consume jobs --count 1 --timeout 1m")).contains("report");
    output("schedule resume jobs nightly --tenant acme");
    assertThat(output("schedule list jobs")).contains("nightly").doesNotContain("paused");
  }

  @Test
  void shouldOnlyPauseADeclaredSchedule() {
    try (VezClient client = VezClient.of(broker.address())) {
      Message nightly = Message.of("jobs", "").uniqueKey("nightly").every(Duration.ofDays(1));
      client.declareSchedules("jobs", List.of(nightly));
    }

    assertThat(error("cancel jobs nightly")).contains("declared", "vez schedule pause");
    output("schedule pause jobs nightly");

    assertThat(output("schedule list jobs")).containsPattern("every 1d +yes +paused");
    assertThat(output("queue peek jobs")).contains("every 1d, declared, paused");
  }

  private static String output(String line) {
    return broker.vez(line).strip();
  }

  private static String error(String line) {
    Invocation run = vez(line);
    assertThat(run.code()).as(run.out()).isOne();
    return run.err();
  }

  private static Invocation vez(String line) {
    return broker.invoke((Object[]) line.split(" ", -1));
  }
}
