package dev.vez.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.LeaseId;
import dev.vez.ports.api.QueueStats;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The path of a message from a failed attempt to the dead-letter queue and back, with the whole
 * engine.
 */
class DeadLettersTest {

  private static final String QUEUE = "orders";
  private static final String DEAD_LETTERS = "orders.dlq";
  private static final String GROUP_THREAD = "group-loop";

  private static final int SEEDS = 100;

  private TestNode node = new TestNode(new VirtualScheduler(), options(2));

  @BeforeEach
  void start() {
    node.start();
    node.createQueue(QUEUE);
  }

  @Test
  void shouldShowDeadLetterConsumersHowTheMessageFailed() {
    RecordingSink sink = node.consume(QUEUE, 10).handingOver();
    node.published(QUEUE, "m");
    node.scheduler.runReady();
    nack(sink.deliveries().get(0), "no luck");
    nack(sink.deliveries().get(1), "again \"no\" luck\n");
    assertThat(node.summary(QUEUE).depth()).isZero();

    RecordingSink deadLetters = node.consume(DEAD_LETTERS, 10);
    node.scheduler.runReady();
    Delivery dead = deadLetters.deliveries().getFirst();

    assertThat(dead.message().attempts()).isEqualTo(2);
    assertThat(dead.content().payload()).isEqualTo(TestNode.bytes("m"));
    assertThat(dead.content().headers())
        .containsEntry("header", "m")
        .containsEntry("vez-failure", "again \"no\" luck\n");
    assertThat(dead.content().headers().get("vez-attempts"))
        .matches(
            "\\[\\{\"attempt\":1,\"kind\":\"nacked\",\"failed_at_ms\":\\d+,\"error\":\"no luck\"},"
                + "\\{\"attempt\":2,\"kind\":\"nacked\",\"failed_at_ms\":\\d+,"
                + "\"error\":\"again \\\\\"no\\\\\" luck\\\\n\"}]");
  }

  @Test
  void shouldKeepHeadersOfAnOrdinaryQueueAsTheyAre() {
    RecordingSink sink = node.consume(QUEUE, 10).handingOver();
    node.published(QUEUE, "m");
    node.scheduler.runReady();

    nack(sink.deliveries().getFirst(), "no luck");

    assertThat(sink.deliveries().getLast().content().headers()).containsOnlyKeys("header");
  }

  @Test
  void shouldRedriveAllDeadLettersAndReturnTheCount() {
    bury(25);
    assertThat(node.summary(DEAD_LETTERS).depth()).isEqualTo(25);

    assertThat(node.accepted(redrive(0, null, true))).as("a dry run").isEqualTo(25);
    assertThat(node.summary(DEAD_LETTERS).depth()).isEqualTo(25);

    assertThat(node.accepted(redrive(0, null, false))).isEqualTo(25);
    assertThat(node.summary(DEAD_LETTERS).depth()).isZero();
    assertThat(node.summary(QUEUE).depth()).isEqualTo(25);
    RecordingSink again = node.consume(QUEUE, 30);
    node.scheduler.runReady();
    assertThat(again.deliveries())
        .hasSize(25)
        .allMatch(delivery -> delivery.message().attempts() == 0);
  }

  @Test
  void shouldIncludeMessagesThatWaitForTheLog() {
    node.process().pause(GROUP_THREAD);
    String[] messages = Collections.nCopies(300, "m").toArray(String[]::new);
    var batch = node.publishAll(DEAD_LETTERS, 1, messages);
    CompletableFuture<Result<Long>> redrive = redrive(0, null, false);
    node.process().resume(GROUP_THREAD);

    node.accepted(batch);

    // Those in the same log entry as the redrive stay.
    assertThat(node.accepted(redrive)).isGreaterThan(290);
  }

  @Test
  void shouldLimitARedriveByCountOrTenant() {
    bury(5);

    assertThat(node.accepted(redrive(0, "other", false))).isZero();
    assertThat(node.accepted(redrive(2, "default", true))).isEqualTo(2);
    assertThat(node.accepted(redrive(2, "default", false))).isEqualTo(2);
    assertThat(node.summary(DEAD_LETTERS).depth()).isEqualTo(3);
  }

  @Test
  void shouldRedriveOnlyMessagesWithAMatchingError() {
    RecordingSink sink = node.consume(QUEUE, 10).handingOver();
    for (String cause : List.of("timeout", "no address", "timeout")) {
      node.published(QUEUE, cause);
      node.scheduler.runReady();
      nack(sink.deliveries().getLast(), "first attempt");
      nack(sink.deliveries().getLast(), cause);
    }
    sink.close();

    assertThat(node.accepted(redriveError("first attempt", false))).isZero();
    assertThat(node.accepted(redriveError("timeout", false))).isEqualTo(2);
    assertThat(node.summary(DEAD_LETTERS).depth()).isOne();
    assertThat(node.rejected(redriveError("timeout", true)))
        .isInstanceOf(Rejection.InvalidArgument.class);
  }

  private CompletableFuture<Result<Long>> redriveError(String error, boolean isDryRun) {
    return node.services()
        .admin()
        .redrive(new Redrive(DEAD_LETTERS, 0, null, error, 0, isDryRun))
        .thenApply(result -> result.map(Redriven::moved))
        .toCompletableFuture();
  }

  @Test
  void shouldReportARedriveOnlyOnceItIsDurable() {
    for (int seed = 1; seed <= SEEDS; seed++) {
      node = new TestNode(new VirtualScheduler(new SeededRandomSource(seed)), options(2));
      start();
      bury(3);
      CompletableFuture<Result<Long>> call = redrive(0, null, false);
      node.scheduler.runUntil(call::isDone);

      node.crashAndRestart();

      assertThat(node.summary(DEAD_LETTERS).depth()).as("with seed %d", seed).isZero();
    }
  }

  @Test
  void shouldGoOnWithARedriveAfterACrash() {
    bury(30);
    CompletableFuture<Result<Long>> call = redrive(0, null, false);
    node.scheduler.runUntil(() -> node.store().image().all().toString().contains("changed=1"));
    node.crashAndRestart();

    node.scheduler.runUntil(() -> node.summary(DEAD_LETTERS).depth() == 0);

    assertThat(call.isDone() && call.join() instanceof Result.Accepted).isFalse();
    assertThat(node.summary(QUEUE).depth()).isEqualTo(30);
  }

  @Test
  void shouldRunNoScriptForADeadLetterNorForARedrive() {
    node.hooks.deciding("of parent", input -> new EnqueueHookOutput("chosen", 5, List.of()));
    node.hooks.deciding("of dead letters", input -> new EnqueueHookOutput("other", 1, List.of()));
    node.createQueue("scripted.dlq", "of dead letters");
    node.createQueue("scripted", "of parent");
    RecordingSink sink = node.consume("scripted", 10).handingOver();
    node.published("scripted", "m");
    node.scheduler.runReady();
    nack(sink.deliveries().get(0), "no luck");
    nack(sink.deliveries().get(1), "no luck");
    assertThat(node.stats("scripted.dlq").tenants())
        .extracting(QueueStats.TenantStats::tenant)
        .containsExactly("chosen");

    assertThat(node.accepted(redrive("scripted.dlq", 0, null, false))).isEqualTo(1);
    node.scheduler.runReady();

    assertThat(sink.deliveries()).hasSize(3);
    assertThat(sink.deliveries().getLast().tenant()).isEqualTo("chosen");
    assertThat(node.hooks.runs("of parent")).isEqualTo(1);
    assertThat(node.hooks.runs("of dead letters")).isZero();
  }

  @Test
  void shouldRefuseAQueueThatIsMissingOrNoDeadLetterQueueOrHasNoParent() {
    assertThat(node.rejected(redrive("missing", 0, null, false)))
        .as("first of all it must exist")
        .isEqualTo(new Rejection.QueueNotFound("missing"));
    assertThat(node.rejected(redrive(QUEUE, 0, null, false)))
        .isInstanceOf(Rejection.InvalidArgument.class);
    node.createQueue("lonely.dlq");
    assertThat(node.rejected(redrive("lonely.dlq", 0, null, false)))
        .isEqualTo(new Rejection.ParentQueueNotFound("lonely"));
  }

  /** Creates dead letters. */
  private void bury(int count) {
    RecordingSink sink = node.consume(QUEUE, 100).handingOver();
    for (int i = 0; i < count; i++) {
      node.published(QUEUE, "m" + i);
    }
    node.scheduler.runReady();
    for (int i = 0; i < 2 * count; i++) {
      nack(sink.deliveries().get(i), "no luck");
    }
    sink.close();
    node.scheduler.runReady();
  }

  private void nack(Delivery delivery, String error) {
    Settled _ =
        node.accepted(node.nack(delivery.queue(), delivery.message().id(), LeaseId.NONE, error));
    node.scheduler.runReady();
  }

  private CompletableFuture<Result<Long>> redrive(
      long count, @Nullable String key, boolean isDryRun) {
    return redrive(DEAD_LETTERS, count, key, isDryRun);
  }

  private CompletableFuture<Result<Long>> redrive(
      String queue, long count, @Nullable String key, boolean isDryRun) {
    return node.services()
        .admin()
        .redrive(new Redrive(queue, count, key, null, 0, isDryRun))
        .thenApply(result -> result.map(Redriven::moved))
        .toCompletableFuture();
  }

  private static EngineOptions options(int maxAttempts) {
    EngineOptions small = TestNode.OPTIONS;
    return new EngineOptions(
        small.group(),
        small.payloadCacheBytesMax(),
        small.limits(),
        small.hooks(),
        small.admin(),
        new GroupSettings(1, 1_000, 1_000, 100, 100, 4, maxAttempts),
        small.messageCacheBytesMax(),
        small.diskReserveBytes(),
        small.drainMillis(),
        small.newestMachineVersion());
  }
}
