package dev.vez.engine.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Under light load, acks and new credit share the log entry of the next message, unless they enable
 * a delivery.
 */
class SharedEntryTest {

  private static final long DELAY_MILLIS = EngineOptions.DEFAULT.group().lingerMillis();

  private final TestNode node = new TestNode(new VirtualScheduler(), EngineOptions.DEFAULT);
  private final RecordingSink sink = new RecordingSink().handingOver();

  @BeforeEach
  void start() {
    node.start();
    node.createQueue("orders");
  }

  @Test
  void shouldLetAnAckAndCreditShareTheEntryOfTheNextMessage() {
    Subscription subscription = subscribe(2);
    node.published("orders", "first");
    node.scheduler.runReady();
    long before = lastEntry();

    CompletableFuture<?> acked = ack(subscription, 0);
    subscription.grant(1);
    node.scheduler.runReady();
    assertThat(acked).isNotDone();
    assertThat(lastEntry()).isEqualTo(before);

    node.published("orders", "second");
    node.scheduler.runReady();
    assertThat(acked).isDone();
    assertThat(sink.deliveries()).hasSize(2);
    assertThat(lastEntry()).isEqualTo(before + 1);
  }

  @Test
  void shouldProposeAnAckAloneIfNoOtherCommandFollows() {
    Subscription subscription = subscribe(10);
    node.published("orders", "only");
    node.scheduler.runReady();

    CompletableFuture<?> acked = ack(subscription, 0);
    node.scheduler.runReady();
    node.scheduler.advanceMillis(DELAY_MILLIS - 1);
    assertThat(acked).isNotDone();
    node.scheduler.advanceMillis(1);

    assertThat(acked).isDone();
    assertThat(node.summary("orders").leased()).isZero();
  }

  @Test
  void shouldNotDelayAnAckOrCreditThatEnablesADelivery() {
    Subscription subscription = subscribe(1);
    node.published("orders", "first");
    node.published("orders", "second");
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(1);

    CompletableFuture<?> acked = ack(subscription, 0);
    subscription.grant(1);
    node.scheduler.runReady();

    assertThat(acked).isDone();
    assertThat(sink.deliveries()).hasSize(2);
  }

  /** Otherwise the next message would wait for the entry with its credit. */
  @Test
  void shouldNotDelayTheAckOfAConsumerWithoutCredit() {
    Subscription subscription =
        node.subscribe(new SubscribeRequest("orders", 10, 1, SubscribeRequest.AtEnd.RELEASE), sink);
    node.published("orders", "first");
    node.scheduler.runReady();

    CompletableFuture<?> acked = ack(subscription, 0);
    node.scheduler.runReady();

    assertThat(acked).isDone();
  }

  @Test
  void shouldNotDelayAnAckThatFreesASlotForAnotherQueue() {
    node.hooks.deciding("limited", _ -> new EnqueueHookOutput("key", 1, List.of("api")));
    node.createQueue("slow", "limited");
    node.createQueue("other", "limited");
    node.accepted(
        node.change(
            SettingsChange.override(Target.ofLimit("api"), Settings.of(Setting.CONCURRENCY, 1))));
    Subscription subscription = subscribe("slow", 10, sink);
    RecordingSink others = new RecordingSink().handingOver();
    subscribe("other", 10, others);
    node.published("slow", "first");
    node.published("other", "second");
    node.scheduler.runReady();
    assertThat(sink.deliveries()).hasSize(1);
    assertThat(others.deliveries()).isEmpty();

    CompletableFuture<?> _ = ack(subscription, 0);
    node.scheduler.runReady();

    assertThat(others.deliveries()).hasSize(1);
  }

  @Test
  void shouldNotDelayACallThatSomebodyWaitsFor() {
    subscribe(10);
    node.published("orders", "only");
    node.scheduler.runReady();

    CompletableFuture<?> acked = node.ack(sink.deliveries().getFirst());
    node.scheduler.runReady();

    assertThat(acked).isDone();
  }

  private Subscription subscribe(long credit) {
    return subscribe("orders", credit, sink);
  }

  private Subscription subscribe(String queue, long credit, RecordingSink to) {
    return node.subscribe(
        new SubscribeRequest(queue, credit, 0, SubscribeRequest.AtEnd.RELEASE), to);
  }

  private CompletableFuture<Result<List<Result<Settled>>>> ack(
      Subscription subscription, int number) {
    Delivery delivery = sink.deliveries().get(number);
    LeasedMessage leased = new LeasedMessage(delivery.message().id(), delivery.lease());
    return subscription
        .settle(new SettleInput(delivery.queue(), List.of(new Settlement.Ack(leased)), true))
        .toCompletableFuture();
  }

  private long lastEntry() {
    return node.store().applied().index();
  }
}
