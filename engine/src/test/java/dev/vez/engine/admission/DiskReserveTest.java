package dev.vez.engine.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.storage.StoreException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which calls are accepted and which rejected while the disk is nearly full. The reserve is 1,000
 * bytes.
 */
class DiskReserveTest {

  private final TestNode node = TestNode.withQueue("orders");

  @Test
  void shouldRefuseMessagesWhileThereIsLessThanTheReserve() {
    node.freeSpace.leave(999);
    node.scheduler.advanceMillis(1_000);

    assertDiskFull("the disk has less than 1000 bytes left");
    assertThat(node.summary("orders").depth()).isZero();
  }

  @Test
  void shouldTakeMessagesAgainOnceThereIsAnAmpleReserve() {
    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(1_000);
    node.freeSpace.leave(1_061);
    node.scheduler.advanceMillis(1_000);
    node.rejected(node.publish("orders", "m"));

    node.freeSpace.leave(1_062);
    node.scheduler.advanceMillis(1_000);

    node.published("orders", "m");
  }

  @Test
  void shouldAcceptMessagesAgainOnceTheSpaceOfDeletedOnesIsReclaimed() {
    node.freeSpace.leave(500);
    node.scheduler.advanceMillis(60_000);
    node.rejected(node.publish("orders", "m"));

    node.deletedBytes = 600;
    node.scheduler.advanceMillis(15_000);

    node.published("orders", "m");
  }

  @Test
  void shouldNotLetTheLargestQueueUseTheLastSpace() {
    node.createQueue("invoices");
    node.published("orders", "m".repeat(400));
    node.published("invoices", "m".repeat(100));
    node.freeSpace.leave(1_400);
    node.scheduler.advanceMillis(1_000);

    assertDiskFull("your messages occupy");
    node.published("invoices", "m");
    node.published("invoices.dlq", "m");

    node.freeSpace.leave(1_749);
    node.scheduler.advanceMillis(1_000);
    node.rejected(node.publish("orders", "m"));
    node.freeSpace.leave(1_750);
    node.scheduler.advanceMillis(1_000);
    node.published("orders", "m");
  }

  @Test
  void shouldStopAFastClientBeforeItHasFilledTheDisk() {
    node.published("orders", "m".repeat(1_000));
    node.freeSpace.leave(1_900);
    node.scheduler.advanceMillis(1_000);
    node.published("orders", "m");

    node.freeSpace.leave(1_400);
    node.scheduler.advanceMillis(100);

    node.rejected(node.publish("orders", "m"));
    node.published("orders.dlq", "m");
  }

  @Test
  void shouldReclaimTheSpaceOfAQueueThatMayNotGrow() {
    node.published("orders", "m".repeat(400));
    node.deletedBytes = 400;
    node.freeSpace.leave(1_399);

    node.scheduler.advanceMillis(2_000);

    assertThat(node.deletedBytes).isZero();
    node.published("orders", "m");
  }

  @Test
  void shouldReclaimSpaceBeforeMessagesMustBeRejected() {
    node.deletedBytes = 600;
    node.freeSpace.leave(1_499);
    node.scheduler.advanceMillis(2_000);

    assertThat(node.deletedBytes).isZero();
    node.published("orders", "m");
  }

  @Test
  void shouldLeaveTheStoresAloneWhileThereIsSpace() {
    TestNode roomy = new TestNode();
    roomy.freeSpace.leave(2_000);
    roomy.start();
    roomy.deletedBytes = 600;
    roomy.freeSpace.leave(1_750);
    roomy.scheduler.advanceMillis(60_000);

    assertThat(roomy.reclaims).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1_400})
  void shouldPauseBetweenUselessAttemptsToReclaimSpace(int freeBytes) {
    node.freeSpace.leave(freeBytes);
    node.scheduler.advanceMillis(60_000);

    assertThat(node.reclaims).isBetween(5, 35);
  }

  /** Such a disk never has free space of a sixteenth more than the reserve. */
  @Test
  void shouldAcceptMessagesAgainOnADiskThatIsLittleLargerThanTheReserve() {
    TestNode small = new TestNode();
    small.freeSpace.leave(1_032);
    small.start();
    small.createQueue("orders");
    small.published("orders.dlq", "m");
    small.freeSpace.leave(999);
    small.scheduler.advanceMillis(1_000);
    small.freeSpace.leave(1_001);
    small.scheduler.advanceMillis(1_000);
    small.rejected(small.publish("orders", "m"));

    small.freeSpace.leave(1_002);
    small.scheduler.advanceMillis(1_000);

    small.published("orders", "m");
  }

  @Test
  void shouldGoOnWithAllThatMakesRoom() {
    RecordingSink sink = node.consume("orders", 10);
    for (String body : new String[] {"acked", "nacked", "waiting"}) {
      node.published("orders", body);
    }
    node.scheduler.runReady();
    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(1_000);

    node.accepted(node.ack(sink.deliveries().getFirst()));
    Delivery second = sink.deliveries().get(1);
    node.accepted(node.nack("orders", second.message().id(), LeaseId.NONE, "not today"));
    node.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("acked", "nacked", "waiting", "nacked");
    node.accepted(node.services().config().setConfig("k", "v"));
    node.accepted(node.services().admin().deleteQueue("orders"));
  }

  @Test
  void shouldRefuseARedriveWhichWritesBeforeItGivesBack() {
    Redrive all = new Redrive("orders.dlq", 0, null, null, 0, false);
    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(1_000);

    assertThat(node.rejected(node.services().admin().redrive(all)))
        .isInstanceOf(Rejection.ResourceExhausted.class);

    node.freeSpace.leave(2_000);
    node.scheduler.advanceMillis(1_000);
    assertThat(node.accepted(node.services().admin().redrive(all)).moved()).isZero();
  }

  @Test
  void shouldPauseARedriveThatIsUnderWayUntilThereIsRoomAgain() {
    CompletableFuture<Result<Long>> redrive = redriveAtTenASecond(50);
    long moved = movedUntilTheDiskIsShort();
    assertThat(moved).isBetween(10L, 40L);

    node.scheduler.advanceMillis(60_000);

    assertThat(node.summary("orders").depth()).isEqualTo(moved);
    assertThat(node.summary("orders.dlq").depth()).isEqualTo(50 - moved);
    assertThat(redrive).isNotDone();
    RecordingSink sink = node.consume("orders", 100);
    node.scheduler.runReady();
    node.accepted(node.ack(sink.deliveries().getFirst()));

    node.freeSpace.leave(2_000);
    node.scheduler.advanceMillis(10_000);

    assertThat(node.accepted(redrive)).isEqualTo(50);
    assertThat(node.summary("orders.dlq").depth()).isZero();
    assertThat(sink.bodies()).hasSize(50).doesNotHaveDuplicates();
  }

  @Test
  void shouldPauseARedriveAtOnceThatItFindsAtItsStart() {
    CompletableFuture<Result<Long>> _ = redriveAtTenASecond(50);
    long moved = movedUntilTheDiskIsShort();

    node.crash(unsynced -> 0);
    // Longer than the pause that is recorded in the log.
    node.scheduler.advanceMillis(20_000);
    node.replaceProcess();
    node.start();
    node.scheduler.advanceMillis(60_000);

    // The first entry of a leader covers one second of the redrive, before any pause can be in the
    // log.
    assertThat(node.summary("orders").depth()).isBetween(moved, moved + 11);
    node.freeSpace.leave(2_000);
    node.scheduler.advanceMillis(10_000);
    assertThat(node.summary("orders").depth()).isEqualTo(50);
  }

  private void assertDiskFull(String problem) {
    assertThat(node.rejected(node.publish("orders", "m")))
        .isInstanceOfSatisfying(
            Rejection.ResourceExhausted.class,
            it -> {
              assertThat(it.limit()).isEqualTo("storage.disk_reserve_bytes");
              assertThat(it.problem()).contains(problem);
              assertThat(it.retryAfterMillis()).isPositive();
            });
  }

  private long movedUntilTheDiskIsShort() {
    node.scheduler.advanceMillis(2_000);
    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(1_500);
    return node.summary("orders").depth();
  }

  private CompletableFuture<Result<Long>> redriveAtTenASecond(int deadLetters) {
    for (int i = 0; i < deadLetters; i++) {
      MessageId _ = node.published("orders.dlq", "m" + i);
    }
    return node.services()
        .admin()
        .redrive(new Redrive("orders.dlq", 0, null, null, 10, false))
        .thenApply(result -> result.map(Redriven::moved))
        .toCompletableFuture();
  }

  @Test
  void shouldKnowTheDiskBeforeItTakesTheFirstCall() {
    node.freeSpace.leave(0);

    node.crashAndRestart();

    assertThat(node.rejected(node.publish("orders", "m")))
        .isInstanceOf(Rejection.ResourceExhausted.class);
  }

  @Test
  void shouldKeepTheLastDecisionWhenMeasuringFails() {
    node.freeSpace.fail(new StoreException("no answer"));
    node.scheduler.advanceMillis(3_000);
    node.published("orders", "m");

    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(1_000);
    node.freeSpace.fail(new StoreException("no answer"));
    node.scheduler.advanceMillis(1_000);

    node.rejected(node.publish("orders", "m"));
  }

  @Test
  void shouldAskByTimeAndNotByMessage() {
    int before = node.freeSpace.asked();
    for (int i = 0; i < 20; i++) {
      MessageId _ = node.published("orders", "m");
    }
    assertThat(node.freeSpace.asked()).isEqualTo(before);

    node.scheduler.advanceMillis(10_000);

    assertThat(node.freeSpace.asked()).isEqualTo(before + 10);
  }

  @Test
  void shouldAskNoMoreOnceItIsStopped() {
    node.stop();
    int before = node.freeSpace.asked();

    node.scheduler.advanceMillis(10_000);

    assertThat(node.freeSpace.asked()).isLessThanOrEqualTo(before + 1);
  }

  @Test
  void shouldRefuseAnUnknownQueueAsSuch() {
    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(1_000);

    assertThat(node.rejected(node.publish("unknown", "m")))
        .isEqualTo(new Rejection.QueueNotFound("unknown"));
  }
}
