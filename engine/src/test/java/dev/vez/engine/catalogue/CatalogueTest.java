package dev.vez.engine.catalogue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.MessageId;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.QueueSummary;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class CatalogueTest {

  private static final String SYNC = "group-sync";

  @Test
  void shouldTryAScriptAgainThatFailedAfterTheStart() {
    TestNode node = TestNode.started();
    node.hooks.deciding("script", input -> new EnqueueHookOutput("tenant", 1, List.of()));
    node.createQueue("orders", "script");
    node.hooks.refusing("script", "line 1: what it looks up is not there");
    node.crashAndRestart();
    assertThat(node.rejected(node.publish("orders", "a")))
        .isEqualTo(new Rejection.ScriptFailed("orders", "line 1: what it looks up is not there"));

    node.hooks.acceptingAgain("script");
    node.published("orders", "b");

    assertThat(node.stats("orders").tenants())
        .extracting(QueueStats.TenantStats::tenant)
        .containsExactly("tenant");
  }

  @Test
  void shouldLetAQueueBeUsedAsSoonAsItIsCreated() {
    TestNode node = TestNode.started();

    assertThat(node.createQueue("orders")).isEqualTo("orders");

    node.published("orders", "m");
    node.published("orders.dlq", "m");
    assertThat(node.queues()).extracting(QueueSummary::depth).containsExactly(1L, 1L);
  }

  @Test
  void shouldRefuseANameThatIsTaken() {
    TestNode node = TestNode.withQueue("orders");

    assertThat(node.rejected(create(node, "orders")))
        .isEqualTo(new Rejection.QueueAlreadyExists("orders"));
    assertThat(node.rejected(create(node, "orders.dlq")))
        .isEqualTo(new Rejection.QueueAlreadyExists("orders.dlq"));
  }

  @Test
  void shouldFreeTheNameOfADeletedQueueWithAllThatWasInIt() {
    TestNode node = TestNode.withQueue("orders");
    node.published("orders", "old");

    assertThat(node.accepted(delete(node, "orders"))).isEqualTo(Done.INSTANCE);
    assertThat(node.queues()).isEmpty();
    node.createQueue("orders");
    RecordingSink sink = node.consume("orders", 5);
    node.published("orders", "new");
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly("new");
  }

  @Test
  void shouldRefuseToDeleteAQueueTwice() {
    TestNode node = TestNode.withQueue("orders");

    CompletionStage<Result<Done>> first = delete(node, "orders");
    CompletionStage<Result<Done>> second = delete(node, "orders");

    assertThat(node.accepted(first)).isEqualTo(Done.INSTANCE);
    assertThat(node.rejected(second)).isEqualTo(new Rejection.QueueNotFound("orders"));
  }

  @Test
  void shouldShowNoQueueBeforeItIsDurable() {
    TestNode node = TestNode.started();
    CompletionStage<Result<String>> created = create(node, "orders");
    node.process().pause(SYNC);
    node.scheduler.runReady();
    assertThat(created.toCompletableFuture()).isNotDone();
    CompletableFuture<Result<MessageId>> tooEarly = node.publish("orders", "m");
    node.scheduler.runReady();
    assertThat(tooEarly).isNotDone();

    node.process().resume(SYNC);
    assertThat(node.accepted(created)).isEqualTo("orders");
    assertThat(node.rejected(tooEarly)).isEqualTo(new Rejection.LeaderUnknown());
  }

  @Test
  void shouldCreateAQueueWhollyOrNotAtAllWhereverItCrashes() {
    int steps = 0;
    boolean created = false;
    while (!created) {
      TestNode node = TestNode.started();
      node.scheduler.runReady();
      CompletableFuture<Result<String>> call = create(node, "orders").toCompletableFuture();
      runSteps(node, ++steps);
      created = call.isDone();

      node.crashAndRestart();
      node.scheduler.runReady();

      if (created) {
        assertThat(names(node)).containsExactly("orders", "orders.dlq");
      }
      assertThat(names(node)).isIn(List.of(), List.of("orders", "orders.dlq"));
      if (names(node).isEmpty()) {
        node.createQueue("orders");
      }
      node.published("orders", "m");
      node.published("orders.dlq", "m");
    }
    assertThat(steps).isGreaterThan(2);
  }

  @Test
  void shouldDeleteAQueueWhollyOrNotAtAllWhereverItCrashes() {
    int steps = 0;
    boolean deleted = false;
    while (!deleted) {
      TestNode node = TestNode.withQueue("orders");
      node.published("orders", "old");
      node.scheduler.runReady();
      CompletableFuture<Result<Done>> call = delete(node, "orders").toCompletableFuture();
      runSteps(node, ++steps);
      deleted = call.isDone();

      node.crashAndRestart();
      node.scheduler.runReady();

      if (deleted) {
        assertThat(names(node)).isEmpty();
      }
      if (names(node).isEmpty()) {
        node.createQueue("orders");
        assertThat(node.summary("orders").depth()).isZero();
      } else {
        assertThat(names(node)).containsExactly("orders", "orders.dlq");
        assertThat(node.summary("orders").depth()).isEqualTo(1);
      }
    }
    assertThat(steps).isGreaterThan(2);
  }

  @Test
  void shouldNotLetCallersWaitForAGroupThatIsDown() {
    TestNode node = TestNode.started();
    node.store().failNextWrite();

    CompletionStage<Result<String>> created = create(node, "orders");

    assertThat(node.rejected(created)).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertThat(node.services().status()).isInstanceOf(GroupStatus.Failed.class);
  }

  @Test
  void shouldRefuseWhatIsNotValid() {
    TestNode node = TestNode.started();

    assertThat(invalidField(node, new NewQueue("", "", "", 0))).isEqualTo("name");
    assertThat(invalidField(node, new NewQueue("-x", "", "", 0))).isEqualTo("name");
    assertThat(invalidField(node, new NewQueue("q".repeat(256), "", "", 0))).isEqualTo("name");
    assertThat(invalidField(node, new NewQueue("q", "x".repeat(70_000), "", 0)))
        .isEqualTo("config.on_enqueue_script");
    assertThat(invalidField(node, new NewQueue("q", "not registered", "", 0)))
        .isEqualTo("config.on_enqueue_script");
    assertThat(invalidField(node, new NewQueue("q", "", "x".repeat(70_000), 0)))
        .isEqualTo("config.on_failure_script");
    assertThat(invalidField(node, new NewQueue("q", "", "not registered", 0)))
        .isEqualTo("config.on_failure_script");
    for (long timeout : List.of(-1L, 1L, 999L, 43_200_001L)) {
      assertThat(invalidField(node, new NewQueue("q", "", "", timeout)))
          .isEqualTo("config.visibility_timeout_ms");
    }
    assertThat(node.queues()).isEmpty();
  }

  @Test
  void shouldUseTheVisibilityTimeoutThatWasAskedFor() {
    TestNode node = TestNode.started();
    node.accepted(node.services().admin().createQueue(new NewQueue("q", "", "", 1_000)));
    RecordingSink sink = node.consume("q", 5);
    node.published("q", "m");

    node.scheduler.advanceMillis(1_510);

    assertThat(sink.bodies()).containsExactly("m", "m");
  }

  @Test
  void shouldReachTheDeadLetterQueueOfTheLongestName() {
    TestNode node = TestNode.withQueue("q".repeat(255));

    node.published("q".repeat(255) + ".dlq", "m");

    assertThat(node.rejected(node.publish("q".repeat(256), "m")))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  private static void runSteps(TestNode node, int steps) {
    for (int i = 0; i < steps; i++) {
      node.scheduler.runOne();
    }
  }

  private static CompletionStage<Result<String>> create(TestNode node, String name) {
    return node.services().admin().createQueue(new NewQueue(name, "", "", 0));
  }

  private static CompletionStage<Result<Done>> delete(TestNode node, String name) {
    return node.services().admin().deleteQueue(name);
  }

  private static List<String> names(TestNode node) {
    return node.queues().stream().map(QueueSummary::name).toList();
  }

  private static String invalidField(TestNode node, NewQueue queue) {
    return switch (node.rejected(node.services().admin().createQueue(queue))) {
      case Rejection.InvalidArgument(var field, var problem) -> field;
      case Rejection other -> throw new AssertionError("Expected a bad argument, got " + other);
    };
  }
}
