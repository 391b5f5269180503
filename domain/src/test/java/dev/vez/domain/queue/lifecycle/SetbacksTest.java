package dev.vez.domain.queue.lifecycle;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.StopJob;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.DeadLetterQueueMissing;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Setbacks;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.queue.stats.ActivityListener;
import dev.vez.domain.queue.stats.WorkerIncident;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Declines, losses and abandoned jobs. The state machine is recovered after every entry. */
class SetbacksTest {

  private static final NackVerdict UNKNOWN_TYPE = new NackVerdict.Decline(true);
  private static final NackVerdict UNDECODABLE = new NackVerdict.Decline(false);
  private static final long MINUTE = 60 * SECOND;

  private GroupFixture group = GroupFixture.withDeadLetters();

  // Declines

  @Test
  void shouldOfferAJobOfAnUnknownTypeForEverWithGrowingDelays() {
    group.set(QUEUE, Setting.MAX_ATTEMPTS, 1L);
    Deliver job = start();
    List<Long> waits = new ArrayList<>();
    for (int i = 0; i < 210; i++) {
      assertThat(group.outcome(nack(job, UNKNOWN_TYPE))).isEqualTo(new NackMessage.Declined());
      long since = group.nowMicros;
      job = awaitDelivery();
      waits.add(group.nowMicros - since);
    }

    assertThat(job.message().attempts()).isZero();
    assertThat(job.message().setbacks()).isEqualTo(new Setbacks(210, 0, 0));
    assertThat(waits.getFirst()).isBetween(SECOND / 10, SECOND / 4);
    assertThat(waits.subList(50, 199)).allMatch(it -> it > 22 * SECOND && it <= 30 * SECOND);
    assertThat(waits.subList(199, 210))
        .allMatch(it -> it > 7 * MINUTE && it <= 10 * MINUTE)
        .doesNotHaveDuplicates();
  }

  @Test
  void shouldGiveUpAnUndecodableJobAfter200DeclinesOfItsOwnAndAnHour() {
    Deliver job = start();
    for (int i = 0; i < 5; i++) {
      group.apply(nack(job, UNKNOWN_TYPE));
      job = awaitDelivery();
    }
    long since = group.nowMicros;
    for (int i = 0; i < 199; i++) {
      group.apply(nack(job, UNDECODABLE));
      job = awaitDelivery();
    }

    assertThat(group.outcome(nack(job, UNDECODABLE))).isEqualTo(new NackMessage.DeadLettered(1));

    assertThat(group.nowMicros - since).isBetween(60 * MINUTE, 90 * MINUTE);
    assertThat(lastError()).isEqualTo("it broke");
    assertThat(group.waiting(DEAD_LETTERS).getFirst().message().setbacks())
        .isEqualTo(Setbacks.NONE);
  }

  @Test
  void shouldKeepAnUndecodableJobWithoutADeadLetterQueue() {
    group = GroupFixture.withQueue();
    Deliver job = start();
    for (int i = 0; i < 199; i++) {
      group.apply(nack(job, UNDECODABLE));
      job = awaitDelivery();
    }

    assertThat(group.apply(nack(job, UNDECODABLE)).effects())
        .contains(new DeadLetterQueueMissing(QUEUE, 1));

    assertThat(awaitDelivery().message().attempts()).isZero();
  }

  /** Otherwise, a job that snoozes often would die while old and new workers run together. */
  @Test
  void shouldForgetDeclinesButNotLossesOnceAHandlerHasRun() {
    lose(start());
    group.apply(nack(awaitDelivery(), UNDECODABLE));
    Deliver job = awaitDelivery();
    assertThat(job.message().setbacks()).isEqualTo(new Setbacks(0, 1, 1));

    group.apply(nack(job, new NackVerdict.Snooze(1_000)));
    job = awaitDelivery();
    assertThat(job.message().setbacks()).isEqualTo(new Setbacks(0, 0, 1).snoozed());

    group.apply(nack(job));
    assertThat(awaitDelivery().message().setbacks()).isEqualTo(Setbacks.NONE);
  }

  @Test
  void shouldDropADeclinedJobWhenItExpires() {
    group.attach(10);
    publish(new Publication.Message(0, 5_000, "", 0));
    group.apply(nack(awaitDelivery(), UNKNOWN_TYPE));
    Deliver job = awaitDelivery();
    group.advance(5 * SECOND);

    assertThat(group.outcome(nack(job, UNKNOWN_TYPE))).isEqualTo(new NackMessage.Dropped(0));

    group.tickAfter(SECOND);
    assertThat(group.takeDelivered()).isEmpty();
    assertThat(group.store.all(DelayedMessageRecord.class)).isEmpty();
  }

  // Losses

  @Test
  void shouldGiveUpAJobAtItsTenthLoss() {
    group.set(QUEUE, Setting.MAX_ATTEMPTS, 2L);
    Deliver job = start();
    for (int losses = 1; losses < 10; losses++) {
      lose(job);
      job = awaitDelivery();
      assertThat(job.message().attempts()).isZero();
      assertThat(job.message().setbacks().losses()).isEqualTo(losses);
    }

    assertThat(lose(job).outcomes()).containsExactly(new FailLeases.Failed(1, 1));

    assertThat(lastError())
        .isEqualTo("its worker was lost 10 times while this job was running (last worker: web-1)");
    group.apply(
        new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 1, null, null, 0, false, "")));
    assertThat(awaitDelivery().message().isRetry()).isFalse();
  }

  @Test
  void shouldNeverStartAJobWithOneAttemptTwice() {
    group.set(QUEUE, Setting.MAX_ATTEMPTS, 1L);

    lose(start());

    assertThat(group.counts(DEAD_LETTERS).pending()).isOne();
    assertThat(lastError())
        .isEqualTo("its worker was lost while this job was running (last worker: web-1)");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepALostJobWithUnlimitedAttemptsOrNoDeadLetterQueue(boolean isUnlimited) {
    group = isUnlimited ? group : GroupFixture.withQueue();
    group.set(QUEUE, Setting.MAX_ATTEMPTS, isUnlimited ? 0L : 3L);
    Deliver job = start();
    for (int i = 0; i < 12; i++) {
      lose(job);
      job = awaitDelivery();
    }

    assertThat(job.message().attempts()).isZero();
    assertThat(job.message().setbacks().losses()).isEqualTo(12);
  }

  @Test
  void shouldDropAJobThatWasReplacedBeforeItsLoss() {
    group.attach(1);
    publish(new Publication.Message(0, 0, "doc", 0));
    Deliver job = awaitDelivery();
    publish(new Publication.Message(0, 0, "doc", 0));

    lose(job);

    assertThat(group.store.all(DelayedMessageRecord.class)).isEmpty();
    assertThat(group.waiting(QUEUE)).singleElement().matches(it -> !it.message().isRetry());
  }

  // Both

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldKeepThePlaceInAnOrderedLane(boolean isLost) {
    Deliver first = startLane();

    setBack(first, isLost);

    assertThat(group.takeDelivered()).isEmpty();
    assertThat(awaitDelivery().message().id()).isEqualTo(first.message().id());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldLetAnOrderedLaneContinueOnceItsFirstJobIsCancelled(boolean isLost) {
    setBack(startLane(), isLost);

    group.apply(CancelMessages.ofKeys(QUEUE, List.of("first")));

    assertThat(group.takeDelivered()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldCountTheAttemptOfAStoppedJob(boolean isLost) {
    Deliver job = start();
    group.apply(new StopJob(QUEUE, job.message().id(), /* isDropped= */ false));

    setBack(job, isLost);

    job = awaitDelivery();
    assertThat(job.message().attempts()).isOne();
    assertThat(job.message().setbacks()).isEqualTo(Setbacks.NONE);
  }

  @Test
  void shouldReportIncidentsAndOnlyTheAbandonedJobAsAFailure() {
    group = GroupFixture.withDeadLetters(GroupSettings.DEFAULT, /* isReopening= */ false);
    Deliver job = start();
    Recorder recorder = new Recorder();
    group.machine.setListener(recorder);
    long delayMillis = RetryBackoff.afterDecline(job.message().id(), 1);

    group.apply(withType(job, UNKNOWN_TYPE, /* isAbandoned= */ false));
    lose(awaitDelivery());
    job = awaitDelivery();
    group.apply(withType(job, new NackVerdict.Backoff(), /* isAbandoned= */ true));

    assertThat(recorder.seen)
        .containsExactly(
            new WorkerIncident.Declined(
                job.message().id(), "report", true, "no luck", delayMillis, false),
            new WorkerIncident.Lost(job.message().id(), 1, "web-1", false),
            new WorkerIncident.Abandoned(job.message().id(), "report"),
            ActivityListener.Event.FAILED);
  }

  // Abandoned jobs

  static Stream<NackVerdict> verdicts() {
    return Stream.of(
        new NackVerdict.Backoff(),
        NackVerdict.Retry.AT_ONCE,
        new NackVerdict.Snooze(1_000),
        new NackVerdict.Pause(1_000, null),
        UNKNOWN_TYPE);
  }

  @ParameterizedTest
  @MethodSource("verdicts")
  void shouldCountAnAbandonedAttemptAndWaitAMinute(NackVerdict verdict) {
    group.apply(withType(start(), verdict, /* isAbandoned= */ true));
    long since = group.nowMicros;

    assertThat(awaitDelivery().message().attempts()).isOne();
    assertThat(group.nowMicros - since).isEqualTo(MINUTE);
  }

  @Test
  void shouldKeepALongerDelayOfAnAbandonedJob() {
    group.apply(withType(start(), new NackVerdict.Retry(90_000), /* isAbandoned= */ true));
    long since = group.nowMicros;

    awaitDelivery();

    assertThat(group.nowMicros - since).isEqualTo(90 * SECOND);
  }

  private Deliver start() {
    group.attach(1_000);
    group.apply(group.publish("a"));
    return awaitDelivery();
  }

  /** Publishes two jobs to an ordered lane, and returns the first. */
  private Deliver startLane() {
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    group.set(QUEUE, Setting.PER_LANE_CONCURRENCY, 1L);
    group.attach(10);
    for (String key : List.of("first", "second")) {
      group.apply(
          new PublishMessages(
              QUEUE,
              List.of(
                  group
                      .message("a", 1)
                      .inLane("order")
                      .with(new Publication.Message(0, 0, key, 0)))));
    }
    return awaitDelivery();
  }

  private void publish(Publication.Message options) {
    group.apply(new PublishMessages(QUEUE, List.of(group.message("a", 1).with(options))));
  }

  /** Lets time pass as the state machine requests, until it delivers one message. */
  private Deliver awaitDelivery() {
    List<Deliver> jobs = group.takeDelivered();
    while (jobs.isEmpty()) {
      ApplyResult applied = group.apply(new Tick());
      jobs = group.takeDelivered();
      if (jobs.isEmpty()) {
        var tick = (ScheduleTick) applied.effects().getLast();
        group.nowMicros = Math.max(group.nowMicros, tick.logTimeMicros());
      }
    }
    assertThat(jobs).hasSize(1);
    return jobs.getFirst();
  }

  private void setBack(Deliver job, boolean isLost) {
    if (isLost) {
      lose(job);
    } else {
      group.apply(nack(job, UNDECODABLE));
    }
  }

  private ApplyResult lose(Deliver job) {
    List<LeasedMessage> leased = List.of(new LeasedMessage(job.message().id(), job.lease()));
    group.apply(new KeepLeases(QUEUE, leased, 10_000, /* isDisconnected= */ true));
    return group.apply(
        new FailLeases(QUEUE, leased, FailedAttempt.Kind.DISCONNECTED, false, "web-1"));
  }

  private static NackMessage withType(Deliver job, NackVerdict verdict, boolean isAbandoned) {
    return new NackMessage(
        QUEUE,
        job.message().id(),
        job.lease(),
        verdict,
        "no luck",
        0,
        FailedAttempt.Kind.NACKED,
        WorkReport.NONE,
        "",
        isAbandoned,
        "report",
        -1);
  }

  private String lastError() {
    return group
        .store
        .all(FailureHistoryRecord.class)
        .getFirst()
        .history()
        .attempts()
        .getLast()
        .error();
  }

  /** Records failed attempts and incidents. */
  private static final class Recorder implements ActivityListener {
    final List<Object> seen = new ArrayList<>();

    @Override
    public void on(
        Event event,
        QueueId queue,
        String tenant,
        long queueBacklog,
        long tenantBacklog,
        String error) {
      if (event == Event.FAILED) {
        seen.add(event);
      }
    }

    @Override
    public void onIncident(QueueId queue, String tenant, WorkerIncident incident) {
      seen.add(incident);
    }
  }
}
