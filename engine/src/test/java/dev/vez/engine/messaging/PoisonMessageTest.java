package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.groups.Tuple.tuple;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.FailedAttempt;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.Setbacks;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.hooks.FailureHook;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that crash their consumers. */
class PoisonMessageTest {

  private static final String SCRIPT = "on failure";
  private static final long VISIBILITY_MILLIS = 30_000;

  /**
   * How long a consumer keeps the messages that it works on after its connection broke, plus the
   * longest delay after a first loss.
   */
  private static final long RECONNECT_MILLIS = VISIBILITY_MILLIS + 2_100;

  private static final long RETRY_MILLIS_MAX = 600_000;

  private final TestNode node = TestNode.withQueue("orders");
  private final List<FailureHook.Input> seen = new ArrayList<>();

  @Test
  void shouldCountOnlyTheMessagesThatHandlersHadStarted() {
    publish("a", "b", "c", "d", "e");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.RELEASE);
    List<Delivery> first = sink.deliveries();
    settle(consumer, first.get(0));

    consumer.started(first.get(2).lease());
    disconnect(consumer);

    assertThat(counted()).isEqualTo(Map.of("b", 1, "c", 1, "d", 0, "e", 0));
  }

  @Test
  void shouldAssumeThatAConsumerWorksOnItsOldestMessageIfItReportsNothing() {
    publish("a", "b", "c", "d");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.RELEASE);
    settle(consumer, sink.deliveries().get(1));

    disconnect(consumer);

    assertThat(counted()).isEqualTo(Map.of("a", 1, "c", 1, "d", 0));
  }

  /** The broker takes "d" back at once. This must not look as if the consumer had settled it. */
  @ParameterizedTest
  @EnumSource(AtEnd.class)
  void shouldNotCountPrefetchedMessagesIfALaterOneWasNotSent(AtEnd atEnd) {
    publish("a", "b", "c", "d");
    RecordingSink sink = new RecordingSink();
    Subscription consumer = subscribe(sink, atEnd);
    consumer.sent(sink.deliveries().get(2).lease(), 3);

    disconnect(consumer);
    node.scheduler.advanceMillis(VISIBILITY_MILLIS);

    assertThat(counted()).isEqualTo(Map.of("a", 1, "b", 0, "c", 0, "d", 0));
  }

  /** For example of an earlier stream, before the queue was deleted and created again. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldIgnoreLeasesThatTheConsumerNeverHad(boolean isSettled) {
    publish("a", "b", "c");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.RELEASE);
    LeasedMessage unknown =
        new LeasedMessage(sink.deliveries().getFirst().message().id(), new LeaseId(1L << 40, 0));

    if (isSettled) {
      node.await(
          consumer.settle(new SettleInput("orders", List.of(new Settlement.Ack(unknown)), true)));
    } else {
      consumer.started(unknown.lease());
    }
    disconnect(consumer);

    assertThat(counted()).isEqualTo(Map.of("a", 1, "b", 0, "c", 0));
  }

  /** The client reports on its new stream that its handler still works on the old delivery. */
  @Test
  void shouldCountAMessageOncePerCrashAlthoughItIsDeliveredAgain() {
    publish("a", "b", "c");
    RecordingSink first = new RecordingSink().handingOver();
    Subscription broken = subscribe(first, AtEnd.RELEASE);
    LeaseId old = first.deliveries().getFirst().lease();
    broken.started(old);
    disconnect(broken);

    RecordingSink second = new RecordingSink().handingOver();
    Subscription reopened = subscribe(second, AtEnd.RELEASE);
    reopened.started(old);
    disconnect(reopened);
    assertThat(counted()).isEqualTo(Map.of("a", 1, "b", 0, "c", 0));

    RecordingSink third = new RecordingSink().handingOver();
    Subscription last = subscribe(third, AtEnd.RELEASE);
    last.started(old);
    last.started(
        third.deliveries().stream()
            .filter(each -> body(each).equals("b"))
            .findFirst()
            .orElseThrow()
            .lease());
    disconnect(last);
    assertThat(counted()).isEqualTo(Map.of("a", 1, "b", 1, "c", 0));
  }

  /** The settlement and the end of the connection may arrive together. */
  @Test
  void shouldNotCountAMessageThatWasSettledJustBefore() {
    publish("a", "b");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.RELEASE);

    consumer.started(sink.deliveries().get(0).lease());
    var _ = consumer.settle(acking(sink.deliveries().get(0)));
    disconnect(consumer);

    assertThat(counted()).isEqualTo(Map.of("b", 0));
  }

  /** A consumer of another node reports its broken connection, and then closes the stream. */
  @Test
  void shouldCountAStartedMessageAlthoughAnotherIsBeingSettled() {
    publish("a", "b", "c");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.RELEASE);

    consumer.started(sink.deliveries().get(1).lease());
    var _ = consumer.settle(acking(sink.deliveries().get(0)));
    consumer.disconnected();
    consumer.close();
    node.scheduler.advanceMillis(RECONNECT_MILLIS);

    assertThat(counted()).isEqualTo(Map.of("b", 1, "c", 0));
  }

  @Test
  void shouldNotCountARegularEndOrTheShutdownOfTheBroker() {
    publish("a", "b");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.RELEASE);
    consumer.started(sink.deliveries().get(1).lease());
    consumer.close();
    node.scheduler.runReady();
    assertThat(counted()).isEqualTo(Map.of("a", 0, "b", 0));

    // The consumer has started both again, and its process ends while the broker is down.
    RecordingSink again = new RecordingSink().handingOver();
    subscribe(again, AtEnd.KEEP);
    node.stop();
    node.replaceProcess();
    node.start();

    node.scheduler.advanceMillis(2 * VISIBILITY_MILLIS);
    assertThat(counted()).isEqualTo(Map.of("a", 0, "b", 0));
  }

  @Test
  void shouldCountOnlyTheMessageInProgressWhenLeasesExpire() {
    publish("a", "b", "c", "d");
    RecordingSink sink = new RecordingSink().handingOver();
    node.consume("orders", 100, sink);
    node.scheduler.runReady();
    node.accepted(node.ack(sink.deliveries().get(0)));
    sink.close();

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);

    assertThat(counted()).isEqualTo(Map.of("b", 1, "c", 0, "d", 0));
  }

  @Test
  void shouldNotCountAMessageThatWaitedForAnotherWithAnExtendedLease() {
    publish("a", "b", "c");
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription consumer = subscribe(sink, AtEnd.KEEP);
    Delivery working = sink.deliveries().get(0);
    node.accepted(
        consumer.settle(
            new SettleInput(
                "orders",
                List.of(
                    new Settlement.Extend(
                        new LeasedMessage(working.message().id(), working.lease()),
                        10 * VISIBILITY_MILLIS)),
                true)));

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);

    assertThat(sink.deliveries().stream().skip(3))
        .extracting(PoisonMessageTest::body, each -> each.message().attempts())
        .containsExactly(tuple("b", 0), tuple("c", 0));
  }

  @Test
  void shouldNotCountLeasesThatExpireAfterARestart() {
    publish("a", "b");
    node.consume("orders", 100, new RecordingSink().handingOver());
    node.scheduler.runReady();
    node.crashAndRestart();

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);

    assertThat(counted()).isEqualTo(Map.of("a", 0, "b", 0));
  }

  @Test
  void shouldDeadLetterTheMessageThatCrashesItsConsumersAndNoOther() {
    String[] bodies =
        IntStream.range(0, 1_000)
            .mapToObj(i -> i == 400 ? "poison" : "m" + i)
            .toArray(String[]::new);
    publish(bodies);
    Map<String, Integer> processed = new HashMap<>();

    int crashes = 0;
    while (node.summary("orders").depth() > 0 && crashes < 100) {
      RecordingSink sink = new RecordingSink().handingOver();
      Subscription consumer = subscribe(sink, AtEnd.RELEASE);
      for (int i = 0; i < sink.deliveries().size(); i++) {
        Delivery next = sink.deliveries().get(i);
        consumer.started(next.lease());
        if (body(next).equals("poison")) {
          crashes++;
          break;
        }
        assertThat(next.message().isRetry()).isFalse();
        processed.merge(body(next), 1, Integer::sum);
        settle(consumer, next);
      }
      disconnect(consumer);
      node.scheduler.advanceMillis(RETRY_MILLIS_MAX);
    }

    assertThat(crashes).isEqualTo(Setbacks.LOSSES_MAX);
    assertThat(processed).hasSize(999);
    assertThat(node.summary("orders.dlq").depth()).isOne();
  }

  @Test
  void shouldNotRunTheScriptAfterALoss() {
    createQueueWithScript(new NackVerdict.DeadLetter());
    RecordingSink sink = new RecordingSink().handingOver();
    node.published("judged", "m");
    Subscription consumer =
        node.subscribe(new SubscribeRequest("judged", 10, 0, AtEnd.RELEASE), sink);
    node.scheduler.runReady();

    disconnect(consumer);

    assertThat(seen).isEmpty();
    assertThat(node.summary("judged").depth()).isOne();
  }

  /** Otherwise the virtual time would stand still, because there would always be another entry. */
  @Test
  @Timeout(30)
  void shouldProposeNothingWhileAVerdictIsMissing() {
    createQueueWithScript(new NackVerdict.DeadLetter());
    node.published("judged", "m");
    Subscription consumer =
        node.subscribe(
            new SubscribeRequest("judged", 10, 0, AtEnd.KEEP), new RecordingSink().handingOver());
    node.scheduler.runReady();
    node.process().pause("hooks-0");
    node.process().pause("hooks-1");

    disconnect(consumer);
    assertThat(seen).isEmpty();

    node.process().resume("hooks-0");
    node.process().resume("hooks-1");
    node.scheduler.runReady();
    assertThat(node.summary("judged.dlq").depth()).isOne();
  }

  @Test
  void shouldLetTheScriptDecideAfterAnExpiredLease() {
    createQueueWithScript(new NackVerdict.Retry(60_000));
    node.published("judged", "m");
    RecordingSink sink = new RecordingSink().handingOver();
    node.consume("judged", 10, sink);

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 10_000);

    assertThat(seen)
        .extracting(FailureHook.Input::reason)
        .containsExactly(FailedAttempt.Kind.EXPIRED);
    assertThat(sink.deliveries()).as("waits for its delay").hasSize(1);
    node.scheduler.advanceMillis(60_000);
    assertThat(sink.deliveries()).hasSize(2);
    assertThat(sink.deliveries().getLast().message().attempts()).isOne();
  }

  @Test
  void shouldRunTheScriptAgainIfTheLeaderChangesBeforeItsVerdict() {
    createQueueWithScript(new NackVerdict.DeadLetter());
    node.published("judged", "m");
    node.consume("judged", 10, new RecordingSink().handingOver());
    node.scheduler.runReady();
    node.process().pause("hooks-0");
    node.process().pause("hooks-1");
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);
    assertThat(seen).isEmpty();

    node.crashAndRestart();
    node.scheduler.advanceMillis(10_000);

    assertThat(seen)
        .extracting(FailureHook.Input::reason)
        .containsExactly(FailedAttempt.Kind.EXPIRED);
    assertThat(node.summary("judged.dlq").depth()).isOne();
  }

  private void createQueueWithScript(NackVerdict verdict) {
    node.hooks.decidingOnFailure(
        SCRIPT,
        input -> {
          seen.add(input);
          return verdict;
        });
    node.accepted(
        node.services().admin().createQueue(new NewQueue("judged", "", SCRIPT, VISIBILITY_MILLIS)));
  }

  private void publish(String... bodies) {
    for (int from = 0; from < bodies.length; from += 100) {
      String[] batch = Arrays.copyOfRange(bodies, from, Math.min(from + 100, bodies.length));
      node.accepted(node.publishAll("orders", 1, batch));
    }
  }

  private Subscription subscribe(RecordingSink sink, AtEnd atEnd) {
    Subscription consumer = node.subscribe(new SubscribeRequest("orders", 2_000, 0, atEnd), sink);
    node.scheduler.runReady();
    return consumer;
  }

  /** Breaks the connection of a consumer, which does not return. */
  private void disconnect(Subscription consumer) {
    consumer.disconnected();
    node.scheduler.advanceMillis(RECONNECT_MILLIS);
  }

  private void settle(Subscription consumer, Delivery delivery) {
    node.accepted(consumer.settle(acking(delivery)));
  }

  private static SettleInput acking(Delivery delivery) {
    return new SettleInput(
        delivery.queue(),
        List.of(new Settlement.Ack(new LeasedMessage(delivery.message().id(), delivery.lease()))),
        true);
  }

  /** Failed attempts and losses of the pending messages. */
  private Map<String, Integer> counted() {
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription reader = subscribe(sink, AtEnd.RELEASE);
    Map<String, Integer> counts = new HashMap<>();
    sink.deliveries()
        .forEach(
            each ->
                counts.put(
                    body(each), each.message().attempts() + each.message().setbacks().losses()));
    reader.close();
    node.scheduler.runReady();
    return counts;
  }

  private static String body(Delivery delivery) {
    return new String(delivery.content().payload().toByteArray(), StandardCharsets.UTF_8);
  }
}
