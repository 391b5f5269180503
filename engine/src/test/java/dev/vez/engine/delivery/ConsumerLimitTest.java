package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.LeaseId;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.result.Rejection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The setting {@code max_per_consumer}. */
class ConsumerLimitTest {

  private static final Target ORDERS = Target.ofQueue("orders");

  private static final int WINDOW = 64;

  private final TestNode node = TestNode.withQueue("orders");

  @Test
  void shouldLeaseNoMoreThanTheLimitUntilAMessageIsSettled() {
    limit(3);
    publish("orders", 10);
    RecordingSink sink = consume();
    assertThat(sink.deliveries()).hasSize(3);

    ack(sink.deliveries().get(1));
    assertThat(sink.deliveries()).hasSize(4);
    Delivery failed = sink.deliveries().getFirst();
    Settled _ = node.accepted(node.nack("orders", failed.message().id(), failed.lease(), "failed"));
    node.scheduler.runReady();

    assertThat(sink.deliveries()).hasSize(5);
    assertThat(node.summary("orders").leased()).isEqualTo(3);
  }

  @Test
  void shouldCountALeaseThatExpires() {
    limit(2);
    publish("orders", 5);
    RecordingSink sink = consume();
    assertThat(sink.deliveries()).hasSize(2);

    node.scheduler.advanceMillis(31_000);

    assertThat(sink.deliveries()).hasSize(4);
  }

  @Test
  void shouldApplyANewLimitToNewStreamsOnly() {
    limit(1);
    publish("orders", 200);
    RecordingSink before = consume();

    limit(10);
    assertThat(before.deliveries()).hasSize(1);
    assertThat(consume().deliveries()).hasSize(10);
    node.accepted(
        node.change(SettingsChange.override(ORDERS, Settings.NONE, Setting.MAX_PER_CONSUMER)));
    assertThat(consume().deliveries()).as("the default").hasSize(100);
  }

  /** One slow message must not block the consumer's remaining capacity. */
  @Test
  void shouldGiveOneMessageForEachOneThatIsSettled() {
    limit(20);
    publish("orders", 100);
    RecordingSink sink = consume();

    for (int i = 0; i < 30; i++) {
      ack(sink.deliveries().getLast());
      assertThat(sink.deliveries()).hasSize(21 + i);
    }
  }

  @Test
  void shouldHoldForEachConsumerOfTheQueueAndForNoOther() {
    node.createQueue("other");
    limit(3);
    publish("orders", 10);
    publish("other", 10);

    assertThat(consume().deliveries()).hasSize(3);
    assertThat(consume().deliveries()).hasSize(3);
    assertThat(node.consume("other", WINDOW, new RecordingSink().handingOver()).end()).isNull();
    node.scheduler.runReady();
    assertThat(node.summary("other").leased()).isEqualTo(10);
  }

  @Test
  void shouldNotHoldForConsumersThatGrantTheirCredit() {
    limit(1);
    publish("orders", 10);
    RecordingSink sink = new RecordingSink().handingOver();

    var _ = node.subscribe(new SubscribeRequest("orders", 5, 0, SubscribeRequest.AtEnd.KEEP), sink);
    node.scheduler.runReady();

    assertThat(sink.deliveries()).hasSize(5);
  }

  @Test
  void shouldHoldAfterARestart() {
    limit(2);
    publish("orders", 10);
    node.stop();
    node.replaceProcess();
    node.start();

    assertThat(consume().deliveries()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1, 1_000_000})
  void shouldRefuseWhatIsNoLimit(long value) {
    assertThat(node.rejected(node.change(limitTo(value))))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class,
            it -> assertThat(it.problem()).contains("a whole number from 1 to 999999"));
  }

  private RecordingSink consume() {
    RecordingSink sink = node.consume("orders", WINDOW, new RecordingSink().handingOver());
    node.scheduler.runReady();
    return sink;
  }

  private void publish(String queue, int messages) {
    for (int i = 0; i < messages; i++) {
      var _ = node.published(queue, "m" + i);
    }
    node.scheduler.runReady();
  }

  private void ack(Delivery delivery) {
    // Clients of fila.v1 send no lease ID.
    Settled _ = node.accepted(node.ack("orders", delivery.message().id(), LeaseId.NONE));
    node.scheduler.runReady();
  }

  private void limit(long max) {
    node.accepted(node.change(limitTo(max)));
    node.scheduler.runReady();
  }

  private static SettingsChange limitTo(long max) {
    return SettingsChange.override(ORDERS, Settings.of(Setting.MAX_PER_CONSUMER, max));
  }
}
