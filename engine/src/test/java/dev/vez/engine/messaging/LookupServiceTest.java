package dev.vez.engine.messaging;

import static dev.vez.engine.TestNode.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.JobStatus.State;
import dev.vez.domain.record.JobDetails;
import dev.vez.domain.record.RecordKey;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.Purge;
import dev.vez.ports.delivery.Delivery;
import dev.vez.ports.delivery.MessageContent;
import dev.vez.ports.delivery.PublishOptions;
import dev.vez.ports.delivery.SettleInput;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Status, progress and result of tracked jobs, with the whole engine. */
class LookupServiceTest {

  private static final String QUEUE = "llm";
  private static final String NAME = "doc-42";
  private static final String ANY_ID = new MessageId(1, 2).toString();
  private static final long KEEP_MILLIS = 60_000;

  private final TestNode node = TestNode.withQueue(QUEUE);

  @Test
  void shouldFollowJobFromItsDelayToItsResult() {
    assertThat(status()).isEqualTo(JobStatus.UNKNOWN);
    MessageId id = publish(5_000, 0, KEEP_MILLIS);
    assertThat(status().state()).isEqualTo(State.SCHEDULED);
    assertThat(status().dueInMillis()).isBetween(4_900L, 5_000L);
    node.scheduler.advanceMillis(5_001);
    assertThat(status().state()).isEqualTo(State.PENDING);

    Delivery first = receive();
    assertThat(first.uniqueKey()).isEqualTo(NAME);
    settle(progress(first, bytes("page 7")));
    assertThat(status().state()).isEqualTo(State.RUNNING);
    assertThat(status().details()).isEqualTo(new JobDetails.Progress(bytes("page 7")));

    settle(nack(first, new Verdict.RetryAfter(1_000)));
    assertThat(status().state()).isEqualTo(State.RETRYING);
    assertThat(status().error()).isEqualTo("timeout");
    node.scheduler.advanceMillis(1_001);
    Delivery second = receive();
    assertThat(second.progress()).isEqualTo(bytes("page 7"));

    settle(ack(second, bytes("summary")));
    node.crashAndRestart();
    assertThat(status().state()).isEqualTo(State.SUCCEEDED);
    assertThat(status().result()).isEqualTo(bytes("summary"));
    assertThat(status().message())
        .extracting(it -> it.id(), it -> it.attempts())
        .containsExactly(id, 1);
    assertThat(node.summary(QUEUE).depth()).isZero();

    node.scheduler.advanceMillis(KEEP_MILLIS);
    assertThat(status()).isEqualTo(JobStatus.UNKNOWN);
    assertThat(
            Stream.of(
                RecordKey.Type.UNIQUE_KEY,
                RecordKey.Type.JOB,
                RecordKey.Type.PAYLOAD,
                RecordKey.Type.FLOW))
        .allSatisfy(type -> assertThat(node.store().image().all(type)).isEmpty());
  }

  @Test
  void shouldKeepNothingWithoutKeep() {
    publish(0, 0, 0);
    Delivery job = receive();
    settle(progress(job, bytes("half")));
    assertThat(status().details()).isEqualTo(JobDetails.NONE);
    CompletableFuture<Result<JobStatus>> waiting = lookup(20_000);

    settle(ack(job, bytes("summary")));

    assertThat(answerOf(waiting)).isEqualTo(JobStatus.UNKNOWN);
  }

  @Test
  void shouldKeepErrorOfDeadLetter() {
    publish(0, 0, KEEP_MILLIS);

    settle(nack(receive(), new Verdict.Permanent()));

    assertThat(status().state()).isEqualTo(State.DEAD);
    assertThat(status().error()).isEqualTo("timeout");
    assertThat(status().message()).extracting(it -> it.attempts()).isEqualTo(1);
  }

  @Test
  void shouldReportExpiryAndPurge() {
    publish(0, 1_000, KEEP_MILLIS);
    node.scheduler.advanceMillis(1_001);
    assertThat(status().state()).isEqualTo(State.EXPIRED);

    publish(0, 0, KEEP_MILLIS);
    assertThat(purge()).isOne();
    assertThat(purge()).isZero();
    assertThat(status().state()).isEqualTo(State.CANCELLED);
  }

  @Test
  void shouldReportCancelledJobAsRunningUntilItsLeaseEnds() {
    publish(0, 0, KEEP_MILLIS);
    Delivery job = receive();

    assertThat(cancel()).isEqualTo(CancelMessages.Result.RUNNING);
    assertThat(status().state()).isEqualTo(State.RUNNING);
    settle(nack(job, new Verdict.Permanent()));

    assertThat(cancel()).isEqualTo(CancelMessages.Result.NOT_FOUND);
    assertThat(status().state()).isEqualTo(State.CANCELLED);
  }

  @Test
  void shouldIgnoreReportsOfReplacedJobAndWaitForTheNewOne() {
    publish(0, 0, KEEP_MILLIS);
    Delivery replaced = receive();
    CompletableFuture<Result<JobStatus>> waiting = lookup(20_000);
    MessageId newer = publish(0, 0, KEEP_MILLIS);

    settle(progress(replaced, bytes("old")));
    settle(ack(replaced, bytes("old")));
    assertThat(status().details()).isEqualTo(JobDetails.NONE);
    assertThat(waiting).isNotDone();
    settle(ack(receive(), bytes("new")));

    assertThat(answerOf(waiting).result()).isEqualTo(bytes("new"));
    assertThat(answerOf(waiting).message()).extracting(it -> it.id()).isEqualTo(newer);
  }

  @Test
  void shouldWaitForOneJobByItsIdAndKeepItsOutcomeBesideThatOfANewerJob() {
    String first = publish(0, 0, KEEP_MILLIS).toString();
    var replaced = lookup("", first, 20_000);
    node.scheduler.runReady();
    String second = publish(0, 0, KEEP_MILLIS).toString();
    assertThat(answerOf(replaced).state()).isEqualTo(State.REPLACED);

    Delivery running = receive();
    var finished = lookup("", second, 20_000);
    publish(0, 0, KEEP_MILLIS);
    assertThat(finished).isNotDone();
    settle(ack(running, bytes("second")));
    assertThat(answerOf(finished).result()).isEqualTo(bytes("second"));

    settle(ack(receive(), bytes("third")));
    assertThat(status().result()).isEqualTo(bytes("third"));
    assertThat(answerOf(lookup("", second, 0)).result()).isEqualTo(bytes("second"));
    assertThat(answerOf(lookup("", first, 0)).state()).isEqualTo(State.REPLACED);
  }

  @Test
  void shouldKeepTheOutcomeOfAJobWithoutAKey() {
    String id = node.accepted(send("", 0, 0, KEEP_MILLIS)).toString();
    var waiting = lookup("", id, 20_000);

    settle(ack(receive(), bytes("summary")));

    assertThat(answerOf(waiting).result()).isEqualTo(bytes("summary"));
  }

  @Test
  void shouldStoreNothingToFindAPlainJob() {
    String id = node.published(QUEUE, "plain").toString();

    assertThat(answerOf(lookup("", id, 20_000))).isEqualTo(JobStatus.UNKNOWN);
    assertThat(node.store().image().all(RecordKey.Type.JOB)).isEmpty();
  }

  @Test
  void shouldFindAJobByItsIdUnlessAnotherTenantIsNamed() {
    String id = publishAs("acme").toString();

    assertThat(Stream.of("", "acme", "other"))
        .extracting(tenant -> answerOf(lookup(tenant, id, 0)).state())
        .containsExactly(State.PENDING, State.PENDING, State.UNKNOWN);
    assertThat(Stream.of("", "acme", "other"))
        .as("a key that no job has is tried as an ID")
        .extracting(
            tenant ->
                node.accepted(node.services().messaging().lookup(new Lookup(QUEUE, tenant, id, 0)))
                    .state())
        .containsExactly(State.PENDING, State.PENDING, State.UNKNOWN);
    assertThat(node.accepted(cancel("other", List.of(id), List.of())))
        .containsExactly(CancelMessages.Result.NOT_FOUND);
    assertThat(node.accepted(cancel("", List.of(), List.of(id, ANY_ID))))
        .containsExactly(CancelMessages.Result.CANCELLED, CancelMessages.Result.NOT_FOUND);
  }

  @Test
  void shouldAskForTheTenantOfAKeyIfTheQueueRequiresOne() {
    override(Settings.of(Setting.REQUIRE_TENANT, true));
    String id = publishAs("acme").toString();

    assertThat(
            List.of(node.rejected(lookup(0)), node.rejected(cancel("", List.of(NAME), List.of()))))
        .allSatisfy(
            reason -> assertThat(reason.toString()).contains("field=tenant", "require_tenant"));

    assertThat(answerOf(lookup("", id, 0)).state()).isEqualTo(State.PENDING);
    assertThat(answerOf(lookup("", ANY_ID, 0))).isEqualTo(JobStatus.UNKNOWN);
    assertThat(node.accepted(cancel("acme", List.of(NAME), List.of())))
        .containsExactly(CancelMessages.Result.CANCELLED);
  }

  @Test
  void shouldNotAskForATenantThatTheScriptChooses() {
    node.hooks.deciding("route", _ -> EnqueueHookOutput.withoutScript("acme"));
    override(Settings.of(Setting.REQUIRE_TENANT, true).with(Setting.ON_ENQUEUE, "route"));
    publish(0, 0, 0);

    assertThat(cancel()).isEqualTo(CancelMessages.Result.CANCELLED);
    assertThat(cancel()).isEqualTo(CancelMessages.Result.NOT_FOUND);
    assertThat(status()).isEqualTo(JobStatus.UNKNOWN);
  }

  @Test
  void shouldNotCountResultsAsBacklog() {
    override(Settings.of(Setting.PER_TENANT_BACKLOG, 1L));
    publish(0, 0, KEEP_MILLIS);
    settle(ack(receive(), bytes("summary")));

    node.published(QUEUE, "fills the backlog");

    assertThat(node.rejected(send(NAME, 0, 0, KEEP_MILLIS)))
        .isInstanceOf(Rejection.TenantBacklogFull.class);
    assertThat(status().result()).isEqualTo(bytes("summary"));
  }

  @Test
  void shouldKeepResultOfLateAck() {
    publish(0, 0, KEEP_MILLIS);
    Delivery job = receive();
    node.scheduler.advanceMillis(job.leaseMillis() + 15_000);
    assertThat(status().state()).isEqualTo(State.PENDING);

    settle(ack(job, bytes("late")));

    assertThat(status().result()).isEqualTo(bytes("late"));
  }

  @Test
  void shouldRejectOnlyTheSettlementsThatAreTooLarge() {
    publish(0, 0, KEEP_MILLIS);
    Delivery job = receive();
    node.published(QUEUE, "other");
    List<Settlement> batch =
        List.of(
            ack(job, Bytes.wrap(new byte[65_537])),
            progress(job, Bytes.wrap(new byte[1_025])),
            ack(receive(), Bytes.EMPTY));

    assertThat(
            node.accepted(node.services().messaging().settle(new SettleInput(QUEUE, batch, false))))
        .containsExactly(
            Result.rejected(
                new Rejection.InvalidArgument(
                    "result", "at most 65536 bytes are allowed, but got 65537")),
            Result.rejected(
                new Rejection.InvalidArgument(
                    "progress", "at most 1024 bytes are allowed, but got 1025")),
            Result.accepted(Settled.APPLIED));
    settle(ack(job, Bytes.wrap(new byte[65_536])));
    assertThat(status().result().size()).isEqualTo(65_536);
  }

  @Test
  void shouldEndWaitAtItsDeadlineAndWhenTheQueueIsDeleted() {
    publish(0, 0, KEEP_MILLIS);
    CompletableFuture<Result<JobStatus>> brief = lookup(1_000);
    CompletableFuture<Result<JobStatus>> patient = lookup(20_000);

    node.scheduler.advanceMillis(990);
    assertThat(brief).isNotDone();
    node.scheduler.advanceMillis(10);
    assertThat(answerOf(brief).state()).isEqualTo(State.PENDING);

    node.accepted(node.services().admin().deleteQueue(QUEUE));
    node.scheduler.advanceMillis(10);
    assertThat(patient).isCompletedWithValue(Result.rejected(new Rejection.QueueNotFound(QUEUE)));
  }

  @Test
  void shouldReleaseWaitersWhenTheNodeStops() {
    publish(0, 0, KEEP_MILLIS);
    CompletableFuture<Result<JobStatus>> waiting = lookup(20_000);
    node.scheduler.runReady();

    node.stop();

    assertThat(waiting).isCompletedWithValueMatching(Result.Rejected.class::isInstance);
  }

  /** The slot of a lookup is free once the lookup has ended. */
  @Test
  void shouldEndTheWaitOfACancelledLookup() {
    publish(0, 0, KEEP_MILLIS);
    CompletableFuture<Void> cancelled = new CompletableFuture<>();
    Lookup request = new Lookup(QUEUE, "", NAME, 20_000, cancelled);
    CompletableFuture<Result<JobStatus>> waiting =
        node.services().messaging().lookup(request).toCompletableFuture();
    node.scheduler.advanceMillis(1_000);
    assertThat(waiting).isNotDone();

    cancelled.complete(null);

    assertThat(answerOf(waiting).state()).isEqualTo(State.PENDING);
    assertThat(answerOf(node.services().messaging().lookup(request).toCompletableFuture()).state())
        .as("cancelled before the wait")
        .isEqualTo(State.PENDING);
  }

  @Test
  void shouldNotReportResultThatCrashCanStillUndo() {
    publish(0, 0, KEEP_MILLIS);
    Delivery job = receive();
    node.process().pause("group-sync");
    var _ = node.services().messaging().settle(SettleInput.of(QUEUE, ack(job, bytes("summary"))));
    node.scheduler.advanceMillis(100);

    CompletableFuture<Result<JobStatus>> answer = lookup(0);
    node.scheduler.advanceMillis(100);

    assertThat(answer).isNotDone();
  }

  @Test
  void shouldRejectInvalidRequests() {
    assertThat(
            Stream.of(
                lookup("", "not an ID", 0),
                node.services()
                    .messaging()
                    .lookup(
                        new Lookup(QUEUE, "", NAME, ANY_ID, 0, new CompletableFuture<>(), false)),
                cancel("", List.of(), List.of("not an ID")),
                cancel("", List.of(NAME), List.of(ANY_ID)),
                cancel("", List.of(), Collections.nCopies(1_001, ANY_ID)),
                send(NAME, 0, 0, 604_800_001),
                lookup(20_001),
                node.services().messaging().lookup(new Lookup(QUEUE, "", "", 0)),
                node.services().messaging().lookup(new Lookup(QUEUE, "*", NAME, 0))))
        .extracting(
            call ->
                ((Rejection.InvalidArgument)
                        ((Result.Rejected<?>) call.toCompletableFuture().join()).reason())
                    .field())
        .containsExactly(
            "message_id",
            "message_id",
            "message_ids",
            "message_ids",
            "message_ids",
            "keep_ms",
            "wait_ms",
            "unique_key",
            "tenant");
  }

  private MessageId publish(long delay, long ttl, long keep) {
    return node.accepted(send(NAME, delay, ttl, keep));
  }

  private CompletionStage<Result<MessageId>> send(String name, long delay, long ttl, long keep) {
    PublishOptions options = new PublishOptions(delay, ttl, name, 0).with(keep, null);
    return node.publish(
        QUEUE, new PublishInput.Message(MessageContent.of(Map.of(), bytes("doc")), "", options), 1);
  }

  private Delivery receive() {
    RecordingSink sink = new RecordingSink().handingOver();
    node.subscribe(new SubscribeRequest(QUEUE, 1, 0, SubscribeRequest.AtEnd.KEEP), sink);
    node.scheduler.runUntil(() -> !sink.deliveries().isEmpty());
    return sink.deliveries().getFirst();
  }

  private static Settlement ack(Delivery job, Bytes result) {
    return new Settlement.Ack(leaseOf(job), new WorkReport(WorkReport.UNKNOWN, List.of(), result));
  }

  private static Settlement nack(Delivery job, Verdict verdict) {
    return new Settlement.Nack(leaseOf(job), "timeout", WorkReport.NONE, verdict);
  }

  private static Settlement progress(Delivery job, Bytes progress) {
    return new Settlement.Extend(leaseOf(job), 1_000, false, progress);
  }

  private static LeasedMessage leaseOf(Delivery job) {
    return new LeasedMessage(job.message().id(), job.lease());
  }

  private void settle(Settlement settlement) {
    node.accepted(
        node.services()
            .messaging()
            .settle(SettleInput.of(QUEUE, settlement))
            .thenApply(Result::single));
  }

  private MessageId publishAs(String tenant) {
    var content = MessageContent.of(Map.of(), bytes("doc")).withRequestedTenant(tenant);
    return node.accepted(
        node.publish(
            QUEUE, new PublishInput.Message(content, "", new PublishOptions(0, 0, NAME, 0)), 1));
  }

  private void override(Settings settings) {
    node.accepted(node.change(SettingsChange.override(Target.ofQueue(QUEUE), settings)));
  }

  private CancelMessages.Result cancel() {
    return node.accepted(cancel("", List.of(NAME), List.of())).getFirst();
  }

  private CompletionStage<Result<List<CancelMessages.Result>>> cancel(
      String tenant, List<String> keys, List<String> ids) {
    return node.services()
        .messaging()
        .cancel(new CancelRequest(QUEUE, tenant, keys, ids, /* isBound= */ false));
  }

  private long purge() {
    return node.accepted(node.services().maintenance().purge(new Purge(QUEUE, null, 0)));
  }

  private CompletableFuture<Result<JobStatus>> lookup(long waitMillis) {
    return node.services()
        .messaging()
        .lookup(new Lookup(QUEUE, "", NAME, waitMillis))
        .toCompletableFuture();
  }

  private CompletableFuture<Result<JobStatus>> lookup(String tenant, String id, long waitMillis) {
    var request =
        new Lookup(
            QUEUE, tenant, "", id, waitMillis, new CompletableFuture<>(), /* isBound= */ false);
    return node.services().messaging().lookup(request).toCompletableFuture();
  }

  /** Fails unless the answer arrives long before the wait is over. */
  private JobStatus answerOf(CompletableFuture<Result<JobStatus>> waiting) {
    node.scheduler.advanceMillis(10);
    assertThat(waiting).isDone();
    return node.accepted(waiting);
  }

  private JobStatus status() {
    return node.accepted(lookup(0));
  }
}
