package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.record.LeaseRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deliveries to consumers, and the return of messages that were not handed over. */
class DeliveryTest {

  private static final String DELIVERY = "group-delivery";
  private static final String SYNC = "group-sync";

  private final TestNode node = TestNode.withQueue("orders");

  @Test
  void shouldNeverBeAheadOfTheTransportByMoreThanTheWindow() {
    publishMany(30);
    RecordingSink sink = node.consume("orders", 4);
    for (int taken = 0; taken < 26; taken++) {
      node.scheduler.runReady();
      assertThat(sink.deliveries().size()).isBetween(taken + 2, taken + 4);
      sink.handOver(1);
    }
  }

  @Test
  void shouldRenewTheCreditInHalvesOfTheWindow() {
    publishMany(30);
    RecordingSink sink = node.consume("orders", 8);
    node.scheduler.runReady();
    long before = node.store().applied().index();

    sink.handOver(3);
    node.scheduler.runReady();
    assertThat(node.store().applied().index()).isEqualTo(before);
    sink.handOver(1);
    node.scheduler.runReady();

    assertThat(node.store().applied().index()).isEqualTo(before + 1);
    assertThat(sink.deliveries()).hasSize(12);
  }

  @Test
  void shouldDeliverOneByOneWithAWindowOfOne() {
    publishMany(5);
    RecordingSink sink = node.consume("orders", 1);
    for (int i = 1; i <= 5; i++) {
      node.scheduler.runReady();
      assertThat(sink.deliveries()).hasSize(i);
      sink.handOver(1);
    }
  }

  @Test
  void shouldNotDeliverBeforeTheLeaseIsDurable() {
    RecordingSink sink = node.consume("orders", 10);
    node.process().pause(SYNC);
    var _ = node.publish("orders", "m");
    node.scheduler.runReady();
    assertThat(node.store().unsyncedWrites()).isPositive();
    assertThat(sink.deliveries()).isEmpty();

    node.process().resume(SYNC);
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly("m");
  }

  @Test
  void shouldReturnAtOnceWhatWasNotHandedOverWhenAConsumerGoes() {
    publishMany(4);
    RecordingSink first = node.consume("orders", 4);
    node.scheduler.runReady();
    first.handOver(1);

    first.close();
    RecordingSink second = node.consume("orders", 4);
    node.scheduler.runReady();

    assertThat(second.bodies()).containsExactly("m1", "m2", "m3");
    assertThat(second.deliveries()).allMatch(delivery -> delivery.message().attempts() == 0);
    assertThat(node.summary("orders").leased()).isEqualTo(4);
    assertThat(node.summary("orders").consumers()).isEqualTo(1);
  }

  @Test
  void shouldStillAcceptTheAckOfADepartedConsumer() {
    publishMany(1);
    RecordingSink sink = node.consume("orders", 4);
    node.scheduler.runReady();
    sink.handOver(1);

    sink.close();
    node.scheduler.runReady();

    node.accepted(node.ack(sink.deliveries().getFirst()));
    assertThat(node.summary("orders").depth()).isZero();
  }

  @Test
  void shouldSayNothingToAConsumerThatHasClosed() {
    RecordingSink sink = node.consume("orders", 4);

    sink.close();
    sink.close();
    publishMany(2);
    node.accepted(node.services().admin().deleteQueue("orders"));
    node.scheduler.runReady();

    assertThat(sink.deliveries()).isEmpty();
    assertThat(sink.end()).isNull();
  }

  @Test
  void shouldReturnNothingTwiceWhenAConsumerLeavesDuringDelivery() {
    RecordingSink first = node.consume("orders", 4);
    node.process().pause(DELIVERY);
    publishMany(3);
    node.scheduler.runReady();

    first.close();
    node.scheduler.runReady();
    node.process().resume(DELIVERY);
    RecordingSink second = node.consume("orders", 4);
    node.scheduler.runReady();

    assertThat(first.deliveries()).isEmpty();
    assertThat(second.bodies()).containsExactly("m0", "m1", "m2");
    assertThat(node.summary("orders").leased()).isEqualTo(3);
  }

  @Test
  void shouldReadFromTheStoreWhatIsNotFresh() {
    String large = "x".repeat(1_500);
    IntStream.range(0, 5).forEach(i -> node.published("orders", i + large));

    RecordingSink sink = node.consume("orders", 5);
    node.scheduler.runReady();

    assertThat(sink.bodies()).isEqualTo(IntStream.range(0, 5).mapToObj(i -> i + large).toList());
  }

  @Test
  void shouldReadPayloadsWhileTheLeaseIsSynced() {
    String large = "x".repeat(3_000);
    RecordingSink sink = node.consume("orders", 2);
    node.process().pause(SYNC);
    var _ = node.publish("orders", large);
    node.scheduler.runReady();
    node.store().failNextRead(); // There must be none.

    node.process().resume(SYNC);
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly(large);
  }

  @ParameterizedTest
  @CsvSource({"20, 0, false", "40, 0, true", "20, 20, true"})
  void shouldReadOnlyTheFirstPayloadsAhead(int orders, int invoices, boolean isReadLater) {
    String large = "x".repeat(5_000);
    node.createQueue("invoices");
    IntStream.range(0, orders).forEach(i -> node.published("orders", i + large));
    IntStream.range(0, invoices).forEach(i -> node.published("invoices", i + large));
    node.process().pause(SYNC);
    var _ = node.consumeLater("orders", 40, new RecordingSink());
    var _ = node.consumeLater("invoices", 40, new RecordingSink());
    node.scheduler.runReady();
    node.store().failNextRead(); // A failed read stops the group.

    node.process().resume(SYNC);
    node.scheduler.runReady();

    assertThat(node.services().status() instanceof GroupStatus.Failed).isEqualTo(isReadLater);
  }

  @Test
  void shouldDropADeliveryThatWasSettledBeforeItsPayloadWasReadAndGetTheCreditBack() {
    String large = "x".repeat(3_000);
    IntStream.range(0, 4).forEach(i -> node.published("orders", i + large));
    node.process().pause(DELIVERY);
    RecordingSink sink = node.consume("orders", 2);
    node.scheduler.runReady();
    leasedMessages().forEach(message -> node.accepted(node.ack("orders", message)));

    node.process().resume(DELIVERY);
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly(2 + large, 3 + large);
    assertThat(node.services().status()).isInstanceOf(GroupStatus.Leading.class);
  }

  @Test
  void shouldStopTheGroupWhenThePayloadOfALeasedMessageIsMissing() {
    MessageId id = node.published("orders", "x".repeat(3_000));
    node.losePayloads();

    RecordingSink sink = node.consume("orders", 2);
    node.scheduler.runReady();

    assertThat(sink.deliveries()).isEmpty();
    assertThat(sink.end()).isEqualTo(new Rejection.LeaderUnknown());
    assertThat(node.services().status())
        .isInstanceOfSatisfying(
            GroupStatus.Failed.class,
            it -> assertThat(it.cause()).hasMessageContaining(id.toString()));
  }

  @Test
  void shouldStopTheGroupWhenAPayloadCannotBeRead() {
    node.published("orders", "x".repeat(3_000));
    RecordingSink sink = new RecordingSink();
    node.process().pause(DELIVERY);
    node.consume("orders", 2, sink);
    node.scheduler.runReady();
    node.store().failNextRead();

    node.process().resume(DELIVERY);
    node.scheduler.runReady();

    assertThat(node.services().status()).isInstanceOf(GroupStatus.Failed.class);
    assertThat(sink.end()).isEqualTo(new Rejection.LeaderUnknown());
  }

  @Test
  void shouldStopTheGroupWhenAnEntryNeedsWhatCannotBeRead() {
    MessageId before = node.published("orders", "m");
    node.crashAndRestart(); // Clears the caches.
    node.store().failNextRead();

    CompletableFuture<Result<Subscription>> consuming =
        node.consumeLater("orders", 2, new RecordingSink());
    CompletableFuture<Result<MessageId>> publishing = node.publish("orders", "n");

    assertThat(node.rejected(consuming)).isEqualTo(new Rejection.LeaderUnknown());
    assertThat(node.await(publishing)).isInstanceOf(Result.Rejected.class);
    assertThat(node.rejected(node.ack("orders", before))).isInstanceOf(Rejection.NodeFailed.class);
    assertThat(node.services().status()).isInstanceOf(GroupStatus.Failed.class);
  }

  @Test
  void shouldEndAStreamWhoseQueueIsDeleted() {
    RecordingSink sink = node.consume("orders", 2);

    node.accepted(node.services().admin().deleteQueue("orders"));
    node.scheduler.runReady();

    assertThat(sink.end()).isEqualTo(new Rejection.QueueNotFound("orders"));
  }

  @Test
  void shouldEndAStreamWhoseQueueIsDeletedWithItsParent() {
    RecordingSink sink = node.consume("orders.dlq", 2);

    node.accepted(node.services().admin().deleteQueue("orders"));
    node.scheduler.runReady();

    assertThat(sink.end()).isEqualTo(new Rejection.QueueNotFound("orders.dlq"));
  }

  @Test
  void shouldDetachAConsumerWhoseTransportThrows() {
    node.services()
        .messaging()
        .subscribe(
            new SubscribeRequest("orders", 2, 0, SubscribeRequest.AtEnd.KEEP),
            new DeliverySink() {
              @Override
              public void deliver(Delivery delivery) {
                throw new IllegalStateException("thrown by the test");
              }

              @Override
              public void end(Rejection reason) {}
            });
    publishMany(2);
    node.scheduler.runReady();

    RecordingSink next = node.consume("orders", 2);
    node.scheduler.runReady();

    assertThat(next.bodies()).containsExactly("m0", "m1");
    assertThat(node.services().status()).isInstanceOf(GroupStatus.Leading.class);
  }

  @Test
  void shouldLetConsumersTakeTurns() {
    RecordingSink first = node.consume("orders", 10);
    RecordingSink second = node.consume("orders", 10);

    publishMany(6);
    node.scheduler.runReady();

    assertThat(first.bodies()).containsExactly("m0", "m2", "m4");
    assertThat(second.bodies()).containsExactly("m1", "m3", "m5");
  }

  @Test
  void shouldKeepLeasesThroughARestartAndReturnThemAtTheirDeadline() {
    publishMany(2);
    RecordingSink first = node.consume("orders", 2);
    node.scheduler.runReady();
    first.handOver(2);
    node.scheduler.runReady();

    node.crashAndRestart();
    RecordingSink second = node.consume("orders", 2);
    node.scheduler.advanceMillis(29_000);
    assertThat(second.deliveries()).isEmpty();
    node.scheduler.advanceMillis(1_600);

    assertThat(second.bodies()).containsExactly("m0", "m1");
  }

  private void publishMany(int count) {
    IntStream.range(0, count).forEach(i -> node.published("orders", "m" + i));
  }

  private List<MessageId> leasedMessages() {
    return node.store().image().all(RecordKey.Type.LEASE).stream()
        .map(record -> ((LeaseRecord) record).message().id())
        .toList();
  }
}
