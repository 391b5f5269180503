package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static dev.vez.domain.queue.QueueCountsAssert.assertThatQueue;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckAndPublish;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CloseBatch;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.PublishMessages.MessageOutcome;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.Settings;
import dev.vez.domain.effect.BatchEnded;
import dev.vez.domain.effect.DeadLetterQueueMissing;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.BatchRef;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageTraits;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneMessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.QueueRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Acks that publish, and batches. Follow-ups are in {@code QUEUE}, members in {@code ROWS}. The
 * state machine is recovered from the store after every entry.
 */
class BatchesTest {
  private static final QueueId ROWS = new QueueId(2, 0);
  private static final long TIMEOUT_MILLIS = 20_000;

  private final GroupFixture group = GroupFixture.withDeadLetters();

  @BeforeEach
  void createRows() {
    group.applyChange(
        new CatalogueChange.CreateQueue(new QueueRecord(ROWS, Settings.NONE, DEAD_LETTERS)));
  }

  @Test
  void shouldReleaseTheFollowUpAfterTheCloseAndTheLastMember() {
    BatchRef batch = open("b");
    group.apply(
        to(
            ROWS,
            member(batch),
            member(batch),
            member(batch),
            member(batch, new Publication.Message(0, 0, "m", 0))));
    group.apply(CancelMessages.ofKeys(ROWS, List.of("m")));
    List<Deliver> jobs = take(ROWS, 3);
    group.apply(
        ack(jobs.get(0)),
        nack(jobs.get(1), new NackVerdict.DeadLetter()),
        nack(jobs.get(2)),
        new CloseBatch(batch, false));
    assertThatQueue(group, QUEUE).hasOnlyFollowUps(1);

    group.advance(SECOND);
    ApplyResult last = group.apply(ack(take(ROWS, 1).getFirst()));

    assertThat(last.effects()).contains(new BatchEnded(QUEUE, false));
    Deliver followUp = take(QUEUE, 1).getFirst();
    assertThat(followUp.message().traits().counts()).isEqualTo(new BatchCounts(0, 2, 1, 1));
    assertThat(followUp.message().publishedAtMillis()).isEqualTo(group.nowMicros / 1_000);
    assertThat(group.waiting(DEAD_LETTERS).getFirst().message().traits())
        .isEqualTo(MessageTraits.NONE);
    group.apply(ack(followUp), new CloseBatch(batch, false));
    assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
    assertThat(group.store.all(DelayedMessageRecord.class)).isEmpty();
  }

  @Test
  void shouldNotReleaseAnOpenBatchWhoseMembersHaveEnded() {
    BatchRef batch = open("b");
    group.apply(to(ROWS, member(batch)));
    group.apply(ack(take(ROWS, 1).getFirst()));
    assertThat(released()).isEmpty();

    group.apply(new CloseBatch(batch, false));

    assertThat(released()).containsExactly(new BatchCounts(0, 1, 0, 0));
  }

  @Test
  void shouldWriteTheCountsOnceForEachEntry() {
    BatchRef batch = open("b");

    ApplyResult applied =
        group.apply(to(ROWS, member(batch), member(batch)), to(ROWS, member(batch)));

    assertThat(applied.mutations())
        .filteredOn(it -> it instanceof Mutation.Put(JobRecord _, _))
        .hasSize(1);
  }

  @Test
  void shouldRejectProducersAfterTheCloseButAcceptMembersFromAcks() {
    BatchRef batch = open("b");
    group.apply(to(ROWS, member(batch)), new CloseBatch(batch, false));
    assertThat(group.outcome(to(ROWS, member(batch))))
        .isEqualTo(new PublishMessages.PerMessage(List.of(new MessageOutcome.BatchClosed())));

    group.apply(then(take(ROWS, 1).getFirst(), to(ROWS, member(batch))));
    assertThat(released()).isEmpty();
    group.apply(ack(take(ROWS, 1).getFirst()));

    assertThat(released()).containsExactly(new BatchCounts(0, 2, 0, 0));
  }

  @Test
  void shouldNotLetAnOldBatchTouchANewOneWithTheSameKey() {
    BatchRef old = open("b");
    group.apply(to(ROWS, member(old)));
    Deliver running = take(ROWS, 1).getFirst();
    group.apply(purge(QUEUE));
    group.apply(new Tick());
    BatchRef current = open("b");

    group.apply(ack(running), new CloseBatch(old, false));
    assertThat(released()).isEmpty();
    assertThat(group.outcome(to(ROWS, member(old))))
        .isEqualTo(new PublishMessages.PerMessage(List.of(new MessageOutcome.BatchClosed())));
    group.apply(new CloseBatch(current, false));

    assertThat(released()).containsExactly(BatchCounts.ZERO);
  }

  @Test
  void shouldCloseABatchThatAnAckOpensAndCountItsFollowUpInTheOuterBatch() {
    BatchRef outer = open("outer");
    group.apply(to(ROWS, member(outer)), new CloseBatch(outer, false));
    NewMessage followUp = followUp("inner", outer);
    BatchRef inner = new BatchRef(ROWS, "inner", followUp.id());

    group.apply(then(take(ROWS, 1).getFirst(), to(ROWS, followUp, member(inner))));
    group.apply(ack(take(ROWS, 1).getFirst()));
    Deliver innerFollowUp = take(ROWS, 1).getFirst();
    assertThat(innerFollowUp.message().traits().counts()).isEqualTo(new BatchCounts(0, 1, 0, 0));
    assertThat(released()).isEmpty();
    group.apply(ack(innerFollowUp));

    assertThat(released()).containsExactly(new BatchCounts(0, 2, 0, 0));
  }

  @Test
  void shouldMakeAFollowUpADeadLetterAtItsTimeoutAndKeepItsCountsInARedrive() {
    BatchRef batch = open("b");
    group.apply(to(ROWS, member(batch), member(batch)));
    group.apply(ack(take(ROWS, 1).getFirst()));

    group.advance(TIMEOUT_MILLIS * 1_000);
    assertThat(group.apply(new Tick()).effects()).contains(new BatchEnded(QUEUE, true));

    assertThat(
            group
                .store
                .all(FailureHistoryRecord.class)
                .getFirst()
                .history()
                .attempts()
                .getLast()
                .error())
        .isEqualTo(
            "the batch has timed out: it was never closed, and 1 of its 2 members were unfinished, and are cancelled");
    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, null, null, 0)));
    group.apply(new Tick());
    assertThat(released()).containsExactly(new BatchCounts(1, 1, 0, 0).asPartial());
  }

  @Test
  void shouldKeepAFollowUpWaitingAfterItsTimeoutWithoutADeadLetterQueue() {
    group.applyChange(new CatalogueChange.LinkDeadLetters(QUEUE, QueueId.NONE));
    BatchRef batch = open("b");
    group.apply(to(ROWS, member(batch)));
    Deliver job = take(ROWS, 1).getFirst();

    group.advance(TIMEOUT_MILLIS * 1_000);
    assertThat(group.apply(new Tick()).effects()).contains(new DeadLetterQueueMissing(QUEUE, 1));
    assertThat(group.store.all(FlowRecord.class))
        .filteredOn(flow -> flow.queue().equals(QUEUE))
        .extracting(FlowRecord::wakeMicros)
        .containsExactly(group.nowMicros + 86_400 * SECOND);
    group.apply(ack(job), new CloseBatch(batch, false));

    assertThat(released()).containsExactly(new BatchCounts(0, 1, 0, 0));
  }

  @Test
  void shouldReleaseAFollowUpWhoseLastMemberIsPurgedInTheEntryOfItsTimeout() {
    BatchRef batch = open("b");
    group.apply(
        to(ROWS, member(batch, new Publication.Message(3_600_000, 0, "", 0))),
        new CloseBatch(batch, false),
        purge(ROWS));

    group.tickAfter(TIMEOUT_MILLIS * 1_000);

    assertThat(released()).containsExactly(new BatchCounts(0, 0, 0, 1));
  }

  @Test
  void shouldPurgeAFollowUpThatIsReleasedDuringThePurge() {
    NewMessage followUp = followUp("b", null);

    group.apply(
        to(QUEUE, followUp),
        group.publish("a"),
        purge(QUEUE),
        new CloseBatch(new BatchRef(QUEUE, "b", followUp.id()), false));
    IntStream.range(0, 3).forEach(_ -> group.apply(new Tick()));

    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
  }

  @Test
  void shouldDeliverInOrderWhenAFollowUpReturnsToAPositionOfTheSameEntry() {
    GroupFixture cached = GroupFixture.withQueue();
    NewMessage followUp = followUp("b", null);
    NewMessage later = group.message("a", 1);

    cached.apply(
        to(QUEUE, followUp, later),
        new StartSweep(QUEUE, new SweepTask.Purge("other", Long.MAX_VALUE)),
        new CloseBatch(new BatchRef(QUEUE, "b", followUp.id()), false));
    cached.attach(2);

    assertThat(cached.takeDelivered())
        .extracting(it -> it.message().id())
        .containsExactly(followUp.id(), later.id());
  }

  @Test
  void shouldNotTimeOutAFollowUpThatACancellationHasNotReached() {
    open("b");
    group.apply(new StartSweep(QUEUE, SweepTask.Purge.cancelling("a")));

    group.advance(TIMEOUT_MILLIS * 1_000);
    IntStream.range(0, 3).forEach(_ -> group.apply(new Tick()));

    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
  }

  @Test
  void shouldDropMembersWhoseFollowUpIsDeletedInTheSameEntry() {
    BatchRef batch = open("b");

    group.apply(to(ROWS, member(batch)), DirectChange.of(new CatalogueChange.DeleteQueue(QUEUE)));
    group.attach(ROWS, 1);

    assertThat(group.takeDelivered()).isEmpty();
    assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
  }

  @Test
  void shouldPublishOnlyUnderTheCurrentLeaseAndOnlyOnce() {
    Deliver first = running("");
    group.apply(nack(first));
    assertThat(group.outcome(then(first, group.publish("a"))))
        .isEqualTo(new CommandOutcome.LeaseNotFound());
    Deliver second = take(ROWS, 1).getFirst();
    assertThat(group.outcome(then(first, group.publish("a"))))
        .isEqualTo(new CommandOutcome.LeaseLost(second.lease()));

    assertThat(
            group
                .apply(then(second, group.publish("a")), then(second, group.publish("a")))
                .outcomes())
        .containsExactly(
            new AckAndPublish.Published(List.of()), new CommandOutcome.LeaseNotFound());

    assertThat(group.store.all(PayloadRecord.class))
        .extracting(PayloadRecord::queue)
        .containsExactly(QUEUE);
  }

  @Test
  void shouldKeepTheLeaseAndPublishNothingIfOneMessageIsRefused() {
    Deliver job = running("");
    PublishMessages noMemory = new PublishMessages(QUEUE, List.of(group.message("new", 1)), 0);

    assertThat(
            group.outcome(
                then(job, group.publish("a"), to(new QueueId(9, 0), group.message("a", 1)))))
        .isEqualTo(new AckAndPublish.Refused(1, true));
    assertThat(group.outcome(then(job, group.publish("a"), noMemory)))
        .isEqualTo(new AckAndPublish.Refused(1, false));

    assertThat(group.counts().pending()).isZero();
    assertThat(group.counts(ROWS).leased()).isEqualTo(1);
  }

  @Test
  void shouldEndTheChainOfACancelledJob() {
    Deliver job = running("step");
    group.apply(CancelMessages.ofKeys(ROWS, List.of("step")));

    assertThat(group.outcome(then(job, group.publish("a"))))
        .isEqualTo(new AckAndPublish.Suppressed());

    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
  }

  @Test
  void shouldLetAReplacedJobPublishAnythingButItsOwnName() {
    Deliver first = running("step");
    NewMessage newest = named("step");
    NewMessage own = named("step");
    group.apply(to(ROWS, newest));

    assertThat(group.outcome(then(first, to(ROWS, own), to(QUEUE, named("step")))))
        .isEqualTo(new AckAndPublish.Published(List.of(own.id())));

    assertThat(group.waiting(QUEUE)).hasSize(1);

    assertThat(group.waiting(ROWS))
        .extracting(it -> it.message().id())
        .containsExactly(newest.id());
  }

  @Test
  void shouldReleaseTheFollowUpToTheEndOfItsLane() {
    NewMessage followUp = followUp("b", null).inLane("import");
    NewMessage earlier = group.message("a", 1).inLane("import");
    group.apply(to(QUEUE, followUp));
    group.apply(to(QUEUE, earlier));

    group.apply(new CloseBatch(new BatchRef(QUEUE, "b", followUp.id()), false));

    assertThat(group.store.all(LaneMessageRecord.class)).hasSize(1);
    assertThat(take(QUEUE, 2))
        .extracting(job -> job.message().id())
        .containsExactly(earlier.id(), followUp.id());
  }

  private BatchRef open(String name) {
    NewMessage followUp = followUp(name, null);
    group.apply(to(QUEUE, followUp));
    return new BatchRef(QUEUE, name, followUp.id());
  }

  private NewMessage followUp(String name, @Nullable BatchRef outer) {
    return group
        .message("a", 1)
        .with(new Publication.FollowUp(name, TIMEOUT_MILLIS, 0, outer, false));
  }

  private NewMessage member(BatchRef batch) {
    return member(batch, Publication.Message.PLAIN);
  }

  private NewMessage member(BatchRef batch, Publication.Message options) {
    return group.message("a", 1).with(options.withBatch(batch));
  }

  private NewMessage named(String name) {
    return group.message("a", 1).with(new Publication.Message(0, 0, name, 0));
  }

  private Deliver running(String name) {
    group.apply(to(ROWS, named(name)));
    return take(ROWS, 1).getFirst();
  }

  private List<Deliver> take(QueueId queue, int count) {
    group.attach(queue, count);
    List<Deliver> jobs = group.takeDelivered();
    assertThat(jobs).hasSize(count);
    return jobs;
  }

  /** Returns the counts of the pending follow-ups. */
  private List<BatchCounts> released() {
    return group.waiting(QUEUE).stream()
        .map(it -> Objects.requireNonNull(it.message().traits().counts()))
        .toList();
  }

  private static StartSweep purge(QueueId queue) {
    return new StartSweep(queue, new SweepTask.Purge(null, Long.MAX_VALUE));
  }

  private static PublishMessages to(QueueId queue, NewMessage... messages) {
    return new PublishMessages(queue, List.of(messages));
  }

  private static AckAndPublish then(Deliver job, PublishMessages... publish) {
    return new AckAndPublish(
        job.queue(),
        new LeasedMessage(job.message().id(), job.lease()),
        WorkReport.NONE,
        List.of(publish),
        null);
  }
}
