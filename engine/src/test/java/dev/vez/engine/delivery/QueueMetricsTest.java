package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import org.junit.jupiter.api.Test;

/** Metrics about messages. */
class QueueMetricsTest {

  @Test
  void shouldCountWhatHappensToMessages() {
    TestNode node = TestNode.withQueue("orders");
    node.published("orders", "a");
    node.published("orders", "b");
    RecordingSink sink = node.consume("orders", 10);
    node.scheduler.runReady();
    Delivery first = sink.deliveries().getFirst();
    Delivery second = sink.deliveries().getLast();

    node.accepted(node.ack(first));
    node.accepted(node.nack("orders", second.message().id(), second.lease(), "no"));
    node.scheduler.runReady();

    assertThat(node.telemetry.sums())
        .containsEntry("orders PUBLISHED", 2L)
        .containsEntry("orders LEASED", 3L)
        .containsEntry("orders ACKED", 1L)
        .containsEntry("orders NACKED", 1L);
  }

  @Test
  void shouldNotCountASnoozeOrDeclineOfACancelledJobAsAFailedAttempt() {
    TestNode node = TestNode.withQueue("orders");
    node.published("orders", "a");
    node.published("orders", "b");
    RecordingSink sink = node.consume("orders", 10);
    node.scheduler.runReady();
    node.accepted(node.services().maintenance().cancelAll("orders", "default"));

    nack(node, sink.deliveries().getFirst(), new Verdict.Snooze(1_000));
    nack(node, sink.deliveries().getLast(), new Verdict.Decline(true));

    assertThat(node.telemetry.sums())
        .containsEntry("orders SNOOZED", 1L)
        .containsEntry("orders DECLINED", 1L)
        .doesNotContainKey("orders NACKED");
  }

  private static void nack(TestNode node, Delivery job, Verdict verdict) {
    LeasedMessage leased = new LeasedMessage(job.message().id(), job.lease());
    Settlement nack = new Settlement.Nack(leased, "", WorkReport.NONE, verdict);
    node.accepted(node.services().messaging().settle(SettleInput.of("orders", nack)));
    node.scheduler.runReady();
  }

  @Test
  void shouldCountLeasesThatExpire() {
    TestNode node = TestNode.withQueue("orders");
    node.published("orders", "a");
    node.consume("orders", 10, new RecordingSink().handingOver());
    node.scheduler.runReady();

    node.scheduler.advanceMillis(60_000);
    node.scheduler.runReady();

    assertThat(node.telemetry.sums()).containsKey("orders EXPIRED");
  }

  @Test
  void shouldReportHowLongADeliveredMessageWaited() {
    TestNode node = TestNode.withQueue("orders");
    node.published("orders", "a");
    node.scheduler.advanceMillis(250);

    node.consume("orders", 10);
    node.scheduler.runReady();

    assertThat(node.telemetry.deliveries()).containsExactly("orders default x1 after 250 ms");
  }

  @Test
  void shouldCountTurnsOfTenantsAndRounds() {
    TestNode node = TestNode.withQueue("orders");
    for (String body : new String[] {"a", "b", "c"}) {
      node.published("orders", body);
    }

    node.consume("orders", 10);
    node.scheduler.runReady();

    assertThat(node.telemetry.sums())
        .as("one key, which has one message a turn")
        .containsEntry("orders visits", 3L)
        .containsEntry("orders rounds", 3L);
  }

  @Test
  void shouldCountNothingThatWasRefused() {
    TestNode node = TestNode.withQueue("orders");

    node.rejected(node.publish("missing", "a"));
    node.rejected(node.ack("orders", new MessageId(1, 1)));

    assertThat(node.telemetry.sums()).isEmpty();
  }

  @Test
  void shouldCountNothingTwiceAfterARestart() {
    TestNode node = TestNode.withQueue("orders");
    node.published("orders", "a");

    node.crashAndRestart();

    assertThat(node.telemetry.sums()).containsOnlyKeys("orders PUBLISHED");
    assertThat(node.telemetry.sums()).containsEntry("orders PUBLISHED", 1L);
  }
}
