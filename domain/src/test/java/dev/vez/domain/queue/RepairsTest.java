package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeBatch;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PauseDeliveries;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.SweepFinished;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.MessageCursor;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.stats.MessageView;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repairs of stuck jobs, lanes and batches. Each entry moves two messages, and is followed by a
 * recovery.
 */
class RepairsTest {
  private static final long HOUR_MILLIS = 3_600_000;
  private static final NackVerdict LATER = new NackVerdict.Retry(HOUR_MILLIS);
  private static final SweepTask RETRY_ALL = new SweepTask.Retry(null, "", null);

  private final GroupFixture group =
      GroupFixture.withDeadLetters(new GroupSettings(1, 1_000, 1_000, 1_000, 100, 2, 10));

  @ParameterizedTest
  @CsvSource({
    ", '', , 4",
    "a, '', , 3",
    "a, x, , 2",
    ", '', HTTP *, 3",
    "a, x, HTTP 503, 1",
    "c, '', , 0"
  })
  void shouldRetryRedriveAndPurgeWithTheSameFilters(
      @Nullable String tenant, String lane, @Nullable String error, int expected) {
    failFour(LATER);
    publish(job("a", "x").with(new Publication.Message(HOUR_MILLIS, 0, "", 0)));
    assertThat(sweep(QUEUE, new SweepTask.Retry(tenant, lane, error))).isEqualTo(expected);
    assertThat(pending(QUEUE)).hasSize(expected).allMatch(it -> it.message().attempts() == 1);
    sweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE));

    failFour(new NackVerdict.DeadLetter());
    assertThat(sweep(DEAD_LETTERS, new SweepTask.Purge(tenant, Long.MAX_VALUE, false, lane, error)))
        .isEqualTo(expected);

    failFour(new NackVerdict.DeadLetter());
    sweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, tenant, error, 0, false, lane));
    assertThat(pending(QUEUE)).hasSize(expected);
    assertThat(pending(DEAD_LETTERS)).hasSize(2 * (4 - expected));
  }

  @Test
  void shouldRetryInBoundedStepsAndEachJobOnlyOnce() {
    failFour(LATER);
    group.attach(100);
    group.apply(new StartSweep(QUEUE, RETRY_ALL));
    assertThat(group.outcome(new StartSweep(QUEUE, RETRY_ALL)))
        .isEqualTo(new StartSweep.AlreadyRunning());

    List<MessageId> retried = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      List<Deliver> jobs = group.takeDelivered();
      assertThat(jobs).hasSizeLessThanOrEqualTo(2);
      jobs.forEach(it -> retried.add(it.message().id()));
      group.applyAll(jobs.stream().map(it -> nack(it, LATER)).toList());
    }

    assertThat(retried).hasSize(4).doesNotHaveDuplicates();
  }

  @Test
  void shouldLetAPurgeFinishBeforeARetry() {
    failFour(LATER);
    group.attach(100);
    group.apply(
        new StartSweep(QUEUE, RETRY_ALL),
        new StartSweep(QUEUE, new SweepTask.Purge("a", Long.MAX_VALUE)));
    tick(10);

    assertThat(group.takeDeliveredKeys()).containsExactly("b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void shouldEndThePauseOfAnOrderedRetry(String lane) {
    List<MessageId> jobs = blockInOrder(lane);

    assertThat(sweep(QUEUE, new SweepTask.Retry(null, "", "another error"))).isZero();
    assertThat(delivered()).isEmpty();
    assertThat(sweep(QUEUE, RETRY_ALL)).isOne();
    assertThat(delivered()).isEqualTo(jobs);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void shouldKeepARequestedPauseWhenTheRetryDelayEnds(String lane) {
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    publish(job("a", lane));
    group.attach(100);
    group.apply(
        new PauseDeliveries(QUEUE, "a", lane, 60_000, Long.MAX_VALUE),
        nack(group.takeDelivered().getFirst(), LATER));

    sweep(QUEUE, RETRY_ALL);
    assertThat(delivered()).isEmpty();

    group.advance(60 * SECOND);
    tick(1);
    assertThat(delivered()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "'', RETRY, 0, 0",
    "x, RETRY, 0, 0",
    "'', DEAD_LETTER, 1, 1",
    "x, DEAD_LETTER, 1, 1",
    "'', DELETE, 1, 0",
    "x, DELETE, 1, 0"
  })
  void shouldUnblockByChangingTheFirstMessage(
      String lane, ChangeMessage.Action action, int removed, int dead) {
    List<MessageId> jobs = blockInOrder(lane);

    assertThat(group.outcome(change(pending(QUEUE).getFirst(), action)))
        .isEqualTo(new ChangeMessage.Changed());

    assertThat(delivered()).isEqualTo(jobs.subList(removed, 2));
    assertThat(sweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, "a", "timeout", 0, false, lane)))
        .isEqualTo(dead);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void shouldEndThePauseOnlyIfTheFailedJobIsCancelled(String lane) {
    List<MessageId> jobs = blockInOrder(lane);
    publish(job("a", lane).with(new Publication.Message(0, 0, "third", 0)));

    group.apply(CancelMessages.ofKeys(QUEUE, List.of("third")));
    assertThat(delivered()).isEmpty();
    group.apply(CancelMessages.ofKeys(QUEUE, List.of("first")));
    assertThat(delivered()).containsExactly(jobs.getLast());
  }

  @Test
  void shouldNotDeadLetterAJobWhoseFailureIsNotStoredYet() {
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    publish(job("a", "x"));
    ChangeMessage change = change(pending(QUEUE).getFirst(), ChangeMessage.Action.DEAD_LETTER);
    group.attach(1);

    assertThat(group.apply(nack(group.takeDelivered().getFirst(), LATER), change).outcomes())
        .endsWith(new ChangeMessage.EntryFull());
    assertThat(group.outcome(change)).isEqualTo(new ChangeMessage.Changed());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "x"})
  void shouldNotFindAJobAtThePlaceToWhichTheSameEntryRedrivesIt(String lane) {
    NewMessage job = job("a", lane);
    fail(job, new NackVerdict.DeadLetter(), "timeout");
    MessageView dead = pending(DEAD_LETTERS).getFirst();
    var redrive =
        new ChangeMessage(
            DEAD_LETTERS,
            job.id(),
            "a",
            dead.position(),
            dead.place(),
            ChangeMessage.Action.REDRIVE);
    var guessed =
        new ChangeMessage(
            QUEUE,
            job.id(),
            "a",
            new MessagePosition(dead.position().index() + 1, 0),
            lane.isEmpty() ? Place.PENDING : new Place.InLane(lane),
            ChangeMessage.Action.DEAD_LETTER);

    assertThat(group.apply(redrive, guessed).outcomes())
        .containsExactly(new ChangeMessage.Changed(), new ChangeMessage.NotFound());
    assertThat(group.outcome(guessed)).isEqualTo(new ChangeMessage.Changed());
  }

  @Test
  void shouldPauseATenantBeforeItsFirstMessageAndLeaveNoFlow() {
    group.apply(
        new PauseDeliveries(QUEUE, "a", "", HOUR_MILLIS, Long.MAX_VALUE),
        new PauseDeliveries(QUEUE, "idle", "", 1_000, Long.MAX_VALUE));
    publish(job("a", "x"));
    publish(job("b", ""));
    group.attach(100);
    assertThat(group.takeDeliveredKeys()).containsExactly("b");

    group.advance(SECOND);
    group.apply(new PauseDeliveries(QUEUE, "a", "", 0, Long.MAX_VALUE));

    assertThat(group.takeDeliveredKeys()).containsExactly("a");
    assertThat(group.store.all(FlowRecord.class))
        .extracting(FlowRecord::tenant)
        .containsExactly("a", "b");
  }

  @Test
  void shouldCloseABatchAndCountADeadLetteredMemberAsFailed() {
    openBatchWithMember();
    change(ChangeBatch.Action.CLOSE);

    group.apply(change(pending(QUEUE).getFirst(), ChangeMessage.Action.DEAD_LETTER));

    assertThat(pending(QUEUE))
        .extracting(it -> it.message().traits().counts())
        .containsExactly(new BatchCounts(0, 0, 1, 0));
  }

  @Test
  void shouldReleaseAFollowUpOnceAndCancelTheMembers() {
    openBatchWithMember();
    change(ChangeBatch.Action.RELEASE);
    assertThat(change(ChangeBatch.Action.RELEASE)).isEqualTo(new ChangeMessage.NotFound());
    group.attach(100);
    List<Deliver> jobs = group.takeDelivered();
    jobs.forEach(it -> group.apply(ack(it)));

    assertThat(jobs).hasSize(1);
    assertThat(jobs.getLast().message().traits().counts())
        .isEqualTo(new BatchCounts(1, 0, 0, 0).asPartial());
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldFreeTheKeyOfADeletedBatchButNeverRunItsMembers(boolean isByPlace) {
    MessageId deleted = openBatchWithMember();
    MessageView row =
        group.machine.queries().message(QUEUE, "import").orElseThrow().messages().getFirst();
    ChangeBatch byKey = new ChangeBatch(QUEUE, "import", deleted, ChangeBatch.Action.CANCEL);

    group.apply(isByPlace ? change(row, ChangeMessage.Action.DELETE) : byKey);
    MessageId next = openBatchWithMember();
    assertThat(group.outcome(byKey)).isEqualTo(new ChangeMessage.NotFound());
    group.attach(100);

    assertThat(group.takeDelivered())
        .extracting(it -> it.message().traits().batch())
        .containsExactly(new BatchRef(QUEUE, "import", next));
    group.advance(HOUR_MILLIS * 1_000);
    tick(2);
    assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
  }

  private MessageId openBatchWithMember() {
    MessageId id =
        publish(job("a", "").with(new Publication.FollowUp("import", HOUR_MILLIS, 0, null, false)));
    publish(
        job("a", "").with(Publication.Message.PLAIN.withBatch(new BatchRef(QUEUE, "import", id))));
    return id;
  }

  private CommandOutcome change(ChangeBatch.Action action) {
    return group.outcome(new ChangeBatch(QUEUE, "import", null, action));
  }

  private static ChangeMessage change(MessageView at, ChangeMessage.Action action) {
    return new ChangeMessage(
        QUEUE, at.message().id(), at.tenant(), at.position(), at.place(), action);
  }

  /** Returns a failed job and the job that waits behind it, although a worker is free. */
  private List<MessageId> blockInOrder(String lane) {
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    NewMessage first = job("a", lane).with(new Publication.Message(0, 0, "first", 0));
    fail(first, LATER, "timeout");
    MessageId second = publish(job("a", lane));
    group.attach(100);
    assertThat(delivered()).isEmpty();
    return List.of(first.id(), second);
  }

  private void failFour(NackVerdict verdict) {
    fail(job("a", "x"), verdict, "HTTP 503");
    fail(job("a", "x"), verdict, "timeout");
    fail(job("a", ""), verdict, "HTTP 500");
    fail(job("b", "x"), verdict, "HTTP 503");
  }

  private void fail(NewMessage job, NackVerdict verdict, String error) {
    publish(job);
    group.attach(1);
    group.apply(
        new NackMessage(
            QUEUE, job.id(), group.takeDelivered().getFirst().lease(), verdict, error, 0));
  }

  /** Runs a sweep to its end, and returns how many messages it has changed. */
  private long sweep(QueueId queue, SweepTask task) {
    group.apply(new StartSweep(queue, task));
    for (int i = 0; i < 50; i++) {
      for (Effect effect : group.apply(new Tick()).effects()) {
        if (effect instanceof SweepFinished(_, var sweep)) {
          return sweep.changed();
        }
      }
    }
    throw new AssertionError("The sweep does not end");
  }

  private void tick(int entries) {
    for (int i = 0; i < entries; i++) {
      group.apply(new Tick());
    }
  }

  private NewMessage job(String tenant, String lane) {
    return group.message(tenant, 1).inLane(lane);
  }

  private MessageId publish(NewMessage message) {
    assertThat(group.outcome(new PublishMessages(QUEUE, List.of(message))))
        .isEqualTo(new PublishMessages.Published());
    return message.id();
  }

  private List<MessageView> pending(QueueId queue) {
    return group
        .machine
        .queries()
        .messages(queue, MessageState.PENDING, null, MessageCursor.START, 100)
        .orElseThrow()
        .messages();
  }

  private List<MessageId> delivered() {
    return group.takeDelivered().stream().map(it -> it.message().id()).toList();
  }
}
