package dev.vez.domain.queue;

import static dev.vez.domain.queue.GroupFixture.QUEUE;
import static dev.vez.domain.queue.GroupFixture.SECOND;
import static dev.vez.domain.queue.GroupFixture.ack;
import static dev.vez.domain.queue.GroupFixture.each;
import static dev.vez.domain.queue.GroupFixture.nack;
import static dev.vez.domain.queue.QueueCountsAssert.assertThatQueue;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.catalogue.CatalogueChange;
import dev.vez.domain.command.AckMessages;
import dev.vez.domain.command.AttachConsumer;
import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.DetachConsumer;
import dev.vez.domain.command.ExtendLease;
import dev.vez.domain.command.GrantCredit;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.command.PublishMessages;
import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.config.Setting;
import dev.vez.domain.effect.CloseConsumer;
import dev.vez.domain.effect.Deliver;
import dev.vez.domain.effect.LeaseOverdue;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.queue.stats.FlowCounts;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.SharedLimitRecord;
import dev.vez.domain.statemachine.ApplyResult;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.domain.statemachine.Proposal;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueStateMachineTest {

  private static final QueueId OTHER = new QueueId(9, 0);
  private static final NackVerdict RETRY = NackVerdict.Retry.AT_ONCE;
  private static final MessageId UNKNOWN = new MessageId(1, 1);

  private final GroupFixture group = GroupFixture.withQueue();

  @Test
  void shouldDeliverInTheEntryThatPublishes() {
    group.attach(10);
    ApplyResult applied = group.apply(group.publish("a"));
    assertThat(applied.outcomes()).containsExactly(new PublishMessages.Published());
    assertThat(group.takeDelivered())
        .singleElement()
        .satisfies(
            deliver -> {
              assertThat(deliver.number()).isEqualTo(1);
              assertThat(deliver.message().attempts()).isZero();
              assertThat(deliver.deadlineMicros()).isEqualTo(group.nowMicros + 30 * SECOND);
            });
  }

  @Test
  void shouldDeliverWhatWaitedInTheEntryThatAttaches() {
    group.apply(group.publish("a", "a"));
    assertThat(group.takeDelivered()).isEmpty();
    group.attach(10);
    assertThat(group.takeDelivered()).hasSize(2);
  }

  @Test
  void shouldRefuseAnUnknownQueue() {
    ConsumerId consumer = new ConsumerId(1, 99);
    assertThat(
            group
                .apply(
                    new PublishMessages(OTHER, List.of(group.message("a", 1))),
                    ack(OTHER, UNKNOWN, LeaseId.NONE),
                    nack(OTHER, UNKNOWN, LeaseId.NONE, RETRY),
                    new ExtendLease(OTHER, UNKNOWN, LeaseId.NONE, 1),
                    new AttachConsumer(OTHER, consumer, 1),
                    new GrantCredit(OTHER, consumer, 1, LeaseId.NONE))
                .outcomes())
        .containsExactly(
            new CommandOutcome.QueueNotFound(),
            new CommandOutcome.QueueNotFound(),
            new CommandOutcome.QueueNotFound(),
            new CommandOutcome.QueueNotFound(),
            new CommandOutcome.QueueNotFound(),
            new GrantCredit.ConsumerNotFound());
  }

  @Test
  void shouldServeWeightsInTurn() {
    group.apply(group.publishMany("a", 3, 6), group.publishMany("b", 1, 3));
    group.attach(9);
    assertThat(group.takeDeliveredKeys())
        .containsExactly("a", "a", "a", "b", "a", "a", "a", "b", "b");
  }

  @Test
  void shouldServeAsManyInAVisitAsWeightAndQuantumGive() {
    GroupFixture coarse = GroupFixture.withQueue(new GroupSettings(2, 100, 100, 100, 100, 100, 0));
    coarse.apply(coarse.publishMany("a", 2, 5), coarse.publishMany("b", 1, 3));
    coarse.attach(8);
    assertThat(coarse.takeDeliveredKeys()).containsExactly("a", "a", "a", "a", "b", "b", "a", "b");
  }

  @Test
  void shouldGiveANewWeightToTheBacklogToo() {
    group.apply(group.publishMany("a", 1, 4), group.publishMany("b", 1, 4));
    group.apply(group.publishMany("a", 2, 1));
    group.attach(4);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "a", "b", "a");
  }

  @Test
  void shouldNotGiveANewWeightToAVisitThatHasBegun() {
    group.apply(group.publishMany("a", 2, 6), group.publishMany("b", 1, 6));
    ConsumerId consumer = group.attach(1);
    group.apply(group.publishMany("a", 4, 1));
    group.apply(group.grant(consumer, 8, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "a", "b", "a", "a", "a", "a", "b");
  }

  @Test
  void shouldGoOnWithAVisitThatCreditCutShort() {
    group.apply(group.publishMany("a", 3, 6), group.publishMany("b", 1, 3));
    ConsumerId consumer = group.attach(2);
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "a");
    group.apply(group.grant(consumer, 5, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys()).containsExactly("a", "b", "a");
  }

  @Test
  void shouldServeANewlyActiveTenantWithinOneRotation() {
    ConsumerId consumer = group.attach(0);
    group.apply(group.publishMany("noisy", 1, 1_000), group.publishMany("other", 1, 1_000));
    group.apply(group.grant(consumer, 11, LeaseId.NONE));
    group.takeDelivered();
    group.apply(group.publish("quiet"));
    group.apply(group.grant(consumer, 14, LeaseId.NONE));
    assertThat(group.takeDeliveredKeys()).contains("quiet");
  }

  @Test
  void shouldForgetTheDeficitOfAFlowThatEmpties() {
    group.apply(group.publishMany("a", 5, 1));
    group.attach(1);
    assertThat(group.store.all(FlowRecord.class))
        .singleElement()
        .satisfies(flow -> assertThat(flow.deficit()).isZero());
  }

  @Test
  void shouldLetConsumersTakeTurns() {
    ConsumerId one = group.attach(10);
    ConsumerId two = group.attach(10);
    group.apply(group.publish("a", "a", "a", "a"));
    assertThat(group.takeDelivered())
        .extracting(Deliver::consumer)
        .containsExactly(one, two, one, two);
  }

  @Test
  void shouldDeliverNoMoreThanTheCredit() {
    ConsumerId consumer = group.attach(2);
    group.apply(group.publishMany("a", 1, 5));
    assertThat(group.takeDelivered()).extracting(Deliver::number).containsExactly(1L, 2L);
    assertThat(group.outcome(group.grant(consumer, 3, LeaseId.NONE)))
        .isEqualTo(new GrantCredit.Granted(3));
    assertThat(group.outcome(group.grant(consumer, 1, LeaseId.NONE)))
        .as("credit is a running total and never decreases")
        .isEqualTo(new GrantCredit.Granted(3));
    assertThat(group.takeDelivered()).extracting(Deliver::number).containsExactly(3L);
  }

  @Test
  void shouldAttachAndDetachOnce() {
    ConsumerId consumer = group.attach(1);
    group.apply(group.publish("a", "a", "a"));
    LeaseId lease = group.takeDelivered().getFirst().lease();
    group.apply(new AttachConsumer(QUEUE, consumer, 3));
    assertThat(group.takeDelivered()).as("already attached, credit unchanged").isEmpty();
    assertThat(group.outcome(group.detach(consumer, lease)))
        .isEqualTo(new DetachConsumer.Detached(0));
    assertThat(group.outcome(group.detach(consumer, lease)))
        .isEqualTo(new DetachConsumer.Detached(0));
    assertThat(group.outcome(group.grant(consumer, 9, lease)))
        .isEqualTo(new GrantCredit.ConsumerNotFound());
  }

  @Test
  void shouldSettleOnAck() {
    group.attach(1);
    group.apply(group.publish("a"));
    Deliver deliver = group.takeDelivered().getFirst();
    assertThat(group.outcome(ack(deliver))).isEqualTo(each(new AckMessages.Acked()));
    assertThat(group.outcome(ack(deliver))).isEqualTo(each(new CommandOutcome.LeaseNotFound()));
    assertThat(group.store.all(PayloadRecord.class)).isEmpty();
    assertThat(group.store.all(FlowRecord.class)).isEmpty();
    assertThatQueue(group, QUEUE).hasOnlyConsumers(1);
  }

  @Test
  void shouldSettleWhicheverLeaseIsAliveWhereNoneIsNamed() {
    group.attach(1);
    group.apply(group.publish("a"));
    MessageId message = group.takeDelivered().getFirst().message().id();
    assertThat(group.outcome(ack(QUEUE, message, LeaseId.NONE)))
        .isEqualTo(each(new AckMessages.Acked()));
  }

  @Test
  void shouldSettleEachOfSeveralMessagesByItself() {
    ConsumerId consumer = group.attach(3);
    group.apply(group.publish("a", "b", "c"));
    List<Deliver> delivered = group.takeDelivered();
    group.apply(nack(delivered.get(1)));
    group.apply(group.grant(consumer, 4, LeaseId.NONE));
    Deliver again = group.takeDelivered().getFirst();
    group.apply(ack(delivered.get(2)));

    assertThat(group.outcome(new AckMessages(QUEUE, leased(delivered))))
        .isEqualTo(
            each(
                new AckMessages.Acked(),
                new CommandOutcome.LeaseLost(again.lease()),
                new CommandOutcome.LeaseNotFound()));
    assertThat(group.counts().leased()).isEqualTo(1);
    assertThat(group.outcome(new AckMessages(new QueueId(99, 0), leased(delivered))))
        .isEqualTo(new CommandOutcome.QueueNotFound());
  }

  @Test
  void shouldReleaseLeasesToTheirPlacesWithoutAnAttempt() {
    ConsumerId consumer = group.attach(3);
    group.apply(group.publish("a", "a", "a", "a"));
    List<Deliver> before = group.takeDelivered();
    group.apply(ack(before.get(1)));
    group.apply(group.detach(consumer, before.getLast().lease()));
    assertThat(group.counts().leased()).isEqualTo(2);

    ReleaseLeases release = new ReleaseLeases(QUEUE, leased(before));
    assertThat(group.outcome(release)).isEqualTo(new ReleaseLeases.Released(2));
    assertThat(group.outcome(release)).isEqualTo(new ReleaseLeases.Released(0));

    group.attach(10);
    assertThat(group.takeDelivered())
        .extracting(Deliver::message)
        .startsWith(before.get(0).message(), before.get(2).message())
        .hasSize(3);
  }

  @Test
  void shouldNotReleaseALeaseThatIsNotTheOneThatIsAlive() {
    ConsumerId consumer = group.attach(1);
    group.apply(group.publish("a"));
    List<Deliver> first = group.takeDelivered();
    group.apply(nack(first.getFirst()));
    group.apply(group.grant(consumer, 2, LeaseId.NONE));

    assertThat(group.outcome(new ReleaseLeases(QUEUE, leased(first))))
        .isEqualTo(new ReleaseLeases.Released(0));
    assertThat(group.counts().leased()).isEqualTo(1);
  }

  @Test
  void shouldRefuseAMessageThatWasNeverDelivered() {
    group.apply(group.publish("a"));
    MessageId waiting = group.store.all(MessageRecord.class).getFirst().message().id();
    assertThat(group.outcome(ack(QUEUE, waiting, LeaseId.NONE)))
        .isEqualTo(each(new CommandOutcome.LeaseNotFound()));
    assertThat(group.outcome(nack(QUEUE, waiting, LeaseId.NONE, RETRY)))
        .isEqualTo(new CommandOutcome.LeaseNotFound());
  }

  @Test
  void shouldPutANackedMessageAtTheTailWithOneMoreAttempt() {
    ConsumerId consumer = group.attach(1);
    group.apply(group.publish("a", "a", "a"));
    Deliver first = group.takeDelivered().getFirst();
    assertThat(group.outcome(nack(first))).isEqualTo(new NackMessage.Retried(1, false));
    group.apply(group.grant(consumer, 4, first.lease()));
    assertThat(group.takeDelivered())
        .extracting(deliver -> deliver.message().attempts())
        .containsExactly(0, 0, 1);
  }

  @Test
  void shouldRefuseTheLeaseOfAnEarlierDelivery() {
    ConsumerId consumer = group.attach(1);
    group.apply(group.publish("a"));
    Deliver first = group.takeDelivered().getFirst();
    group.apply(nack(first));
    group.apply(group.grant(consumer, 2, first.lease()));
    Deliver second = group.takeDelivered().getFirst();
    assertThat(second.lease()).isGreaterThan(first.lease());
    assertThat(group.outcome(ack(first)))
        .isEqualTo(each(new CommandOutcome.LeaseLost(second.lease())));
    assertThat(group.outcome(nack(first))).isEqualTo(new CommandOutcome.LeaseLost(second.lease()));
    assertThat(group.outcome(new ExtendLease(QUEUE, first.message().id(), first.lease(), 1)))
        .isEqualTo(new CommandOutcome.LeaseLost(second.lease()));
    assertThat(group.outcome(ack(second))).isEqualTo(each(new AckMessages.Acked()));
  }

  @Test
  void shouldExpireALeaseAtItsDeadlineAndNotBefore() {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    group.attach(1);
    group.apply(group.publish("a"));
    Deliver deliver = group.takeDelivered().getFirst();
    group.advance(30 * SECOND - 1);
    group.expire();
    assertThat(group.counts().leased()).isEqualTo(1);
    group.advance(1);
    group.expire();
    assertThat(group.counts().leased()).isZero();
    assertThat(group.outcome(ack(deliver))).isEqualTo(each(new CommandOutcome.LeaseNotFound()));
    group.attach(1);
    assertThat(group.takeDelivered())
        .extracting(again -> again.message().attempts())
        .containsExactly(1);
  }

  @Test
  void shouldPutAnExpiredMessageAtTheTail() {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    ConsumerId consumer = group.attach(1);
    group.apply(group.publish("a", "a", "a"));
    group.advance(30 * SECOND);
    group.expire();
    group.apply(group.grant(consumer, 4, LeaseId.NONE));
    assertThat(group.takeDelivered())
        .extracting(deliver -> deliver.message().id().low())
        .containsExactly(1L, 2L, 3L, 1L);
  }

  @Test
  void shouldAcceptAnAckAfterTheDeadlineUntilTheLeaderHasDecided() {
    group.attach(1);
    group.apply(group.publish("a"));
    group.tickAfter(60 * SECOND);
    assertThat(group.outcome(ack(group.takeDelivered().getFirst())))
        .isEqualTo(each(new AckMessages.Acked()));
  }

  @Test
  void shouldLeaveNothingToExpireAfterAnAck() {
    ConsumerId consumer = group.attach(1);
    group.apply(group.publish("a"));
    group.apply(ack(group.takeDelivered().getFirst()));
    group.tickAfter(60 * SECOND);
    group.apply(group.grant(consumer, 9, LeaseId.NONE));
    assertThat(group.takeDelivered()).isEmpty();
  }

  @Test
  void shouldEndALeaseEarlierIfTheConsumerWants() {
    group.attach(1);
    group.apply(group.publish("a"));
    Deliver deliver = group.takeDelivered().getFirst();
    assertThat(
            group.outcome(
                new ExtendLease(QUEUE, deliver.message().id(), deliver.lease(), 2_000, true)))
        .isEqualTo(new ExtendLease.Extended(deliver.lease(), group.nowMicros + 2 * SECOND, false));
    group.advance(3 * SECOND);
    group.expire();
    assertThat(group.counts().leased()).isZero();
  }

  @Test
  void shouldExtendALeaseAndNeverShortenIt() {
    group.attach(1);
    group.apply(group.publish("a"));
    Deliver deliver = group.takeDelivered().getFirst();
    MessageId message = deliver.message().id();
    assertThat(group.outcome(new ExtendLease(QUEUE, message, deliver.lease(), 60_000)))
        .isEqualTo(new ExtendLease.Extended(deliver.lease(), group.nowMicros + 60 * SECOND, false));
    assertThat(group.outcome(new ExtendLease(QUEUE, message, deliver.lease(), 1)))
        .isEqualTo(new ExtendLease.Extended(deliver.lease(), group.nowMicros + 60 * SECOND, false));
    group.advance(31 * SECOND);
    group.expire();
    assertThat(group.counts().leased()).isEqualTo(1);
    group.advance(29 * SECOND);
    group.expire();
    assertThat(group.counts().leased()).isZero();
  }

  @Test
  void shouldAskToBeWokenAtTheNextDeadline() {
    group.attach(1);
    ApplyResult applied = group.apply(group.publish("a"));
    assertThat(applied.effects()).contains(new ScheduleTick(group.nowMicros + 30 * SECOND));
  }

  @Test
  void shouldReturnWhatWasNeverSentToItsPlaceWithoutAnAttempt() {
    ConsumerId slow = group.attach(3);
    group.apply(group.publish("a", "a", "a", "a"));
    List<Deliver> before = group.takeDelivered();
    assertThat(group.outcome(group.detach(slow, before.getFirst().lease())))
        .isEqualTo(new DetachConsumer.Detached(2));
    assertThat(group.counts().leased()).as("sent messages keep their lease").isEqualTo(1);
    group.attach(10);
    assertThat(group.takeDelivered())
        .extracting(Deliver::message)
        .startsWith(before.get(1).message(), before.get(2).message())
        .hasSize(3);
  }

  @Test
  void shouldKeepLeasesAcrossALeaderChangeUntilTheirDeadline() {
    group.set(QUEUE, Setting.RETRY_DELAYS, List.of(0L, 1_000L));
    ConsumerId consumer = group.attach(2);
    group.apply(group.publish("a", "a"));
    List<Deliver> before = group.takeDelivered();
    group.apply(group.grant(consumer, 2, before.getFirst().lease()));
    group.term = 2;
    ApplyResult applied = group.apply(new BecomeLeader(GroupSettings.DEFAULT, 1));
    assertThat(applied.effects())
        .contains(new CloseConsumer(consumer, CloseConsumer.Reason.LEADER_CHANGED));
    group.attach(10);
    assertThat(group.takeDelivered()).as("nothing in flight is delivered twice").isEmpty();
    group.advance(30 * SECOND);
    group.expire();
    assertThat(group.takeDelivered())
        .extracting(deliver -> deliver.message().attempts())
        .containsExactly(1, 1);
  }

  @Test
  void shouldAcceptAnAckAfterALeaderChange() {
    group.attach(1);
    group.apply(group.publish("a"));
    Deliver deliver = group.takeDelivered().getFirst();
    group.term = 2;
    group.apply(new BecomeLeader(GroupSettings.DEFAULT, 1));
    assertThat(group.outcome(ack(deliver))).isEqualTo(each(new AckMessages.Acked()));
  }

  @Test
  void shouldKeepItsSettingsWhateverALaterLeaderIsConfiguredWith() {
    group.term = 2;
    group.apply(new BecomeLeader(new GroupSettings(7, 1, 1, 1, 1, 1, 0), 1));
    assertThat(group.machine.queries().settings()).contains(GroupSettings.DEFAULT);
  }

  @Test
  void shouldGiveNoEffectToAnEntryOfAnotherTerm() {
    Digest before = group.machine.digest();
    LogEntry stale =
        new LogEntry(
            group.index + 1,
            2,
            new Proposal(1, 1, group.nowMicros + SECOND, List.of(group.publish("a"))));
    ApplyResult applied = group.machine.apply(stale);
    assertThat(applied.staleTerm()).isTrue();
    assertThat(applied.mutations()).isEmpty();
    assertThat(group.machine.digest()).isEqualTo(before);
    assertThat(group.machine.logTimeMicros()).isEqualTo(group.nowMicros);
  }

  @Test
  void shouldNeverLetLogTimeGoBack() {
    group.apply(new Tick());
    long before = group.machine.logTimeMicros();
    group.tickAfter(-10 * SECOND);
    assertThat(group.machine.logTimeMicros()).isEqualTo(before);
  }

  @Test
  void shouldRefuseAnEntryThatIsNotNewer() {
    group.index--;
    assertThatThrownBy(() -> group.apply(new Tick()))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("above index");
  }

  @Test
  void shouldStopDeliveringAtTheQueuesLimitUntilALeaseEnds() {
    GroupFixture small = GroupFixture.withQueue(new GroupSettings(1, 2, 100, 100, 100, 100, 0));
    small.attach(10);
    small.apply(small.publishMany("a", 1, 5));
    List<Deliver> first = small.takeDelivered();
    assertThat(first).hasSize(2);
    assertThat(small.machine.queries().isFull(QUEUE)).isTrue();
    small.apply(ack(first.getFirst()));
    assertThat(small.takeDelivered()).hasSize(1);
    small.apply(ack(first.getLast()));
    small.takeDelivered().forEach(deliver -> small.apply(ack(deliver)));
    small.takeDelivered().forEach(deliver -> small.apply(ack(deliver)));
    assertThat(small.machine.queries().isFull(QUEUE)).isFalse();
  }

  @Test
  void shouldContinueAtTheGroupsLimitWhenLeasesOfAnotherQueueEnd() {
    GroupFixture small = GroupFixture.withQueue(new GroupSettings(1, 100, 8, 100, 100, 100, 0));
    small.createQueue(OTHER);
    small.createQueue(new QueueId(78, 0));
    small.attach(OTHER, 10);
    small.apply(small.throttled(OTHER, "a", 1, 4));
    List<Deliver> ofOther = small.takeDelivered();
    assertThat(ofOther).hasSize(4);
    small.attach(10);
    for (int i = 0; i < 5; i++) {
      small.apply(small.publish("a"));
    }
    assertThat(small.takeDelivered()).as("an equal share of 8").hasSize(3);
    assertThat(small.machine.queries().isFull(QUEUE)).isTrue();
    ofOther.forEach(deliver -> small.apply(ack(deliver)));
    assertThat(small.takeDelivered()).extracting(Deliver::queue).containsExactly(QUEUE);
  }

  @Test
  void shouldContinueWhatTheLimitOnDeliveriesCutShort() {
    GroupFixture small = GroupFixture.withQueue(new GroupSettings(1, 100, 100, 3, 100, 100, 0));
    small.createQueue(OTHER);
    small.attach(100);
    small.apply(new AttachConsumer(OTHER, new ConsumerId(1, 50), 10));
    ApplyResult applied =
        small.apply(
            small.publishMany("a", 1, 5),
            new PublishMessages(OTHER, List.of(small.message("b", 1))));
    assertThat(small.takeDelivered()).hasSize(3);
    assertThat(applied.effects()).contains(new ScheduleTick(small.nowMicros));
    small.apply(new Tick());
    assertThat(small.takeDelivered())
        .extracting(Deliver::queue)
        .as("the other queue comes first")
        .containsExactly(OTHER, QUEUE, QUEUE);
  }

  @Test
  void shouldContinueWhatTheLimitOnExpiriesCutShort() {
    GroupFixture small = GroupFixture.withQueue(new GroupSettings(1, 100, 100, 100, 2, 100, 0));
    small.attach(5);
    small.apply(small.publishMany("a", 1, 5));
    small.tickAfter(30 * SECOND);
    small.apply(new Tick());
    small.apply(new Tick());
    small.advance(GroupFixture.GRACE_MICROS);
    ApplyResult first = small.apply(new Tick());
    assertThat(overdue(first)).isEqualTo(2);
    assertThat(first.effects()).contains(new ScheduleTick(small.nowMicros));
    assertThat(overdue(small.apply(new Tick()))).isEqualTo(2);
    assertThat(overdue(small.apply(new Tick()))).isEqualTo(1);
  }

  private static long overdue(ApplyResult applied) {
    return applied.effects().stream().filter(LeaseOverdue.class::isInstance).count();
  }

  @Test
  void shouldDeleteAQueueWithAllThatIsInIt() {
    ConsumerId consumer = group.attach(2);
    group.apply(group.publishMany("a", 1, 5));
    Deliver deliver = group.takeDelivered().getFirst();
    ApplyResult applied =
        group.apply(
            group.publish("b"),
            DirectChange.of(new CatalogueChange.DeleteQueue(QUEUE)),
            ack(deliver));
    assertThat(applied.outcomes().getLast()).isEqualTo(new CommandOutcome.QueueNotFound());
    assertThat(applied.effects())
        .contains(new CloseConsumer(consumer, CloseConsumer.Reason.QUEUE_DELETED));
    assertThat(group.store.all(MessageRecord.class)).isEmpty();
    assertThat(group.store.all(DigestRecord.class))
        .extracting(DigestRecord::queue)
        .containsExactly(QueueId.NONE);
    group.tickAfter(60 * SECOND);
    group.reopen();
    assertThat(group.machine.queries().counts()).isEmpty();
  }

  @Test
  void shouldReportFlowsInRingOrder() {
    group.apply(group.publishMany("a", 2, 3), group.publishMany("b", 1, 1));
    group.attach(1);
    assertThat(group.machine.queries().flows(QUEUE, 10))
        .containsExactly(new FlowCounts("a", 2, 1, 2), new FlowCounts("b", 1, 0, 1));
    assertThat(group.machine.queries().flows(QUEUE, 1)).hasSize(1);
  }

  @Test
  void shouldShowItsBucketsAsOfLogTime() {
    group.setBucket("b", 2_000_000, 5_000_000);
    group.setBucket("a", 0, 1_500_000);
    assertThat(group.machine.queries().sharedLimits(10))
        .containsExactly(
            new TokenBucketLevel("a", 1_500_000, 0, 1_500_000),
            new TokenBucketLevel("b", 5_000_000, 2_000_000, 5_000_000));

    group.setBucket("b", 2_000_000, 3_000_000);
    group.setBucket("b", 2_000_000, 9_000_000);
    group.tickAfter(SECOND / 2);
    group.reopen();
    assertThat(group.machine.queries().sharedLimits(10))
        .contains(new TokenBucketLevel("b", 4_000_000, 2_000_000, 9_000_000));
    assertThat(group.machine.queries().sharedLimits(1))
        .extracting(TokenBucketLevel::sharedLimit)
        .containsOnly("a");

    group.removeBucket("b");
    group.removeBucket("b");
    assertThat(group.store.all(SharedLimitRecord.class))
        .extracting(SharedLimitRecord::sharedLimit)
        .containsExactly("a");
    assertThat(group.machine.queries().sharedLimits(10)).hasSize(1);
  }

  private static List<LeasedMessage> leased(List<Deliver> delivered) {
    return delivered.stream()
        .map(deliver -> new LeasedMessage(deliver.message().id(), deliver.lease()))
        .toList();
  }
}
