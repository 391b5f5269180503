package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.ChangeSchedule;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.QueueMaintenance;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The newest declaration that a live process still holds applies. */
class ScheduleDeclarationsTest extends ScheduleFixture {

  private static final DeclareSchedules.Declared RENEWED =
      new DeclareSchedules.Declared(0, 0, false);
  private static final DeclareSchedules.Declared SUPERSEDED =
      new DeclareSchedules.Declared(0, 0, true);

  private static final PublishInput.Message CLEANUP =
      scheduled("cleanup", "cleanup", Recurrence.every(HOUR));
  private static final PublishInput.Message NIGHTLY = scheduled("nightly", "report", EVERY_MINUTE);

  @Test
  void shouldEndOnlyTheSchedulesOfThePreviousDeclaration() {
    publish("of a customer", EVERY_MINUTE);
    PublishInput.Message kept = scheduled("kept", "kept", EVERY_MINUTE);
    assertThat(node.accepted(declare(kept, scheduled("old", "old", EVERY_MINUTE))))
        .isEqualTo(new DeclareSchedules.Declared(2, 0, false));
    node.crashAndRestart();
    override(Settings.NONE.with(Setting.PER_TENANT_BACKLOG, 1L));

    assertThat(node.accepted(declare(kept, scheduled("renamed", "renamed", EVERY_MINUTE))))
        .isEqualTo(new DeclareSchedules.Declared(1, 1, false));
    RecordingSink sink = work();
    advance(61_000);

    assertThat(sink.bodies()).containsExactlyInAnyOrder("of a customer", "kept", "renamed");
    assertThat(node.accepted(declare())).isEqualTo(new DeclareSchedules.Declared(0, 2, false));
    assertThat(node.store().image().all(RecordKey.Type.JOB)).as("only the customer's").hasSize(1);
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

  @Test
  void shouldChangeNothingIfAnOldProcessRestartsWhileTheNewOneRenews() {
    deployOldAndNewRelease();
    node.accepted(change(ChangeSchedule.Action.PAUSE));
    MessageId id = Objects.requireNonNull(lookup().message()).id();

    for (int i = 0; i < 10; i++) {
      advance(30_000);
      assertThat(node.accepted(declare(CLEANUP))).isEqualTo(SUPERSEDED);
      assertThat(node.accepted(declare(CLEANUP, NIGHTLY))).isEqualTo(RENEWED);
    }

    assertThat(lookup().message()).extracting(it -> it.id()).isEqualTo(id);
    assertThat(schedule().isPaused()).isTrue();
  }

  @Test
  void shouldRollBackTwoMinutesAfterTheLastRenewalAndKeepThePause() {
    deployOldAndNewRelease();
    node.accepted(change(ChangeSchedule.Action.PAUSE));

    advance(119_000);
    assertThat(node.accepted(declare(CLEANUP))).isEqualTo(SUPERSEDED);
    advance(2_000);
    assertThat(node.accepted(declare(CLEANUP)))
        .isEqualTo(new DeclareSchedules.Declared(0, 1, false));
    assertThat(lookup()).isEqualTo(JobStatus.UNKNOWN);

    assertThat(node.accepted(declare(CLEANUP, NIGHTLY)))
        .as("rolled forward at once")
        .isEqualTo(new DeclareSchedules.Declared(1, 0, false));
    assertThat(schedule().isPaused()).isTrue();
    assertThat(node.accepted(declare(CLEANUP))).isEqualTo(SUPERSEDED);
  }

  @Test
  void shouldGiveTheProcessesTwoMinutesToReachANewLeader() {
    deployOldAndNewRelease();

    outage(HOUR);

    advance(119_000);
    assertThat(node.accepted(declare(CLEANUP))).isEqualTo(SUPERSEDED);
    advance(2_000);
    assertThat(node.accepted(declare(CLEANUP)).removed()).isOne();
  }

  @Test
  void shouldMakeAForcedDeclarationTheNewest() {
    deployOldAndNewRelease();

    assertThat(node.accepted(force(CLEANUP))).isEqualTo(new DeclareSchedules.Declared(0, 1, false));

    assertThat(node.accepted(declare(CLEANUP, NIGHTLY))).isEqualTo(SUPERSEDED);
    assertThat(node.accepted(declare(CLEANUP))).isEqualTo(RENEWED);
  }

  @Test
  void shouldRecognizeADeclarationInAnyOrder() {
    node.accepted(declare(CLEANUP, NIGHTLY));
    node.accepted(declare(CLEANUP));

    assertThat(node.accepted(declare(NIGHTLY, CLEANUP))).isEqualTo(SUPERSEDED);
  }

  @Test
  void shouldNoticeAChangeOfAnyPartOfASchedule() {
    Recurrence cron = new Recurrence(0, "0 2 * * *", "");
    var withTtl = new PublishOptions(UNSET, HOUR, "nightly", 0).with(0, EVERY_MINUTE);

    assertThat(
            Stream.of(
                NIGHTLY,
                scheduled("nightly", "other", EVERY_MINUTE),
                scheduled("other", "report", EVERY_MINUTE),
                new PublishInput.Message(
                    NIGHTLY.content().withRequestedTenant("other"), "", NIGHTLY.options()),
                new PublishInput.Message(NIGHTLY.content(), "", withTtl),
                scheduled("nightly", "report", Recurrence.every(HOUR)),
                scheduled("nightly", "report", EVERY_MINUTE.withJitter(1_000)),
                scheduled("nightly", "report", EVERY_MINUTE.withCatchUp(1_000)),
                scheduled("nightly", "report", cron),
                scheduled("nightly", "report", new Recurrence(0, "0 3 * * *", "")),
                scheduled("nightly", "report", new Recurrence(0, cron.cron(), "Asia/Tokyo"))))
        .allSatisfy(each -> assertThat(node.accepted(declare(each)).changed()).isOne());
  }

  @Test
  void shouldRenewWithoutTheScriptAndOnAFullDisk() {
    node.hooks.deciding("script", _ -> EnqueueHookOutput.DEFAULT);
    override(Settings.of(Setting.ON_ENQUEUE, "script"));
    PublishInput.Message large = scheduled("nightly", "x".repeat(70_000), Recurrence.every(HOUR));
    node.accepted(declare(large));
    node.freeSpace.leave(0);
    advance(5_000);

    assertThat(node.accepted(declare(large))).isEqualTo(RENEWED);

    assertThat(node.hooks.runs("script")).isOne();
  }

  @Test
  void shouldNotRememberARejectedDeclaration() {
    deployOldAndNewRelease();
    PublishInput.Message invalid = scheduled("n", "", new Recurrence(0, "* *", ""));

    node.rejected(declare(invalid));

    assertThat(node.rejected(declare(invalid))).isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.accepted(declare(CLEANUP, NIGHTLY))).isEqualTo(RENEWED);
  }

  @Test
  void shouldLetNoOtherCallChangeADeclaredSchedule() {
    node.accepted(declare(NIGHTLY));
    MessageId id = Objects.requireNonNull(lookup().message()).id();
    node.accepted(send("job", new PublishOptions(HOUR, UNSET, "job", 0)));
    QueueMaintenance maintenance = node.services().maintenance();
    var peeked =
        node.accepted(maintenance.peek(new Peek(QUEUE, null, "acme", "nightly", "", 1, false)))
            .messages()
            .getFirst();

    assertThat(peeked.message().traits().isDeclared()).isTrue();
    assertThat(node.rejected(send("other", NIGHTLY.options())))
        .isInstanceOfSatisfying(
            Rejection.UniqueKeyConflict.class,
            it -> assertThat(it.claim().kind()).isEqualTo(UniqueKeyClaim.Kind.DECLARED_SCHEDULE));
    assertThat(
            List.of(
                node.rejected(
                    node.services()
                        .messaging()
                        .cancel(new CancelRequest(QUEUE, "acme", List.of("job", "nightly")))),
                node.rejected(
                    node.services()
                        .messaging()
                        .cancel(
                            new CancelRequest(
                                QUEUE, "", List.of(), List.of(id.toString()), false))),
                node.rejected(
                    maintenance.changeMessage(QUEUE, peeked.place(), ChangeMessage.Action.DELETE))))
        .allSatisfy(reason -> assertThat(reason.toString()).contains("declared schedule"));
    assertThat(node.accepted(maintenance.cancelAll(QUEUE, "acme"))).as("the job").isOne();

    RecordingSink sink = work();
    advance(61_000);
    assertThat(sink.bodies()).containsExactly("report");
  }

  @Test
  void shouldNotBringBackTheSchedulesOfAnErasedTenantInARenewal() {
    node.accepted(declare(NIGHTLY));
    node.accepted(change(ChangeSchedule.Action.PAUSE));

    node.accepted(node.services().maintenance().eraseTenant("acme"));

    assertThat(node.accepted(declare(NIGHTLY))).isEqualTo(RENEWED);
    assertThat(lookup()).isEqualTo(JobStatus.UNKNOWN);
    assertThat(node.store().image().all(RecordKey.Type.SCHEDULES).toString())
        .doesNotContain("acme");
  }

  @Test
  void shouldDeclareTheSchedulesAgainInAQueueThatWasDeletedAndCreated() {
    node.accepted(declare(NIGHTLY));
    node.accepted(node.services().admin().deleteQueue(QUEUE));
    node.createQueue(QUEUE);

    assertThat(node.accepted(declare(NIGHTLY)).changed()).isOne();
  }

  private void deployOldAndNewRelease() {
    node.accepted(declare(CLEANUP));
    assertThat(node.accepted(declare(CLEANUP, NIGHTLY)))
        .isEqualTo(new DeclareSchedules.Declared(1, 0, false));
  }

  private CompletionStage<Result<DeclareSchedules.Declared>> force(PublishInput.Message schedule) {
    return node.services()
        .messaging()
        .declareSchedules(PublishInput.of(QUEUE, schedule, 1), /* isForced= */ true);
  }
}
