package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.KeyState;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Purge;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.time.Instant;
import java.util.List;
import java.util.Map;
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

  @Test
  void shouldTreatOtherSpellingAsTheSameRule() {
    publish("a", new Recurrence(0, "0 2 * * *", ""));
    node.process().jumpWallClock(3 * HOUR);

    publish("b", new Recurrence(0, " 0  2 * * * ", "UTC"));

    assertThat(schedule().plannedMillis()).isEqualTo(millis("2026-01-01T02:00:00Z"));
  }

  @Test
  void shouldStartAnewWithAnotherRuleButNotOverlapTheLastRun() {
    publish("a", EVERY_MINUTE);
    advance(90_000);

    publish("b", Recurrence.every(50_000));

    assertThat(lookup().dueInMillis()).isBetween(49_900L, 50_000L);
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
    assertThat(node.accepted(node.engine().maintenance().cancelAll(QUEUE, "of-script"))).isOne();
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
                    node.engine().maintenance().peek(new Peek(QUEUE, null, null, "", "", 5, false)))
                .messages())
        .singleElement()
        .satisfies(it -> assertThat(it.details()).isEqualTo(schedule()));
    Explanation explanation = node.accepted(node.engine().admin().explain(QUEUE, "acme"));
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
            node.accepted(node.engine().maintenance().purge(new Purge(QUEUE, null, 0, "", true))))
        .isOne();

    advance(60_000);
    assertThat(node.summary(QUEUE).depth()).isOne();
  }

  @Test
  void shouldSurvivePurgeButNotCancel() {
    publish("report", EVERY_MINUTE);
    advance(61_000);

    assertThat(node.accepted(node.engine().maintenance().purge(new Purge(QUEUE, null, 0)))).isOne();
    assertThat(lookup().state()).isEqualTo(JobStatus.State.RECURRING);
    assertThat(
            node.accepted(
                node.engine()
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
    return node.accepted(node.engine().messaging().lookup(new Lookup(QUEUE, "acme", "nightly", 0)));
  }

  private KeyState.Schedule schedule() {
    return (KeyState.Schedule) lookup().details();
  }

  private void advance(long millis) {
    node.scheduler.advanceMillis(millis);
  }

  private static long millis(String time) {
    return Instant.parse(time).toEpochMilli();
  }
}
