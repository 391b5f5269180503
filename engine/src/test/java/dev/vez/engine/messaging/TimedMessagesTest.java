package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.MessageState;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Delayed, expiring and named messages, with the whole engine. */
class TimedMessagesTest {

  private static final String QUEUE = "mail";

  private final TestNode node = TestNode.withQueue(QUEUE);

  @Test
  void shouldDeliverAfterTheDelayAlsoAfterACrash() {
    send("reminder", new PublishOptions(5_000, 0, "", 0));
    node.scheduler.advanceMillis(2_000);
    node.crashAndRestart();
    RecordingSink sink = node.consume(QUEUE, 10);

    node.scheduler.advanceMillis(2_900);
    assertThat(sink.bodies()).isEmpty();
    node.scheduler.advanceMillis(200);
    assertThat(sink.bodies()).containsExactly("reminder");
  }

  @Test
  void shouldAcceptNoAckBeforeTheFirstDelivery() {
    MessageId reminder =
        node.accepted(node.publish(QUEUE, message("reminder", 60_000, 0, "", 0), 1));

    assertThat(node.rejected(node.ack(QUEUE, reminder)))
        .isInstanceOf(Rejection.LeaseNotFound.class);
    assertThat(node.summary(QUEUE).depth()).isEqualTo(1);
  }

  @Test
  void shouldCancelAndReportWhatWasDropped() {
    send("first", new PublishOptions(60_000, 0, "n", 0));
    send("second", new PublishOptions(60_000, 0, "n", 0));

    assertThat(cancel("n", "n", "other"))
        .containsExactly(
            CancelMessages.Result.CANCELLED,
            CancelMessages.Result.NOT_FOUND,
            CancelMessages.Result.NOT_FOUND);
    assertThat(node.summary(QUEUE).depth()).isZero();
    assertThat(node.telemetry.sums())
        .containsEntry("mail REPLACED dropped", 1L)
        .containsEntry("mail CANCELLED dropped", 1L);
  }

  @Test
  void shouldFindAMessageByNameWhereverItIs() {
    send("other", PublishOptions.NONE);
    send("named", new PublishOptions(60_000, 30_000, "delayed", 0));
    assertThat(named("delayed"))
        .satisfies(
            it -> {
              assertThat(it.state()).isEqualTo(MessageState.DELAYED);
              assertThat(it.remainingMillis()).isBetween(59_000L, 60_000L);
              assertThat(it.expiresInMillis()).isBetween(89_000L, 90_000L);
            });

    send("named", new PublishOptions(0, 0, "ready", 0));
    assertThat(named("ready").state()).isEqualTo(MessageState.PENDING);
    node.consume(QUEUE, 10);
    node.scheduler.runReady();
    assertThat(named("ready").state()).isEqualTo(MessageState.LEASED);
    assertThat(named("ready").expiresInMillis()).isEqualTo(-1);
  }

  @Test
  void shouldUseTheScheduleOfTheScriptOnlyForWhatTheProducerHasNotSet() {
    node.hooks.deciding(
        "script",
        _ ->
            new EnqueueHookOutput("a", 1, List.of())
                .with(new PublishOptions(60_000, 1_000, "of script", 0)));
    node.createQueue("scripted", "script");

    send("scripted", "m1", PublishOptions.NONE);
    send(
        "scripted",
        "m2",
        new PublishOptions(PublishOptions.UNSET, PublishOptions.UNSET, "of producer", 0));

    assertThat(
            node.accepted(
                    node.services()
                        .maintenance()
                        .peek(new Peek("scripted", null, null, "", "", 5, false)))
                .messages())
        .hasSize(2)
        .allSatisfy(
            it -> {
              assertThat(it.remainingMillis()).isBetween(59_000L, 60_000L);
              assertThat(it.expiresInMillis()).isBetween(60_000L, 61_000L);
            });
    assertThat(cancelIn("scripted", "of script", "of producer"))
        .containsOnly(CancelMessages.Result.CANCELLED);
  }

  @ParameterizedTest
  @CsvSource({
    "315360000001, 0, '', 0, delay_ms",
    "0, 315360000001, '', 0, ttl_ms",
    "0, 0, '', 5, max_delay_ms",
    "6, 0, n, 5, max_delay_ms"
  })
  void shouldRejectInvalidSchedules(
      long delay, long ttl, String name, long maxDelay, String field) {
    assertThat(node.rejected(node.publish(QUEUE, message("m", delay, ttl, name, maxDelay), 1)))
        .isInstanceOfSatisfying(
            Rejection.InvalidArgument.class, it -> assertThat(it.field()).isEqualTo(field));
  }

  @Test
  void shouldExplainThatADelayIsNoPointInTime() {
    assertThat(node.rejected(node.publish(QUEUE, message("m", 1_766_500_000_000L, 0, "", 0), 1)))
        .hasToString(
            "InvalidArgument[field=delay_ms, problem=must be 0 to 315360000000"
                + " milliseconds (ten years), but is 1766500000000]");
  }

  @Test
  void shouldRejectInvalidNames() {
    assertThat(node.rejected(node.services().messaging().cancel(request())))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(node.rejected(node.services().messaging().cancel(request("\u20ac".repeat(43)))))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(
            node.rejected(
                node.services()
                    .messaging()
                    .cancel(new CancelRequest(QUEUE, "", Collections.nCopies(1_001, "n")))))
        .isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(
            node.rejected(
                node.services().messaging().cancel(new CancelRequest("missing", "", List.of("n")))))
        .isEqualTo(new Rejection.QueueNotFound("missing"));
  }

  private static CancelRequest request(String... names) {
    return new CancelRequest(QUEUE, "", List.of(names));
  }

  private static PublishInput.Message message(
      String body, long delay, long ttl, String name, long maxDelay) {
    return new PublishInput.Message(
        TestNode.message(Map.of(), TestNode.bytes(body)).content(),
        "",
        new PublishOptions(delay, ttl, name, maxDelay));
  }

  private void send(String body, PublishOptions options) {
    send(QUEUE, body, options);
  }

  private void send(String queue, String body, PublishOptions options) {
    PublishInput.Message message =
        message(
            body,
            options.delayMillis(),
            options.ttlMillis(),
            options.uniqueKey(),
            options.maxDelayMillis());
    assertThat(node.accepted(node.publish(queue, message, 1))).isNotNull();
  }

  private List<CancelMessages.Result> cancel(String... names) {
    return cancelIn(QUEUE, names);
  }

  private List<CancelMessages.Result> cancelIn(String queue, String... names) {
    return node.accepted(
        node.services().messaging().cancel(new CancelRequest(queue, "", List.of(names))));
  }

  private PeekedMessage named(String name) {
    return node.accepted(
            node.services().maintenance().peek(new Peek(QUEUE, null, null, name, "", 5, false)))
        .messages()
        .getFirst();
  }
}
