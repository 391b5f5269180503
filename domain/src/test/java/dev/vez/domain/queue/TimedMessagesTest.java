package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.DEAD_LETTERS;
import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.nack;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.CancelMessages.Result;
import dev.vez.domain.command.EnqueueMessages;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.KeySettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.effect.MessagesDropped.Reason;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Timing;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.record.NameRecord;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.statemachine.ApplyResult;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with a delay, an expiry or a name. The state machine is recovered after every entry. */
class TimedMessagesTest {

  private final GroupFixture group = GroupFixture.withDeadLetters();

  @Test
  void shouldDeliverADelayedMessageWhenItsDelayEndsAndNotAMicrosecondEarlier() {
    group.attach(9);
    ApplyResult enqueued = group.apply(enqueue("a", delayed(5_000)));

    assertThat(enqueued.effects()).contains(new ScheduleTick(group.nowMicros + 5 * SECOND));
    assertThat(group.counts().delayed()).isEqualTo(1);
    group.advance(5 * SECOND - 1);
    group.apply(new Tick());
    assertThat(group.takeDelivered()).isEmpty();
    group.advance(1);
    group.apply(new Tick());
    assertThat(group.takeDelivered())
        .singleElement()
        .satisfies(
            it ->
                assertThat(it.message().enqueuedAtMillis())
                    .as("its age counts from the end of the delay")
                    .isEqualTo(6_000));
  }

  @Test
  void shouldJoinTheEndOfItsKeyAfterItsDelay() {
    group.apply(enqueue("a", delayed(1_000)), enqueue("a", Timing.NONE));
    group.advance(SECOND);
    group.apply(new Tick());

    assertThat(deliveredNow()).containsExactly(2L, 1L);
  }

  @Test
  void shouldSayWhenTheFirstDelayEnds() {
    group.apply(enqueue("a", delayed(9_000)), enqueue("a", delayed(4_000)));

    DeliveryStatus status = group.machine.queries().deliveryStatus(QUEUE, "a", 1).orElseThrow();

    assertThat(status.keys())
        .singleElement()
        .satisfies(
            key -> {
              assertThat(key.reason()).isEqualTo(DeliveryStatus.WaitReason.DELAY);
              assertThat(key.waitMicros()).isEqualTo(4 * SECOND);
            });
  }

  /** With a common order of all delayed messages, it would wait for 20 entries. */
  @Test
  void shouldNotLetAKeyWaitForMessagesOfAnotherThatAreDueAtTheSameTime() {
    List<NewMessage> burst =
        IntStream.range(0, 10_000)
            .mapToObj(_ -> group.message("noisy", 1).with(delayed(1_000)))
            .toList();
    group.apply(new EnqueueMessages(QUEUE, burst));
    group.advance(1);
    group.apply(enqueue("quiet", delayed(1_000)));
    group.advance(SECOND);

    group.apply(new Tick());

    group.attach(10);
    assertThat(group.takeDeliveredKeys()).contains("quiet");
  }

  @Test
  void shouldRemoveAMessageThatHasExpired() {
    group.apply(enqueue("a", expiring(2_000)), enqueue("b", Timing.NONE));
    group.advance(2 * SECOND);
    ApplyResult applied = group.apply(new Tick());

    assertThat(applied.effects()).contains(new MessagesDropped(QUEUE, Reason.EXPIRED, 1));
    assertThat(group.counts().pending()).isEqualTo(1);
    assertThat(deliveredNow()).containsExactly(2L);
  }

  @Test
  void shouldLetTheTimeToLiveBeginAfterTheDelay() {
    group.apply(enqueue("a", new Timing(3_000, 2_000, "", 0)));
    group.advance(3 * SECOND);
    group.apply(new Tick());
    group.advance(2 * SECOND - 1);

    assertThat(deliveredNow()).containsExactly(1L);
  }

  @Test
  void shouldRemoveAnExpiredMessageBehindAnotherWhenItsTurnComes() {
    group.apply(
        enqueue("a", Timing.NONE), enqueue("a", expiring(1_000)), enqueue("a", Timing.NONE));
    group.advance(5 * SECOND);
    group.apply(new Tick());
    assertThat(group.counts().pending()).isEqualTo(3);

    assertThat(deliveredNow()).containsExactly(1L, 3L);
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldLetAConsumerAckAMessageThatExpiresMeanwhile() {
    group.apply(enqueue("a", expiring(1_000)));
    group.attach(1);
    group.advance(2 * SECOND);

    assertThat(group.outcome(ack(group.takeDelivered().getFirst())))
        .isEqualTo(GroupFixture.each(new AckMessages.Acked()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotReturnAnExpiredMessageWhenItsLeaseEnds(boolean hasFailed) {
    group.apply(enqueue("a", expiring(1_000)));
    group.attach(1);
    Deliver delivered = group.takeDelivered().getFirst();
    group.advance(2 * SECOND);

    ApplyResult applied =
        group.apply(
            nack(
                delivered, hasFailed ? NackVerdict.Retry.AT_ONCE : new NackVerdict.Pause(0, null)));
    assertThat(applied.effects()).contains(new MessagesDropped(QUEUE, Reason.EXPIRED, 1));
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldReplaceAWaitingMessageAndKeepItsPlace() {
    group.apply(enqueue("a", named("n")), enqueue("a", Timing.NONE));
    ApplyResult applied = group.apply(enqueue("a", named("n")));

    assertThat(applied.effects()).contains(new MessagesDropped(QUEUE, Reason.REPLACED, 1));
    assertThat(deliveredNow()).containsExactly(3L, 2L);
  }

  @Test
  void shouldDeliverAMessageThatIsReplacedAgainAndAgain() {
    group.attach(1);
    for (int i = 0; i < 4; i++) {
      group.apply(group.enqueue("b" + i, "b" + i, "b" + i));
    }
    group.apply(enqueue("a", named("n")));
    List<Deliver> received = new ArrayList<>(group.takeDelivered());
    for (int i = 0; i < 6; i++) {
      group.apply(enqueue("a", named("n")));
      group.attach(1);
      received.addAll(group.takeDelivered());
    }

    assertThat(received).extracting(Deliver::fairnessKey).contains("a");
  }

  @Test
  void shouldDeliverOnlyTheLastOfSeveralWithOneNameInABatch() {
    group.attach(9);
    NewMessage first = group.message("a", 1).with(named("n"));
    NewMessage second = group.message("b", 1).with(named("n"));

    assertThat(group.outcome(new EnqueueMessages(QUEUE, List.of(first, second))))
        .isEqualTo(new EnqueueMessages.Enqueued());

    assertThat(group.takeDelivered())
        .extracting(it -> it.message().id())
        .containsExactly(second.id());
  }

  @Test
  void shouldDelayAnUpdatedMessageAgainButNotLongerThanAllowed() {
    Timing debounce = new Timing(2_000, 0, "n", 5_000);
    group.attach(9);
    long accepted = group.nowMicros;
    while (group.delivered.isEmpty()) {
      group.apply(enqueue("a", debounce));
      group.advance(SECOND);
      group.apply(new Tick());
    }

    assertThat(group.nowMicros - accepted).isEqualTo(5 * SECOND);
    assertThat(deliveredNow()).hasSize(1);
  }

  @Test
  void shouldLetTheConsumerOfAReplacedMessageFinishButNotRetryIt() {
    group.apply(enqueue("a", named("n")));
    group.attach(1);
    Deliver old = group.takeDelivered().getFirst();
    group.apply(enqueue("a", named("n")));

    assertThat(group.outcome(nack(old))).isEqualTo(new NackMessage.Dropped(1));

    assertThat(deliveredNow()).containsExactly(2L);
    assertThat(group.counts(DEAD_LETTERS).pending()).isZero();
  }

  @Test
  void shouldNotReturnACancelledMessageHoweverItsLeaseEnds() {
    for (int i = 0; i < 3; i++) {
      group.apply(enqueue("a", named("n")));
      group.attach(1);
      Deliver delivered = group.takeDelivered().getFirst();
      assertThat(cancel("n")).containsExactly(Result.IN_FLIGHT);
      assertThat(cancel("n")).containsExactly(Result.NOT_FOUND);
      switch (i) {
        case 0 ->
            group.apply(
                new ReleaseLeases(
                    QUEUE,
                    List.of(new LeasedMessage(delivered.message().id(), delivered.lease()))));
        case 1 -> group.apply(nack(delivered, new NackVerdict.Pause(0, null)));
        default -> {
          group.advance(100 * SECOND);
          group.expire();
        }
      }
      assertThat(group.counts().pending() + group.counts().delayed()).isZero();
      assertThat(group.counts().inFlight()).isZero();
    }
  }

  @Test
  void shouldCancelMessagesByName() {
    group.apply(
        enqueue("a", named("ready")),
        enqueue("a", new Timing(9_000, 0, "delayed", 0)),
        enqueue("a", new Timing(0, 1_000, "expired", 0)));
    group.advance(SECOND);

    assertThat(cancel("ready", "delayed", "expired", "unknown", "ready"))
        .containsExactly(
            Result.CANCELLED,
            Result.CANCELLED,
            Result.NOT_FOUND,
            Result.NOT_FOUND,
            Result.NOT_FOUND);
    assertThat(group.counts().pending() + group.counts().delayed()).isZero();
    assertThat(group.store.all(NameRecord.class)).isEmpty();
  }

  @Test
  void shouldFindAMessageByNameAfterARetry() {
    group.apply(enqueue("a", named("n")));
    group.attach(1);
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(5_000)));

    assertThat(cancel("n")).containsExactly(Result.CANCELLED);
    group.advance(9 * SECOND);
    group.apply(new Tick());
    assertThat(deliveredNow()).isEmpty();
  }

  @Test
  void shouldForgetNameAndExpiryOfADeadLetter() {
    group.apply(enqueue("a", new Timing(0, 60_000, "n", 0)));
    group.attach(1);
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.DeadLetter()));

    assertThat(cancel("n")).containsExactly(Result.NOT_FOUND);
    group.advance(100 * SECOND);
    group.apply(new StartSweep(DEAD_LETTERS, new SweepTask.Redrive(QUEUE, 0, null, null, 0)));
    group.apply(new Tick());
    assertThat(deliveredNow()).hasSize(1);
  }

  @Test
  void shouldAcceptAReplacementAtAFullBacklogAndKeepTheOldMessageIfItIsRejected() {
    group.applyChange(
        new CatalogueChange.SetKeySettings(
            QUEUE,
            List.of(new CatalogueChange.KeyValue(KeySettings.EACH_KEY, Setting.BACKLOG, 2))));
    group.apply(enqueue("a", new Timing(9_000, 0, "n", 0)), enqueue("a", Timing.NONE));

    assertThat(group.outcome(enqueue("a", Timing.NONE)))
        .as("delayed messages count, too")
        .isInstanceOf(EnqueueMessages.PerMessage.class);
    assertThat(group.outcome(enqueue("a", named("n")))).isEqualTo(new EnqueueMessages.Enqueued());
    group.apply(group.enqueue("b", "b"));
    assertThat(group.outcome(enqueue("b", named("n"))))
        .isInstanceOf(EnqueueMessages.PerMessage.class);
    assertThat(cancel("n")).containsExactly(Result.CANCELLED);
  }

  @Test
  void shouldNotPurgeAMessageThatReplacesAnOlderOneMeanwhile() {
    GroupFixture slow =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 100, 100, 100, 1, 0));
    for (int i = 0; i < 5; i++) {
      slow.apply(slow.enqueue("a"));
    }
    slow.apply(new EnqueueMessages(QUEUE, List.of(slow.message("a", 1).with(named("n")))));
    slow.apply(new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)));
    NewMessage newer = slow.message("a", 1).with(named("n"));
    slow.apply(new EnqueueMessages(QUEUE, List.of(newer)));
    for (int i = 0; i < 20; i++) {
      slow.apply(new Tick());
    }

    assertThat(slow.waiting(QUEUE)).extracting(it -> it.message().id()).containsExactly(newer.id());
  }

  @Test
  void shouldNotLetOtherKeysWaitForExpiredMessages() {
    group.apply(enqueue("noisy", Timing.NONE)); // So that the timer finds nothing to remove.
    for (int i = 0; i < 20; i++) {
      group.apply(
          new EnqueueMessages(
              QUEUE,
              IntStream.range(0, 100)
                  .mapToObj(_ -> group.message("noisy", 1).with(expiring(1_000)))
                  .toList()));
    }
    group.apply(group.enqueue("quiet", "quiet", "quiet"));
    group.advance(2 * SECOND);
    group.apply(new Tick());
    group.attach(100);

    assertThat(group.takeDeliveredKeys()).containsExactly("noisy", "quiet", "quiet", "quiet");
  }

  private static Timing delayed(long millis) {
    return new Timing(millis, 0, "", 0);
  }

  private static Timing expiring(long millis) {
    return new Timing(0, millis, "", 0);
  }

  private static Timing named(String name) {
    return new Timing(0, 0, name, 0);
  }

  private EnqueueMessages enqueue(String key, Timing timing) {
    return new EnqueueMessages(QUEUE, List.of(group.message(key, 1).with(timing)));
  }

  private List<Result> cancel(String... names) {
    return ((CancelMessages.PerName) group.outcome(new CancelMessages(QUEUE, List.of(names))))
        .results();
  }

  /** Returns the numbers of the messages that a new consumer receives. */
  private List<Long> deliveredNow() {
    group.attach(100);
    return group.takeDelivered().stream().map(it -> it.message().id()).map(MessageId::low).toList();
  }
}
