package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The source of the retry delays: the queue, the job type or a verdict. */
class RetryDelaysTest {

  private static final String QUEUE = "mail";
  private static final long OF_QUEUE = -1;

  private final TestNode node = TestNode.started();
  private final RecordingSink sink = new RecordingSink().handingOver();

  @Test
  void shouldSpreadFiveAttemptsOverMinutesByDefault() {
    start(Settings.of(Setting.MAX_ATTEMPTS, 5));

    assertDelaysOfQueue(1_000, 10_000, 60_000, 300_000);

    assertThat(node.accepted(nack(OF_QUEUE, null))).isEqualTo(Settled.DEAD);
  }

  @Test
  void shouldRepeatTheLastDelayAndFollowAnOverride() {
    start(Settings.of(Setting.RETRY_DELAYS, List.of(0L, 5_000L)));
    assertDelaysOfQueue(0, 5_000, 5_000);

    node.accepted(
        node.change(
            SettingsChange.override(
                Target.ofQueue(QUEUE), Settings.of(Setting.RETRY_DELAYS, List.of(500L)))));

    assertDelaysOfQueue(500);
  }

  @Test
  void shouldKeepTheBackoffThatTheClientsOfFilaExpect() {
    node.createQueue(QUEUE);
    deliver();

    assertDelaysOfQueue(0, 1_000, 2_000, 4_000, 8_000, 16_000);
  }

  @Test
  void shouldPreferTheDelayOfTheJobTypeForOneAttempt() {
    start(Settings.NONE);

    assertDelay(40_000, nack(40_000, null));
    assertDelay(0, nack(0, null));
    assertDelaysOfQueue(60_000);
  }

  @Test
  void shouldUseTheDelayOfTheJobTypeOnlyWhereAVerdictAsksForTheBackoff() {
    start(Settings.NONE);

    assertDelay(40_000, nack(40_000, new Verdict.RetryAfter(2_000, /* isMinimum= */ true)));
    assertDelay(2_000, nack(40_000, new Verdict.RetryAfter(2_000)));
  }

  @Test
  void shouldAskTheScriptAlthoughTheJobTypeHasADelay() {
    node.hooks.decidingOnFailure(
        "script",
        input -> input.attempts() == 1 ? new NackVerdict.Backoff() : new NackVerdict.Retry(2_000));
    start(Settings.of(Setting.ON_FAILURE, "script"));

    assertDelay(40_000, nack(40_000, null));
    assertDelay(2_000, nack(40_000, null));
  }

  @Test
  void shouldUseTheDelayOfTheJobTypeIfTheScriptFails() {
    node.hooks.failing("script", "broken");
    start(Settings.of(Setting.ON_FAILURE, "script"));

    assertDelay(40_000, nack(40_000, null));
  }

  @Test
  void shouldRejectADelayOfMoreThanAWeekAndKeepTheLease() {
    start(Settings.NONE);

    assertThat(node.rejected(nack(604_800_001, null)))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class, it -> assertThat(it.field()).isEqualTo("backoff_ms"));

    assertDelaysOfQueue(1_000);
  }

  private void start(Settings settings) {
    node.createQueue(QUEUE, settings);
    deliver();
  }

  private void deliver() {
    node.consume(QUEUE, 10, sink);
    node.published(QUEUE, "job");
    node.scheduler.runReady();
  }

  private void assertDelaysOfQueue(long... delays) {
    for (long millis : delays) {
      assertDelay(millis, nack(OF_QUEUE, null));
    }
  }

  /** The jitter shortens a delay by up to a quarter. */
  private void assertDelay(long millis, CompletionStage<Result<Settled>> nack) {
    int before = sink.deliveries().size();
    long start = node.process().wallMillis();
    assertThat(node.accepted(nack)).isEqualTo(Settled.RETRYING);
    node.scheduler.runUntil(() -> sink.deliveries().size() > before);
    assertThat(node.process().wallMillis() - start).isBetween(millis * 3 / 4, millis + 100);
  }

  private CompletionStage<Result<Settled>> nack(long backoffMillis, @Nullable Verdict verdict) {
    Delivery job = sink.deliveries().getLast();
    var leased = new LeasedMessage(job.message().id(), job.lease());
    var nack =
        new Settlement.Nack(leased, "down", WorkReport.NONE, verdict, "", false, "", backoffMillis);
    return node.services()
        .messaging()
        .settle(SettleInput.of(QUEUE, nack))
        .thenApply(Result::single);
  }
}
