package dev.vez.systemtests.clients;

import static dev.vez.systemtests.server.Answers.join;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import com.google.protobuf.Struct;
import dev.vez.client.Job;
import dev.vez.client.Message;
import dev.vez.client.Published;
import dev.vez.client.VezClient;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.vez.v1.ChangeScheduleRequest;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.ScheduleAction;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * What the client of each language must do with tenants, verdicts, the stop signal, chains,
 * batches, schedules, results and lanes. The scenarios share one driver for each language. Each has
 * its own queue, whose name begins its payloads.
 */
@Execution(ExecutionMode.CONCURRENT)
abstract class JobScenarios {

  private static final String HOUR = Long.toString(Duration.ofHours(1).toMillis());

  /** No lease is extended during a test, so only a notice of the broker can stop a job. */
  private static final Map<String, ?> LONG_LEASE = Map.of("visibility_timeout_ms", 3_600_000);

  private final ClientScenarios suite;

  JobScenarios(ClientScenarios suite) {
    this.suite = suite;
  }

  // Tenants and limits

  @ParameterizedTest
  @EnumSource
  void shouldLetTwoTenantsTakeTurnsWithThreeJobsEach(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(suite, language, "turns", Map.of("per_tenant", Map.of("concurrency", 3)));
    for (String tenant : List.of("a", "b")) {
      queue.publishMany(tenant, 9, Map.of("takes_ms", "400"));
    }

    queue.consume(10);

    queue.awaitEmpty();
    assertThat(queue.mostRunning("a")).isBetween(2, 3);
    assertThat(queue.mostRunning("b")).isBetween(2, 3);
    assertThat(queue.tenantsStarted()).hasSize(18);
    assertThat(queue.tenantsStarted().subList(0, 9)).contains("a", "b");
    assertThat(queue.driver.publish("single", queue.name, Map.of(), List.of("no tenant")))
        .isEqualTo("INVALID_ARGUMENT");
  }

  @ParameterizedTest
  @EnumSource
  void shouldDeclareTheWeightOfATenant(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "weights", Map.of());
    queue.declare(
        Map.of("do", "declare_tenant", "queue", queue.name, "tenant", "a"), Map.of("weight", 3));
    queue.publishMany("a", 6, Map.of());
    queue.publishMany("b", 2, Map.of());

    queue.consume(1);

    queue.awaitEmpty();
    assertThat(String.join("", queue.tenantsStarted())).isEqualTo("aaabaaab");
  }

  @ParameterizedTest
  @EnumSource
  void shouldShareALimitThatMessagesName(Language language) throws Exception {
    String limit = "shared-" + language + ":api";
    ScenarioQueue queue =
        new ScenarioQueue(
            suite, language, "shared", Map.of("shared_limits", List.of(limit.replace("api", "*"))));
    queue.declare(Map.of("do", "declare_limit", "limit", limit), Map.of("concurrency", 1));
    for (String tenant : List.of("a", "b")) {
      queue.publishMany(tenant, 2, Map.of("limit", limit, "takes_ms", "100"));
    }

    queue.consume(4);

    queue.awaitEmpty();
    assertThat(queue.mostRunning("")).isOne();
  }

  @ParameterizedTest
  @EnumSource
  void shouldWarnIfAnOverrideHidesItsDeclaration(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "hidden", Map.of());
    OverrideRequest.Builder override = OverrideRequest.newBuilder();
    override.getTargetBuilder().setQueue(queue.name);
    override.getSettingsBuilder().setMaxAttempts(1);
    var _ = join(suite.root().call(VezAdminGrpc.getOverrideMethod(), override.build()));

    queue.declare(Map.of("do", "declare_queue", "queue", queue.name), Map.of("max_attempts", 5));

    queue.driver.awaitLog("overridden", "max_attempts");
  }

  @ParameterizedTest
  @EnumSource
  void shouldSendAndReceiveJson(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "json", Map.of());
    String text = queue.payload("\"quoted\"");
    Map<String, String> headers = Map.of("json", "true");
    assertThat(queue.driver.publish("json", queue.name, headers, List.of(text, text))).isEmpty();
    Job sent = suite.root().take(queue.name, 1).getFirst();
    assertThat(sent.headers()).containsEntry("content-type", "application/json");
    assertThat(sent.json(JavaDriver.Text.class).text()).isEqualTo(text);
    Published broken =
        suite.root().vez().publish(Message.of(queue.name, "{").headers(headers).handle(true));

    queue.consume(1);

    queue.driver.await("finished", text);
    queue.driver.await("outcome", broken.id());
    assertThat(queue.driver.outcomes(broken.id())).containsOnly("postponed");
    var _ = suite.root().vez().cancel(broken); // It would be offered again for an hour.
  }

  // Retries and verdicts

  @ParameterizedTest
  @EnumSource
  void shouldRetryAfterTheDelaysThatItDeclares(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(
            suite, language, "delays", Map.of("retry_delays_ms", List.of(0, 0, 3_600_000)));
    queue.publish("job", Map.of("fails", "no"));

    queue.consume(1);

    PeekedMessage waiting = queue.awaitDelayed();
    assertThat(Duration.ofMillis(waiting.getRemainingMs()).toMinutes()).isBetween(25L, 90L);
    assertThat(waiting.getMessage().getMetadata().getAttempts()).isEqualTo(3);
    Map<String, ?> none = Map.of("retry_delays_ms", List.of());
    assertThat(
            reason(
                queue.driver.ask(
                    Map.of("do", "declare_queue", "queue", queue.name, "settings", none))))
        .isEqualTo("INVALID_ARGUMENT");
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotUseUpFiveAttemptsWithinSeconds(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "outage", Map.of("max_attempts", 5));
    String id = queue.publish("job", Map.of("fails", "no", "handle", "true"));

    queue.consume(1);

    PeekedMessage waiting =
        queue.await(
            each ->
                each.getState() == MessageState.MESSAGE_STATE_RETRYING
                    && each.getRemainingMs() > 2_000);
    assertThat(waiting.getMessage().getMetadata().getAttempts()).isBetween(2, 3);
    assertThat(queue.cancelById("", id)).isIn("CANCELLED", "RUNNING");
  }

  @ParameterizedTest
  @EnumSource
  void shouldRetryAfterTheTimeThatTheHandlerNames(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "retry", Map.of());
    queue.publish("job", Map.of("verdict", "retry_after", "verdict_ms", HOUR));

    queue.consume(1);

    PeekedMessage waiting = queue.awaitDelayed();
    assertThat(Duration.ofMillis(waiting.getRemainingMs()).toMinutes()).isBetween(55L, 60L);
    assertThat(waiting.getMessage().getMetadata().getAttempts()).isOne();
    queue.driver.awaitOutcomes(waiting.getMessage().getId(), "retrying");
  }

  @ParameterizedTest
  @EnumSource
  void shouldStoreTheCauseOfAnErrorOrAVerdict(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "causes", Map.of("max_attempts", 1));
    Map<String, String> caused = Map.of("keep_ms", HOUR, "cause", "connection refused");
    queue.publish("a", with(caused, "unique_key", "error", "fails", "fetch failed"));
    queue.publish(
        "b", with(caused, "unique_key", "verdict", "verdict", "retry_after", "verdict_ms", "1"));

    queue.consume(1);

    assertThat(queue.awaitEnd("error").get("error"))
        .containsSubsequence("fetch failed", "connection refused");
    assertThat(queue.awaitEnd("verdict").get("error")).contains("connection refused");
  }

  @ParameterizedTest
  @EnumSource
  void shouldKnowItsLastAttempt(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "last", Map.of("max_attempts", 2));
    queue.publish("job", Map.of("verdict", "retry_after", "verdict_ms", "0"));

    queue.consume(1);

    assertThat(queue.deadLetter().attempts()).isEqualTo(2);
    Conditions.await(() -> queue.starts().size() == 2);
    assertThat(queue.starts())
        .map(event -> event.getFieldsOrThrow("last_attempt").getBoolValue())
        .containsExactly(false, true);
  }

  @ParameterizedTest
  @EnumSource
  void shouldSnoozeWithoutAnAttemptForAtMostAWeek(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "snooze", Map.of("max_attempts", 1));
    String tooLong = Long.toString(Duration.ofDays(8).toMillis());
    queue.publish("job", Map.of("verdict", "snooze", "verdict_ms", tooLong));

    queue.consume(1);

    PeekedMessage waiting = queue.awaitDelayed();
    assertThat(Duration.ofMillis(waiting.getRemainingMs()).toHours()).isBetween(167L, 168L);
    assertThat(waiting.getMessage().getMetadata().getAttempts()).isZero();
    queue.driver.awaitOutcomes(waiting.getMessage().getId(), "postponed");
  }

  @ParameterizedTest
  @EnumSource
  void shouldMakeADeadLetterOfAPermanentFailure(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "permanent", Map.of());
    queue.publish("job", Map.of("verdict", "permanent"));

    queue.consume(1);

    Job letter = queue.deadLetter();
    assertThat(letter.attempts()).isOne();
    assertThat(letter.headers().get("vez-failure")).contains("bad request");
  }

  @ParameterizedTest
  @EnumSource
  void shouldPauseItsTenant(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "pause", Map.of());

    PeekedMessage paused = checkPause(queue, Map.of("tenant", "a"), Map.of("tenant", "a"));

    assertThat(paused.getMessage().getMetadata().getAttempts()).isOne();
  }

  @ParameterizedTest
  @EnumSource
  void shouldPauseASharedLimit(Language language) throws Exception {
    String limit = "paused-" + language + ":api";
    ScenarioQueue queue =
        new ScenarioQueue(
            suite, language, "limit", Map.of("shared_limits", List.of(limit.replace("api", "*"))));

    PeekedMessage paused =
        checkPause(
            queue, Map.of("tenant", "a", "limit", limit), Map.of("tenant", "b", "limit", limit));

    assertThat(paused.getMessage().getMetadata().getAttempts()).isZero();
  }

  /** Checks that a pause holds back one message but not another. Returns the job that paused. */
  private static PeekedMessage checkPause(
      ScenarioQueue queue, Map<String, String> pausing, Map<String, String> held) {
    Map<String, String> headers = new HashMap<>(pausing);
    headers.putAll(Map.of("verdict", "pause", "verdict_ms", "600000"));
    queue.publish("pausing", headers);
    queue.consume(1);
    queue.awaitStart("pausing");
    PeekedMessage paused =
        queue.await(each -> each.getState() == MessageState.MESSAGE_STATE_PENDING);

    queue.publish("held", held);
    queue.publish("free", Map.of("tenant", "c"));

    queue.driver.await("finished", queue.payload("free"));
    assertThat(ClientDriver.texts(queue.starts(), "started"))
        .containsExactly(queue.payload("pausing"), queue.payload("free"));
    return paused;
  }

  // The stop signal. ClientScenarios covers a shutdown, and ClientFailuresIT a lost lease.

  @ParameterizedTest
  @EnumSource
  void shouldStopAJobThatIsCancelled(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "cancel", LONG_LEASE);
    queue.publish("job", Map.of("tenant", "a", "unique_key", "n", "awaits_stop", "throw"));
    queue.consume(1);
    queue.awaitStart("job");

    assertThat(queue.driver.cancel(queue.name, "b", "n")).isEqualTo("NOT_FOUND");
    assertThat(queue.driver.cancel(queue.name, "a", "n")).isEqualTo("RUNNING");

    queue.awaitStop("job", "cancelled");
    queue.awaitEmpty();
    assertThat(queue.starts()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void shouldCancelAllMessagesOfATenant(Language language) throws Exception {
    Map<String, Object> settings = new HashMap<>(LONG_LEASE);
    settings.put("per_tenant", Map.of("concurrency", 1));
    ScenarioQueue queue = new ScenarioQueue(suite, language, "all", settings);
    queue.publishMany("a", 4, Map.of("awaits_stop", "throw"));
    queue.consume(1);
    queue.awaitStart("a0");

    Struct answer =
        queue.driver.ask(Map.of("do", "cancel_all", "queue", queue.name, "tenant", "a"));

    assertThat(answer.getFieldsOrThrow("cancelled_all").getNumberValue()).isEqualTo(3);
    queue.awaitStop("a0", "cancelled");
    queue.awaitEmpty();
    assertThat(queue.starts()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void shouldCountAStoppedJobAsAFailedAttempt(Language language) throws Exception {
    Map<String, Object> settings = new HashMap<>(LONG_LEASE);
    settings.put("max_attempts", 1);
    ScenarioQueue queue = new ScenarioQueue(suite, language, "stop", settings);
    String id = queue.publish("job", Map.of("awaits_stop", "throw"));
    queue.consume(1);
    queue.awaitStart("job");

    Struct answer =
        queue.driver.ask(Map.of("do", "stop_job", "queue", queue.name, "id", id, "drop", false));

    assertThat(answer.getFieldsMap()).containsKey("stopping");
    queue.awaitStop("job", "cancelled");
    assertThat(queue.deadLetter().id()).isEqualTo(id);
  }

  @ParameterizedTest
  @EnumSource
  void shouldStopJobsAtTheirTimeLimitAndAckOneThatReturns(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(suite, language, "timeout", Map.of("timeout_ms", 300, "max_attempts", 1));
    String id = queue.publish("failing", Map.of("awaits_stop", "throw"));
    queue.publish("returning", Map.of("awaits_stop", "return"));

    queue.consume(2);

    queue.awaitStop("failing", "timeout");
    queue.awaitStop("returning", "timeout");
    assertThat(queue.deadLetter().id()).isEqualTo(id);
    queue.awaitEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotLogACancelledJobAsAFailure(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(
            suite, language, "quiet", Map.of("visibility_timeout_ms", 2_000, "max_attempts", 1));
    String id = queue.publish("job", Map.of("unique_key", "n", "awaits_stop", "throw"));
    queue.consume(1);
    queue.awaitStart("job");

    assertThat(queue.driver.cancel(queue.name, "", "n")).isEqualTo("RUNNING");

    queue.awaitStop("job", "cancelled");
    String failing = queue.publish("failing", Map.of("fails", "for the log"));
    queue.driver.awaitLog("failed", failing);
    queue.driver.awaitOutcomes(id, "cancelled");
    assertThat(queue.driver.log()).noneMatch(line -> line.contains(id));
  }

  @ParameterizedTest
  @EnumSource
  void shouldSendNothingIfOneOfSeveralMessagesIsInvalid(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "invalid", Map.of());

    String reason =
        queue.driver.publish(
            "one_invalid", queue.name, Map.of(), List.of("a", "x".repeat(129), "b"));

    assertThat(reason).isEqualTo("INVALID_ARGUMENT");
    var _ = queue.publish("later", Map.of());
    assertThat(suite.depth(queue.name)).isOne();
  }

  // What operators see

  @ParameterizedTest
  @EnumSource
  void shouldNameItsWorkerAndSendAStackTrace(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "operators", Map.of());
    queue.publish("job", Map.of("unique_key", "n", "fails_with", "stack_trace"));

    queue.consume(3);

    PeekMessagesRequest byKey =
        PeekMessagesRequest.newBuilder().setQueue(queue.name).setUniqueKey("n").build();
    Conditions.await(
        "a stack trace with the handler",
        () ->
            join(suite.root().call(VezAdminGrpc.getPeekMessagesMethod(), byKey))
                .getMessagesList()
                .stream()
                .anyMatch(each -> each.getStackTrace().contains("handle")));
    assertThat(queue.explain().getConnectedWorkersList().toString())
        .containsPattern("name: \"[^\"]+:\\d+\"")
        .contains("concurrency: 3", "vez-" + language.name().toLowerCase(Locale.ROOT) + "/");
  }

  // Chains

  @ParameterizedTest
  @EnumSource
  void shouldPublishWithTheAckOnlyIfTheJobSucceeds(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "then", Map.of("max_attempts", 1));
    queue.publish("failing", Map.of("tenant", "acme", "then", queue.name, "fails", "no"));
    queue.publish("job", Map.of("tenant", "acme", "then", queue.name));

    queue.consume(1);

    queue.driver.await("finished", queue.payload("job next"));
    assertThat(queue.started("started"))
        .containsExactly(queue.payload("failing"), queue.payload("job"), queue.payload("job next"));
    assertThat(queue.tenantsStarted()).containsOnly("acme");
  }

  @ParameterizedTest
  @EnumSource
  void shouldFailAJobWhoseMessagesCannotBePublished(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "unpublished", Map.of());
    ScenarioQueue other = new ScenarioQueue(suite, language, "large", Map.of());
    Map<String, String> kept = Map.of("keep_ms", HOUR);
    String missing =
        queue.publish("a", with(kept, "unique_key", "missing", "then", "no-such-queue"));
    queue.publish(
        "b", with(kept, "unique_key", "huge", "then", queue.name, "then_bytes", "5000000"));
    queue.publish(
        "c", with(kept, "unique_key", "large", "then", other.name, "then_bytes", "1000000"));

    queue.consume(3);

    assertThat(queue.awaitEnd("missing"))
        .containsEntry("state", "DEAD")
        .extractingByKey("error", STRING)
        .contains("no-such-queue");
    assertThat(queue.awaitEnd("huge"))
        .containsEntry("state", "DEAD")
        .extractingByKey("error", STRING)
        .contains("max_message_bytes");
    assertThat(queue.awaitEnd("large")).containsEntry("state", "SUCCEEDED");
    assertThat(queue.starts()).as("no job is retried").hasSize(3);
    assertThat(queue.driver.awaitOutcomes(missing, "dead error").getFirst())
        .contains("no-such-queue");
  }

  // Batches

  @ParameterizedTest
  @EnumSource
  void shouldRunTheFollowUpAfterAllMembersAndTheirMessages(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "batch", Map.of("max_attempts", 1));

    Struct answer =
        queue.batch(
            Map.of("tenant", "acme"),
            /* fails= */ false,
            queue.member(Map.of("then", queue.name)),
            queue.member(Map.of("fails", "no")),
            queue.member(Map.of("unique_key", "twice", "on_conflict", "skip")),
            queue.member(Map.of("unique_key", "twice", "on_conflict", "skip")));

    assertThat(answer.getFieldsOrThrow("batch").getStringValue()).isNotEmpty();
    queue.consume(5);
    queue.awaitStart("follow-up");
    assertThat(queue.started("counts")).containsExactly("", "", "", "", "0 3 1 0 false");
    assertThat(queue.tenantsStarted()).containsOnly("acme");
  }

  @ParameterizedTest
  @EnumSource
  void shouldOpenABatchWithTheAck(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "fan", Map.of());
    queue.publish("job", Map.of("tenant", "acme", "fan_out", "3"));

    queue.consume(5);

    queue.awaitStart("job done");
    assertThat(queue.started("counts")).containsExactly("", "", "", "", "0 3 0 0 true");
  }

  @ParameterizedTest
  @EnumSource
  void shouldCancelTheFollowUpOfAnIncompleteBatch(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "incomplete", Map.of());
    Map<String, String> followUp = Map.of("unique_key", "import", "keep_ms", HOUR);
    Map<String, ?> keyed = queue.member(Map.of("key", "row 1"));
    Map<String, ?> lost = Map.of("queue", "no-such-queue", "payload", "", "headers", Map.of());

    assertThat(reason(queue.batch(followUp, /* fails= */ false, keyed)))
        .isEqualTo("INVALID_ARGUMENT");
    assertThat(queue.lookup("import", 0)).containsEntry("state", "CANCELLED");
    assertThat(reason(queue.batch(followUp, /* fails= */ false, lost)))
        .isEqualTo("QUEUE_NOT_FOUND");
    assertThat(queue.lookup("import", 0)).containsEntry("state", "CANCELLED");
    Map<String, ?> stranger = queue.member(Map.of("tenant", "other"));
    assertThat(reason(queue.batch(followUp, /* fails= */ false, stranger)))
        .isEqualTo("INVALID_ARGUMENT");
    assertThat(queue.lookup("import", 0)).containsEntry("state", "CANCELLED");
    assertThat(reason(queue.batch(followUp, /* fails= */ true, queue.member(Map.of()))))
        .isEqualTo("INVALID_ARGUMENT");

    queue.consume(1);

    assertThat(queue.lookup("import", 30_000)).containsEntry("state", "CANCELLED");
    queue.awaitEmpty();
    assertThat(queue.starts()).isEmpty();
  }

  // Handles

  @ParameterizedTest
  @EnumSource
  void shouldLookUpAndCancelWithAHandle(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "handle", Map.of());
    for (String tenant : List.of("", "a", "acme")) {
      Map<String, String> headers =
          tenant.isEmpty() ? Map.of("handle", "true") : Map.of("handle", "true", "tenant", tenant);

      assertThat(queue.useHandle(() -> queue.publish("job", headers)))
          .containsExactly("PENDING", "CANCELLED", "UNKNOWN");
      assertThat(queue.useHandle(() -> queue.batch(headers, /* fails= */ false)))
          .endsWith("CANCELLED", "UNKNOWN");
      assertThat(queue.cancelById(tenant, queue.publish("by ID", headers))).isEqualTo("CANCELLED");
    }
    assertThat(suite.depth(queue.name)).isZero();
  }

  // Schedules

  @ParameterizedTest
  @EnumSource
  void shouldRunAScheduleUntilItIsCancelled(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "schedule", Map.of());
    queue.publish("run", Map.of("unique_key", "often", "every_ms", "1000", "lane", "reports"));
    queue.publish(
        "rare", Map.of("unique_key", "yearly", "cron", "0 2 29 2 *", "zone", "Europe/Berlin"));

    queue.consume(1);

    Conditions.await(() -> queue.starts().size() >= 2);
    assertThat(queue.driver.cancel(queue.name, "", "often")).isEqualTo("CANCELLED");
    assertThat(queue.started("lane")).containsOnly("reports");
    assertThat(queue.lookup("yearly", 0))
        .containsEntry("state", "RECURRING")
        .containsEntry("cron", "0 2 29 2 *");
    for (Map<String, String> invalid :
        List.of(
            Map.of("unique_key", "n", "cron", "at two"),
            Map.of("unique_key", "n", "every_ms", "60"),
            Map.of("every_ms", "1000"))) {
      assertThat(queue.driver.publish("single", queue.name, invalid, List.of("x")))
          .isEqualTo("INVALID_ARGUMENT");
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldEndOnlyDeclaredSchedulesThatAreNoLongerDeclared(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "declared", Map.of());
    queue.publish("own", hourly("a", "own"));
    queue.declareSchedules(queue.member(hourly("a", "gone")), queue.member(hourly("acme", "old")));
    assertThat(queue.schedulesOf("a")).containsExactlyInAnyOrder("own", "gone");

    queue.declareSchedules(queue.member(hourly("acme", "renamed")));

    for (Map<String, ?> invalid :
        List.of(
            queue.member(Map.of("tenant", "a", "unique_key", "job")),
            Map.of("queue", "other", "payload", "x", "headers", hourly("a", "n")))) {
      assertThat(ClientDriver.text(queue.declareSchedules(invalid), "rejected"))
          .isEqualTo("INVALID_ARGUMENT");
    }
    assertThat(queue.schedulesOf("a")).containsExactly("own");
    assertThat(queue.schedulesOf("acme")).containsExactly("renamed");
  }

  @ParameterizedTest
  @EnumSource
  void shouldKeepTheSchedulesOfANewReleaseWhenAnOldOneRestarts(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "rollout", Map.of());
    Map<String, ?> old = queue.member(hourly("a", "old"));
    Map<String, ?> added = queue.member(hourly("a", "added"));
    queue.declareSchedules(old);
    queue.declareSchedules(old, added);
    VezClient operator = suite.root().vez();
    operator
        .admin()
        .changeSchedule(
            ChangeScheduleRequest.newBuilder()
                .setQueue(queue.name)
                .setTenant("a")
                .setUniqueKey("added")
                .setAction(ScheduleAction.SCHEDULE_ACTION_PAUSE)
                .build());

    queue.declareSchedules(old);

    queue.driver.awaitLog("newer declaration", queue.name);
    assertThat(queue.schedulesOf("a")).containsExactlyInAnyOrder("old", "added");
    String id = operator.lookup(queue.name, "a", "added").id();
    assertThat(queue.cancelById("a", id)).isEqualTo("INVALID_ARGUMENT");
    assertThat(reason(queue.tryPublish("other", hourly("a", "added"))))
        .isEqualTo("UNIQUE_KEY_CONFLICT");
    queue.forceSchedules(old);
    assertThat(queue.schedulesOf("a")).containsExactly("old");
    queue.forceSchedules(old, added);
    assertThat(operator.lookup(queue.name, "a", "added").isPaused()).isTrue();
  }

  private static Map<String, String> hourly(String tenant, String key) {
    return Map.of("tenant", tenant, "unique_key", key, "every_ms", HOUR);
  }

  @ParameterizedTest
  @EnumSource
  void shouldTellARunItsScheduleAndPlannedTime(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "planned", Map.of());
    queue.declareSchedules(queue.member("run", Map.of("unique_key", "often", "every_ms", "1000")));
    Conditions.await(() -> queue.peek().stream().anyMatch(PeekedMessage::hasRun));
    PeekedMessage run = queue.peek().stream().filter(PeekedMessage::hasRun).findAny().orElseThrow();

    queue.consume(1);

    queue.awaitStart("run");
    queue.declareSchedules();
    assertThat(queue.started("run")).startsWith("often " + run.getRun().getPlannedMs() / 1_000);
  }

  // Managing jobs

  @ParameterizedTest
  @EnumSource
  void shouldRetryTheJobsOfOneTenant(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "retry-now", Map.of());
    Map<String, String> failing = Map.of("verdict", "retry_after", "verdict_ms", HOUR);
    queue.publishMany("a", 2, failing);
    queue.publishMany("b", 1, failing);
    queue.consume(2);
    Conditions.await(
        () ->
            queue.peek().stream()
                .allMatch(each -> each.getState() == MessageState.MESSAGE_STATE_RETRYING));

    Struct answer = queue.driver.ask(Map.of("do", "retry", "queue", queue.name, "tenant", "a"));

    assertThat(answer.getFieldsOrThrow("retried").getNumberValue()).isEqualTo(2);
    Conditions.await(() -> queue.starts().size() >= 5);
    assertThat(queue.tenantsStarted()).containsExactlyInAnyOrder("a", "a", "a", "a", "b");
  }

  // Results and progress

  @ParameterizedTest
  @EnumSource
  void shouldWaitForAResult(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "result", Map.of());
    Map<String, String> headers = Map.of("keep_ms", HOUR, "returns", "42", "takes_ms", "300");
    String id = queue.publish("job", headers);
    assertThat(queue.lookupById(id, 100)).containsEntry("state", "PENDING");

    queue.consume(1);

    assertThat(queue.lookupById(id, 30_000))
        .containsEntry("state", "SUCCEEDED")
        .containsEntry("result", "42");
    assertThat(queue.started("unique_key")).containsExactly("");
    assertThat(queue.lookup("never published", 30_000)).containsEntry("state", "UNKNOWN");
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotRepeatAJobWhoseResultCannotBeStored(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "unstored", Map.of());
    for (String result : List.of("invalid", "huge")) {
      queue.publish(result, Map.of("unique_key", result, "keep_ms", HOUR, "returns", result));
      queue.publish("ignored", Map.of("returns", result));
    }

    queue.consume(1);

    for (String name : List.of("invalid", "huge")) {
      assertThat(queue.awaitEnd(name))
          .containsEntry("state", "DEAD")
          .extractingByKey("error", STRING)
          .contains("cannot store", "result");
    }
    Conditions.await(() -> suite.depth(queue.name) == 0);
    assertThat(suite.depth(queue.name + ".dlq")).isEqualTo(2);
  }

  @ParameterizedTest
  @EnumSource
  void shouldReportProgressAndPassItToTheNextAttempt(Language language) throws Exception {
    ScenarioQueue queue = new ScenarioQueue(suite, language, "progress", Map.of("max_attempts", 2));
    Map<String, String> kept = Map.of("keep_ms", HOUR, "progress", "half");
    queue.publish("long", with(kept, "unique_key", "long", "awaits_stop", "throw"));
    queue.publish(
        "failing",
        with(kept, "unique_key", "failing", "verdict", "retry_after", "verdict_ms", "1"));

    queue.consume(2);

    Conditions.await(() -> "half".equals(queue.lookup("long", 0).get("progress")));
    assertThat(queue.driver.cancel(queue.name, "", "long")).isEqualTo("RUNNING");
    assertThat(queue.awaitEnd("failing")).containsEntry("state", "DEAD");
    assertThat(queue.started("progress")).containsExactly("", "", "half");
  }

  // Lanes

  @ParameterizedTest
  @EnumSource
  void shouldRunOneJobOfEachLaneAtATime(Language language) throws Exception {
    ScenarioQueue queue =
        new ScenarioQueue(suite, language, "lanes", Map.of("per_lane", Map.of("concurrency", 1)));
    for (String job : List.of("a0", "a1", "a2", "b0")) {
      queue.publish(job, Map.of("lane", job.substring(0, 1), "takes_ms", "200"));
    }

    queue.consume(4);

    queue.awaitEmpty();
    assertThat(queue.mostRunning("a")).isOne();
    assertThat(queue.started("lane")).hasSize(4).endsWith("a");
  }

  private static Map<String, String> with(Map<String, String> headers, String... namesAndValues) {
    Map<String, String> all = new HashMap<>(headers);
    for (int i = 0; i < namesAndValues.length; i += 2) {
      all.put(namesAndValues[i], namesAndValues[i + 1]);
    }
    return all;
  }

  private static String reason(Struct answer) {
    return ClientDriver.text(answer, "rejected");
  }
}
