package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.admission.RequestLimits;
import dev.vez.engine.hooks.HookOptions;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.SeededRandomSource;
import dev.vez.ports.runtime.VirtualScheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Validation, hooks and order of published messages. */
class MessagingServiceTest {

  private static final String BY_TENANT = "by tenant";

  @Test
  void shouldLetTheScriptDecide() {
    TestNode node = withScriptedQueue();

    RecordingSink sink = node.consume("scripted", 5);
    node.published("scripted", "acme");
    node.scheduler.runReady();

    Delivery delivery = sink.deliveries().getFirst();
    assertThat(delivery.tenant()).isEqualTo("acme");
    assertThat(delivery.message().weight()).isEqualTo(4);
    assertThat(delivery.message().sharedLimits()).containsExactly("t-acme");
    assertThat(node.hooks.runs(BY_TENANT)).isEqualTo(1);
  }

  @Test
  void shouldLetTheScriptDecideAfterARestart() {
    TestNode node = withScriptedQueue();
    node.crashAndRestart();

    RecordingSink sink = node.consume("scripted", 5);
    node.published("scripted", "acme");
    node.scheduler.runReady();

    assertThat(sink.deliveries().getFirst().tenant()).isEqualTo("acme");
  }

  @Test
  void shouldUseTheDefaultsWhenTheScriptFailsAndCountIt() {
    TestNode node = TestNode.started();
    node.hooks.failing("failing", "line 1: no");
    node.createQueue("q", "failing");

    RecordingSink sink = node.consume("q", 5);
    node.published("q", "m");
    node.published("q", "m");
    node.scheduler.runReady();

    assertThat(sink.deliveries())
        .hasSize(2)
        .allSatisfy(
            delivery -> {
              assertThat(delivery.tenant()).isEqualTo("default");
              assertThat(delivery.message().weight()).isEqualTo(1);
            });
    assertThat(node.telemetry.scriptFailures()).isEqualTo(2);
  }

  @Test
  void shouldTreatAnOversizedNameAsAScriptFailure() {
    TestNode node = TestNode.started();
    node.hooks.deciding(
        "throttling",
        input ->
            new EnqueueHookOutput(
                "key", 1, IntStream.range(0, 17).mapToObj(Integer::toString).toList()));
    node.createQueue("q", "throttling");

    RecordingSink sink = node.consume("q", 5);
    node.published("q", "m");
    node.scheduler.runReady();

    assertThat(sink.deliveries().getFirst().message().sharedLimits()).isEmpty();
    assertThat(node.telemetry.scriptFailures()).isEqualTo(1);
  }

  @Property(tries = 100)
  void shouldKeepTheOrderOfAConnectionInEachQueueWhateverHooksTake(@ForAll long seed) {
    TestNode node =
        new TestNode(new VirtualScheduler(new SeededRandomSource(seed)), withRoomForHooks(200));
    node.start();
    node.hooks.deciding("same key", input -> EnqueueHookOutput.DEFAULT);
    node.createQueue("hooked", "same key");
    node.createQueue("plain");
    SeededRandomSource choices = new SeededRandomSource(seed);
    List<CompletableFuture<Result<MessageId>>> ofFirst = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      long choice = choices.nextLong();
      String queue = (choice & 1) == 0 ? "hooked" : "plain";
      ofFirst.add(node.publish(queue, "a" + i, 1));
      var _ = node.publish(queue, "b" + i, 2);
      if ((choice & 2) == 0) {
        node.scheduler.runOne();
      }
    }

    List<MessageId> ids = ofFirst.stream().map(node::accepted).toList();

    assertThat(ids).doesNotHaveDuplicates();
    RecordingSink hooked = node.consume("hooked", 100);
    RecordingSink plain = node.consume("plain", 100);
    node.scheduler.runReady();
    for (RecordingSink sink : List.of(hooked, plain)) {
      for (String connection : List.of("a", "b")) {
        assertThat(
                sink.bodies().stream()
                    .filter(body -> body.startsWith(connection))
                    .map(body -> Integer.parseInt(body.substring(1))))
            .isSorted();
      }
    }
  }

  /**
   * The default options, but with a limit for requests that wait for scripts. One queue gets half
   * of it.
   */
  private static EngineOptions withRoomForHooks(int requests) {
    EngineOptions usual = TestNode.OPTIONS;
    HookOptions hooks = usual.hooks();
    return new EngineOptions(
        usual.group(),
        usual.payloadCacheBytesMax(),
        usual.limits(),
        new HookOptions(hooks.threads(), requests, hooks.nameBytesMax(), hooks.onError(), true),
        usual.admin(),
        usual.initialSettings(),
        usual.messageCacheBytesMax(),
        usual.diskReserveBytes(),
        usual.drainMillis(),
        usual.newestMachineVersion());
  }

  @Test
  void shouldRefuseMoreMessagesThanMayWaitForAHook() {
    TestNode node = withScriptedQueue();
    List<CompletableFuture<Result<MessageId>>> waiting =
        IntStream.range(0, 50).mapToObj(i -> node.publish("scripted", "m" + i, i)).toList();

    assertThat(node.rejected(node.publish("scripted", "one too many")))
        .isInstanceOfSatisfying(
            Rejection.ResourceExhausted.class,
            it -> assertThat(it.limit()).isEqualTo("script_backlog_requests"));
    assertThat(waiting).allSatisfy(node::accepted);
    node.published("scripted", "now there is room");
  }

  @Test
  void shouldRefuseWhatIsNotValid() {
    TestNode node = TestNode.withQueue("orders");
    MessageId id = new MessageId(1, 2);

    assertThat(node.rejected(node.publish("no good", "m")))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.rejected(node.ack("", id))).isInstanceOf(Rejection.InvalidArgument.class);
    for (long duration : List.of(0L, -1L, 43_200_001L)) {
      assertThat(node.rejected(node.extend("orders", id, LeaseId.NONE, duration)))
          .isInstanceOfSatisfying(
              Rejection.InvalidArgument.class,
              it -> assertThat(it.field()).isEqualTo("duration_ms"));
    }
  }

  @Test
  void shouldSayThatNoLeaseIsAlive() {
    TestNode node = TestNode.withQueue("orders");
    MessageId id = node.published("orders", "m");
    Rejection expected = new Rejection.LeaseNotFound("orders", id.toString());

    assertThat(node.rejected(node.ack("orders", id))).isEqualTo(expected);
    assertThat(node.rejected(node.nack("orders", id, LeaseId.NONE, ""))).isEqualTo(expected);
    assertThat(node.rejected(node.extend("orders", id, LeaseId.NONE, 1))).isEqualTo(expected);
  }

  /** The client can correct the message whatever happens to the queue. */
  @Test
  void shouldCheckAMessageBeforeItsQueue() {
    TestNode node = withScriptedQueue();
    PublishInput.Message tooLarge =
        TestNode.message(
            Map.of(), Bytes.wrap(new byte[RequestLimits.DEFAULT.messageBytesMax() + 1]));
    node.freeSpace.leave(0);
    node.scheduler.advanceMillis(10_000);

    for (String queue : List.of("missing", "scripted")) {
      assertThat(node.rejected(node.publish(queue, tooLarge, 1)))
          .isInstanceOf(Rejection.InvalidArgument.class);
      assertThat(node.rejected(node.publish(queue, "valid")))
          .isNotInstanceOf(Rejection.InvalidArgument.class);
    }
  }

  private static TestNode withScriptedQueue() {
    TestNode node = TestNode.started();
    node.hooks.deciding(
        BY_TENANT,
        input -> {
          String tenant = String.valueOf(input.headers().get("header"));
          return new EnqueueHookOutput(tenant, tenant.length(), List.of("t-" + tenant));
        });
    node.createQueue("scripted", BY_TENANT);
    return node;
  }
}
