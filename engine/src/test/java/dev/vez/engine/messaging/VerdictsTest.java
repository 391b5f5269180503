package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.NewQueue;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Nacks with a verdict, in a queue whose on_failure script would retry every message at once. */
class VerdictsTest {

  private static final Result<Settled> SETTLED = Result.accepted(Settled.APPLIED);
  private static final Result<Settled> RETRYING = Result.accepted(Settled.RETRYING);
  private static final Result<Settled> POSTPONED = Result.accepted(Settled.POSTPONED);
  private static final Result<Settled> DEAD = Result.accepted(Settled.DEAD);
  private static final long WEEK_MILLIS = 604_800_000;
  private static final NewQueue QUEUE = new NewQueue("q", "limited", "retry", 30_000);

  private final TestNode node = TestNode.started();
  private final RecordingSink sink = new RecordingSink().handingOver();
  private final List<FailureHook.Input> seenByScript = new ArrayList<>();

  static Stream<Arguments> waits() {
    return Stream.of(
        Arguments.of(QUEUE, new Verdict.RetryAfter(5_000), 5_000, 1),
        Arguments.of(QUEUE, new Verdict.RetryAfter(5_000, true), 5_000, 1),
        Arguments.of(QUEUE, new Verdict.Pause(5_000, "", true), 5_000, 1),
        Arguments.of(QUEUE, new Verdict.Snooze(5_000), 5_000, 0),
        Arguments.of(QUEUE, new Verdict.Snooze(0), 1_000, 0),
        Arguments.of(QUEUE, new Verdict.Pause(0, ""), 1_000, 1),
        Arguments.of(QUEUE, new Verdict.Pause(700_000, ""), 700_000, 1),
        Arguments.of(QUEUE, new Verdict.Pause(0, "llm"), 1_000, 0),
        Arguments.of(QUEUE, new Verdict.Pause(WEEK_MILLIS, "llm"), 600_000, 0),
        Arguments.of(QUEUE.restrictedTo("c"), new Verdict.Pause(WEEK_MILLIS, "llm"), 60_000, 0));
  }

  @ParameterizedTest
  @MethodSource("waits")
  void shouldDeliverAgainAfterTheDuration(
      NewQueue queue, Verdict verdict, long millis, int attempts) {
    Delivery first = start(queue);

    assertThat(settle(nack(first, verdict))).containsExactly(attempts == 0 ? POSTPONED : RETRYING);
    node.scheduler.advanceMillis(millis - 100);
    assertThat(sink.deliveries()).hasSize(1);
    node.scheduler.advanceMillis(200);

    assertThat(sink.deliveries()).hasSize(2);
    assertThat(sink.deliveries().getLast().message().attempts()).isEqualTo(attempts);
    assertThat(seenByScript).isEmpty();
  }

  static Stream<Arguments> minimums() {
    return Stream.of(
        Arguments.of(new Verdict.RetryAfter(0, true), 3_000, 4_000),
        Arguments.of(new Verdict.Pause(0, "", true), 3_000, 4_000),
        Arguments.of(new Verdict.RetryAfter(60_000, true), 60_000, 60_000),
        Arguments.of(new Verdict.Pause(60_000, "", true), 60_000, 60_000),
        Arguments.of(new Verdict.Pause(0, "llm", true), 1_000, 1_000),
        Arguments.of(new Verdict.RetryAfter(500), 500, 500),
        Arguments.of(new Verdict.Pause(0, ""), 1_000, 1_000));
  }

  /** The backoff after the fourth attempt is 3 to 4 seconds. */
  @ParameterizedTest
  @MethodSource("minimums")
  void shouldWaitForTheLongerOfAMinimumAndTheBackoff(Verdict verdict, long least, long most) {
    var _ = start(QUEUE);
    for (int i = 0; i < 3; i++) {
      var _ = settle(nack(sink.deliveries().getLast(), new Verdict.RetryAfter(0)));
    }

    assertThat(settle(nack(sink.deliveries().getLast(), verdict)))
        .singleElement()
        .isIn(RETRYING, POSTPONED);

    node.scheduler.advanceMillis(least - 100);
    assertThat(sink.deliveries()).hasSize(4);
    node.scheduler.advanceMillis(most - least + 200);
    assertThat(sink.deliveries()).hasSize(5);
  }

  @Test
  void shouldMoveAPermanentFailureToTheDeadLetterQueueAtOnce() {
    Delivery first = start(QUEUE);

    assertThat(settle(nack(first, new Verdict.Permanent()))).containsExactly(DEAD);

    assertThat(node.summary("q").depth()).isZero();
    assertThat(node.summary("q.dlq").depth()).isEqualTo(1);
    assertThat(seenByScript).isEmpty();
  }

  @Test
  void shouldDeclineWithoutTheScript() {
    assertThat(settle(nack(start(QUEUE), new Verdict.Decline(false)))).containsExactly(POSTPONED);

    assertThat(seenByScript).isEmpty();
    assertThat(node.telemetry.sums()).doesNotContainKey("q NACKED");
  }

  @Test
  void shouldDelayAnAbandonedJobThatTheScriptRetriesAtOnce() {
    LeasedMessage job = leased(start(QUEUE));

    assertThat(
            settle(
                new Settlement.Nack(
                    job, "hangs", WorkReport.NONE, null, "", true, "x".repeat(999), -1)))
        .containsExactly(RETRYING);

    assertThat(seenByScript).hasSize(1);
    node.scheduler.advanceMillis(59_900);
    assertThat(sink.deliveries()).hasSize(1);
    node.scheduler.advanceMillis(200);
    assertThat(sink.deliveries()).hasSize(2);
  }

  @Test
  void shouldNotCountASnoozeAsANack() {
    var _ = settle(nack(start(QUEUE), new Verdict.Snooze(5_000)));

    assertThat(node.telemetry.sums()).containsEntry("q SNOOZED", 1L).doesNotContainKey("q NACKED");
  }

  @Test
  void shouldAnnounceTheLastAttempt() {
    Delivery delivery = start(QUEUE);
    while (!delivery.isLastAttempt()) {
      assertThat(settle(nack(delivery, new Verdict.RetryAfter(0)))).containsExactly(RETRYING);
      delivery = sink.deliveries().getLast();
    }
    assertThat(sink.deliveries()).hasSize(20);

    var _ = settle(nack(delivery, new Verdict.RetryAfter(0)));

    assertThat(node.summary("q.dlq").depth()).isEqualTo(1);
  }

  static Stream<Arguments> invalid() {
    String range = "must be 0 to 604800000 milliseconds";
    String limit = "is not one of the message's shared limits";
    return Stream.of(
        Arguments.of(new Verdict.RetryAfter(WEEK_MILLIS + 1), "retry_after.delay_ms", range),
        Arguments.of(new Verdict.Snooze(Long.MAX_VALUE), "snooze.delay_ms", range),
        Arguments.of(new Verdict.Pause(-1, "llm"), "pause.duration_ms", range),
        Arguments.of(new Verdict.Pause(1_000, "other"), "pause.limit", limit),
        Arguments.of(new Verdict.Pause(1_000, "x".repeat(1 << 20)), "pause.limit", limit));
  }

  @ParameterizedTest(name = "{index}: {1}")
  @MethodSource("invalid")
  void shouldFailOnlyTheNackWithAnInvalidVerdict(Verdict verdict, String field, String expected) {
    Delivery first = start(QUEUE);
    Delivery second = next();
    Delivery third = next();

    List<Result<Settled>> results =
        settle(
            nack(first, verdict),
            nack(second, new Verdict.Permanent()),
            new Settlement.Ack(leased(third)));

    assertThat(((Result.Rejected<Settled>) results.getFirst()).reason())
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class,
            invalid -> {
              assertThat(invalid.field()).isEqualTo(field);
              assertThat(invalid.problem()).contains(expected).hasSizeLessThan(2_000);
            });
    assertThat(results).endsWith(DEAD, SETTLED);
    assertThat(settle(new Settlement.Nack(leased(first), "")))
        .as("the worker still has the lease")
        .containsExactly(RETRYING);
    assertThat(seenByScript).extracting(FailureHook.Input::attempts).containsExactly(1);
  }

  private Delivery start(NewQueue queue) {
    node.hooks.deciding("limited", _ -> new EnqueueHookOutput("acme", 1, List.of("llm")));
    node.hooks.decidingOnFailure(
        "retry",
        input -> {
          seenByScript.add(input);
          return NackVerdict.Retry.AT_ONCE;
        });
    node.accepted(node.services().admin().createQueue(queue));
    node.consume("q", 100, sink);
    return next();
  }

  private Delivery next() {
    node.published("q", "m");
    node.scheduler.runReady();
    return sink.deliveries().getLast();
  }

  private List<Result<Settled>> settle(Settlement... settlements) {
    List<Result<Settled>> results =
        node.accepted(
            node.services().messaging().settle(new SettleInput("q", List.of(settlements), false)));
    node.scheduler.runReady();
    return results;
  }

  private static Settlement nack(Delivery delivery, Verdict verdict) {
    return new Settlement.Nack(leased(delivery), "failed", WorkReport.NONE, verdict);
  }

  private static LeasedMessage leased(Delivery delivery) {
    return new LeasedMessage(delivery.message().id(), delivery.lease());
  }
}
