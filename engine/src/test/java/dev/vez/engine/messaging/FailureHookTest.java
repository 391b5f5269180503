package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackMessage;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.engine.group.GroupStatus;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Nacks in a queue with an on_failure script. */
class FailureHookTest {

  private static final String SCRIPT = "on failure";
  private static final String HOOKS_0 = "hooks-0";
  private static final String HOOKS_1 = "hooks-1";
  private static final long VISIBILITY_MILLIS = 1_000;

  private final TestNode node = TestNode.started();
  private final List<FailureHook.Input> seen = new ArrayList<>();

  @Test
  void shouldShowTheScriptTheMessageAndItsFailure() {
    Delivery first = delivered(deciding(new NackVerdict.Retry(0)), "m");

    node.accepted(nack(first, "HTTP 503"));

    assertThat(seen)
        .containsExactly(
            new FailureHook.Input("q", first.message().id(), Map.of("header", "m"), 1, "HTTP 503"));
  }

  @Test
  void shouldCountAttemptsAsTheMachineDoes() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    delivered(sink, "m");
    for (int attempt = 1; attempt <= 3; attempt++) {
      node.accepted(nack(sink.deliveries().getLast(), ""));
      node.scheduler.runReady();
    }

    assertThat(seen.stream().map(FailureHook.Input::attempts)).containsExactly(1, 2, 3);
    assertThat(sink.deliveries().getLast().message().attempts()).isEqualTo(3);
  }

  /** Payloads that are not cached any more are read from the store. */
  @Test
  void shouldShowHeadersAfterARestart() {
    RecordingSink before = deciding(new NackVerdict.Retry(0));
    Delivery delivery = delivered(before, "m");
    node.crashAndRestart();

    node.accepted(nack(delivery, ""));

    assertThat(seen).hasSize(1);
    assertThat(seen.getFirst().headers()).isEqualTo(Map.of("header", "m"));
  }

  /** Large payloads take long to read, and deliveries of other queues must not wait for that. */
  @Test
  void shouldReadPayloadsWithoutTheDeliveryThread() {
    Delivery delivery = delivered(deciding(new NackVerdict.Retry(0)), "m");
    node.crashAndRestart();
    node.process().pause("group-delivery");

    node.accepted(nack(delivery, ""));

    assertThat(seen).hasSize(1);
  }

  /** Otherwise, the limits of the hook threads would not limit the payloads in memory. */
  @Test
  void shouldReadNoPayloadBeforeTheScriptRuns() {
    Delivery delivery = delivered(deciding(new NackVerdict.Retry(0)), "m");
    node.crashAndRestart();
    pauseHooks();
    node.store().failNextRead();

    CompletableFuture<Result<Settled>> nack = nack(delivery, "");
    node.scheduler.runReady();

    assertThat(nack).isNotDone();
    assertThat(node.services().status()).isInstanceOf(GroupStatus.Leading.class);
  }

  @Test
  void shouldCutTheErrorForTheScriptToo() {
    Delivery delivery = delivered(deciding(new NackVerdict.Retry(0)), "m");

    node.accepted(nack(delivery, "x".repeat(5_000)));

    assertThat(seen.getFirst().error()).hasSize(NackMessage.ERROR_BYTES_MAX);
  }

  @Test
  void shouldRunWhenALeaseExpires() {
    RecordingSink sink = deciding(new NackVerdict.DeadLetter());
    delivered(sink, "m");

    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);

    assertThat(seen).hasSize(1);
    assertThat(sink.deliveries()).hasSize(1);
    assertThat(node.summary("q.dlq").depth()).isEqualTo(1);
  }

  /** The state machine asks again every few seconds. */
  @Test
  void shouldRunOnceForAnExpiredLeaseThatWaitsLong() {
    delivered(deciding(new NackVerdict.Retry(60_000)), "m");
    pauseHooks();
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 20_000);

    resumeHooks();
    node.scheduler.runReady();

    assertThat(seen).hasSize(1);
  }

  @Test
  void shouldMoveADeadLetter() {
    RecordingSink sink = deciding(new NackVerdict.DeadLetter());
    Delivery delivery = delivered(sink, "m");

    node.accepted(nack(delivery, "fatal"));
    node.scheduler.runReady();

    assertThat(sink.deliveries()).hasSize(1);
    assertThat(node.summary("q").depth()).isZero();
    RecordingSink dead = node.consume("q.dlq", 10);
    node.scheduler.runReady();
    assertThat(dead.deliveries().getFirst().message().id()).isEqualTo(delivery.message().id());
  }

  @Test
  void shouldRetryAfterTheDelay() {
    RecordingSink sink = deciding(new NackVerdict.Retry(5_000));
    Delivery delivery = delivered(sink, "m");

    node.accepted(nack(delivery, ""));
    node.scheduler.advanceMillis(4_900);
    assertThat(sink.deliveries()).hasSize(1);
    node.scheduler.advanceMillis(200);

    assertThat(sink.deliveries()).hasSize(2);
  }

  /** Other queues may use the same shared limit. */
  @Test
  void shouldShortenPausesOfSharedLimitsByRestrictedScripts() {
    node.hooks.deciding("throttled", _ -> new EnqueueHookOutput("key", 1, List.of("llm")));
    node.hooks.decidingOnFailure(SCRIPT, _ -> new NackVerdict.Pause(604_800_000, "llm"));
    node.accepted(
        node.services()
            .admin()
            .createQueue(
                new NewQueue("q", "throttled", SCRIPT, VISIBILITY_MILLIS).restrictedTo("client")));
    RecordingSink sink = node.consume("q", 10, new RecordingSink().handingOver());
    Delivery delivery = delivered(sink, "m");

    node.accepted(nack(delivery, ""));
    node.scheduler.advanceMillis(59_000);
    assertThat(sink.deliveries()).hasSize(1);
    node.scheduler.advanceMillis(1_500);

    assertThat(sink.deliveries()).hasSizeGreaterThan(1);
  }

  @Test
  void shouldCountADelayedMessageInTheDepthOfItsQueue() {
    RecordingSink sink = deciding(new NackVerdict.Retry(5_000));
    Delivery delivery = delivered(sink, "m");

    node.accepted(nack(delivery, ""));

    assertThat(node.summary("q").depth()).isEqualTo(1);
    assertThat(node.summary("q").leased()).isZero();
  }

  @Test
  void shouldRetryAtOnceWhenTheScriptFails() {
    node.hooks.failing("broken", "line 1: no");
    RecordingSink sink = consume("broken");
    Delivery delivery = delivered(sink, "m");

    node.accepted(nack(delivery, ""));
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly("m", "m");
    assertThat(node.telemetry.scriptFailures()).isEqualTo(1);
  }

  @Test
  void shouldSayThatNoLeaseIsAliveWithoutRunningTheScript() {
    deciding(new NackVerdict.Retry(0));
    MessageId unknown = new MessageId(7, 7);

    assertThat(node.rejected(nack(unknown, LeaseId.NONE)))
        .isEqualTo(new Rejection.LeaseNotFound("q", unknown.toString()));
    assertThat(seen).isEmpty();
  }

  @Test
  void shouldNotRefuseAMessageBecauseOfARequestWithManyNacks() {
    deciding(new NackVerdict.Retry(0));
    Settlement nack =
        new Settlement.Nack(new LeasedMessage(new MessageId(1, 1), new LeaseId(1, 1)), "");

    assertThat(node.settleManyAndPublish("q", nack))
        .hasSize(1_500)
        .containsOnly(
            Result.rejected(new Rejection.LeaseNotFound("q", new MessageId(1, 1).toString())));
  }

  @Test
  void shouldRefuseALeaseThatHasEnded() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    Delivery first = delivered(sink, "m");
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);
    assertThat(sink.deliveries()).hasSize(2);
    seen.clear();

    assertThat(node.rejected(nack(first.message().id(), first.lease())))
        .isInstanceOf(Rejection.LeaseLost.class);
    assertThat(seen).isEmpty();
    node.accepted(nack(sink.deliveries().get(1), ""));
  }

  /** A consumer subscribes at the same time, and gets the message before the nack is committed. */
  @Test
  void shouldRunTheScriptForALeaseThatIsGrantedMeanwhile() {
    deciding(new NackVerdict.Retry(0));
    for (int events = 0; events < 60; events++) {
      String queue = "q" + events;
      node.accepted(
          node.services().admin().createQueue(new NewQueue(queue, "", SCRIPT, VISIBILITY_MILLIS)));
      MessageId message = node.published(queue, "m");
      var _ = node.consumeLater(queue, 1, new RecordingSink().handingOver());
      IntStream.range(0, events).forEach(_ -> node.scheduler.runOne());
      CompletableFuture<Result<Settled>> nack = node.nack(queue, message, LeaseId.NONE, "");
      node.scheduler.advanceMillis(100);
      assertThat(seen.stream().anyMatch(input -> input.id().equals(message)))
          .isEqualTo(nack.join() instanceof Result.Accepted<Settled>);
    }
  }

  /** A message that was only prefetched returns without a failed attempt when its lease expires. */
  @Test
  void shouldRejectANackOfALeaseThatHasChangedMeanwhile() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    Delivery prefetched = prefetched(sink, "m");

    CompletableFuture<Result<Settled>> nack =
        nackWhileTheLeaseChanges(prefetched, prefetched.lease());

    assertThat(node.rejected(nack)).isInstanceOf(Rejection.LeaseLost.class);
    assertThat(seen.stream().filter(input -> input.id().equals(prefetched.message().id())))
        .hasSize(1);
  }

  @Test
  void shouldReportALeaseThatEndedWhileTheScriptRan() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    Delivery first = delivered(sink, "m");
    pauseHooks();
    CompletableFuture<Result<Settled>> nack = nack(first.message().id(), LeaseId.NONE);
    node.scheduler.runReady();
    node.accepted(node.ack(first));

    resumeHooks();

    assertThat(node.rejected(nack)).isInstanceOf(Rejection.LeaseNotFound.class);
  }

  @Test
  void shouldAnswerNacksThatWaitWhenTheNodeStops() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    Delivery first = delivered(sink, "m");
    pauseHooks();
    CompletableFuture<Result<Settled>> nack = nack(first.message().id(), LeaseId.NONE);
    node.scheduler.runReady();
    node.stop();

    resumeHooks();
    node.scheduler.runReady();

    assertThat(nack).isDone();
  }

  @Test
  void shouldNotAskTheLoopWhenThereIsNoScript() {
    RecordingSink sink = consume("");
    Delivery delivery = delivered(sink, "m");
    pauseHooks();

    node.accepted(nack(delivery, "e"));
    node.scheduler.runReady();

    assertThat(sink.bodies()).containsExactly("m", "m");
    assertThat(seen).isEmpty();
  }

  @Test
  void shouldStopTheGroupWhenThePayloadOfALeasedMessageIsMissing() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    Delivery delivery = delivered(sink, "m");
    node.losePayloads();

    assertThat(node.rejected(nack(delivery, ""))).isInstanceOf(Rejection.OutcomeUnknown.class);
    node.scheduler.runReady();

    assertThat(node.services().status()).isInstanceOf(GroupStatus.Failed.class);
    assertThat(seen).isEmpty();
  }

  @Test
  void shouldStopTheGroupWhenAPayloadCannotBeRead() {
    RecordingSink sink = deciding(new NackVerdict.Retry(0));
    Delivery delivery = delivered(sink, "m");
    node.crashAndRestart();
    node.store().failNextRead();

    assertThat(node.rejected(nack(delivery, ""))).isEqualTo(new Rejection.LeaderUnknown());
    node.scheduler.runReady();

    assertThat(node.services().status()).isInstanceOf(GroupStatus.Failed.class);
  }

  /**
   * Nacks a message. The lease expires and is replaced while the threads of the hooks are paused.
   */
  private CompletableFuture<Result<Settled>> nackWhileTheLeaseChanges(
      Delivery first, LeaseId named) {
    pauseHooks();
    CompletableFuture<Result<Settled>> nack = nack(first.message().id(), named);
    node.scheduler.advanceMillis(VISIBILITY_MILLIS + 1_000);
    resumeHooks();
    return nack;
  }

  private void pauseHooks() {
    node.process().pause(HOOKS_0);
    node.process().pause(HOOKS_1);
  }

  private void resumeHooks() {
    node.process().resume(HOOKS_0);
    node.process().resume(HOOKS_1);
  }

  private RecordingSink deciding(NackVerdict verdict) {
    node.hooks.decidingOnFailure(
        SCRIPT,
        input -> {
          seen.add(input);
          return verdict;
        });
    return consume(SCRIPT);
  }

  private RecordingSink consume(String script) {
    node.accepted(
        node.services().admin().createQueue(new NewQueue("q", "", script, VISIBILITY_MILLIS)));
    return node.consume("q", 10, new RecordingSink().handingOver());
  }

  /** Delivers a message to a consumer that is working on another one. */
  private Delivery prefetched(RecordingSink sink, String body) {
    delivered(sink, "in progress");
    delivered(sink, body);
    return sink.deliveries().getLast();
  }

  private Delivery delivered(RecordingSink sink, String body) {
    node.published("q", body);
    node.scheduler.runReady();
    return sink.deliveries().getFirst();
  }

  private CompletableFuture<Result<Settled>> nack(Delivery delivery, String error) {
    return node.nack("q", delivery.message().id(), delivery.lease(), error);
  }

  private CompletableFuture<Result<Settled>> nack(MessageId message, LeaseId lease) {
    return node.nack("q", message, lease, "");
  }
}
