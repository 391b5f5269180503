package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.UniqueKeyState;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.JobKey;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recurring schedules, with the whole engine. Its wall clock starts at 2026-01-01T00:00Z. */
class SchedulesTest {

  private static final String QUEUE = "reports";
  private static final long UNSET = PublishOptions.UNSET;
  private static final long HOUR = 3_600_000;
  private static final Recurrence EVERY_MINUTE = Recurrence.every(60_000);

  private final TestNode node = TestNode.withQueue(QUEUE);

  @Test
  void shouldPublishCopyWithoutNameAtEachInterval() {
    MessageId schedule = publish("report", EVERY_MINUTE);
    RecordingSink sink = work();

    advance(59_900);
    assertThat(sink.bodies()).isEmpty();
    assertThat(node.summary(QUEUE).depth()).isZero();
    advance(120_200);

    assertThat(sink.bodies()).containsExactly("report", "report", "report");
    assertThat(sink.deliveries())
        .allSatisfy(
            run -> {
              assertThat(run.uniqueKey()).isEmpty();
              assertThat(run.tenant()).isEqualTo("acme");
              assertThat(run.message().id()).isNotEqualTo(schedule);
            });
    assertThat(node.telemetry.sums()).containsEntry("reports RUN_STARTED", 3L);
  }

  @ParameterizedTest
  @CsvSource({"60000, ''", "0, * * * * *"})
  void shouldNeitherSkipDoubleNorPostponeRunsIfDeployedAllTheTime(long every, String cron) {
    RecordingSink sink = work();

    // This includes deployments at the very moment at which a run is due.
    for (int second = 0; second <= 200; second += 5) {
      publish("version " + second, new Recurrence(every, cron, ""));
      advance(5_000);
    }

    assertThat(sink.deliveries())
        .extracting(run -> Math.round((run.leasedAtMillis() % HOUR) / 1_000.0))
        .containsExactly(60L, 120L, 180L);
    assertThat(sink.bodies().getLast()).isIn("version 175", "version 180");
  }

  @ParameterizedTest
  @CsvSource({"60000, '', 60000", "0, * * * * *, 60000"})
  void shouldDelayEachRunByTheSameOffsetAndKeepItsPlannedTime(
      long every, String cron, long jitter) {
    Recurrence rule = new Recurrence(every, cron, "").withJitter(jitter);
    RecordingSink sink = work();
    publish("report", rule);
    long offset = schedule().rule().offsetMillis();
    assertThat(offset).isBetween(1_000L, jitter - 1);

    for (long millis = 0; millis < 181_000 + offset; millis += 20_000) {
      advance(20_000);
      publish("report", rule);
    }

    assertThat(sink.deliveries())
        .extracting(run -> plannedMillis(run) % HOUR / 1_000)
        .containsExactly(60L, 120L, 180L);
    assertThat(sink.deliveries())
        .allSatisfy(
            run ->
                assertThat(run.leasedAtMillis() - plannedMillis(run))
                    .isBetween(offset, offset + 100));
  }

  @ParameterizedTest
  @CsvSource({
    "0, 0 2 * * *, 3600000",
    "3600000, 0 2 * * *, 0",
    "3600000, 0 2 * * *, 7200000",
    "3600000, 0 1 * * *, 3600000"
  })
  void shouldNeitherDropNorRepeatARunIfTheRuleChangesWithinTheJitter(
      long jitter, String newCron, long newJitter) {
    RecordingSink sink = work();
    publish("a", new Recurrence(0, "0 2 * * *", "").withJitter(jitter));
    advance(2 * HOUR + 500);
    assertThat(sink.deliveries()).hasSize(jitter == 0 ? 1 : 0);

    publish("b", new Recurrence(0, newCron, "").withJitter(newJitter));
    advance(3 * HOUR);

    assertThat(sink.deliveries())
        .extracting(SchedulesTest::plannedMillis)
        .containsExactly(millis("2026-01-01T02:00:00Z"));
  }

  @Test
  void shouldRejectJitterAboveTheIntervalOrADay() {
    assertThat(
            node.rejected(
                declare(
                    scheduled("n", "", new Recurrence(0, "5 * * * *", "").withJitter(HOUR + 1)))))
        .asString()
        .contains("jitter_ms", "the interval");
    assertThat(node.rejected(declare(scheduled("n", "", EVERY_MINUTE.withJitter(60_001)))))
        .asString()
        .contains("jitter_ms", "the interval");
    assertThat(
            node.rejected(
                declare(
                    scheduled(
                        "n", "", new Recurrence(0, "0 2 * * *", "").withJitter(24 * HOUR + 1)))))
        .asString()
        .contains("jitter_ms", "one day");
  }

  @Test
  void shouldTreatOtherSpellingAsTheSameRule() {
    publish("a", new Recurrence(0, "0 2 * * *", ""));
    node.process().jumpWallClock(3 * HOUR);

    publish("b", new Recurrence(0, " 0  2 * * * ", "UTC"));

    assertThat(schedule().plannedMillis()).isEqualTo(millis("2026-01-01T02:00:00Z"));
  }

  @Test
  void shouldCountAnotherIntervalFromTheLastRunAndNotOverlapIt() {
    publish("a", EVERY_MINUTE);
    advance(90_000);

    publish("b", Recurrence.every(50_000));

    assertThat(lookup().dueInMillis()).isBetween(19_900L, 20_000L);
    advance(50_100);
    assertThat(schedule().runs().skipped()).isEqualTo(1);
    assertThat(node.summary(QUEUE).depth()).isEqualTo(1);
    assertThat(node.telemetry.sums()).containsEntry("reports RUN_SKIPPED", 1L);
  }

  @Test
  void shouldRunOnceAfterOutageAndKeepThePhase() {
    publish("report", EVERY_MINUTE);
    node.crash(_ -> 0);
    advance(HOUR + 20_000);
    node.replaceProcess();
    node.start();
    RecordingSink sink = work();

    advance(1_000);

    assertThat(sink.bodies()).hasSize(1);
    assertThat(lookup().dueInMillis()).isBetween(38_000L, 39_100L);
  }

  @ParameterizedTest
  @CsvSource({
    "2026-03-29T00:00:00Z, 2026-03-29T01:00:00Z, 2026-03-30T00:30:00Z",
    "2026-10-25T00:00:00Z, 2026-10-25T00:30:00Z, 2026-10-26T01:30:00Z"
  })
  void shouldRunOnceOnTheDayOfDaylightSavingChangeDespiteDeployments(
      String start, String first, String second) {
    node.process().jumpWallClock(millis(start) - node.process().wallMillis());
    RecordingSink sink = work();

    for (int i = 0; i < 8; i++) {
      publish("report", new Recurrence(0, "30 2 * * *", "Europe/Berlin"));
      advance(HOUR / 4);
    }

    assertThat(sink.deliveries())
        .extracting(run -> run.leasedAtMillis() / 1_000 * 1_000)
        .containsExactly(millis(first));
    assertThat(schedule().plannedMillis()).isEqualTo(millis(second));
  }

  @Test
  void shouldNotRunEarlyIfTheWallClockWasSetBack() {
    publish("report", new Recurrence(0, "0 2 * * *", ""));
    RecordingSink sink = work();
    node.process().jumpWallClock(-HOUR);

    advance(3 * HOUR - 1_000);
    assertThat(sink.bodies()).isEmpty();
    advance(2_000);
    assertThat(sink.bodies()).hasSize(1);
  }

  @Test
  void shouldStayDueWhileTheScriptFailsAndThenFollowItsTenant() {
    AtomicBoolean isBroken = new AtomicBoolean();
    node.hooks.deciding(
        "script",
        _ -> {
          if (isBroken.get()) {
            throw new IllegalStateException("broken");
          }
          return new EnqueueHookOutput("of-script", 1, List.of("api"));
        });
    publish("report", EVERY_MINUTE);
    override(Settings.NONE.with(Setting.ON_ENQUEUE, "script"));
    RecordingSink sink = work();
    isBroken.set(true);

    advance(85_000);
    assertThat(sink.bodies()).isEmpty();
    isBroken.set(false);
    advance(6_000);

    assertThat(sink.deliveries())
        .singleElement()
        .satisfies(run -> assertThat(run.message().sharedLimits()).containsExactly("api"));
    assertThat(node.accepted(node.services().maintenance().cancelAll(QUEUE, "of-script"))).isOne();
    assertThat(lookup()).isEqualTo(JobStatus.UNKNOWN);
  }

  @Test
  void shouldGiveRunsTheDefaultsOfTheQueueAndIgnoreItsBacklogLimit() {
    override(
        Settings.NONE
            .with(Setting.DELAY, 5_000L)
            .with(Setting.TTL, 10_000L)
            .with(Setting.PER_TENANT_BACKLOG, 1L));
    publish("report", EVERY_MINUTE);

    advance(74_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
    advance(2_000);
    assertThat(node.summary(QUEUE).depth()).isZero();
    assertThat(lookup().state()).isEqualTo(JobStatus.State.RECURRING);
  }

  @Test
  void shouldAcceptDeploymentWhileRunExceedsTheBacklogLimit() {
    override(Settings.NONE.with(Setting.PER_TENANT_BACKLOG, 1L));
    publish("old", EVERY_MINUTE);
    advance(61_000);

    MessageId deployed = publish("new", EVERY_MINUTE);

    assertThat(lookup().message()).extracting(message -> message.id()).isEqualTo(deployed);
  }

  @Test
  void shouldShowScheduleInPeekAndExplain() {
    publish("report", EVERY_MINUTE);

    assertThat(
            node.accepted(
                    node.services()
                        .maintenance()
                        .peek(new Peek(QUEUE, null, null, "", "", 5, false)))
                .messages())
        .singleElement()
        .satisfies(it -> assertThat(it.details()).isEqualTo(schedule()));
    Explanation explanation = node.accepted(node.services().admin().explain(QUEUE, "acme"));
    assertThat(explanation.diagnosis().kinds().schedules()).isOne();
    assertThat(explanation.diagnosis().scheduled()).isZero();
  }

  @Test
  void shouldWaitWhileTheDiskIsNearlyFull() {
    publish("report", EVERY_MINUTE);
    long free = node.freeSpace.bytes();
    node.freeSpace.leave(0);

    advance(65_000);
    assertThat(node.summary(QUEUE).depth()).isZero();
    node.freeSpace.leave(free);
    advance(20_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
  }

  @Test
  void shouldSurviveAReset() {
    publish("report", EVERY_MINUTE);
    advance(61_000);

    assertThat(
            node.accepted(
                node.services().maintenance().purge(new Purge(QUEUE, null, 0, "", true, null))))
        .isOne();

    advance(60_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
  }

  @Test
  void shouldSurvivePurgeButNotCancel() {
    publish("report", EVERY_MINUTE);
    advance(61_000);

    assertThat(node.accepted(node.services().maintenance().purge(new Purge(QUEUE, null, 0))))
        .isOne();
    assertThat(lookup().state()).isEqualTo(JobStatus.State.RECURRING);
    assertThat(
            node.accepted(
                node.services()
                    .messaging()
                    .cancel(new CancelRequest(QUEUE, "acme", List.of("nightly")))))
        .containsExactly(CancelMessages.Result.CANCELLED);

    advance(120_000);
    assertThat(node.store().image().all(RecordKey.Type.PAYLOAD)).isEmpty();
    assertThat(node.store().image().all(RecordKey.Type.FLOW)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', 0, 1000, '', '', repeat",
    "n, 5, 1000, '', '', repeat",
    "n, 0, 0, '', '', repeat",
    "n, 0, 1000, * * * * *, '', repeat",
    "n, 0, 999, '', '', repeat.every_ms",
    "n, 0, 315360000001, '', '', repeat.every_ms",
    "n, 0, 1000, '', Europe/Berlin, repeat.zone",
    "n, 0, 0, * * * * *, Europe/Atlantis, repeat.zone",
    "n, 0, 0, * * * * * *, '', repeat.cron",
    "n, 0, 0, ' ', '', repeat.cron",
    "n, 0, 0, 61 * * * *, '', repeat.cron"
  })
  void shouldRejectInvalidScheduleAndKeepTheOldOne(
      String name, long delay, long every, String cron, String zone, String field) {
    MessageId old = publish("old", EVERY_MINUTE);
    PublishOptions options =
        new PublishOptions(delay, UNSET, name.isEmpty() ? "" : "nightly", 0)
            .with(0, new Recurrence(every, cron, zone));

    assertThat(node.rejected(send("new", options)))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class, it -> assertThat(it.field()).isEqualTo(field));
    assertThat(lookup().message()).extracting(message -> message.id()).isEqualTo(old);
  }

  @ParameterizedTest
  @CsvSource({"60000, ''", "0, * * * * *"})
  void shouldStayPausedAcrossDeploymentsButRunOnRequest(long every, String cron) {
    Recurrence rule = new Recurrence(every, cron, "");
    publish("old", rule);
    RecordingSink sink = work();
    node.accepted(change(ChangeSchedule.Action.PAUSE));
    publish("new", rule);
    node.accepted(declare(scheduled("nightly", "newer", rule)));
    advance(150_000);
    assertThat(sink.bodies()).isEmpty();
    assertThat(schedule().runs().skipped()).isZero();

    node.accepted(change(ChangeSchedule.Action.RUN_NOW));
    advance(1_000);
    node.accepted(change(ChangeSchedule.Action.RESUME));
    advance(30_000);

    assertThat(sink.deliveries())
        .map(it -> Objects.requireNonNull(it.message().traits().run()))
        .map(run -> run.schedule() + " " + Math.round((run.plannedMillis() % HOUR) / 1_000.0))
        .containsExactly("nightly 150", "nightly 180");
  }

  @Test
  void shouldLeadToTheRunThatCausesSkipsAndNotOverlapIt() {
    assertThat(node.rejected(change(ChangeSchedule.Action.RUN_NOW)))
        .isEqualTo(new Rejection.UniqueKeyNotFound(QUEUE, "schedule"));
    publish("report", EVERY_MINUTE);
    advance(181_000);
    assertThat(schedule().runs().skippedInRow()).isEqualTo(2);
    assertThat(node.rejected(change(ChangeSchedule.Action.RUN_NOW)).toString())
        .contains("previous run has not ended");

    QueueMaintenance maintenance = node.services().maintenance();
    PeekedMessages.Links links =
        node.accepted(maintenance.peek(new Peek(QUEUE, null, "acme", "nightly", "", 1, false)))
            .messages()
            .getFirst()
            .links();
    node.accepted(
        maintenance.changeMessage(QUEUE, links.runPlace(), ChangeMessage.Action.DEAD_LETTER));
    advance(60_000);
    assertThat(links.keyTenant()).isEqualTo("acme");
    assertThat(schedule().runs().skippedInRow()).isZero();

    node.accepted(node.services().admin().redrive(Redrive.ofFila(QUEUE + ".dlq", 0)));
    RecordingSink sink = work();
    advance(100);
    assertThat(sink.deliveries()).hasSize(2).allMatch(it -> it.message().traits().run() != null);
  }

  @ParameterizedTest
  @CsvSource({"same, old", "changed, ''", "undeclared, ''", "run now, old"})
  void shouldCancelARetryingRunUnlessNothingChanges(String action, String bodies) {
    node.accepted(declare(scheduled("nightly", "old", EVERY_MINUTE)));
    RecordingSink first = node.consume(QUEUE, 1, new RecordingSink().handingOver());
    advance(60_100);
    Delivery failed = first.deliveries().getFirst();
    node.accepted(node.nack(QUEUE, failed.message().id(), failed.lease(), "broken"));
    first.close();

    switch (action) {
      case "same" -> publish("old", EVERY_MINUTE);
      case "changed" -> publish("new", EVERY_MINUTE);
      case "undeclared" -> node.accepted(declare());
      default -> node.accepted(change(ChangeSchedule.Action.RUN_NOW));
    }
    RecordingSink sink = work();
    advance(30_000);

    assertThat(String.join(",", sink.bodies())).isEqualTo(bodies);
    assertThat(sink.deliveries())
        .allMatch(it -> it.message().id().equals(failed.message().id()) == action.equals("same"));
  }

  @Test
  void shouldEndOnlyTheSchedulesOfThePreviousDeclaration() {
    publish("of a customer", EVERY_MINUTE);
    PublishInput.Message kept = scheduled("kept", "kept", EVERY_MINUTE);
    assertThat(node.accepted(declare(kept, scheduled("old", "old", EVERY_MINUTE))))
        .isEqualTo(new DeclareSchedules.Declared(2, 0));
    node.crashAndRestart();
    override(Settings.NONE.with(Setting.PER_TENANT_BACKLOG, 1L));

    assertThat(node.accepted(declare(kept, scheduled("renamed", "renamed", EVERY_MINUTE))))
        .isEqualTo(new DeclareSchedules.Declared(1, 1));
    RecordingSink sink = work();
    advance(61_000);

    assertThat(sink.bodies()).containsExactlyInAnyOrder("of a customer", "kept", "renamed");
    assertThat(node.accepted(declare())).isEqualTo(new DeclareSchedules.Declared(0, 2));
    assertThat(node.store().image().all(RecordKey.Type.DECLARED_SCHEDULES)).isEmpty();
  }

  @Test
  void shouldRejectADeclarationAsAWhole() {
    node.hooks.deciding("script", _ -> new EnqueueHookOutput("of-script", 1, List.of()));
    override(Settings.NONE.with(Setting.ON_ENQUEUE, "script"));
    node.accepted(declare(scheduled("nightly", "report", EVERY_MINUTE)));
    node.accepted(send("job", new PublishOptions(UNSET, UNSET, "taken", 0)));
    PublishInput.Message valid = scheduled("valid", "", EVERY_MINUTE);
    var before = List.copyOf(node.store().image().all(RecordKey.Type.UNIQUE_KEY));

    assertThat(node.rejected(declare(valid, valid)).toString()).contains("schedules[1].unique_key");
    assertThat(
            node.rejected(declare(valid, new PublishInput.Message(valid.content(), ""))).toString())
        .contains("schedules[1].repeat");
    assertThat(
            node.rejected(declare(valid, scheduled("n", "", new Recurrence(0, "* *", ""))))
                .toString())
        .contains("schedules[1].repeat.cron");
    assertThat(node.rejected(declare(valid, scheduled("taken", "", EVERY_MINUTE))))
        .isInstanceOf(Rejection.UniqueKeyConflict.class);
    assertThat(
            node.rejected(
                    declare(Collections.nCopies(1_001, valid).toArray(PublishInput.Message[]::new)))
                .toString())
        .contains("at most 1000", "Publish each tenant's schedule");

    assertThat(node.store().image().all(RecordKey.Type.UNIQUE_KEY)).isEqualTo(before);
  }

  @Test
  void shouldAcceptOnlySmallDeclarationsWhileTheDiskIsNearlyFull() {
    node.freeSpace.leave(0);
    advance(5_000);

    node.accepted(declare(scheduled("nightly", "small", EVERY_MINUTE)));
    assertThat(node.rejected(declare(scheduled("nightly", "x".repeat(70_000), EVERY_MINUTE))))
        .isInstanceOf(Rejection.ResourceExhausted.class);
  }

  private CompletionStage<Result<Done>> change(ChangeSchedule.Action action) {
    return node.services()
        .maintenance()
        .changeSchedule(new JobKey(QUEUE, "acme", "nightly"), action);
  }

  private CompletionStage<Result<DeclareSchedules.Declared>> declare(
      PublishInput.Message... schedules) {
    return node.services()
        .messaging()
        .declareSchedules(new PublishInput(QUEUE, List.of(schedules), 1, null));
  }

  private static PublishInput.Message scheduled(String key, String body, Recurrence rule) {
    return new PublishInput.Message(
        MessageContent.of(Map.of(), TestNode.bytes(body)).withRequestedTenant("acme"),
        "",
        new PublishOptions(UNSET, UNSET, key, 0).with(0, rule));
  }

  private MessageId publish(String body, Recurrence rule) {
    return node.accepted(send(body, new PublishOptions(UNSET, UNSET, "nightly", 0).with(0, rule)));
  }

  private CompletionStage<Result<MessageId>> send(String body, PublishOptions options) {
    MessageContent content =
        MessageContent.of(Map.of(), TestNode.bytes(body)).withRequestedTenant("acme");
    return node.publish(QUEUE, new PublishInput.Message(content, "", options), 1);
  }

  private RecordingSink work() {
    return node.consume(
        QUEUE,
        10,
        new RecordingSink(
                run -> {
                  var _ = node.ack(run);
                })
            .handingOver());
  }

  private void override(Settings settings) {
    node.accepted(node.change(SettingsChange.override(Target.ofQueue(QUEUE), settings)));
  }

  private JobStatus lookup() {
    return node.accepted(
        node.services().messaging().lookup(new Lookup(QUEUE, "acme", "nightly", 0)));
  }

  private UniqueKeyState.Schedule schedule() {
    return (UniqueKeyState.Schedule) lookup().details();
  }

  private void advance(long millis) {
    node.scheduler.advanceMillis(millis);
  }

  private static long plannedMillis(Delivery run) {
    return Objects.requireNonNull(run.message().traits().run()).plannedMillis();
  }

  private static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
