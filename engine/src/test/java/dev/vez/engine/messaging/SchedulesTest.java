package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.ports.api.Explanation;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Recurring schedules, with the whole engine. */
class SchedulesTest extends ScheduleFixture {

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
        .extracting(ScheduleFixture::plannedMillis)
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
    outage(HOUR + 20_000);
    RecordingSink sink = work();

    advance(1_000);

    assertThat(sink.bodies()).hasSize(1);
    assertThat(schedule().runs().skipped()).isEqualTo(59);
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
    MessageId schedule = publish("old", EVERY_MINUTE);
    advance(61_000);

    assertThat(publish("new", Recurrence.every(HOUR))).isEqualTo(schedule);

    assertThat(schedule().rule()).isEqualTo(Recurrence.every(HOUR));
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
    assertThat(node.accepted(cancel())).containsExactly(CancelMessages.Result.CANCELLED);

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
    assertThat(schedule().runs()).isEqualTo(new JobDetails.Schedule.Runs(0, 2, 0));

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

    Redrive all = Redrive.ofFila(QUEUE + ".dlq", 0);
    assertThat(node.accepted(node.services().admin().redrive(all)).left())
        .as("behind the next run")
        .isOne();
    RecordingSink sink = work();
    advance(100);
    assertThat(node.accepted(node.services().admin().redrive(all)).moved()).isOne();
    advance(100);
    assertThat(sink.deliveries()).hasSize(2).allMatch(it -> it.message().traits().run() != null);
  }

  @ParameterizedTest
  @CsvSource({
    "same, old",
    "payload, new",
    "rule, old",
    "jitter, old",
    "undeclared, old",
    "restart, new"
  })
  void shouldRetryAFailedRunAfterADeployment(String change, String body) {
    Recurrence daily = new Recurrence(0, "1 0 * * *", "");
    override(Settings.of(Setting.RETRY_DELAYS, List.of(20_000L)));
    node.accepted(declare(scheduled("nightly", "old", daily)));
    Delivery failed = failRunAfter(60_100);

    node.accepted(
        switch (change) {
          case "rule" -> declare(scheduled("nightly", body, Recurrence.every(HOUR)));
          case "jitter" -> declare(scheduled("nightly", body, daily.withJitter(HOUR)));
          case "undeclared" -> declare();
          default -> declare(scheduled("nightly", body, daily));
        });
    if (change.equals("restart")) {
      node.crashAndRestart();
    }
    RecordingSink sink = work();
    advance(30_000);

    assertThat(sink.bodies()).containsExactly(body);
    Delivery retry = sink.deliveries().getFirst();
    assertThat(retry.message().id()).isEqualTo(failed.message().id());
    assertThat(retry.message().attempts()).isOne();
    assertThat(plannedMillis(retry)).isEqualTo(plannedMillis(failed));
  }

  /** The payload of the first attempt is still in the cache when the second one begins. */
  @Test
  void shouldGiveEachAttemptOfARunTheCurrentContentAlsoAsADeadLetter() {
    override(Settings.of(Setting.RETRY_DELAYS, List.of(0L)).with(Setting.MAX_ATTEMPTS, 3));
    publish("v1", EVERY_MINUTE);
    RecordingSink sink = holdRuns();
    advance(60_100);

    for (String next : List.of("v2", "v3", "v4")) {
      publish(next, EVERY_MINUTE);
      fail(sink.deliveries().getLast());
    }

    RecordingSink dead = node.consume(QUEUE + ".dlq", 1);
    advance(100);
    assertThat(sink.bodies()).containsExactly("v1", "v2", "v3");
    assertThat(dead.bodies()).containsExactly("v3");
  }

  @Test
  void shouldRetryAFailedRunAtOnceOnRequest() {
    override(Settings.of(Setting.RETRY_DELAYS, List.of(HOUR)));
    publish("report", EVERY_MINUTE);
    Delivery failed = failRunAfter(60_100);
    RecordingSink sink = work();

    node.accepted(change(ChangeSchedule.Action.RUN_NOW));
    advance(30_000);

    assertThat(sink.deliveries())
        .extracting(it -> it.message().id())
        .containsExactly(failed.message().id());
  }

  @Test
  void shouldCancelAFailedRunWithItsSchedule() {
    override(Settings.of(Setting.RETRY_DELAYS, List.of(20_000L)));
    publish("report", EVERY_MINUTE);
    failRunAfter(60_100);
    RecordingSink sink = work();

    assertThat(node.accepted(cancel())).containsExactly(CancelMessages.Result.CANCELLED);
    advance(120_000);

    assertThat(sink.bodies()).isEmpty();
  }

  private Delivery failRunAfter(long millis) {
    RecordingSink sink = holdRuns();
    advance(millis);
    Delivery run = sink.deliveries().getFirst();
    fail(run);
    sink.close();
    return run;
  }

  private void fail(Delivery run) {
    node.accepted(node.nack(QUEUE, run.message().id(), run.lease(), "broken"));
    advance(10);
  }
}
