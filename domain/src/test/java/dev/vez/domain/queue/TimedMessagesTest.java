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
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.StartSweep;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.effect.MessagesDropped.Reason;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.NewMessage;
import dev.vez.domain.message.Publication;
import dev.vez.domain.queue.stats.DeliveryStatus;
import dev.vez.domain.record.SweepTask;
import dev.vez.domain.record.UniqueKeyRecord;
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
    ApplyResult published = group.apply(publish("a", delayed(5_000)));

    assertThat(published.effects()).contains(new ScheduleTick(group.nowMicros + 5 * SECOND));
    assertThat(group.counts().delayed()).isEqualTo(1);
    group.tickAfter(5 * SECOND - 1);
    assertThat(group.takeDelivered()).isEmpty();
    group.tickAfter(1);
    assertThat(group.takeDelivered())
        .singleElement()
        .satisfies(
            it ->
                assertThat(it.message().publishedAtMillis())
                    .as("its age counts from the end of the delay")
                    .isEqualTo(6_000));
  }

  @Test
  void shouldJoinTheEndOfItsTenantAfterItsDelay() {
    group.apply(publish("a", delayed(1_000)), publish("a", Publication.Message.PLAIN));
    group.tickAfter(SECOND);

    assertThat(deliveredNow()).containsExactly(2L, 1L);
  }

  @Test
  void shouldSayWhenTheFirstDelayEnds() {
    group.apply(publish("a", delayed(9_000)), publish("a", delayed(4_000)));

    DeliveryStatus status = group.machine.queries().deliveryStatus(QUEUE, "a", 1).orElseThrow();

    assertThat(status.tenants())
        .singleElement()
        .satisfies(
            tenant -> {
              assertThat(tenant.reason()).isEqualTo(DeliveryStatus.WaitReason.DELAY);
              assertThat(tenant.waitMicros()).isEqualTo(4 * SECOND);
            });
  }

  /** With a common order of all delayed messages, it would wait for 20 entries. */
  @Test
  void shouldNotLetATenantWaitForMessagesOfAnotherThatAreDueAtTheSameTime() {
    List<NewMessage> burst =
        IntStream.range(0, 10_000)
            .mapToObj(_ -> group.message("noisy", 1).with(delayed(1_000)))
            .toList();
    group.apply(new PublishMessages(QUEUE, burst));
    group.advance(1);
    group.apply(publish("quiet", delayed(1_000)));
    group.advance(SECOND);

    group.apply(new Tick());

    group.attach(10);
    assertThat(group.takeDeliveredKeys()).contains("quiet");
  }

  @Test
  void shouldRemoveAMessageThatHasExpired() {
    group.apply(publish("a", expiring(2_000)), publish("b", Publication.Message.PLAIN));
    group.advance(2 * SECOND);
    ApplyResult applied = group.apply(new Tick());

    assertThat(applied.effects()).contains(new MessagesDropped(QUEUE, Reason.EXPIRED, 1));
    assertThat(group.counts().pending()).isEqualTo(1);
    assertThat(deliveredNow()).containsExactly(2L);
  }

  @Test
  void shouldLetTheTimeToLiveBeginAfterTheDelay() {
    group.apply(publish("a", new Publication.Message(3_000, 2_000, "", 0)));
    group.tickAfter(3 * SECOND);
    group.advance(2 * SECOND - 1);

    assertThat(deliveredNow()).containsExactly(1L);
  }

  @Test
  void shouldRemoveAnExpiredMessageBehindAnotherWhenItsTurnComes() {
    group.apply(
        publish("a", Publication.Message.PLAIN),
        publish("a", expiring(1_000)),
        publish("a", Publication.Message.PLAIN));
    group.tickAfter(5 * SECOND);
    assertThat(group.counts().pending()).isEqualTo(3);

    assertThat(deliveredNow()).containsExactly(1L, 3L);
    assertThat(group.counts().pending()).isZero();
  }

  @Test
  void shouldLetAConsumerAckAMessageThatExpiresMeanwhile() {
    group.apply(publish("a", expiring(1_000)));
    group.attach(1);
    group.advance(2 * SECOND);

    assertThat(group.outcome(ack(group.takeDelivered().getFirst())))
        .isEqualTo(GroupFixture.each(new AckMessages.Acked()));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldNotReturnAnExpiredMessageWhenItsLeaseEnds(boolean hasFailed) {
    group.apply(publish("a", expiring(1_000)));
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
    group.apply(publish("a", named("n")), publish("a", Publication.Message.PLAIN));
    ApplyResult applied = group.apply(publish("a", named("n")));

    assertThat(applied.effects()).contains(new MessagesDropped(QUEUE, Reason.REPLACED, 1));
    assertThat(deliveredNow()).containsExactly(3L, 2L);
  }

  @Test
  void shouldDeliverAMessageThatIsReplacedAgainAndAgain() {
    group.attach(1);
    for (int i = 0; i < 4; i++) {
      group.apply(group.publish("b" + i, "b" + i, "b" + i));
    }
    group.apply(publish("a", named("n")));
    List<Deliver> received = new ArrayList<>(group.takeDelivered());
    for (int i = 0; i < 6; i++) {
      group.apply(publish("a", named("n")));
      group.attach(1);
      received.addAll(group.takeDelivered());
    }

    assertThat(received).extracting(Deliver::tenant).contains("a");
  }

  @Test
  void shouldDeliverOnlyTheLastOfSeveralWithOneNameInABatch() {
    group.attach(9);
    NewMessage first = group.message("a", 1).with(named("n"));
    NewMessage second = group.message("b", 1).with(named("n"));

    assertThat(group.outcome(new PublishMessages(QUEUE, List.of(first, second))))
        .isEqualTo(
            new PublishMessages.PerMessage(
                List.of(
                    new PublishMessages.MessageOutcome.Accepted(),
                    new PublishMessages.MessageOutcome.Replaced())));

    assertThat(group.takeDelivered())
        .extracting(it -> it.message().id())
        .containsExactly(second.id());
  }

  @Test
  void shouldDelayAnUpdatedMessageAgainButNotLongerThanAllowed() {
    Publication debounce = new Publication.Message(2_000, 0, "n", 5_000);
    group.attach(9);
    long accepted = group.nowMicros;
    while (group.delivered.isEmpty()) {
      group.apply(publish("a", debounce));
      group.tickAfter(SECOND);
    }

    assertThat(group.nowMicros - accepted).isEqualTo(5 * SECOND);
    assertThat(deliveredNow()).hasSize(1);
  }

  @Test
  void shouldLetTheConsumerOfAReplacedMessageFinishButNotRetryIt() {
    group.apply(publish("a", named("n")));
    group.attach(1);
    Deliver old = group.takeDelivered().getFirst();
    group.apply(publish("a", named("n")));

    assertThat(group.outcome(nack(old))).isEqualTo(new NackMessage.Dropped(1));

    assertThat(deliveredNow()).containsExactly(2L);
    assertThat(group.counts(DEAD_LETTERS).pending()).isZero();
  }

  @Test
  void shouldNotReturnACancelledMessageHoweverItsLeaseEnds() {
    for (int i = 0; i < 3; i++) {
      group.apply(publish("a", named("n")));
      group.attach(1);
      Deliver delivered = group.takeDelivered().getFirst();
      assertThat(cancel("n")).containsExactly(Result.RUNNING);
      assertThat(cancel("n")).containsExactly(Result.RUNNING);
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
      assertThat(group.counts().leased()).isZero();
    }
  }

  @Test
  void shouldCancelMessagesByName() {
    group.apply(
        publish("a", named("ready")),
        publish("a", new Publication.Message(9_000, 0, "delayed", 0)),
        publish("a", new Publication.Message(0, 1_000, "expired", 0)));
    group.advance(SECOND);

    assertThat(cancel("ready", "delayed", "expired", "unknown", "ready"))
        .containsExactly(
            Result.CANCELLED,
            Result.CANCELLED,
            Result.NOT_FOUND,
            Result.NOT_FOUND,
            Result.NOT_FOUND);
    assertThat(group.counts().pending() + group.counts().delayed()).isZero();
    assertThat(group.store.all(UniqueKeyRecord.class)).isEmpty();
  }

  @Test
  void shouldFindAMessageByNameAfterARetry() {
    group.apply(publish("a", named("n")));
    group.attach(1);
    group.apply(nack(group.takeDelivered().getFirst(), new NackVerdict.Retry(5_000)));

    assertThat(cancel("n")).containsExactly(Result.CANCELLED);
    group.tickAfter(9 * SECOND);
    assertThat(deliveredNow()).isEmpty();
  }

  @Test
  void shouldForgetNameAndExpiryOfADeadLetter() {
    group.apply(publish("a", new Publication.Message(0, 60_000, "n", 0)));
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
        new CatalogueChange.SetTenantSettings(
            QUEUE,
            List.of(
                new CatalogueChange.TenantValue(TenantSettings.EACH_TENANT, Setting.BACKLOG, 2))));
    group.apply(
        publish("a", new Publication.Message(9_000, 0, "n", 0)),
        publish("a", Publication.Message.PLAIN));

    assertThat(group.outcome(publish("a", Publication.Message.PLAIN)))
        .as("delayed messages count, too")
        .isInstanceOf(PublishMessages.PerMessage.class);
    assertThat(group.outcome(publish("a", named("n"))))
        .isEqualTo(
            new PublishMessages.PerMessage(List.of(new PublishMessages.MessageOutcome.Replaced())));
    group.apply(group.publish("b", "b"));
    assertThat(group.outcome(publish("b", named("n"))))
        .isInstanceOf(PublishMessages.PerMessage.class);
    assertThat(cancel("n")).containsExactly(Result.CANCELLED);
  }

  @Test
  void shouldNotPurgeAMessageThatReplacesAnOlderOneMeanwhile() {
    GroupFixture slow =
        GroupFixture.withDeadLetters(new GroupSettings(1, 100, 100, 100, 100, 1, 0));
    for (int i = 0; i < 5; i++) {
      slow.apply(slow.publish("a"));
    }
    slow.apply(new PublishMessages(QUEUE, List.of(slow.message("a", 1).with(named("n")))));
    slow.apply(new StartSweep(QUEUE, new SweepTask.Purge(null, Long.MAX_VALUE)));
    NewMessage newer = slow.message("a", 1).with(named("n"));
    slow.apply(new PublishMessages(QUEUE, List.of(newer)));
    for (int i = 0; i < 20; i++) {
      slow.apply(new Tick());
    }

    assertThat(slow.waiting(QUEUE)).extracting(it -> it.message().id()).containsExactly(newer.id());
  }

  @Test
  void shouldNotLetOtherTenantsWaitForExpiredMessages() {
    group.apply(
        publish("noisy", Publication.Message.PLAIN)); // So that the timer finds nothing to remove.
    for (int i = 0; i < 20; i++) {
      group.apply(
          new PublishMessages(
              QUEUE,
              IntStream.range(0, 100)
                  .mapToObj(_ -> group.message("noisy", 1).with(expiring(1_000)))
                  .toList()));
    }
    group.apply(group.publish("quiet", "quiet", "quiet"));
    group.tickAfter(2 * SECOND);
    group.attach(100);

    assertThat(group.takeDeliveredKeys()).containsExactly("noisy", "quiet", "quiet", "quiet");
  }

  private static Publication delayed(long millis) {
    return new Publication.Message(millis, 0, "", 0);
  }

  private static Publication expiring(long millis) {
    return new Publication.Message(0, millis, "", 0);
  }

  private static Publication named(String name) {
    return new Publication.Message(0, 0, name, 0);
  }

  private PublishMessages publish(String key, Publication publication) {
    return new PublishMessages(QUEUE, List.of(group.message(key, 1).with(publication)));
  }

  private List<Result> cancel(String... names) {
    return ((CancelMessages.PerKey) group.outcome(CancelMessages.ofKeys(QUEUE, List.of(names))))
        .results();
  }

  /** Returns the numbers of the messages that a new consumer receives. */
  private List<Long> deliveredNow() {
    group.attach(100);
    return group.takeDelivered().stream().map(it -> it.message().id()).map(MessageId::low).toList();
  }
}
