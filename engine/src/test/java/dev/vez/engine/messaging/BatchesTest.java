package dev.vez.engine.messaging;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Settlement.AckAndPublish.Next;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Acks that publish, and batches of jobs. The jobs are in the queue "rows". */
class BatchesTest {
  private static final PublishOptions NONE = PublishOptions.NONE;
  private static final PublishOptions FOLLOW_UP =
      NONE.withKey("import", OnConflict.FAIL).withBatch(null, 60_000);
  private static final String OTHER_ID = new MessageId(1, 2).toString();

  private final TestNode node = TestNode.withQueue("rows");
  private final RecordingSink rows = node.consume("rows", 10, new RecordingSink().handingOver());

  @Test
  void shouldPublishWithTheTenantOfTheJobAndTheScriptOfTheQueue() {
    node.hooks.deciding(
        "scripted", input -> EnqueueHookOutput.withoutScript("of " + input.requestedTenant()));
    node.createQueue("mail", "scripted");
    Delivery job = running();

    assertThat(ack(job, Collections.nCopies(20, next("mail", NONE))))
        .isEqualTo(Result.accepted(Settled.APPLIED));

    assertThat(node.summary("mail").depth()).isEqualTo(20);
    assertThat(take("mail").tenant()).isEqualTo("of acme");
    assertThat(node.telemetry.sums())
        .containsEntry("rows ACKED", 1L)
        .containsEntry("mail PUBLISHED", 20L);
    assertThat(ack(job, List.of(next("mail", NONE))))
        .isEqualTo(
            Result.rejected(new Rejection.LeaseNotFound("rows", job.message().id().toString())));
    assertThat(node.summary("mail").depth()).isEqualTo(20);
  }

  @Test
  void shouldPublishDespiteAFullBacklog() {
    node.createQueue("mail", Settings.NONE.with(Setting.PER_TENANT_BACKLOG, 1L));

    assertThat(ack(running(), Collections.nCopies(3, next("mail", NONE))))
        .isEqualTo(Result.accepted(Settled.APPLIED));

    assertThat(node.summary("mail").depth()).isEqualTo(3);
    assertThat(node.rejected(publish("mail", "acme", NONE)))
        .isInstanceOf(Rejection.TenantBacklogFull.class);
  }

  static Stream<Arguments> invalidMessages() {
    return Stream.of(
        Arguments.of(next("missing", NONE), "QueueNotFound"),
        Arguments.of(next("no queue", NONE), "publish.queue"),
        Arguments.of(next("failing", NONE), "ScriptFailed"),
        Arguments.of(new Next("rows", content("zenith"), "", NONE), "publish.tenant"),
        Arguments.of(new Next("rows", content(""), "key", NONE), "publish.idempotency_key"),
        Arguments.of(
            next("rows", NONE.withBatch(new BatchKey("rows", "import", OTHER_ID), 0)),
            "publish.batch"),
        Arguments.of(
            next("rows", NONE.withBatch(new BatchKey("rows", "import", ""), 0)), "publish.batch"),
        Arguments.of(next("rows", NONE.withBatch(null, 1)), "publish.unique_key"),
        Arguments.of(
            next("rows", FOLLOW_UP.withBatch(null, Long.MAX_VALUE)), "publish.batch_timeout_ms"),
        Arguments.of(
            next(
                "rows",
                new PublishOptions(5, 0, "n", 0).withKey("n", OnConflict.FAIL).withBatch(null, 1)),
            "publish.batch_timeout_ms"),
        Arguments.of(next("rows", FOLLOW_UP.with(0, Recurrence.every(1_000))), "publish.repeat"));
  }

  @ParameterizedTest
  @MethodSource("invalidMessages")
  void shouldKeepTheLeaseAndPublishNothingIfOneMessageIsInvalid(Next invalid, String error) {
    node.hooks.failing("fails", "no luck");
    node.createQueue("failing", "fails");
    node.hooks.refusing("fails", "no luck");
    Delivery job = running();

    assertThat(ack(job, List.of(next("rows", NONE), invalid)).toString()).contains(error);

    assertThat(node.summary("rows").depth()).isEqualTo(1);
    assertThat(ack(job, List.of(next("rows", NONE)))).isEqualTo(Result.accepted(Settled.APPLIED));
  }

  @Test
  void shouldLimitTheNumberOfMessagesOfAnAck() {
    Delivery job = running();

    assertThat(ack(job, Collections.nCopies(1_025, next("rows", NONE))).toString())
        .contains("at most 1024 messages");
    assertThat(ack(job, Collections.nCopies(1_024, next("rows", NONE))))
        .isEqualTo(Result.accepted(Settled.APPLIED));
  }

  @Test
  void shouldReleaseAFollowUpWithoutTheDelayAndTimeToLiveOfItsQueue() {
    node.createQueue("mail", Settings.NONE.with(Setting.DELAY, 30_000L).with(Setting.TTL, 1L));
    BatchKey batch =
        new BatchKey(
            "mail", "import", node.accepted(publish("mail", "acme", FOLLOW_UP)).toString());
    node.accepted(publish("rows", "acme", NONE.withBatch(batch, 0)));
    assertThat(node.rejected(publish("rows", "zenith", NONE.withBatch(batch, 0))))
        .isEqualTo(new Rejection.BatchClosed());
    node.accepted(node.services().messaging().closeBatch("acme", batch, false));
    assertThat(node.rejected(publish("rows", "acme", NONE.withBatch(batch, 0))))
        .isEqualTo(new Rejection.BatchClosed());
    assertThat(node.summary("mail").depth()).isZero();

    assertThat(last().batch()).isEqualTo(batch);
    var _ = ack(last(), List.of(next("rows", NONE.withBatch(batch, 0))));
    node.accepted(node.ack(last()));

    assertThat(take("mail").message().traits().counts()).isEqualTo(new BatchCounts(0, 2, 0, 0));
    assertThat(node.telemetry.sums()).containsEntry("mail RELEASED", 1L);
  }

  @Test
  void shouldReleaseAFollowUpThatAnAckHasOpenedIntoItsLane() {
    node.createQueue("mail");
    Next followUp = new Next("mail", content("").withLane("imports"), "", FOLLOW_UP);

    var _ =
        ack(
            running(),
            List.of(followUp, next("rows", NONE.withBatch(new BatchKey("mail", "import", ""), 0))));
    assertThat(node.summary("mail").depth()).isZero();
    node.accepted(node.ack(last()));

    Delivery released = take("mail");
    assertThat(released.message().traits().counts()).isEqualTo(new BatchCounts(0, 1, 0, 0));
    assertThat(released.message().lane().name()).isEqualTo("imports");
  }

  @Test
  void shouldRejectAMemberThatWouldReplaceTheFollowUp() {
    node.createQueue("mail");
    BatchKey batch =
        new BatchKey(
            "mail", "import", node.accepted(publish("mail", "acme", FOLLOW_UP)).toString());
    PublishOptions sameKey = new PublishOptions(0, 0, "import", 0).withBatch(batch, 0);

    assertThat(node.rejected(publish("mail", "acme", sameKey)).toString())
        .contains("field=unique_key", "same key as its follow-up");
    node.accepted(publish("rows", "acme", sameKey));
    assertThat(ack(last(), List.of(next("mail", sameKey))).toString())
        .contains("field=publish.unique_key");

    node.accepted(node.services().messaging().closeBatch("acme", batch, false));
    node.accepted(node.ack(last()));
    assertThat(take("mail").message().traits().counts()).isEqualTo(new BatchCounts(0, 1, 0, 0));
  }

  @Test
  void shouldReportABatchThatTimesOut() {
    node.createQueue("mail");
    node.accepted(publish("mail", "acme", FOLLOW_UP.with(60_000, null)));

    node.scheduler.advanceMillis(60_100);

    assertThat(take("mail.dlq").content().headers().get("vez-failure"))
        .contains("timed out", "never closed");
    assertThat(
            node.accepted(
                    node.services().messaging().lookup(new Lookup("mail", "acme", "import", 0)))
                .state())
        .isEqualTo(JobStatus.State.DEAD);
    assertThat(node.telemetry.sums())
        .containsEntry("mail TIMED_OUT", 1L)
        .containsEntry("mail DEAD_LETTERED", 1L);
  }

  @Test
  void shouldRejectInvalidBatches() {
    BatchKey withoutId = new BatchKey("rows", "import", "");

    assertThat(node.rejected(publish("rows", "", NONE.withBatch(withoutId, 0))).toString())
        .contains("batch.message_id");
    assertThat(
            node.rejected(
                    node.services()
                        .messaging()
                        .closeBatch("", new BatchKey("rows", "", OTHER_ID), false))
                .toString())
        .contains("batch.unique_key");
    assertThat(
            node.rejected(
                node.services()
                    .messaging()
                    .closeBatch("", new BatchKey("missing", "import", OTHER_ID), false)))
        .isEqualTo(new Rejection.QueueNotFound("missing"));
  }

  private Delivery running() {
    node.accepted(publish("rows", "acme", NONE));
    return last();
  }

  private Delivery last() {
    node.scheduler.advanceMillis(10);
    return rows.deliveries().getLast();
  }

  private Delivery take(String queue) {
    RecordingSink sink = node.consume(queue, 1);
    node.scheduler.advanceMillis(10);
    return sink.deliveries().getFirst();
  }

  private CompletableFuture<Result<MessageId>> publish(
      String queue, String tenant, PublishOptions options) {
    return node.publish(queue, new PublishInput.Message(content(tenant), "", options), 1);
  }

  private Result<Settled> ack(Delivery job, List<Next> publish) {
    Settlement ack =
        new Settlement.AckAndPublish(
            new LeasedMessage(job.message().id(), job.lease()), WorkReport.NONE, publish, null);
    return node.await(
        node.services().messaging().settle(SettleInput.of("rows", ack)).thenApply(Result::single));
  }

  private static Next next(String queue, PublishOptions options) {
    return new Next(queue, content(""), "", options);
  }

  private static MessageContent content(String tenant) {
    return MessageContent.of(Map.of(), TestNode.bytes("job")).withRequestedTenant(tenant);
  }
}
