package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.DeclareSchedules;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.JobStopped;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.JobRef;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RowKind;
import dev.vez.domain.message.Tracking;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus.State;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.Sweep;
import dev.vez.domain.record.SweepTask;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The rules for backoff, cancellation, IDs and keys. The state machine is recovered from the store
 * after every entry.
 */
class JobRulesTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long TIMEOUT_MILLIS = 20_000;

  private final GroupFixture group = GroupFixture.withDeadLetters();

  @Nested
  class Backoff {

    @Test
    void shouldSpreadFiveAttemptsOverMinutesByDefault() {
      Deliver job = start(plain());
      for (long seconds : new long[] {1, 10, 60, 300, 600, 600}) {
        group.apply(nack(job, new NackVerdict.Backoff()));
        long dueMicros = group.store.all(DelayedMessageRecord.class).getFirst().dueMicros();
        assertThat(dueMicros - group.nowMicros)
            .isBetween(seconds * SECOND * 3 / 4, seconds * SECOND);
        group.tickAfter(seconds * SECOND);
        job = take().getFirst();
      }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lane"})
    void shouldContinueInOrderOnceTheFailedJobIsReplaced(String lane) {
      failInOrder(keyed(OnConflict.FAIL).inLane(lane));
      NewMessage next = publish(plain().inLane(lane));
      assertThat(take()).isEmpty();

      NewMessage repaired = publish(keyed(OnConflict.REPLACE).inLane(lane));

      assertThat(takeIds()).containsExactly(repaired.id(), next.id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lane"})
    void shouldContinueInOrderOnceTheFailedJobExpires(String lane) {
      failInOrder(plain().with(new Publication.Message(0, 5_000, "", 0)).inLane(lane));
      NewMessage next = publish(plain().inLane(lane));

      group.tickAfter(5 * SECOND);

      assertThat(takeIds()).containsExactly(next.id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lane"})
    void shouldContinueInOrderOnceTheBatchOfTheFailedJobIsCancelled(String lane) {
      BatchRef batch = open("import", null);
      failInOrder(member(plain(), batch).inLane(lane));
      NewMessage next = publish(plain().inLane(lane));
      group.tickAfter(3 * SECOND);
      assertThat(take()).isEmpty();

      cancel(JobRef.ofId(batch.id()));
      group.tickAfter(3 * SECOND);

      assertThat(takeIds()).containsExactly(next.id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lane"})
    void shouldKeepARequestedPauseAndThePauseOfAnotherJob(String lane) {
      NewMessage failed = failInOrder(keyed(OnConflict.FAIL).inLane(lane));
      NewMessage other = publish(kept(plain()).inLane(lane));
      NewMessage last = publish(plain().inLane(lane));
      cancel(JobRef.ofId(other.id()));
      assertThat(take()).isEmpty();
      group.apply(new PauseDeliveries(QUEUE, "a", lane, 5_000, Long.MAX_VALUE));

      cancel(JobRef.ofId(failed.id()));

      assertThat(take()).isEmpty();
      group.tickAfter(5 * SECOND);
      assertThat(takeIds()).containsExactly(last.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveASnoozedJobAloneInABulkRetry(boolean keepsOrder) {
      group.set(QUEUE, Setting.KEEP_ORDER, keepsOrder);
      group.apply(nack(start(plain()), new NackVerdict.Retry(0)));
      group.apply(nack(take().getFirst(), new NackVerdict.Snooze(HOUR_MILLIS)));

      sweep(QUEUE, new SweepTask.Retry(null, "", null));

      assertThat(take()).isEmpty();
    }

    private NewMessage failInOrder(NewMessage message) {
      group.set(QUEUE, Setting.KEEP_ORDER, true);
      group.apply(nack(start(message), new NackVerdict.Retry(HOUR_MILLIS)));
      return message;
    }
  }

  @Nested
  class Cancellation {

    @ParameterizedTest
    @ValueSource(strings = {"cancel", "delete", "purge", "timeout", "release"})
    void shouldNeverStartTheMembersOfABatchThatHasEndedEarly(String how) {
      BatchRef batch = open("import", null);
      MessageView followUp =
          group.machine.queries().message(QUEUE, "import").orElseThrow().messages().getFirst();
      if (how.equals("purge")) {
        group.apply(
            new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)),
            to(delayedMember(batch)));
      } else {
        publish(delayedMember(batch));
      }

      switch (how) {
        case "cancel" -> cancel(JobRef.ofKey("import"));
        case "delete" ->
            group.apply(
                new ChangeMessage(
                    QUEUE,
                    batch.id(),
                    "a",
                    followUp.position(),
                    followUp.place(),
                    ChangeMessage.Action.DELETE));
        case "release" ->
            group.apply(new ChangeBatch(QUEUE, "import", null, ChangeBatch.Action.RELEASE));
        default -> group.tickAfter(how.equals("timeout") ? TIMEOUT_MILLIS * 1_000 : 0);
      }
      group.tickAfter(HOUR_MILLIS * 1_000);

      assertThat(takeIds()).isEqualTo(how.equals("release") ? List.of(batch.id()) : List.of());
      assertThat(group.store.all(DelayedMessageRecord.class)).isEmpty();
    }

    @Test
    void shouldCancelNestedBatchesAndTheirNextPagesAndFreeTheKeyAtOnce() {
      BatchRef outer = open("import", null);
      BatchRef inner = open("pages", outer);
      Deliver page = start(member(plain(), inner));
      group.apply(to(member(plain(), inner)), new CloseBatch(inner, false));

      cancel(JobRef.ofKey("import"));
      BatchRef again = open("import", null);
      group.apply(chain(page, member(plain(), inner)));

      assertThat(take()).isEmpty();
      assertThat(
              group.store.all(DelayedMessageRecord.class).stream()
                  .filter(it -> it.kind() == RowKind.FOLLOW_UP)
                  .map(it -> it.message().id()))
          .containsExactly(again.id());
      assertThat(stateOf(inner.id())).isEqualTo(State.CANCELLED);
    }

    @Test
    void shouldNotMakeAMemberOfACancelledBatchADeadLetter() {
      BatchRef batch = open("import", null);
      Deliver job = start(member(plain(), batch));
      cancel(JobRef.ofId(batch.id()));

      group.apply(nack(job, new NackVerdict.DeadLetter()));

      assertThat(group.waiting(DEAD_LETTERS)).isEmpty();
    }

    @Test
    void shouldTimeOutOnlyAnOpenBatchThatGetsNoNewMember() {
      BatchRef open = open("open", null);
      BatchRef closed = open("closed", null);
      group.apply(to(delayedMember(closed)), new CloseBatch(closed, false));
      group.tickAfter(15 * SECOND);
      publish(delayedMember(open));

      group.tickAfter(20 * SECOND - 1);
      assertThat(stateOf(open.id())).isEqualTo(State.WAITING_FOR_BATCH);
      group.tickAfter(1);

      assertThat(stateOf(open.id())).isEqualTo(State.DEAD);
      assertThat(stateOf(closed.id())).isEqualTo(State.WAITING_FOR_BATCH);
    }

    @Test
    void shouldRejectANinthLevelOfBatches() {
      BatchRef batch = open("1", null);
      for (int level = 2; level <= 7; level++) {
        batch = open("" + level, batch);
      }
      Deliver job = start(member(plain(), batch));
      NewMessage eighth = followUp("8", batch);
      NewMessage ninth = followUp("9", new BatchRef(QUEUE, "8", eighth.id()));

      assertThat(group.outcome(chain(job, eighth, ninth))).isEqualTo(new AckAndPublish.TooDeep());
      assertThat(outcomeOf(eighth)).isEqualTo(new MessageOutcome.Accepted());
      assertThat(outcomeOf(ninth)).isEqualTo(new MessageOutcome.TooDeep());
    }

    @Test
    void shouldStopAReplacedJobWithItsKeyAndReportItsAckAsASuccess() {
      Deliver old = start(keyed(OnConflict.FAIL));
      NewMessage newer = publish(keyed(OnConflict.REPLACE));

      assertThat(group.apply(CancelMessages.ofKeys(QUEUE, List.of("k"))).effects())
          .hasAtLeastOneElementOfType(JobStopped.class);
      assertThat(group.outcome(chain(old, plain()))).isEqualTo(new AckAndPublish.Suppressed());

      assertThat(take()).isEmpty();
      assertThat(stateOf(old.message().id())).isEqualTo(State.SUCCEEDED);
      assertThat(stateOf(newer.id())).isEqualTo(State.CANCELLED);
    }

    @Test
    void shouldAnswerThatADeadLetterIsDead() {
      Deliver job = start(kept(plain()));
      group.apply(nack(job, new NackVerdict.DeadLetter()));

      assertThat(cancel(JobRef.ofId(job.message().id()))).isEqualTo(CancelMessages.Result.DEAD);
      assertThat(group.waiting(DEAD_LETTERS)).hasSize(1);
    }

    private NewMessage delayedMember(BatchRef batch) {
      return member(plain().with(new Publication.Message(HOUR_MILLIS, 0, "", 0)), batch);
    }
  }

  @Nested
  class Keys {

    @Test
    void shouldNotLetAnOldHandleReachANewerJob() {
      NewMessage old = publish(keyed(OnConflict.FAIL));
      NewMessage newer = publish(keyed(OnConflict.REPLACE));

      assertThat(cancel(JobRef.ofId(old.id()))).isEqualTo(CancelMessages.Result.NOT_FOUND);

      assertThat(stateOf(old.id())).isEqualTo(State.REPLACED);
      assertThat(takeIds()).containsExactly(newer.id());
    }

    @Test
    void shouldFindAJobByItsIdOnlyForItsOwner() {
      NewMessage job = publish(plain().with(new Tracking("acme", "")));

      assertThat(cancel(new JobRef("", job.id(), "zenith")))
          .isEqualTo(CancelMessages.Result.NOT_FOUND);
      assertThat(cancel(new JobRef("", job.id(), "acme")))
          .isEqualTo(CancelMessages.Result.CANCELLED);
    }

    @Test
    void shouldOnlySkipOrReplaceAJobOfTheSameTypeUnlessAScriptHasNamedIt() {
      publish(keyed(OnConflict.FAIL).with(new Tracking("", "ship")));
      Tracking bill = new Tracking("", "bill");

      assertThat(outcomeOf(keyed(OnConflict.SKIP).with(bill)))
          .isInstanceOf(MessageOutcome.Conflict.class);
      assertThat(outcomeOf(keyed(OnConflict.REPLACE).with(bill)))
          .isInstanceOf(MessageOutcome.Conflict.class);
      assertThat(outcomeOf(keyed(OnConflict.REPLACE_ANY_TYPE).with(bill)))
          .isEqualTo(new MessageOutcome.Replaced());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lane"})
    void shouldSetANewerJobAsideAndReturnItToItsPosition(String lane) {
      Deliver old = start(keyed(OnConflict.FAIL).inLane(lane));
      publish(keyed(OnConflict.REPLACE).inLane(lane));
      NewMessage other = publish(plain().inLane(lane));
      assertThat(takeIds()).containsExactly(other.id());
      NewMessage later = publish(plain().inLane(lane));
      NewMessage newest = publish(keyed(OnConflict.REPLACE).inLane(lane));
      assertThat(stateOf(newest.id())).isEqualTo(State.PENDING);

      group.apply(nack(old));

      assertThat(takeIds()).containsExactly(newest.id(), later.id());
      assertThat(stateOf(old.message().id())).isEqualTo(State.REPLACED);
    }

    @Test
    void shouldHoldUpOnlyTheOrderedLaneOfABlockedJob() {
      group.set(QUEUE, Setting.KEEP_ORDER, true);
      Deliver old = start(keyed(OnConflict.FAIL).inLane("x"));
      NewMessage newer = publish(keyed(OnConflict.REPLACE).inLane("y"));
      NewMessage behind = publish(plain().inLane("y"));
      NewMessage other = publish(plain().inLane("z"));
      assertThat(takeIds()).containsExactly(other.id());

      group.apply(ack(old));

      assertThat(takeIds()).containsExactly(newer.id(), behind.id());
    }

    @Test
    void shouldLetAnOrderedLaneContinueWhenItsBlockedJobExpires() {
      group.set(QUEUE, Setting.KEEP_ORDER, true);
      start(keyed(OnConflict.FAIL).inLane("x"));
      publish(plain().with(new Publication.Message(0, 2_000, "k", 0)).inLane("y"));
      NewMessage behind = publish(plain().inLane("y"));
      assertThat(take()).isEmpty();

      group.tickAfter(2 * SECOND);

      assertThat(takeIds()).containsExactly(behind.id());
    }

    @Test
    void shouldMakeANewJobWaitForACancelledOneThatStillRuns() {
      Deliver old = start(keyed(OnConflict.FAIL));
      cancel(JobRef.ofKey("k"));
      NewMessage again = publish(keyed(OnConflict.SKIP));
      assertThat(take()).isEmpty();

      group.apply(ack(old));

      assertThat(takeIds()).containsExactly(again.id());
    }

    @Test
    void shouldLeaveADeadLetterWhileItsKeyIsHeld() {
      Deliver first = start(keyed(OnConflict.FAIL));
      group.apply(nack(first, new NackVerdict.DeadLetter()));
      publish(keyed(OnConflict.FAIL));
      SweepTask redrive = new SweepTask.Redrive(QUEUE, 0, null, null, 0);

      assertThat(sweep(DEAD_LETTERS, redrive))
          .extracting(Sweep::changed, Sweep::left)
          .containsExactly(0L, 1L);
      group.apply(ack(take().getFirst()));
      assertThat(sweep(DEAD_LETTERS, redrive))
          .extracting(Sweep::changed, Sweep::left)
          .containsExactly(1L, 0L);

      assertThat(stateOf(first.message().id())).isEqualTo(State.PENDING);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotLetTheHolderExpireBeforeASkippedJob(boolean isRunning) {
      NewMessage holder = publish(plain().with(new Publication.Message(0, 1_000, "k", 0)));
      List<Deliver> running = isRunning ? take() : List.of();
      publish(keyed(OnConflict.SKIP));

      group.tickAfter(2 * SECOND);
      running.forEach(job -> group.apply(nack(job, new NackVerdict.Retry(0))));
      group.apply(ack(take().getFirst()));

      assertThat(stateOf(holder.id())).isEqualTo(State.SUCCEEDED);
    }

    @Test
    void shouldNotPurgeTheHolderOfAJobThatWasSkippedAfterThePurgeBegan() {
      NewMessage holder = publish(keyed(OnConflict.FAIL));

      group.apply(
          new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)),
          to(keyed(OnConflict.SKIP)));
      group.tickAfter(0);
      group.tickAfter(0);

      assertThat(takeIds()).containsExactly(holder.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotCancelAnOutsideRequestWithTheBatchThatHasTakenItOver(boolean isSkipped) {
      BatchRef batch = open("import", null);
      NewMessage member = member(keyed(OnConflict.REPLACE), batch);
      group.apply(
          isSkipped ? to(member, keyed(OnConflict.SKIP)) : to(keyed(OnConflict.FAIL), member));
      cancel(JobRef.ofId(batch.id()));

      List<Deliver> jobs = take();
      assertThat(jobs).extracting(it -> it.message().id()).containsExactly(member.id());
      NewMessage step = member(plain(), batch);
      group.apply(chain(jobs.getFirst(), step));

      assertThat(takeIds()).containsExactly(step.id());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCancelAJobThatTwoNestedBatchesShareOnlyWithTheEnclosingBatch(boolean cancelsAll) {
      BatchRef all = open("all", null);
      BatchRef first = open("first", all);
      BatchRef second = open("second", all);
      NewMessage shared = publish(member(keyed(OnConflict.SKIP), first));
      group.apply(to(member(keyed(OnConflict.SKIP), second)), new CloseBatch(all, false));
      cancel(JobRef.ofId(first.id()));
      cancel(JobRef.ofId(second.id()));
      if (cancelsAll) {
        cancel(JobRef.ofId(all.id()));
      }

      List<Deliver> jobs = take();
      assertThat(jobs.stream().map(it -> it.message().id()))
          .isEqualTo(cancelsAll ? List.of() : List.of(shared.id()));
      jobs.forEach(job -> group.apply(ack(job)));
      assertThat(takeIds()).isEqualTo(cancelsAll ? List.of() : List.of(all.id()));
    }

    @Test
    void shouldPurgeAJobThatIsSetAsideBehindTheCursorOfThePurge() {
      Deliver old = start(keyed(OnConflict.FAIL));
      NewMessage newer = publish(keyed(OnConflict.REPLACE));
      group.apply(new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)));

      assertThat(take()).isEmpty();
      group.tickAfter(0);
      group.tickAfter(0);
      group.apply(ack(old));

      assertThat(stateOf(newer.id())).isEqualTo(State.CANCELLED);
    }

    @Test
    void shouldKeepThePositionOfAHolderWhileAnotherTenantIsPurged() {
      NewMessage holder = publish(keyed(OnConflict.FAIL));
      NewMessage next = publish(plain());

      group.apply(
          new StartSweep(QUEUE, SweepTask.Purge.cancelling("b")), to(keyed(OnConflict.SKIP)));

      assertThat(takeIds()).containsExactly(holder.id(), next.id());
    }

    @Test
    void shouldNotReachADeclaredScheduleThroughAKeyThatIsItsId() {
      NewMessage schedule =
          plain()
              .with(
                  new Publication.Schedule(
                      "daily", Recurrence.every(HOUR_MILLIS), HOUR_MILLIS, -1));
      group.apply(
          new DeclareSchedules(
              QUEUE, List.of(schedule), Long.MAX_VALUE, 1, DeclareSchedules.Mode.DECLARE));
      publish(plain().with(new Publication.Message(0, 0, "decoy", 0)));
      JobRef either = new JobRef("decoy", schedule.id(), "");

      group.apply(new CancelMessages(QUEUE, List.of(either, either)));

      assertThat(stateOf(schedule.id())).isEqualTo(State.RECURRING);
    }

    @Test
    void shouldCountAStepThatIsSkippedForAnOutsideJobAsDropped() {
      BatchRef batch = open("import", null);
      Deliver job = start(member(plain(), batch));
      group.apply(new CloseBatch(batch, false), to(keyed(OnConflict.FAIL)));

      group.apply(chain(job, member(keyed(OnConflict.SKIP), batch)));

      assertThat(take().getLast().message().traits().counts())
          .isEqualTo(new BatchCounts(0, 1, 0, 1));
    }
  }

  private NewMessage plain() {
    return group.message("a", 1);
  }

  private NewMessage keyed(OnConflict onConflict) {
    return plain().with(new Publication.Message(0, 0, "k", 0, HOUR_MILLIS, null, onConflict));
  }

  private static NewMessage kept(NewMessage message) {
    return message.with(new Publication.Message(0, 0, "", 0, HOUR_MILLIS, null, OnConflict.FAIL));
  }

  private static NewMessage member(NewMessage message, BatchRef batch) {
    return message.with(((Publication.Message) message.publication()).withBatch(batch));
  }

  private NewMessage followUp(String key, @Nullable BatchRef outer) {
    return plain().with(new Publication.FollowUp(key, TIMEOUT_MILLIS, 60_000, outer, false));
  }

  private BatchRef open(String key, @Nullable BatchRef outer) {
    return new BatchRef(QUEUE, key, publish(followUp(key, outer)).id());
  }

  private static PublishMessages to(NewMessage... messages) {
    return new PublishMessages(QUEUE, List.of(messages));
  }

  private NewMessage publish(NewMessage message) {
    assertThat(outcomeOf(message)).isNotInstanceOf(MessageOutcome.Conflict.class);
    return message;
  }

  private MessageOutcome outcomeOf(NewMessage message) {
    return group.outcome(to(message)) instanceof PublishMessages.PerMessage(var outcomes)
        ? outcomes.getFirst()
        : new MessageOutcome.Accepted();
  }

  private Deliver start(NewMessage message) {
    publish(message);
    return take().getFirst();
  }

  /** Returns all jobs that can be delivered now. */
  private List<Deliver> take() {
    ConsumerId consumer = group.attach(10);
    List<Deliver> jobs = group.takeDelivered();
    group.apply(group.detach(consumer, jobs.isEmpty() ? LeaseId.NONE : jobs.getLast().lease()));
    return jobs;
  }

  private List<MessageId> takeIds() {
    return take().stream().map(it -> it.message().id()).toList();
  }

  private static AckAndPublish chain(Deliver job, NewMessage... steps) {
    return new AckAndPublish(
        QUEUE,
        new LeasedMessage(job.message().id(), job.lease()),
        WorkReport.NONE,
        List.of(to(steps)),
        null);
  }

  private CancelMessages.Result cancel(JobRef job) {
    return ((CancelMessages.PerKey) group.outcome(new CancelMessages(QUEUE, List.of(job))))
        .results()
        .getFirst();
  }

  private Sweep sweep(QueueId queue, SweepTask task) {
    group.apply(new StartSweep(queue, task));
    while (true) {
      for (Effect effect : group.apply(new Tick()).effects()) {
        if (effect instanceof SweepFinished(_, var sweep)) {
          return sweep;
        }
      }
    }
  }

  private State stateOf(MessageId id) {
    return group
        .machine
        .queries()
        .status(QUEUE, JobRef.ofId(id), group.nowMicros)
        .orElseThrow()
        .state();
  }
}
