package dev.vez.domain.queue.lifecycle;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.each;
import static dev.vez.domain.queue.GroupFixture.nack;
import static dev.vez.domain.queue.QueueCountsAssert.assertThatQueue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckReturnedMessage;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.FailLeases;
import dev.vez.domain.command.KeepLeases;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.DeadLetterQueueMissing;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.effect.VerdictNeeded;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Place;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.GroupFixture;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Handling of messages after a failed attempt. The state machine is recovered after every entry.
 */
class FailedDeliveriesTest {

  private static final NackVerdict DEAD = new NackVerdict.DeadLetter();

  private final GroupFixture group = GroupFixture.withDeadLetters();

  /** An entry moves 8 MiB. It reads and writes each payload. */
  @Test
  void shouldMoveLargeDeadLettersInSeveralEntries() {
    GroupFixture running = GroupFixture.withDeadLetters(GroupSettings.DEFAULT, false);
    Bytes payload = Bytes.wrap(new byte[1 << 20]);
    running.apply(
        new PublishMessages(
            QUEUE,
            IntStream.range(0, 20)
                .mapToObj(i -> new NewMessage(new MessageId(8, i), "a", 1, List.of(), 1, payload))
                .toList()));
    running.attach(20);

    running.applyAll(running.takeDelivered().stream().map(each -> nack(each, DEAD)).toList());

    assertThat(running.counts(DEAD_LETTERS).pending()).isEqualTo(8);
    running.apply(new Tick());
    assertThat(running.counts(DEAD_LETTERS).pending()).isEqualTo(16);
    running.apply(new Tick());
    assertThat(running.counts(DEAD_LETTERS).pending()).isEqualTo(20);
  }

  // Delays

  @Test
  void shouldBringADelayedMessageBackWhenItsTimeHasCome() {
    group.attach(10);
    group.apply(group.publish("a"));
    Deliver first = group.takeDelivered().getFirst();

    ApplyResult nacked = group.apply(nack(first, new NackVerdict.Retry(5_000)));

    assertThat(nacked.outcomes()).containsExactly(new NackMessage.Retried(1, false));
    assertThat(nacked.effects()).contains(new ScheduleTick(group.nowMicros + 5 * SECOND));
    assertThatQueue(group, QUEUE).hasOnlyRetryingAndOneConsumer(1);
    group.tickAfter(5 * SECOND - 1);
    assertThat(group.takeDelivered()).as("not a microsecond early").isEmpty();
    group.tickAfter(1);
    assertThat(group.takeDelivered())
        .singleElement()
        .satisfies(
            again -> {
              assertThat(again.message().id()).isEqualTo(first.message().id());
              assertThat(again.message().attempts()).isEqualTo(1);
            });
    assertThat(group.store.all(DelayedMessageRecord.class)).isEmpty();
  }

  @Test
  void shouldReadNoMoreDelayedMessagesThanAreDue() {
    group.attach(40);
    for (int i = 1; i <= 20; i++) {
      group.apply(group.publish("a"));
      group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(i * 5_000L)));
    }
    group.advance(5 * SECOND);
    group.store.timedRecordsRead = 0;

    group.apply(new Tick());

    assertThat(group.takeDelivered()).hasSize(1);
    // The message that is due, the next one, and one that the fixture reads during recovery.
    assertThat(group.store.timedRecordsRead).isLessThanOrEqualTo(3);
  }

  @Test
  void shouldBringDelayedMessagesBackInTheOrderInWhichTheyAreDueBehindWhatWaits() {
    ConsumerId consumer = group.attach(3);
    group.apply(group.publish("a", "a", "a", "a"));
    List<Deliver> first = group.takeDelivered();
    group.apply(
        nack(first.get(0), new NackVerdict.Retry(3_000)),
        nack(first.get(1), new NackVerdict.Retry(1_000)),
        nack(first.get(2), new NackVerdict.Retry(1_000)));
    group.tickAfter(10 * SECOND);

    group.apply(group.grant(consumer, 20, LeaseId.NONE));

    assertThat(group.takeDelivered())
        .extracting(deliver -> deliver.message().id().low())
        .containsExactly(4L, 2L, 3L, 1L);
  }

  @Test
  void shouldBringBackABoundedNumberInOneEntryAndAskToGoOnAtOnce() {
    GroupFixture slow =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 100, 100, 100, 3, 0));
    slow.attach(7);
    slow.apply(slow.publishMany("a", 1, 7));
    slow.applyAll(
        slow.takeDelivered().stream().map(d -> nack(d, new NackVerdict.Retry(1_000))).toList());
    slow.advance(2 * SECOND);

    ApplyResult one = slow.apply(new Tick());

    assertThat(slow.counts().pending()).isEqualTo(3);
    assertThat(one.effects()).contains(new ScheduleTick(slow.nowMicros));
    slow.apply(new Tick());
    ApplyResult last = slow.apply(new Tick());
    assertThat(slow.counts().pending()).isEqualTo(7);
    assertThat(last.effects()).doesNotHaveAnyElementsOfTypes(ScheduleTick.class);
  }

  @Test
  void shouldBringEachOfManyBackOnceThatAreDueAtTheSameTime() {
    GroupFixture many =
        GroupFixture.withDeadLetters(new GroupSettings(1, 4_000, 4_000, 4_000, 4_000, 1_000, 0));
    many.attach(200);
    many.apply(many.publishMany("a", 1, 200));
    many.applyAll(
        many.takeDelivered().stream().map(d -> nack(d, new NackVerdict.Retry(1_000))).toList());
    many.advance(2 * SECOND);

    ApplyResult one = many.apply(new Tick());

    assertThat(many.counts().pending()).isEqualTo(128);
    assertThat(one.effects()).contains(new ScheduleTick(many.nowMicros));
    many.apply(new Tick());
    assertThat(many.counts().pending()).isEqualTo(200);
    assertThat(many.counts().delayed()).isZero();
  }

  @Test
  void shouldKeepTheFlowOfADelayedMessageAndForgetBothWithTheQueue() {
    group.attach(10);
    group.apply(group.publish("a"));
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(1_000)));

    group.applyChange(new CatalogueChange.DeleteQueue(QUEUE));

    assertThat(group.store.all(DelayedMessageRecord.class)).isEmpty();
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
    group.advance(10 * SECOND);
    assertThat(group.apply(new Tick()).effects()).isEmpty();
  }

  // Without a script

  @Test
  void shouldFollowTheRetryDelaysOfTheQueueAndRepeatTheLast() {
    group.attach(10);
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L, 2_000L, 3_000L));
    group.apply(group.publish("a"));
    for (long delay : new long[] {0, 1, 2, 3, 3}) {
      group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Backoff()));
      group.tickAfter(delay * SECOND * 3 / 4 - 1);
      assertThat(group.counts().leased()).isEqualTo(delay == 0 ? 1 : 0);
      group.tickAfter(delay * SECOND / 4 + 1);
      assertThat(group.counts().leased()).isEqualTo(1);
    }
  }

  // Verdicts of workers

  @Test
  void shouldSnoozeAMessageMoreOftenThanItMayFail() {
    Deliver job = start(1, "a");
    for (int i = 0; i < 3; i++) {
      assertThat(group.outcome(nack(job, new NackVerdict.Snooze(1_000))))
          .isEqualTo(new NackMessage.Snoozed());
      assertThat(deliveredAfter(SECOND - 1)).isEmpty();
      job = deliveredAfter(1).getFirst();
    }

    assertThat(job.message().attempts()).isZero();
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
  }

  @Test
  void shouldApplyTheLimitOnAttemptsWhenAWorkerPausesItsTenant() {
    NackVerdict pause = new NackVerdict.Pause(1_000, null, /* isFromWorker= */ true);
    Deliver first = start(2, "a", "a");
    assertThat(first.isLastAttempt()).isFalse();
    assertThat(group.outcome(nack(first, pause))).isEqualTo(new NackMessage.Paused(1, true));
    Deliver again = deliveredAfter(SECOND).getFirst();
    assertThat(again.message().id()).isEqualTo(first.message().id());
    assertThat(again.isLastAttempt()).isTrue();

    assertThat(group.outcome(nack(again, pause))).isEqualTo(new NackMessage.DeadLettered(2));

    assertThat(deliveredAfter(SECOND - 1)).as("the tenant pauses nevertheless").isEmpty();
    assertThat(deliveredAfter(1)).hasSize(1);
  }

  @Test
  void shouldKeepAPermanentFailureInADeadLetterQueue() {
    group.apply(nack(start(1, "a"), DEAD));
    group.set(DEAD_LETTERS, Setting.MAX_ATTEMPTS, 1L);
    group.attach(DEAD_LETTERS, 10);
    Deliver letter = group.takeDelivered().getFirst();
    assertThat(letter.isLastAttempt()).isFalse();

    assertThat(group.outcome(nack(letter, DEAD))).isEqualTo(new NackMessage.Retried(2, true));

    assertThat(group.counts(DEAD_LETTERS).delayed()).isEqualTo(1);
  }

  static List<NackVerdict> delays() {
    return List.of(new NackVerdict.Retry(5_000), new NackVerdict.Snooze(5_000));
  }

  static List<NackVerdict> verdicts() {
    return List.of(
        new NackVerdict.Retry(5_000),
        new NackVerdict.Snooze(5_000),
        new NackVerdict.Pause(5_000, null, /* isFromWorker= */ true),
        DEAD);
  }

  @ParameterizedTest
  @MethodSource("verdicts")
  void shouldDropAReplacedMessageWhateverTheVerdict(NackVerdict verdict) {
    group.attach(1);
    group.apply(timed(new Publication.Message(0, 0, "name", 0)));
    Deliver job = group.takeDelivered().getFirst();
    group.apply(timed(new Publication.Message(0, 0, "name", 0)));

    assertThat(group.outcome(nack(job, verdict))).isInstanceOf(NackMessage.Dropped.class);

    assertThat(group.counts().pending() + group.counts().delayed()).isEqualTo(1);
    assertThat(group.counts(DEAD_LETTERS).pending()).isZero();
  }

  // keep_order

  @ParameterizedTest
  @MethodSource("delays")
  void shouldPauseOnlyTheTenantOfADelayedMessageToKeepTheOrder(NackVerdict verdict) {
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    Deliver first = start(20, "a", "a");

    group.apply(nack(first, verdict), group.publish("b"));

    assertThat(group.takeDeliveredKeys()).containsExactly("b");
    assertThat(deliveredAfter(5 * SECOND - 1)).isEmpty();
    assertThat(deliveredAfter(1).getFirst().message().id()).isEqualTo(first.message().id());
  }

  @ParameterizedTest
  @EnumSource(names = {"EXPIRED", "DISCONNECTED"})
  void shouldKeepTheOrderAfterUnreportedFailuresUntilTheLastAttempt(FailedAttempt.Kind kind) {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    Deliver first = start(3, "a", "a");

    failUnreported(first, kind);
    Deliver second = group.takeDelivered().getFirst();
    failUnreported(second, kind);
    assertThat(group.takeDelivered()).as("the tenant waits for the backoff").isEmpty();
    Deliver third = deliveredAfter(SECOND).getFirst();
    failUnreported(third, kind);

    assertThat(List.of(second, third))
        .extracting(each -> each.message().id())
        .containsOnly(first.message().id());
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(1);
    assertThat(group.takeDelivered()).as("the next message follows at once").hasSize(1);
  }

  @Test
  void shouldNotPauseATenantForAMessageThatHasExpired() {
    group.set(QUEUE, Setting.KEEP_ORDER, true);
    group.attach(10);
    group.apply(timed(new Publication.Message(0, 1_000, "", 0)));
    Deliver job = group.takeDelivered().getFirst();
    group.advance(2 * SECOND);

    group.apply(nack(job, new NackVerdict.Retry(5_000)), group.publish("a"));

    assertThat(group.takeDelivered()).hasSize(1);
    assertThat(group.counts().pending()).isZero();
  }

  /** Enqueues messages, of which each tenant runs one at a time, and returns the first delivery. */
  private Deliver start(long maxAttempts, String... tenants) {
    group.set(QUEUE, Setting.MAX_ATTEMPTS, maxAttempts);
    group.applyChange(
        new CatalogueChange.SetTenantSettings(
            QUEUE,
            List.of(
                new CatalogueChange.TenantValue(
                    TenantSettings.EACH_TENANT, Setting.CONCURRENCY, 1))));
    group.attach(100);
    group.apply(group.publish(tenants));
    return group.takeDelivered().getFirst();
  }

  private PublishMessages timed(Publication publication) {
    return new PublishMessages(QUEUE, List.of(group.message("a", 1).with(publication)));
  }

  private List<Deliver> deliveredAfter(long micros) {
    group.tickAfter(micros);
    return group.takeDelivered();
  }

  private void failUnreported(Deliver job, FailedAttempt.Kind kind) {
    assertThat(deliveredAfter(31 * SECOND)).isEmpty();
    LeasedMessage leased = new LeasedMessage(job.message().id(), job.lease());
    group.apply(new FailLeases(QUEUE, List.of(leased), kind, /* awaitsVerdict= */ false));
  }

  // Consumers that return

  @Test
  void shouldKeepAMessageUntilItsConsumerReturnsOrTheTimeIsOver() {
    group.attach(10);
    group.apply(group.publish("a"));
    Deliver job = group.takeDelivered().getFirst();
    LeasedMessage leased = new LeasedMessage(job.message().id(), job.lease());
    group.apply(new KeepLeases(QUEUE, List.of(leased), 10_000, true));
    group.advance(9 * SECOND);
    group.apply(new ExtendLease(QUEUE, leased.id(), leased.lease(), 30_000));
    group.advance(29 * SECOND);
    assertThat(group.apply(new Tick()).effects()).doesNotHaveAnyElementsOfTypes(LeaseOverdue.class);

    group.apply(new KeepLeases(QUEUE, List.of(leased), 10_000, true));
    group.advance(10 * SECOND);

    assertThat(group.apply(new Tick()).effects())
        .contains(new LeaseOverdue(QUEUE, leased, true, true));
  }

  @Test
  void shouldKeepALeaseThatWasExtendedBeforeTheLeaderHadDecided() {
    group.attach(10);
    group.apply(group.publish("a"));
    Deliver job = group.takeDelivered().getFirst();
    LeasedMessage leased = new LeasedMessage(job.message().id(), job.lease());
    group.apply(disconnected(job));
    group.advance(30 * SECOND);
    assertThat(group.apply(new Tick()).effects())
        .contains(new LeaseOverdue(QUEUE, leased, true, false));
    group.apply(new ExtendLease(QUEUE, leased.id(), leased.lease(), 30_000));

    assertThat(
            group.outcome(
                new FailLeases(QUEUE, List.of(leased), FailedAttempt.Kind.DISCONNECTED, false)))
        .isEqualTo(new FailLeases.Failed(0, 0));
    assertThat(group.outcome(new ReleaseLeases(QUEUE, List.of(leased), ReleaseLeases.Cause.EXPIRY)))
        .isEqualTo(new ReleaseLeases.Released(0));

    assertThat(group.counts().leased()).isEqualTo(1);
  }

  @Test
  void shouldRemoveAReturnedMessageOnlyFromWhereItIs() {
    group.attach(10);
    group.apply(group.publish("a"));
    Deliver job = group.takeDelivered().getFirst();
    group.apply(nack(job, new NackVerdict.Retry(5_000)));
    DelayedMessageRecord delayed = group.store.all(DelayedMessageRecord.class).getFirst();
    AckReturnedMessage ack =
        new AckReturnedMessage(
            QUEUE, job.message().id(), "a", delayed.position(), Place.of(delayed.dueMicros()));
    assertThat(
            group.outcome(
                new AckReturnedMessage(
                    QUEUE,
                    job.message().id(),
                    "a",
                    delayed.position(),
                    Place.of(delayed.dueMicros() + 1))))
        .isEqualTo(new CommandOutcome.LeaseNotFound());

    assertThat(group.outcome(ack)).isEqualTo(new CommandOutcome.Applied());

    assertThat(group.outcome(ack)).isEqualTo(new CommandOutcome.LeaseNotFound());
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
    group.tickAfter(10 * SECOND);
    assertThat(group.takeDelivered()).isEmpty();
  }

  // Dead letters

  @Test
  void shouldMoveADeadLetterWithAllThatBelongsToIt() {
    group.attach(10);
    group.apply(group.throttled(QUEUE, "a", 3, 1, "x", "y"));
    Deliver deliver = group.takeDelivered().getFirst();
    Bytes payload = group.store.all(PayloadRecord.class).getFirst().payload();

    assertThat(group.outcome(nack(deliver, DEAD))).isEqualTo(new NackMessage.DeadLettered(1));

    assertThatQueue(group, QUEUE).hasOnlyConsumers(1);
    assertThatQueue(group, DEAD_LETTERS).hasOnlyPendingOfOneTenant(1);
    MessageRecord dead = group.waiting(DEAD_LETTERS).getFirst();
    assertThat(dead.tenant()).isEqualTo("a");
    assertThat(dead.message().id()).isEqualTo(deliver.message().id());
    assertThat(dead.message().weight()).isEqualTo(3);
    assertThat(dead.message().sharedLimits()).containsExactly("x", "y");
    assertThat(dead.message().attempts()).isEqualTo(1);
    assertThat(dead.message().publishedAtMillis()).isEqualTo(1_000);
    assertThat(group.store.all(PayloadRecord.class))
        .containsExactly(new PayloadRecord(DEAD_LETTERS, deliver.message().published(), payload));
    assertThat(group.outcome(ack(deliver))).isEqualTo(each(new CommandOutcome.LeaseNotFound()));
  }

  @Test
  void shouldDeliverADeadLetterFromItsQueueInTheEntryThatMovesIt() {
    group.attach(10);
    group.attach(DEAD_LETTERS, 10);
    group.apply(group.publish("a"));

    group.apply(nack(group.takeDelivered().getFirst(), DEAD));

    Deliver dead = group.takeDelivered().getFirst();
    assertThat(dead.queue()).isEqualTo(DEAD_LETTERS);
    group.apply(ack(dead));
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
  }

  @Test
  void shouldRetryADeadLetterOfADeadLetterQueueAndSayHowMany() {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    group.attach(10);
    group.attach(DEAD_LETTERS, 10);
    group.apply(group.publish("a", "a"));
    group.applyAll(group.takeDelivered().stream().map(d -> nack(d, DEAD)).toList());

    ApplyResult again =
        group.applyAll(group.takeDelivered().stream().map(d -> nack(d, DEAD)).toList());

    assertThat(again.outcomes()).containsOnly(new NackMessage.Retried(2, true));
    assertThat(again.effects()).contains(new DeadLetterQueueMissing(DEAD_LETTERS, 2));
    group.tickAfter(SECOND);
    assertThat(group.takeDelivered()).hasSize(2);
  }

  @Test
  void shouldRetryOnceTheDeadLetterQueueIsDeletedUntilThereIsAnother() {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    group.attach(10);
    group.apply(group.publish("a"));
    group.applyChange(new CatalogueChange.DeleteQueue(DEAD_LETTERS));
    assertThat(group.outcome(nack(group.takeDelivered().getFirst(), DEAD)))
        .isEqualTo(new NackMessage.Retried(1, true));
    QueueId other = new QueueId(50, 0);
    group.createQueue(other);
    group.applyChange(new CatalogueChange.LinkDeadLetters(QUEUE, other));

    assertThat(group.outcome(nack(group.takeDelivered().getFirst(), DEAD)))
        .isEqualTo(new NackMessage.DeadLettered(2));
    assertThat(group.waiting(other)).hasSize(1);
  }

  @Test
  void shouldMoveABoundedNumberOfBytesInOneEntryAndTheRestAfterIt() {
    group.attach(10);
    Bytes big = Bytes.wrap(new byte[3 << 20]);
    for (int i = 1; i <= 5; i++) {
      group.apply(
          new PublishMessages(
              QUEUE, List.of(new NewMessage(new MessageId(8, i), "a", 1, List.of(), 0, big))));
    }

    ApplyResult nacked =
        group.applyAll(group.takeDelivered().stream().map(d -> nack(d, DEAD)).toList());

    assertThat(nacked.outcomes()).hasSize(5).containsOnly(new NackMessage.DeadLettered(1));
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(3);
    assertThat(group.counts().delayed()).isEqualTo(2);
    assertThat(nacked.effects()).contains(new ScheduleTick(group.nowMicros));
    group.apply(new Tick());
    assertThat(group.counts(DEAD_LETTERS).pending()).isEqualTo(5);
    assertThat(group.counts().delayed()).isZero();
    assertThat(group.waiting(DEAD_LETTERS))
        .extracting(message -> message.message().id().low())
        .containsExactly(1L, 2L, 3L, 4L, 5L);
  }

  // Maximum number of attempts

  @Test
  void shouldMakeADeadLetterOfWhatFailsTooOftenWhateverTheVerdict() {
    group.attach(10);
    group.set(QUEUE, Setting.MAX_ATTEMPTS, 2);
    group.apply(group.publish("a"));
    assertThat(group.outcome(nack(group.takeDelivered().getFirst())))
        .isEqualTo(new NackMessage.Retried(1, false));

    assertThat(group.outcome(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(9_000))))
        .isEqualTo(new NackMessage.DeadLettered(2));
  }

  @Test
  void shouldMakeADeadLetterOfWhatExpiresTooOften() {
    GroupFixture strict =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 100, 100, 100, 100, 1));
    strict.attach(10);
    strict.apply(strict.publish("a"));
    strict.advance(30 * SECOND);

    strict.expire();

    assertThat(strict.waiting(DEAD_LETTERS)).hasSize(1);
  }

  @Test
  void shouldLetAQueueHaveNoLimitWhereItsGroupHasOne() {
    GroupFixture strict =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 100, 100, 100, 100, 1));
    strict.set(QUEUE, Setting.MAX_ATTEMPTS, 0);
    strict.attach(10);
    strict.apply(strict.publish("a"));

    assertThat(strict.outcome(nack(strict.takeDelivered().getFirst())))
        .isEqualTo(new NackMessage.Retried(1, false));
  }

  @Test
  void shouldRetryWithTheDelayOfTheVerdictWhereAttemptsRunOutWithoutADeadLetterQueue() {
    group.attach(DEAD_LETTERS, 10);
    group.attach(10);
    group.apply(group.publish("a"));
    group.apply(nack(group.takeDelivered().getFirst(), DEAD));
    group.set(DEAD_LETTERS, Setting.MAX_ATTEMPTS, 1);

    ApplyResult applied =
        group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(1_000)));

    assertThat(applied.outcomes()).containsExactly(new NackMessage.Retried(2, true));
    assertThat(group.counts(DEAD_LETTERS).delayed()).isEqualTo(1);
    assertThat(applied.effects()).contains(new DeadLetterQueueMissing(DEAD_LETTERS, 1));
  }

  // Scripts

  @Test
  void shouldAskLessOftenAboutEachMessageIfManyWaitForTheirScripts() {
    QueueId other = new QueueId(50, 0);
    group.createQueue(other);
    group.attach(8_000);
    group.attach(other, 1);
    group.apply(group.publishMany("a", 1, 8_000), group.throttled(other, "a", 1, 1));
    while (group.counts().pending() > 0) {
      group.apply(new Tick());
    }
    List<Deliver> delivered = group.takeDelivered();
    group.applyAll(delivered.stream().map(FailedDeliveriesTest::disconnected).toList());
    group.applyAll(delivered.stream().map(FailedDeliveriesTest::crashed).toList());

    group.advance(5 * SECOND);
    Map<QueueId, Long> asked = new TreeMap<>();
    for (int i = 0; i < 8; i++) {
      for (Effect effect : group.apply(new Tick()).effects()) {
        if (effect instanceof VerdictNeeded(var queue, _, _)) {
          asked.merge(queue, 1L, Long::sum);
        }
      }
    }

    assertThat(asked).containsOnly(entry(QUEUE, 5_000L), entry(other, 1L));
  }

  private static KeepLeases disconnected(Deliver deliver) {
    return new KeepLeases(
        deliver.queue(),
        List.of(new LeasedMessage(deliver.message().id(), deliver.lease())),
        10_000,
        true);
  }

  private static FailLeases crashed(Deliver deliver) {
    return new FailLeases(
        deliver.queue(),
        List.of(new LeasedMessage(deliver.message().id(), deliver.lease())),
        FailedAttempt.Kind.DISCONNECTED,
        true);
  }

  // Failure history

  @Test
  void shouldRememberHowEachAttemptFailed() {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    group.attach(10);
    group.apply(group.publish("a"));
    group.apply(nack(group.takeDelivered().getFirst()));
    group.takeDelivered();
    group.advance(30 * SECOND);
    group.expire();
    long expiredMillis = group.nowMicros / 1_000;
    group.tickAfter(SECOND);
    Deliver third = group.takeDelivered().getFirst();

    group.apply(nack(third, DEAD));

    assertThat(group.store.all(FailureHistoryRecord.class))
        .containsExactly(
            new FailureHistoryRecord(
                DEAD_LETTERS,
                third.message().published(),
                new FailureHistory(
                    List.of(
                        new FailedAttempt(1, FailedAttempt.Kind.NACKED, 2_000, "it broke"),
                        new FailedAttempt(2, FailedAttempt.Kind.EXPIRED, expiredMillis, ""),
                        new FailedAttempt(3, FailedAttempt.Kind.NACKED, 2_000, "it broke")),
                    /* firstLeaseMillis= */ 1_000_000)));
  }

  @Test
  void shouldForgetTheHistoryWithTheMessage() {
    group.attach(10);
    group.apply(group.publish("a"));
    group.apply(nack(group.takeDelivered().getFirst()));
    assertThat(group.store.all(FailureHistoryRecord.class)).hasSize(1);

    group.apply(ack(group.takeDelivered().getFirst()));

    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
  }

  @Test
  void shouldCountNoFailureForWhatWasNeverSent() {
    ConsumerId consumer = group.attach(10);
    group.apply(group.publish("a"));
    List<Effect> effects = group.apply(group.detach(consumer, LeaseId.NONE)).effects();

    assertThat(effects).doesNotHaveAnyElementsOfTypes(DeadLetterQueueMissing.class);
    assertThat(group.store.all(FailureHistoryRecord.class)).isEmpty();
    assertThat(group.waiting(QUEUE).getFirst().message().attempts()).isZero();
  }
}
