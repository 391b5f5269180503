package dev.vez.engine.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.access.Grant;
import dev.vez.domain.access.Permissions;
import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.delivery.BatchKey;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.Settlement.AckAndPublish.Next;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Subscription;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Permissions for acks that publish, for batches and for IDs. The caller may only use "rows". */
class CheckedBatchesTest {
  private static final BatchKey IN_MAIL =
      new BatchKey("mail", "import", new MessageId(1, 2).toString());
  private static final MessageContent CONTENT = MessageContent.of(Map.of(), TestNode.bytes("job"));

  private final TestNode node = TestNode.withQueue("rows");

  @Test
  void shouldDenyOnlyTheAckThatPublishesWithoutPermissionAlsoOnASubscription() {
    node.createQueue("mail");
    node.published("rows", "first");
    node.published("rows", "second");
    RecordingSink sink = new RecordingSink();
    Subscription subscription =
        node.accepted(
            of("")
                .subscribe(new SubscribeRequest("rows", 2, 0, SubscribeRequest.AtEnd.KEEP), sink));
    node.scheduler.advanceMillis(10);
    Settlement denied = then(sink.deliveries().getFirst(), "mail");

    List<Result<Settled>> results =
        node.accepted(
            subscription.settle(
                new SettleInput(
                    "rows", List.of(denied, then(sink.deliveries().getLast(), "rows")), true)));

    assertThat(results.getFirst().toString()).contains("PermissionDenied", "produce:mail");
    assertThat(results.getLast()).isEqualTo(Result.accepted(Settled.APPLIED));
    assertThat(node.accepted(of("").settle(SettleInput.of("rows", denied))))
        .containsExactly(results.getFirst());
    assertThat(node.summary("mail").depth()).isZero();
  }

  @Test
  void shouldRequireThePermissionForTheQueueOfTheFollowUp() {
    PublishInput.Message member =
        new PublishInput.Message(CONTENT, "", PublishOptions.NONE.withBatch(IN_MAIL, 0));

    assertThat(node.rejected(of("").publish(PublishInput.of("rows", member, 1))).toString())
        .contains("produce:mail");
    assertThat(node.rejected(of("").closeBatch("", IN_MAIL, false)).toString())
        .contains("produce:mail");
  }

  @Test
  void shouldLetABoundKeyCloseOnlyTheBatchesOfItsTenant() {
    PublishOptions options =
        PublishOptions.NONE.withKey("import", OnConflict.FAIL).withBatch(null, 60_000);
    MessageId id =
        node.accepted(
            node.publish(
                "rows",
                new PublishInput.Message(CONTENT.withRequestedTenant("acme"), "", options),
                1));
    BatchKey batch = new BatchKey("rows", "import", id.toString());

    assertThat(node.rejected(of("zenith").closeBatch("acme", batch, false)))
        .isEqualTo(Rejection.PermissionDenied.boundTo("zenith"));
    assertThat(node.rejected(of("zenith").closeBatch("", batch, false)))
        .isEqualTo(new Rejection.BatchClosed());
    node.accepted(of("zenith").closeBatch("", batch, /* isCancelled= */ true));
    assertThat(node.summary("rows").depth()).isZero();
    node.accepted(of("acme").closeBatch("", batch, false));
    assertThat(node.summary("rows").depth()).isEqualTo(1);
  }

  @Test
  void shouldFindOnlyTheJobsOfTheBoundTenantByTheirIds() {
    var kept = new PublishInput.Message(CONTENT, "", PublishOptions.NONE.with(60_000, null));
    List<String> ids =
        Stream.of("acme", "other", "")
            .map(tenant -> of(tenant).publish(PublishInput.of("rows", kept, 1)))
            .map(call -> node.accepted(call.thenApply(Result::single)).id().toString())
            .toList();
    Messaging acme = of("acme");

    assertThat(ids)
        .map(id -> new Lookup("rows", "", "", id, 0, new CompletableFuture<>(), false))
        .map(request -> node.accepted(acme.lookup(request)).state())
        .containsExactly(JobStatus.State.PENDING, JobStatus.State.UNKNOWN, JobStatus.State.UNKNOWN);
    assertThat(node.accepted(acme.cancel(new CancelRequest("rows", "", ids.subList(1, 3)))))
        .as("IDs as keys")
        .containsOnly(CancelMessages.Result.NOT_FOUND);
    assertThat(node.accepted(acme.cancel(new CancelRequest("rows", "", List.of(), ids, false))))
        .containsExactly(
            CancelMessages.Result.CANCELLED,
            CancelMessages.Result.NOT_FOUND,
            CancelMessages.Result.NOT_FOUND);
    assertThat(
            node.rejected(acme.cancel(new CancelRequest("rows", "other", List.of(), ids, false))))
        .isInstanceOf(Rejection.PermissionDenied.class);
  }

  private static Settlement then(Delivery job, String queue) {
    return new Settlement.AckAndPublish(
        new LeasedMessage(job.message().id(), job.lease()),
        WorkReport.NONE,
        List.of(new Next(queue, CONTENT, "", PublishOptions.NONE)),
        null);
  }

  private Messaging of(String boundTenant) {
    return new CheckedMessaging(new UserOfRows(boundTenant), node.services().messaging());
  }

  private record UserOfRows(String tenant) implements Caller {
    @Override
    public String keyId() {
      return "key";
    }

    @Override
    public Permissions permissions() {
      return Permissions.of(
          false,
          List.of(new Grant(Grant.Kind.PRODUCE, "rows"), new Grant(Grant.Kind.CONSUME, "rows")));
    }

    @Override
    public @Nullable Rejection refusal() {
      return null;
    }
  }
}
