package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.engine.hooks.OnScriptError;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class PublishInputTest {

  @Test
  void shouldAcceptMessagesInOrderWithAnIdForEach() {
    TestNode node = TestNode.withQueue("orders");

    List<Result<MessageId>> results = node.accepted(node.publishAll("orders", 1, "a", "b", "c"));

    List<MessageId> ids = results.stream().map(PublishInputTest::id).toList();
    RecordingSink sink = node.consume("orders", 10);
    node.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("a", "b", "c");
    assertThat(sink.deliveries())
        .extracting(delivery -> delivery.message().id())
        .containsExactlyElementsOf(ids);
    assertThat(sink.deliveries().getLast().content().headers()).containsEntry("header", "c");
  }

  @Test
  void shouldAnswerOnlyOnceItIsDurable() {
    TestNode node = TestNode.withQueue("orders");
    node.process().pause("group-sync");

    CompletableFuture<Result<List<Result<MessageId>>>> answer = node.publishAll("orders", 1, "a");
    node.scheduler.runReady();
    assertThat(answer).isNotDone();

    node.process().resume("group-sync");
    node.accepted(answer);
    node.crashAndRestart();
    assertThat(node.summary("orders").depth()).isEqualTo(1);
  }

  @Test
  void shouldReportAnInvalidMessageAndAcceptTheOthers() {
    TestNode node = TestNode.withQueue("orders");
    PublishInput input =
        new PublishInput(
            "orders",
            List.of(
                TestNode.message(Map.of(), TestNode.bytes("good")),
                TestNode.message(Map.of("x".repeat(257), "value"), TestNode.bytes("bad")),
                TestNode.message(Map.of(), TestNode.bytes("fine"))),
            1,
            new PublishSequence());

    List<Result<MessageId>> results =
        node.accepted(TestNode.ids(node.services().messaging().publish(input)));

    assertThat(results).hasSize(3);
    assertThat(results.get(1))
        .isInstanceOfSatisfying(
            Result.Rejected.class,
            rejected ->
                assertThat(rejected.reason()).isInstanceOf(Rejection.InvalidArgument.class));
    RecordingSink sink = node.consume("orders", 10);
    node.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("good", "fine");
    assertThat(sink.deliveries())
        .extracting(delivery -> delivery.message().id())
        .containsExactly(id(results.get(0)), id(results.get(2)));
  }

  @Test
  void shouldKnowARepeatAfterACrashUntilItsWindowEnds() {
    TestNode node = TestNode.withQueue("orders");
    node.accepted(node.services().config().setConfig("idempotency.window_ms", "5000"));
    List<Result<MessageId>> first = node.accepted(publish(node, "a", "b"));
    node.crashAndRestart();

    assertThat(node.accepted(publish(node, "b", "a", "b")))
        .containsExactly(first.get(1), first.get(0), first.get(1));

    assertThat(node.summary("orders").depth()).isEqualTo(2);
    RecordingSink sink = node.consume("orders", 2);
    node.scheduler.runReady();
    sink.deliveries().forEach(each -> node.accepted(node.ack(each)));
    node.scheduler.advanceMillis(7_000);
    assertThat(node.store().image().all(RecordKey.Type.IDEMPOTENCY_KEY)).isEmpty();
    assertThat(node.accepted(publish(node, "a"))).isNotEqualTo(List.of(first.get(0)));
    assertThat(node.summary("orders").depth()).isEqualTo(1);
  }

  @Test
  void shouldKnowARetryAfterACrashForItsWindowAndAMargin() {
    TestNode node = TestNode.withQueue("orders");
    PublishInput.Message valid = TestNode.message(Map.of(), TestNode.bytes("good"));
    PublishInput.Message invalid =
        TestNode.message(Map.of("x".repeat(257), "value"), TestNode.bytes("bad"));
    var first = node.accepted(attempt(node, retry(5_000), "", valid, invalid, valid));
    node.crashAndRestart();
    node.scheduler.advanceMillis(30_000);

    var again = node.accepted(attempt(node, retry(5_000, 1, 2), "", valid, valid));

    assertThat(again.get(1)).as("the same ID, and no duplicate").isEqualTo(first.get(2));
    assertThat(node.summary("orders").depth()).isEqualTo(3);
    node.scheduler.advanceMillis(37_000);
    assertThat(node.store().image().all(RecordKey.Type.IDEMPOTENCY_KEY)).isEmpty();
  }

  @Test
  void shouldKeepTheRetryKeysOfBoundProducersApart() {
    TestNode node = TestNode.withQueue("orders");
    PublishInput.Message message = TestNode.message(Map.of(), TestNode.bytes("m"));

    for (String tenant : List.of("", "acme", "zenith", "acme")) {
      node.accepted(attempt(node, retry(5_000), tenant, message));
    }

    assertThat(node.summary("orders").depth()).isEqualTo(3);
  }

  @Test
  void shouldRejectAnInvalidRetryKey() {
    TestNode node = TestNode.withQueue("orders");
    PublishInput.Message message = TestNode.message(Map.of(), TestNode.bytes("m"));
    Map<RetryKey, String> fields =
        Map.of(
            new RetryKey("", 1, List.of()),
            "retry.key",
            new RetryKey("k".repeat(129), 1, List.of()),
            "retry.key",
            retry(0),
            "retry.window_ms",
            retry(3_600_001),
            "retry.window_ms",
            retry(1, 0),
            "retry.positions",
            retry(1, 1, 1),
            "retry.positions",
            retry(1, -1, 0),
            "retry.positions",
            retry(1, 0, 1_024),
            "retry.positions");

    fields.forEach(
        (retry, field) ->
            assertThat(node.rejected(attempt(node, retry, "", message, message)))
                .isInstanceOfSatisfying(
                    Rejection.InvalidArgument.class,
                    invalid -> assertThat(invalid.field()).isEqualTo(field)));
    assertThat(node.summary("orders").depth()).isZero();
  }

  private static RetryKey retry(long windowMillis, Integer... positions) {
    return new RetryKey("random", windowMillis, List.of(positions));
  }

  private static CompletableFuture<Result<List<Result<PublishedMessage>>>> attempt(
      TestNode node, RetryKey retry, String boundTenant, PublishInput.Message... messages) {
    PublishInput input = new PublishInput("orders", List.of(messages), 1, null).with(retry);
    return node.services()
        .messaging()
        .publish(boundTenant.isEmpty() ? input : input.boundTo(boundTenant))
        .toCompletableFuture();
  }

  @Test
  void shouldDistinguishDuplicatesFromNewMessages() {
    TestNode node = TestNode.withQueue("orders");

    assertThat(
            node.accepted(
                node.services().messaging().publish(TestNode.keyed("orders", "a", "a", "b"))))
        .extracting(
            each ->
                ((Result.Accepted<PublishedMessage>) each).value().status()
                    == PublishedMessage.Status.DUPLICATE)
        .containsExactly(false, true, false);
  }

  @Test
  void shouldJudgeKeysOnlyOfTheMessagesThatAreNotRefusedBefore() {
    TestNode node = TestNode.withQueue("orders");
    List<Result<MessageId>> first = node.accepted(publish(node, "a"));

    List<Result<MessageId>> results =
        node.accepted(publish(node, "\u20ac".repeat(43), "a", "x".repeat(128)));

    assertThat(results.get(0))
        .isInstanceOfSatisfying(
            Result.Rejected.class,
            refused ->
                assertThat(refused.reason())
                    .isEqualTo(
                        new Rejection.InvalidArgument(
                            "idempotency_key", "at most 128 bytes are allowed, but got 129")));
    assertThat(results.get(1)).isEqualTo(first.get(0));
    assertThat(results.get(2)).isInstanceOf(Result.Accepted.class);
    assertThat(node.summary("orders").depth()).isEqualTo(2);
  }

  private static CompletionStage<Result<List<Result<MessageId>>>> publish(
      TestNode node, String... keys) {
    return TestNode.ids(node.services().messaging().publish(TestNode.keyed("orders", keys)));
  }

  @Test
  void shouldAnswerARequestWhoseMessagesAreAllRejected() {
    TestNode node = TestNode.withQueue("orders");
    PublishInput.Message bad = TestNode.message(Map.of("x".repeat(257), ""), TestNode.bytes(""));

    assertThat(
            node.accepted(
                node.services()
                    .messaging()
                    .publish(
                        new PublishInput("orders", List.of(bad, bad), 1, new PublishSequence()))))
        .hasSize(2)
        .allMatch(Result.Rejected.class::isInstance);
    assertThat(node.accepted(node.publishAll("orders", 1))).isEmpty();
    assertThat(node.summary("orders").depth()).isZero();
  }

  @Test
  void shouldRefuseTheWholeRequestForReasonsThatApplyToEveryMessage() {
    TestNode node = TestNode.withQueue("orders");

    assertThat(node.rejected(node.publishAll("no good", 1, "a")))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.rejected(node.publishAll("missing", 1, "a")))
        .isEqualTo(new Rejection.QueueNotFound("missing"));
    assertThat(
            node.rejected(
                node.publishAll(
                    "orders",
                    1,
                    IntStream.rangeClosed(0, PublishInput.MESSAGES_MAX)
                        .mapToObj(Integer::toString)
                        .toArray(String[]::new))))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class, it -> assertThat(it.field()).isEqualTo("messages"));
    node.freeSpace.leave(10);
    node.scheduler.advanceMillis(2_000);
    assertThat(node.rejected(node.publishAll("orders", 1, "a")))
        .isInstanceOfSatisfying(
            Rejection.ResourceExhausted.class,
            it -> assertThat(it.limit()).isEqualTo("storage.disk_reserve_bytes"));
  }

  @Test
  void shouldLetTheScriptDecideOnEachMessage() {
    TestNode node = TestNode.started();
    node.hooks.deciding("by tenant", PublishInputTest::byTenant);
    node.createQueue("scripted", "by tenant");
    String[] tenants =
        IntStream.range(0, 30).mapToObj(i -> "tenant" + i % 3).toArray(String[]::new);

    assertThat(node.accepted(node.publishAll("scripted", 1, tenants))).hasSize(30);

    assertThat(node.hooks.runs("by tenant")).isEqualTo(30);
    RecordingSink sink = node.consume("scripted", 100);
    node.scheduler.runReady();
    assertThat(sink.deliveries())
        .hasSize(30)
        .allSatisfy(
            delivery ->
                assertThat(delivery.tenant())
                    .isEqualTo(delivery.content().headers().get("header")));
  }

  @Test
  void shouldUseANewScriptForMessagesThatWaited() {
    TestNode node = TestNode.started();
    node.hooks.deciding("old", _ -> new EnqueueHookOutput("old", 1, List.of()));
    node.hooks.deciding("new", _ -> new EnqueueHookOutput("new", 1, List.of()));
    node.createQueue("scripted", "old");
    String[] bodies = IntStream.range(0, 30).mapToObj(i -> "m" + i).toArray(String[]::new);
    var batch = node.publishAll("scripted", 1, bodies);
    node.scheduler.runUntil(() -> node.hooks.runs("old") > 0);
    List<String> hookThreads = List.of("hooks-0", "hooks-1");
    hookThreads.forEach(node.process()::pause);
    SettingsChange update =
        SettingsChange.override(Target.ofQueue("scripted"), Settings.of(Setting.ON_ENQUEUE, "new"));
    var _ = node.accepted(node.change(update));
    hookThreads.forEach(node.process()::resume);

    List<Result<MessageId>> results = node.accepted(batch);

    assertThat(node.hooks.runs("old")).isLessThan(30);
    RecordingSink sink = node.consume("scripted", 100);
    node.scheduler.runReady();
    assertThat(sink.bodies()).containsExactlyInAnyOrder(bodies);
    assertThat(sink.deliveries())
        .anyMatch(delivery -> delivery.tenant().equals("new"))
        .extracting(delivery -> delivery.message().id())
        .containsExactlyInAnyOrderElementsOf(results.stream().map(PublishInputTest::id).toList());
  }

  @Test
  void shouldRejectMessagesWhoseTenantsNeedTooMuchMemory() {
    TestNode node = TestNode.started();
    List<String> keys = IntStream.range(0, 8).mapToObj(i -> i + "k".repeat(900)).toList();
    node.hooks.deciding("long keys", _ -> new EnqueueHookOutput("x", 1, keys));
    node.createQueue("scripted", "long keys");

    for (int i = 0; i < 3; i++) { // The memory is free again after each batch.
      List<Result<MessageId>> results =
          node.accepted(
              node.publishAll("scripted", 1, Collections.nCopies(60, "x").toArray(String[]::new)));

      assertThat(results).filteredOn(Result.Accepted.class::isInstance).hasSizeBetween(30, 40);
      assertThat(results.getLast())
          .isInstanceOfSatisfying(
              Result.Rejected.class,
              rejected ->
                  assertThat(rejected.reason())
                      .isInstanceOfSatisfying(
                          Rejection.ResourceExhausted.class,
                          it -> assertThat(it.limit()).isEqualTo("script_key_bytes")));
    }
  }

  @Test
  void shouldRefuseOnlyTheMessagesWhoseScriptFails() {
    TestNode node = new TestNode(new VirtualScheduler(), rejecting());
    node.start();
    node.hooks.deciding(
        "picky",
        input ->
            String.valueOf(input.headers().get("header")).equals("bad")
                ? new EnqueueHookOutput("x", 1, Collections.nCopies(40, "x"))
                : EnqueueHookOutput.DEFAULT);
    node.createQueue("scripted", "picky");

    List<Result<MessageId>> results =
        node.accepted(node.publishAll("scripted", 1, "a", "bad", "b"));

    assertThat(results.get(1))
        .isInstanceOfSatisfying(
            Result.Rejected.class,
            rejected -> assertThat(rejected.reason()).isInstanceOf(Rejection.ScriptFailed.class));
    RecordingSink sink = node.consume("scripted", 10);
    node.scheduler.runReady();
    assertThat(sink.bodies()).containsExactly("a", "b");
  }

  @Property(tries = 50)
  void shouldKeepTheOrderOfAConnectionWhateverHooksTake(@ForAll long seed) {
    TestNode node =
        new TestNode(new VirtualScheduler(new SeededRandomSource(seed)), TestNode.OPTIONS);
    node.start();
    node.hooks.deciding("same key", input -> EnqueueHookOutput.DEFAULT);
    node.createQueue("hooked", "same key");
    SeededRandomSource choices = new SeededRandomSource(seed);
    List<CompletableFuture<Result<List<Result<MessageId>>>>> answers = new ArrayList<>();
    int next = 0;
    for (int i = 0; i < 8; i++) {
      int size = 1 + (int) Long.remainderUnsigned(choices.nextLong(), 20);
      int from = next;
      answers.add(
          node.publishAll(
              "hooked",
              1,
              IntStream.range(from, from + size).mapToObj(n -> "m" + n).toArray(String[]::new)));
      next += size;
      if (choices.nextLong() > 0) {
        node.scheduler.runOne();
      }
    }
    int sent = next;
    answers.forEach(node::accepted);

    RecordingSink sink = new RecordingSink().handingOver();
    node.subscribe(new SubscribeRequest("hooked", 1_000, 0, SubscribeRequest.AtEnd.KEEP), sink);
    node.scheduler.runReady();
    assertThat(sink.bodies())
        .containsExactlyElementsOf(IntStream.range(0, sent).mapToObj(n -> "m" + n).toList());
  }

  private static EnqueueHookOutput byTenant(EnqueueHook.Input input) {
    return new EnqueueHookOutput(String.valueOf(input.headers().get("header")), 1, List.of());
  }

  private static EngineOptions rejecting() {
    EngineOptions options = TestNode.OPTIONS;
    return new EngineOptions(
        options.group(),
        options.payloadCacheBytesMax(),
        options.limits(),
        new HookOptions(2, 100, 1 << 20, OnScriptError.REJECT, true),
        options.admin(),
        options.initialSettings(),
        options.messageCacheBytesMax(),
        options.diskReserveBytes(),
        options.drainMillis(),
        options.newestMachineVersion());
  }

  private static MessageId id(Result<MessageId> result) {
    return switch (result) {
      case Result.Accepted<MessageId>(var id) -> id;
      case Result.Rejected<MessageId>(var reason) ->
          throw new AssertionError("Expected success, but got " + reason);
    };
  }
}
