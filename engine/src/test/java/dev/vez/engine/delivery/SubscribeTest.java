package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.ReleaseLeases;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.SizeLimitedReplicatedLog;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions with explicit credit. */
class SubscribeTest {

  private static final long VISIBILITY_MILLIS = 30_000;

  private final TestNode node = TestNode.withQueue("orders");
  private final RecordingSink sink = new RecordingSink().handingOver();

  @Test
  void shouldDeliverWhatIsGrantedAndNoMore() {
    publishMany(20);
    Subscription subscription = subscribe(3, 0, AtEnd.KEEP);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(3);

    subscription.grant(1);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(4);
    subscription.grant(10);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(14);
    assertThat(node.summary("orders").leased()).isEqualTo(14);
  }

  @Test
  void shouldReportWhetherTheQueueHadNothingToDeliver() {
    Subscription empty = subscribe(1, 0, AtEnd.KEEP);
    assertThat(empty.foundNothing()).isTrue();
    empty.close();
    publishMany(2);
    assertThat(subscribe(1, 0, AtEnd.KEEP).foundNothing()).isFalse();
  }

  @Test
  void shouldDeliverNothingWithoutCreditAndEverythingWithEndlessCredit() {
    publishMany(20);
    Subscription subscription = subscribe(0, 0, AtEnd.KEEP);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).isEmpty();

    subscription.grant(Long.MAX_VALUE);
    subscription.grant(Long.MAX_VALUE);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(20);
    publishMany(20);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(40);
  }

  @Test
  void shouldDeliverInOrderAsTheTransportHasRoom() {
    publishMany(20);
    sink.setRoom(3);
    Subscription subscription = subscribe(10, 0, AtEnd.KEEP);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(3);
    assertThat(node.summary("orders").leased()).isEqualTo(10);

    sink.setRoom(4);
    subscription.ready();
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(7);

    sink.setRoom(100);
    subscription.ready();
    subscription.grant(5);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(15);
    assertThat(sink.deliveries()).extracting(Delivery::lease).isSorted();
  }

  @ParameterizedTest
  @ValueSource(strings = {"group-sync", "group-delivery"})
  void shouldDeliverUnderANewLeaseWithoutAFailedAttemptAfterAStall(String thread) {
    var _ = subscribe(1, 0, AtEnd.RELEASE);
    node.process().pause(thread);
    var _ = node.publish("orders", "a");
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 5_000);

    node.process().resume(thread);
    node.scheduler.advanceMillis(1_000);

    assertThat(sink.deliveries()).hasSize(1);
    assertThat(sink.deliveries().getFirst().leaseMillis()).isEqualTo(VISIBILITY_MILLIS);
    assertThat(sink.deliveries().getFirst().message().attempts()).isZero();
  }

  @Test
  void shouldNotCountADroppedDeliveryAsStartedIfALaterOneIs() {
    publishMany(2);
    RecordingSink slow = new RecordingSink();
    Subscription subscription =
        node.subscribe(new SubscribeRequest("orders", 1, 0, AtEnd.RELEASE), slow);
    node.scheduler.advanceMillis(VISIBILITY_MILLIS);

    subscription.dropped(slow.deliveries().getFirst().lease());
    node.scheduler.runReady();
    subscription.sent(slow.deliveries().get(1).lease(), 1);
    subscription.started(slow.deliveries().get(1).lease());
    subscription.grant(1);
    node.scheduler.advanceMillis(5_000);

    assertThat(slow.bodies()).containsExactly("m000000", "m000001", "m000000");
    assertThat(slow.deliveries().getLast().message().attempts()).isZero();
  }

  /** Another consumer may have them by then. */
  @Test
  void shouldNotDeliverAMessageWhoseLeaseExpiredBeforeThereWasRoom() {
    publishMany(3);
    sink.setRoom(1);
    Subscription subscription = subscribe(3, 0, AtEnd.KEEP);
    node.scheduler.runReady();

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);
    RecordingSink other = new RecordingSink().handingOver();
    node.subscribe(new SubscribeRequest("orders", 10, 0, AtEnd.KEEP), other);
    node.scheduler.runReady();
    sink.setRoom(100);
    subscription.ready();
    node.scheduler.runReady();

    assertThat(other.deliveries()).hasSize(3);
    assertThat(other.deliveries())
        .filteredOn(delivery -> delivery.message().attempts() == 0)
        .hasSize(2);
    assertThat(sink.deliveries()).hasSize(1);
  }

  @Test
  void shouldReturnMessagesWithoutRoomWhenTheSubscriptionEnds() {
    publishMany(5);
    sink.setRoom(2);
    Subscription subscription = subscribe(5, 0, AtEnd.KEEP);
    node.scheduler.runReady();

    subscription.close();
    node.scheduler.runReady();

    assertThat(node.summary("orders").leased()).isEqualTo(2);
  }

  @Test
  void shouldNotBeFarAheadOfATransportThatTakesNothing() {
    publishMany(1_200);
    RecordingSink slow = new RecordingSink();
    Subscription subscription =
        node.subscribe(new SubscribeRequest("orders", 100_000, 0, AtEnd.KEEP), slow);
    node.scheduler.runReady();
    assertThat(slow.deliveries().size()).isBetween(512, 1_024);
    int before = slow.deliveries().size();

    subscription.sent(slow.deliveries().getLast().lease(), before);
    node.scheduler.runReady();
    assertThat(slow.deliveries()).hasSize(1_200);
  }

  private static List<PublishInput.Message> largeMessages() {
    return List.of(
        TestNode.message(Map.of(), Bytes.wrap(new byte[400_000])), TestNode.withLargeHeaders(50));
  }

  @ParameterizedTest
  @MethodSource("largeMessages")
  void shouldGrantLessCreditAheadForLargeMessages(PublishInput.Message large) {
    for (int i = 0; i < 60; i++) {
      node.accepted(
          node.services()
              .messaging()
              .publish(new PublishInput("orders", List.of(large), 1, new PublishSequence())));
    }
    RecordingSink slow = new RecordingSink();
    Subscription subscription =
        node.subscribe(new SubscribeRequest("orders", 1, 0, AtEnd.KEEP), slow);
    node.scheduler.runUntil(() -> slow.deliveries().size() == 1);

    subscription.grant(1_000);
    node.scheduler.runReady();

    assertThat(slow.deliveries().size()).isBetween(10, 25);
  }

  @Test
  void shouldHoldNoMoreThanItsLimitUntilSomethingIsSettled() {
    publishMany(20);
    Subscription subscription = subscribe(100, 4, AtEnd.KEEP);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(4);

    settle(subscription, new Settlement.Ack(leased(0)), new Settlement.Nack(leased(1), ""));
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(6);
    settle(subscription, new Settlement.Extend(leased(2), 60_000));
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(6);
  }

  @Test
  void shouldContinueWhenLeasesExpire() {
    publishMany(20);
    Subscription subscription = subscribe(100, 4, AtEnd.KEEP);
    node.scheduler.runReady();
    settle(subscription, new Settlement.Extend(leased(3), 2 * VISIBILITY_MILLIS));

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 500);
    assertThat(sink.deliveries()).hasSize(7);
    // All leases except the extended one.
    assertThat(node.summary("orders").leased()).isEqualTo(4);
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);
    assertThat(sink.deliveries().size()).isGreaterThanOrEqualTo(11);
  }

  @Test
  void shouldReturnReleasedMessagesAtOnceWithoutAFailedAttempt() {
    publishMany(1);
    Subscription subscription = subscribe(10, 0, AtEnd.KEEP);
    node.scheduler.runReady();

    assertThat(settle(subscription, new Settlement.Release(leased(0))))
        .containsExactly(Result.accepted(Settled.APPLIED));
    node.scheduler.runReady();

    assertThat(sink.deliveries()).hasSize(2);
    assertThat(sink.deliveries().getLast().message().attempts()).isZero();
    assertThat(settle(subscription, new Settlement.Release(leased(0))))
        .as("a second time")
        .containsExactly(
            Result.rejected(new Rejection.LeaseNotFound("orders", leased(0).id().toString())));
  }

  @Test
  void shouldSettleEachMessageAndReportItsOutcome() {
    publishMany(4);
    Subscription subscription = subscribe(10, 0, AtEnd.KEEP);
    node.scheduler.runReady();
    LeasedMessage again = leased(1);
    settle(subscription, new Settlement.Nack(again, "once"));
    settle(subscription, new Settlement.Ack(leased(2)));
    node.scheduler.runReady();

    List<Result<Settled>> results =
        settle(
            subscription,
            new Settlement.Ack(leased(0)),
            new Settlement.Ack(again),
            new Settlement.Extend(leased(3), 0),
            new Settlement.Ack(leased(2)),
            new Settlement.Extend(again, 1_000),
            new Settlement.Nack(again, ""));

    String id = again.id().toString();
    assertThat(results.get(0)).isEqualTo(Result.accepted(Settled.APPLIED));
    assertThat(results.get(1)).isEqualTo(Result.rejected(new Rejection.LeaseLost("orders", id)));
    assertThat(results.get(2))
        .isInstanceOfSatisfying(
            Result.Rejected.class,
            it -> assertThat(it.reason()).isInstanceOf(Rejection.InvalidArgument.class));
    assertThat(results.get(3))
        .isEqualTo(
            Result.rejected(new Rejection.LeaseNotFound("orders", leased(2).id().toString())));
    assertThat(results.get(4)).isEqualTo(Result.rejected(new Rejection.LeaseLost("orders", id)));
    assertThat(results.get(5)).isEqualTo(Result.rejected(new Rejection.LeaseLost("orders", id)));
  }

  @Test
  void shouldAckManyWithOneEntry() {
    publishMany(300);
    Subscription subscription = subscribe(300, 0, AtEnd.KEEP);
    node.scheduler.runUntil(() -> sink.deliveries().size() == 300);
    node.scheduler.runReady();
    long before = node.store().applied().index();

    settle(
        subscription,
        IntStream.range(0, 300)
            .mapToObj(i -> new Settlement.Ack(leased(i)))
            .toArray(Settlement[]::new));

    assertThat(node.store().applied().index() - before).isEqualTo(1);
    assertThat(node.summary("orders").depth()).isZero();
  }

  @Test
  void shouldReleaseWhatItHoldsAtItsEnd() {
    publishMany(6);
    Subscription subscription = subscribe(4, 0, AtEnd.RELEASE);
    node.scheduler.runReady();
    List<String> bodies = sink.bodies();
    settle(subscription, new Settlement.Ack(leased(1)));

    subscription.close();
    node.scheduler.runReady();

    assertThat(node.summary("orders").leased()).isZero();
    assertThat(node.summary("orders").consumers()).isZero();
    RecordingSink next = node.consume("orders", 10).handingOver();
    node.scheduler.runReady();
    assertThat(next.bodies()).hasSize(5).startsWith(bodies.get(0), bodies.get(2), bodies.get(3));
    assertThat(next.bodies()).isSorted();
    assertThat(next.deliveries()).allMatch(delivery -> delivery.message().attempts() == 0);
  }

  @Test
  void shouldReleaseMoreThanOneCommandHoldsInOrder() {
    publishMany(2_500);
    Subscription subscription = subscribe(2_500, 0, AtEnd.RELEASE);
    node.scheduler.runUntil(() -> sink.deliveries().size() == 2_500);

    subscription.close();
    node.scheduler.runReady();

    assertThat(node.summary("orders").leased()).isZero();
    assertThat(node.summary("orders").depth()).isEqualTo(2_500);
    RecordingSink next = new RecordingSink().handingOver();
    node.subscribe(new SubscribeRequest("orders", 2_500, 0, AtEnd.KEEP), next);
    node.scheduler.runUntil(() -> next.deliveries().size() == 2_500);
    assertThat(next.bodies()).isEqualTo(sink.bodies());
  }

  @Test
  void shouldNotReturnTheMessagesOfManyConsumersInOneEntry() {
    List<SizeLimitedReplicatedLog> logs = new ArrayList<>();
    TestNode limited = new TestNode();
    limited.useConsensus(
        (group, applied, members) -> {
          logs.add(new SizeLimitedReplicatedLog(applied, 1 << 20));
          return logs.getLast();
        });
    limited.start();
    limited.createQueue("orders");
    for (int i = 0; i < 200; i++) {
      limited.published("orders", "message");
    }
    List<Subscription> subscriptions = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      RecordingSink each = new RecordingSink().handingOver();
      subscriptions.add(
          limited.subscribe(new SubscribeRequest("orders", 10, 0, AtEnd.RELEASE), each));
      limited.scheduler.runUntil(() -> each.deliveries().size() == 10);
    }

    subscriptions.forEach(Subscription::close);
    limited.scheduler.runUntil(() -> limited.summary("orders").leased() == 0);

    assertThat(
            logs.stream()
                .flatMap(log -> log.proposals().stream())
                .mapToInt(SubscribeTest::releasedMessages))
        .contains(10)
        .allMatch(messages -> messages <= 10);
  }

  private static int releasedMessages(Proposal proposal) {
    return proposal.commands().stream()
        .mapToInt(each -> each instanceof ReleaseLeases(_, var messages, _) ? messages.size() : 0)
        .sum();
  }

  @Test
  void shouldKeepItsLeasesOnRequest() {
    publishMany(6);
    Subscription subscription = subscribe(4, 0, AtEnd.KEEP);
    node.scheduler.runReady();

    subscription.close();
    node.scheduler.runReady();

    assertThat(node.summary("orders").leased()).isEqualTo(4);
    assertThat(
            node.accepted(
                node.services()
                    .messaging()
                    .settle(
                        new SettleInput("orders", List.of(new Settlement.Ack(leased(0))), false))))
        .containsExactly(Result.accepted(Settled.APPLIED));
  }

  @Test
  void shouldReleaseWhatNoHandlerHasStartedWhenTheNodeStops() {
    publishMany(6);
    subscribe(4, 0, AtEnd.RELEASE);
    node.scheduler.runReady();

    node.stop();
    assertThat(sink.end()).isEqualTo(new Rejection.Draining());
    node.replaceProcess();
    node.start();

    assertThat(node.summary("orders").leased()).isEqualTo(1);
    assertThat(node.summary("orders").depth()).isEqualTo(6);
  }

  @Test
  void shouldEndWithItsQueue() {
    publishMany(6);
    Subscription subscription = subscribe(4, 0, AtEnd.RELEASE);
    node.scheduler.runReady();

    node.accepted(node.services().admin().deleteQueue("orders"));
    node.scheduler.runReady();

    assertThat(sink.end()).isEqualTo(new Rejection.QueueNotFound("orders"));
    assertThat(
            node.rejected(
                subscription.settle(
                    new SettleInput("orders", List.of(new Settlement.Ack(leased(0))), true))))
        .isEqualTo(new Rejection.QueueNotFound("orders"));
    subscription.close();
    node.scheduler.runReady();
  }

  @Test
  void shouldRefuseWhatIsNotValid() {
    for (String none : List.of("missing", "no good")) {
      assertThat(rejected(new SubscribeRequest(none, 1, 0, AtEnd.KEEP)))
          .isEqualTo(new Rejection.QueueNotFound(none));
      assertThat(
              node.rejected(
                  node.services().messaging().settle(new SettleInput(none, List.of(), true))))
          .isEqualTo(new Rejection.QueueNotFound(none));
    }
    assertThat(rejected(new SubscribeRequest("", 1, 0, AtEnd.KEEP)))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(
            node.accepted(
                node.services().messaging().settle(new SettleInput("orders", List.of(), true))))
        .isEmpty();
  }

  /** The consumer settles by a call of its own, and so perhaps over another node. */
  @Test
  void shouldCountWhatIsSettledOutsideTheSubscription() {
    publishMany(6);
    Subscription subscription = subscribe(6, 2, AtEnd.RELEASE);
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(2);

    node.accepted(node.ack(sink.deliveries().getFirst()));
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(3);

    subscription.close();
    node.scheduler.runReady();
    assertThat(node.summary("orders").leased()).isZero();
    assertThat(node.summary("orders").depth()).isEqualTo(5);
  }

  @Test
  void shouldReleaseNothingIfTheQueueIsDeletedMeanwhile() {
    publishMany(6);
    Subscription subscription = subscribe(4, 0, AtEnd.RELEASE);
    node.scheduler.runReady();

    // The consumer is detached and the queue deleted before the session learns of either.
    node.process().pause("group-sync");
    subscription.close();
    var deleted = node.services().admin().deleteQueue("orders");
    node.scheduler.runReady();
    node.process().resume("group-sync");
    node.accepted(deleted);
    node.scheduler.runReady();
    long applied = node.store().applied().index();
    node.scheduler.advanceMillis(100);

    assertThat(node.store().applied().index()).isEqualTo(applied);
  }

  private Rejection rejected(SubscribeRequest request) {
    return node.rejected(node.services().messaging().subscribe(request, sink));
  }

  private void publishMany(int count) {
    for (int from = 0; from < count; from += 100) {
      node.accepted(
          node.publishAll(
              "orders",
              1,
              IntStream.range(from, Math.min(count, from + 100))
                  .mapToObj("m%06d"::formatted)
                  .toArray(String[]::new)));
    }
  }

  private Subscription subscribe(long credit, int maxInFlight, AtEnd atEnd) {
    return node.subscribe(new SubscribeRequest("orders", credit, maxInFlight, atEnd), sink);
  }

  private List<Result<Settled>> settle(Subscription subscription, Settlement... settlements) {
    return node.accepted(
        subscription.settle(new SettleInput("orders", List.of(settlements), true)));
  }

  private LeasedMessage leased(int number) {
    Delivery delivery = sink.deliveries().get(number);
    return new LeasedMessage(delivery.message().id(), delivery.lease());
  }
}
