package dev.vez.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.LeaseId;
import dev.vez.ports.api.Problem;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.api.SettingsAdmin.View;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.DeliverySink;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two queues that share a dead-letter queue, with the whole engine. */
class SharedDeadLettersTest {

  private static final String SHARED = "failed";
  private static final Settings SOURCE =
      Settings.of(Setting.DEAD_LETTER_QUEUE, SHARED).with(Setting.MAX_ATTEMPTS, 1);

  private final TestNode node = TestNode.started();

  @BeforeEach
  void createQueues() {
    node.createQueue("orders", SOURCE);
    node.createQueue("mail", SOURCE);
    node.createQueue(SHARED);
  }

  @Test
  void shouldRememberTheSourceThroughACrashAndReturnEachMessageToIt() {
    bury("orders");
    bury("mail");
    bury("mail");
    node.published(SHARED, "has no source");
    node.crashAndRestart();

    assertThat(node.accepted(redrive(""))).isEqualTo(3);

    assertThat(depths("orders", "mail", SHARED, "orders.dlq")).containsExactly(1L, 2L, 1L, 0L);
    Delivery again = receive("orders");
    assertThat(again.message().attempts()).isZero();
    assertThat(again.content().headers()).containsOnlyKeys("header");
  }

  /** The consumer behaves like the call {@code Receive}, and never settles a message. */
  @Test
  void shouldCountEveryReceiveOfABatchAndKeepTheTimeOfTheFirst() {
    node.createQueue(
        "orders",
        SOURCE
            .with(Setting.MAX_ATTEMPTS, 4)
            .with(Setting.RETRY_DELAYS, List.of(0L))
            .with(Setting.VISIBILITY_TIMEOUT, 2_000));
    node.accepted(node.publishAll("orders", 1, "a", "b", "c"));
    List<Delivery> all = new ArrayList<>();
    DeliverySink sink =
        new DeliverySink() {
          @Override
          public boolean needsFirstLease() {
            return true;
          }

          @Override
          public void deliver(Delivery delivery) {
            all.add(delivery);
          }

          @Override
          public void end(Rejection reason) {}
        };

    for (int round = 1; round <= 4; round++) {
      SubscribeRequest request = new SubscribeRequest("orders", 10, 0, SubscribeRequest.AtEnd.KEEP);
      Subscription call = node.accepted(node.services().messaging().subscribe(request, sink));
      node.scheduler.runReady();
      assertThat(all).hasSize(3 * round);
      call.started(all.getLast().lease());
      call.sent(all.getLast().lease(), 3);
      call.close();
      node.scheduler.advanceMillis(2_600);
    }

    assertThat(depths("orders", SHARED)).containsExactly(0L, 3L);
    assertThat(all)
        .allSatisfy(
            each -> {
              assertThat(each.firstLeaseMillis())
                  .isCloseTo(all.getFirst().leasedAtMillis(), within(5L));
              assertThat(each.content().headers()).containsOnlyKeys("header");
            });
  }

  @Test
  void shouldTellWorkersTheSourceAndTheFailure() {
    bury("mail");

    Delivery letter = receive(SHARED);

    assertThat(node.summary("mail").deadLetterQueue()).isEqualTo(SHARED);
    assertThat(letter.message().attempts()).isOne();
    assertThat(letter.content().headers())
        .containsEntry("vez-source", "mail")
        .containsEntry("vez-failure", "no luck");
  }

  @Test
  void shouldKeepTheLettersOfADeletedSourceUntilAQueueHasItsNameAgain() {
    bury("orders");
    bury("mail");

    node.accepted(node.services().admin().deleteQueue("orders"));

    assertThat(node.queues())
        .extracting(QueueSummary::name)
        .containsExactly(SHARED, "failed.dlq", "mail", "mail.dlq");
    assertThat(node.accepted(redrive(""))).isOne();
    assertThat(depths("mail", SHARED)).containsExactly(1L, 1L);

    node.createQueue("orders");
    assertThat(node.accepted(redrive(""))).isOne();
    assertThat(depths("orders", SHARED)).containsExactly(1L, 0L);
  }

  @Test
  void shouldKeepMessagesInTheirQueueWhileTheTargetIsMissing() {
    node.accepted(node.services().admin().deleteQueue(SHARED));
    bury("orders");
    assertThat(depths("orders", "orders.dlq")).containsExactly(1L, 0L);

    node.createQueue(SHARED);
    node.scheduler.advanceMillis(1_100); // The first retry delay.
    fail("orders");

    assertThat(depths("orders", SHARED)).containsExactly(0L, 1L);
  }

  /** Pending messages without a worker are a problem, unless they are dead letters. */
  @Test
  void shouldKnowAtAnyTimeWhichQueuesReceiveDeadLetters() {
    node.published(SHARED, "m");
    node.published("mail.dlq", "m");
    assertThat(needsWorker(SHARED)).isFalse();
    assertThat(needsWorker("mail.dlq")).as("not in use").isTrue();

    node.accepted(node.services().admin().deleteQueue("orders"));
    assertThat(needsWorker(SHARED)).isFalse();
    node.crashAndRestart();
    assertThat(needsWorker(SHARED)).isFalse();

    node.createQueue("mail", Settings.NONE);
    assertThat(needsWorker(SHARED)).isTrue();
    assertThat(needsWorker("mail.dlq")).isFalse();

    node.accepted(name("mail", SHARED));
    assertThat(needsWorker(SHARED)).isFalse();
    node.accepted(node.services().admin().deleteQueue("mail"));
    assertThat(needsWorker(SHARED)).isTrue();
  }

  private boolean needsWorker(String queue) {
    return node
        .accepted(node.services().admin().explain(queue, null))
        .diagnosis()
        .problems()
        .stream()
        .anyMatch(problem -> problem.kind() == Problem.Kind.NO_WORKER);
  }

  @Test
  void shouldRememberTheLastQueueOfAChain() {
    node.accepted(name(SHARED, "mail.dlq"));
    bury("orders");
    node.accepted(
        node.change(
            SettingsChange.override(Target.ofQueue(SHARED), Settings.of(Setting.MAX_ATTEMPTS, 2))));
    fail(SHARED);

    node.accepted(node.services().admin().redrive(Redrive.ofFila("mail.dlq", 0)));

    assertThat(depths(SHARED, "mail", "mail.dlq")).containsExactly(1L, 0L, 0L);
  }

  @Test
  void shouldMoveAllMessagesToADestination() {
    bury("orders");
    node.published(SHARED, "has no source");

    assertThat(node.rejected(redrive("missing"))).isEqualTo(new Rejection.QueueNotFound("missing"));
    assertInvalid(redrive(SHARED), "destination");
    assertThat(node.accepted(redrive("mail"))).isEqualTo(2);

    assertThat(depths("orders", "mail", SHARED)).containsExactly(0L, 2L, 0L);
  }

  @Test
  void shouldNotLetFilaRedriveIt() {
    assertInvalid(node.services().admin().redrive(Redrive.ofFila(SHARED, 0)), "dead_letter_queue");
  }

  @Test
  void shouldApplyTheTimeToLiveOfTheDeadLetterQueueFromTheMove() {
    node.createQueue(SHARED, Settings.of(Setting.TTL, 60_000));
    bury("orders");
    node.scheduler.advanceMillis(40_000);
    bury("mail");
    node.scheduler.advanceMillis(40_000);

    assertThat(node.accepted(redrive(""))).isOne();
    node.scheduler.advanceMillis(600_000);

    assertThat(depths("orders", "mail", SHARED)).containsExactly(0L, 1L, 0L);
  }

  @Test
  void shouldRefuseCyclesAndInvalidNames() {
    String field = "settings.dead_letter_queue";
    assertInvalid(name("orders", "orders"), field);
    assertInvalid(name(SHARED, "orders"), field);
    assertInvalid(name("orders.dlq", "mail"), field);
    assertInvalid(name("orders", ""), field);
    assertInvalid(name("orders", "a/b"), field);

    Target orders = Target.ofQueue("orders");
    node.accepted(
        node.change(
            SettingsChange.override(orders, Settings.of(Setting.DEAD_LETTER_QUEUE, "other"))));
    node.accepted(name(SHARED, "orders"));
    assertInvalid(
        node.change(SettingsChange.override(orders, Settings.NONE, Setting.DEAD_LETTER_QUEUE)),
        field);
  }

  @Test
  void shouldRefuseTheSecondOfTwoConcurrentHalvesOfACycle() {
    node.process().pause("group-loop");
    CompletionStage<Result<View>> first = name("a", "b");
    CompletionStage<Result<View>> second = name("b", "a");
    node.scheduler.runReady();
    node.process().resume("group-loop");

    node.accepted(first);
    assertInvalid(second, "settings.dead_letter_queue");
    assertThat(node.queues()).extracting(QueueSummary::name).contains("a").doesNotContain("b");
  }

  @Test
  void shouldNotLetARedriveBypassRequireTenant() {
    bury("orders");
    node.published("mail.dlq", "published before the setting");
    Settings strict = SOURCE.with(Setting.REQUIRE_TENANT, true);
    node.createQueue("mail", strict);
    node.createQueue("orders", strict);

    assertInvalid(node.publish("mail.dlq", "no tenant"), "tenant");
    assertThat(
            node.accepted(node.services().admin().redrive(Redrive.ofFila("mail.dlq", 0))).moved())
        .isZero();
    assertThat(node.accepted(redrive("mail"))).isZero();
    assertThat(node.accepted(redrive(""))).as("its queue has accepted it before").isOne();
  }

  private CompletionStage<Result<View>> name(String queue, String deadLetters) {
    return node.change(
        SettingsChange.declare(
            Target.ofQueue(queue), Settings.of(Setting.DEAD_LETTER_QUEUE, deadLetters)));
  }

  private void bury(String queue) {
    node.published(queue, "m");
    fail(queue);
  }

  private void fail(String queue) {
    node.accepted(node.nack(queue, receive(queue).message().id(), LeaseId.NONE, "no luck"));
  }

  private Delivery receive(String queue) {
    RecordingSink sink = node.consume(queue, 1);
    node.scheduler.runReady();
    return sink.deliveries().getFirst();
  }

  private CompletionStage<Result<Long>> redrive(String destination) {
    return node.services()
        .admin()
        .redrive(new Redrive(SHARED, 0, null, null, 0, false, destination, false, ""))
        .thenApply(result -> result.map(Redriven::moved));
  }

  private List<Long> depths(String... queues) {
    return List.of(queues).stream().map(queue -> node.summary(queue).depth()).toList();
  }

  private <T> void assertInvalid(CompletionStage<Result<T>> call, String field) {
    assertThat(node.rejected(call))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class, it -> assertThat(it.field()).isEqualTo(field));
  }
}
