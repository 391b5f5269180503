package dev.vez.engine.messaging;

import static dev.vez.domain.message.OnConflict.FAIL;
import static dev.vez.domain.message.OnConflict.REPLACE;
import static dev.vez.domain.message.OnConflict.SKIP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.CancelMessages;
import dev.vez.domain.command.ChangeMessage;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.message.BatchCounts;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.MessageState;
import dev.vez.domain.message.OnConflict;
import dev.vez.domain.message.Recurrence;
import dev.vez.domain.message.RetryKey;
import dev.vez.domain.message.UniqueKeyClaim;
import dev.vez.domain.message.WorkReport;
import dev.vez.domain.queue.stats.JobStatus;
import dev.vez.domain.queue.stats.JobStatus.State;
import dev.vez.engine.RecordingSink;
import dev.vez.engine.TestNode;
import dev.vez.ports.api.CancelRequest;
import dev.vez.ports.api.Lookup;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.Peek;
import dev.vez.ports.api.PeekedMessages.PeekedMessage;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.PublishedMessage.Status;
import dev.vez.ports.api.Purge;
import dev.vez.ports.api.Redrive;
import dev.vez.ports.api.Redriven;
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
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What unique keys, schedules, batches, chains, lanes and the tools of operators do to each other.
 */
class FeatureInteractionsTest {
  private static final String JOBS = "jobs";
  private static final String ROWS = "rows";
  private static final long HOUR = 3_600_000;
  private static final long BATCH_TIMEOUT = 20_000;
  private static final PublishOptions NONE = PublishOptions.NONE;
  private static final PublishOptions HANDLE =
      new PublishOptions(-1, -1, "", 0, 0, null, null, 0, FAIL, /* wantsHandle= */ true, null);
  private static final MessageContent CONTENT = MessageContent.of(Map.of(), TestNode.bytes("job"));
  private static final Result<Settled> APPLIED = Result.accepted(Settled.APPLIED);

  private final TestNode node = TestNode.withQueue(JOBS);
  private final Messaging messaging = node.services().messaging();

  @BeforeEach
  void createRows() {
    node.createQueue(ROWS);
  }

  @ParameterizedTest
  @CsvSource({
    "MESSAGE,  MESSAGE,  FAIL,",
    "MESSAGE,  MESSAGE,  SKIP,    SKIPPED",
    "MESSAGE,  MESSAGE,  REPLACE, REPLACED",
    "MESSAGE,  SCHEDULE, REPLACE,",
    "MESSAGE,  BATCH,    SKIP,",
    "SCHEDULE, MESSAGE,  SKIP,",
    "SCHEDULE, MESSAGE,  REPLACE,",
    "SCHEDULE, SCHEDULE, FAIL,    REPLACED",
    "SCHEDULE, BATCH,    FAIL,",
    "SCHEDULE, BATCH,    SKIP,",
    "BATCH,    MESSAGE,  SKIP,",
    "BATCH,    MESSAGE,  REPLACE,",
    "BATCH,    SCHEDULE, REPLACE,",
    "BATCH,    BATCH,    FAIL,",
    "BATCH,    BATCH,    SKIP,    SKIPPED",
  })
  void shouldReplaceOrSkipOnlyOnRequestAndOnlyTheSameKind(
      UniqueKeyClaim.Kind held,
      UniqueKeyClaim.Kind rival,
      OnConflict rule,
      @Nullable Status status) {
    MessageId holder = publish(JOBS, ofKind(held, FAIL)).id();

    var call = send(JOBS, ofKind(rival, rule));

    if (status == null) {
      var conflict = (Rejection.UniqueKeyConflict) node.rejected(call);
      assertThat(conflict.claim()).isEqualTo(new UniqueKeyClaim(holder, held, ""));
      assertThat(conflict.rejected()).extracting(UniqueKeyClaim::kind).isEqualTo(rival);
    } else {
      assertThat(node.accepted(call)).isEqualTo(new PublishedMessage(holderOf("k"), status, "k"));
    }
    assertThat(holderOf("k").equals(holder))
        .as("a changed schedule keeps its ID")
        .isEqualTo(status != Status.REPLACED || held == UniqueKeyClaim.Kind.SCHEDULE);
  }

  @ParameterizedTest
  @CsvSource({"SKIP, SKIPPED", "REPLACE, REPLACED"})
  void shouldSkipOrReplaceOnlyAJobOfTheSameType(OnConflict rule, Status status) {
    MessageId holder =
        node.accepted(send(request(JOBS, TestNode.ofType("invoice"), "", key(FAIL)))).id();
    publish(ROWS, NONE);

    for (String other : List.of("shipment", "")) {
      var conflict =
          (Rejection.UniqueKeyConflict)
              node.rejected(send(request(JOBS, TestNode.ofType(other), "", key(rule))));
      assertThat(conflict.claim())
          .isEqualTo(new UniqueKeyClaim(holder, UniqueKeyClaim.Kind.MESSAGE, "invoice"));
      assertThat(conflict.rejected()).extracting(UniqueKeyClaim::type).isEqualTo(other);
    }
    assertThat(
            then(take(ROWS), new Next(JOBS, TestNode.ofType("shipment"), "", key(rule))).toString())
        .contains("UniqueKeyConflict");

    assertThat(
            node.accepted(send(request(JOBS, TestNode.ofType("invoice"), "", key(rule)))).status())
        .isEqualTo(status);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldNotCancelANewerJobWithTheHandleOfAReplacedOne(boolean isRunning) {
    MessageId old = publish(JOBS, key(FAIL).with(HOUR, null)).id();
    Delivery running = isRunning ? take(JOBS) : null;
    MessageId newer = publish(JOBS, key(REPLACE)).id();

    assertThat(cancel(old))
        .isEqualTo(isRunning ? CancelMessages.Result.RUNNING : CancelMessages.Result.NOT_FOUND);
    if (running != null) {
      kill(running);
    }

    assertThat(status(old).state()).isEqualTo(isRunning ? State.CANCELLED : State.REPLACED);
    assertThat(drain(JOBS)).containsExactly(newer);
  }

  @Test
  void shouldShowThatAJobWaitsForTheOneThatItHasReplaced() {
    publish(JOBS, key(FAIL));
    Delivery old = take(JOBS);
    MessageId newer = publish(JOBS, key(REPLACE)).id();
    MessageId unrelated = publish(JOBS, NONE).id();

    assertThat(drain(JOBS)).containsExactly(unrelated);
    assertThat(status(newer).state()).isEqualTo(State.PENDING);
    assertThat(peek(JOBS, MessageState.DELAYED))
        .filteredOn(it -> it.links().isBlocked())
        .extracting(it -> it.message().id())
        .containsExactly(newer);

    node.accepted(node.ack(old));
    assertThat(drain(JOBS)).containsExactly(newer);
  }

  @Test
  void shouldRejectOptionsThatCannotApply() {
    PublishOptions member = memberOf(open());

    assertThat(
            Stream.of(
                send(JOBS, NONE.withKey("", SKIP)),
                send(JOBS, followUp("b", REPLACE)),
                send(JOBS, ofKind(UniqueKeyClaim.Kind.SCHEDULE, SKIP)),
                send(JOBS, new PublishOptions(1, 0, "d", 5).withKey("d", SKIP)),
                send(JOBS, HANDLE.with(0, Recurrence.every(HOUR))),
                send(request(ROWS, CONTENT, "once", member))))
        .extracting(call -> ((Rejection.InvalidArgument) node.rejected(call)).field())
        .containsExactly(
            "on_conflict",
            "on_conflict",
            "on_conflict",
            "max_delay_ms",
            "repeat",
            "idempotency_key");
  }

  @Test
  void shouldHoldTheKeyOfARunningJobUntilItIsCancelled() {
    publish(JOBS, key(FAIL).with(HOUR, null));
    take(JOBS);
    assertThat(publish(JOBS, key(SKIP)).status()).isEqualTo(Status.SKIPPED);

    cancel("k");

    assertThat(publish(JOBS, key(SKIP)).status()).isEqualTo(Status.CREATED);
  }

  @Test
  void shouldNotSkipInFavourOfAnExpiredMessageOrAKeptOutcome() {
    publish(JOBS, NONE); // Keeps the expired message from being removed.
    publish(JOBS, new PublishOptions(0, 5, "k", 0).with(HOUR, null));
    node.scheduler.advanceMillis(100);

    assertThat(publish(JOBS, key(SKIP).with(HOUR, null)).status()).isEqualTo(Status.CREATED);
    assertThat(drain(JOBS)).hasSize(2);
    assertThat(publish(JOBS, key(SKIP)).status()).isEqualTo(Status.CREATED);
  }

  @Test
  void shouldCheckTheIdempotencyKeyFirstAndRememberASkippedRequest() {
    MessageId first = node.accepted(send(request(JOBS, CONTENT, "a", key(FAIL)))).id();
    PublishedMessage duplicate = new PublishedMessage(first, Status.DUPLICATE, "k");
    assertThat(node.accepted(send(request(JOBS, CONTENT, "a", key(FAIL))))).isEqualTo(duplicate);
    node.accepted(send(request(JOBS, CONTENT, "b", key(SKIP))));

    drain(JOBS);

    assertThat(node.accepted(send(request(JOBS, CONTENT, "b", key(SKIP))))).isEqualTo(duplicate);
  }

  @Test
  void shouldNotGiveADuplicateAKeyThatTheOriginalDoesNotHave() {
    MessageId first = node.accepted(send(request(JOBS, CONTENT, "a", NONE))).id();
    PublishInput repeat = request(JOBS, CONTENT, "a", key(FAIL));
    PublishedMessage keyless = new PublishedMessage(first, Status.DUPLICATE, "");

    assertThat(node.accepted(send(repeat))).isEqualTo(keyless);
    drain(JOBS);
    publish(JOBS, key(FAIL));
    assertThat(node.accepted(send(repeat)).id()).isEqualTo(first);
    assertThat(cancel(first)).isEqualTo(CancelMessages.Result.NOT_FOUND);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldGiveADuplicateAHandleOnlyIfTheOriginalHasOne(boolean hasHandle) {
    MessageId first =
        node.accepted(send(request(JOBS, CONTENT, "a", hasHandle ? HANDLE : NONE))).id();

    assertThat(node.accepted(send(request(JOBS, CONTENT, "a", HANDLE))))
        .isEqualTo(new PublishedMessage(first, Status.DUPLICATE, "", hasHandle));
    assertThat(status(first).state()).isEqualTo(hasHandle ? State.PENDING : State.UNKNOWN);
  }

  @Test
  void shouldNotReportAnotherProducersBatchAsADuplicate() {
    open();
    PublishInput request = request(JOBS, CONTENT, "once", followUp("k", SKIP));
    node.accepted(send(request));

    assertThat(node.accepted(send(request)).status()).isEqualTo(Status.SKIPPED);
  }

  @Test
  void shouldNotLetAReplacedJobReviveItsCancelledKey() {
    publish(JOBS, key(FAIL));
    Delivery job = take(JOBS);
    publish(JOBS, key(REPLACE));
    cancel("k");

    then(job, next(JOBS, key(SKIP)));

    assertThat(drain(JOBS)).isEmpty();
  }

  @Test
  void shouldGiveASafeRetryTheSameHandleAndNoConflict() {
    for (PublishOptions options : List.of(HANDLE, key(FAIL))) {
      PublishInput request =
          request(JOBS, CONTENT, "", options)
              .with(new RetryKey("r" + options.uniqueKey(), 1_000, List.of()));
      PublishedMessage first = node.accepted(send(request));

      assertThat(node.accepted(send(request))).isEqualTo(first);
      assertThat(cancel(first.id())).isEqualTo(CancelMessages.Result.CANCELLED);
    }
  }

  @Test
  void shouldLetTheNameFromAScriptReplaceAJobOfAnyType() {
    node.hooks.deciding(
        "debounce", _ -> EnqueueHookOutput.DEFAULT.with(new PublishOptions(0, 0, "doc", 0)));
    node.createQueue("index", "debounce");

    assertThat(publish("index", HANDLE).uniqueKey()).isEqualTo("doc");
    assertThat(node.accepted(send(request("index", TestNode.ofType("reindex"), "", NONE))))
        .returns(Status.REPLACED, PublishedMessage::status)
        .returns(true, PublishedMessage::hasHandle);
    assertThat(node.rejected(send("index", NONE.withKey("doc", FAIL))))
        .isInstanceOf(Rejection.UniqueKeyConflict.class);
  }

  @Test
  void shouldSkipAtAFullBacklog() {
    node.createQueue("small", Settings.NONE.with(Setting.PER_TENANT_BACKLOG, 1L));
    publish("small", key(FAIL));

    assertThat(publish("small", key(SKIP)).status()).isEqualTo(Status.SKIPPED);
  }

  @Test
  void shouldHoldTheKeyOfABatchUntilItsFollowUpHasRun() {
    node.accepted(close(open()));

    assertThat(conflict(followUp("k", FAIL))).isEqualTo(UniqueKeyClaim.Kind.BATCH);
    Delivery followUp = take(JOBS);
    assertThat(conflict(key(REPLACE))).isEqualTo(UniqueKeyClaim.Kind.BATCH);
    assertThat(then(followUp, next(JOBS, followUp("k", FAIL)))).isEqualTo(APPLIED);
  }

  @Test
  void shouldStopACancelledBatchAndFreeItsKeyAtOnce() {
    BatchKey batch = open();
    publish(ROWS, memberOf(batch));
    node.accepted(send(request(ROWS, CONTENT.withLane("a"), "", memberOf(batch))));
    MessageId unrelated = publish(ROWS, key(FAIL)).id();
    Delivery page = take(ROWS);

    var end = messaging.lookup(new Lookup(JOBS, "", "k", 10_000));

    assertThat(cancel("k")).isEqualTo(CancelMessages.Result.CANCELLED);

    node.scheduler.advanceMillis(10);
    assertThat(end).isDone();
    assertThat(node.accepted(end).state()).isEqualTo(State.CANCELLED);
    assertThat(publish(JOBS, followUp("k", SKIP)).status()).isEqualTo(Status.CREATED);
    assertThat(node.rejected(send(ROWS, memberOf(batch)))).isEqualTo(new Rejection.BatchClosed());
    assertThat(then(page, next(ROWS, key(REPLACE).withBatch(batch, 0)))).isEqualTo(APPLIED);
    assertThat(drain(ROWS)).containsExactly(unrelated);
    assertThat(drain(JOBS)).isEmpty();
  }

  @Test
  void shouldNotReviveTheMembersOfACancelledBatchInAPurge() {
    publish(ROWS, memberOf(open()));
    cancel("k");

    node.accepted(node.services().maintenance().purge(new Purge(JOBS, null, 0)));
    node.accepted(node.services().maintenance().cancelAll(JOBS, "default"));

    assertThat(drain(ROWS)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldCountAMemberAsDroppedIfItIsSkippedForAnOutsideJob(boolean isNextStep) {
    BatchKey batch = open();
    PublishOptions member = key(SKIP).withBatch(batch, 0);
    MessageId outside = publish(ROWS, key(FAIL)).id();
    publish(JOBS, memberOf(batch));
    Delivery page = take(JOBS);

    if (isNextStep) {
      assertThat(then(page, next(ROWS, member))).isEqualTo(APPLIED);
    } else {
      assertThat(publish(ROWS, member))
          .isEqualTo(new PublishedMessage(outside, Status.SKIPPED, "k"));
      node.accepted(node.ack(page));
    }
    node.accepted(close(batch));

    assertThat(counts(take(JOBS))).isEqualTo(new BatchCounts(0, 1, 0, 1));
    assertThat(drain(ROWS)).containsExactly(outside);
  }

  @ParameterizedTest
  @CsvSource({"SKIP, SKIPPED, 0", "REPLACE, REPLACED, 1"})
  void shouldLetAMemberSkipOrReplaceWithinItsBatch(OnConflict rule, Status status, long dropped) {
    BatchKey batch = open();
    PublishOptions member = key(rule).withBatch(batch, 0);
    publish(ROWS, member);

    assertThat(publish(ROWS, member).status()).isEqualTo(status);

    node.accepted(close(batch));
    assertThat(drain(ROWS)).hasSize(1);
    assertThat(counts(take(JOBS))).isEqualTo(new BatchCounts(0, 1, 0, dropped));
  }

  @Test
  void shouldRunAMemberThatHasReplacedAnOutsideJobAlthoughItsBatchIsCancelled() {
    publish(ROWS, key(FAIL));
    MessageId member = publish(ROWS, key(REPLACE).withBatch(open(), 0)).id();

    cancel("k");

    assertThat(drain(ROWS)).containsExactly(member);
  }

  @Test
  void shouldRejectTooManyNextStepsPermanentlyAndKeepTheLease() {
    publish(JOBS, NONE);
    Delivery job = take(JOBS);
    Next[] steps = Collections.nCopies(1_025, next(ROWS, NONE)).toArray(Next[]::new);

    assertThat(
            node.rejected(
                messaging
                    .settle(SettleInput.of(JOBS, ackOf(job, steps)))
                    .thenApply(Result::single)))
        .isInstanceOf(Rejection.InvalidArgument.class)
        .asString()
        .contains("1024");

    assertThat(drain(ROWS)).isEmpty();
    assertThat(then(job, next(ROWS, NONE))).isEqualTo(APPLIED);
  }

  @Test
  void shouldRejectTheNinthNestedBatchInAPublishAndInAnAck() {
    BatchKey batch = open();
    for (int depth = 2; depth <= 8; depth++) {
      PublishOptions inner = followUp("b" + depth, FAIL).withBatch(batch, BATCH_TIMEOUT);
      batch = new BatchKey(JOBS, "b" + depth, publish(JOBS, inner).id().toString());
    }
    PublishOptions ninth = followUp("b9", FAIL).withBatch(batch, BATCH_TIMEOUT);
    publish(ROWS, memberOf(batch));

    assertThat(node.rejected(send(JOBS, ninth)))
        .isInstanceOf(Rejection.InvalidArgument.class)
        .asString()
        .contains("8 deep");
    assertThat(then(take(ROWS), next(JOBS, ninth)).toString())
        .contains("InvalidArgument", "8 deep");
  }

  @Test
  void shouldNotSkipInFavourOfAMemberOfACancelledBatch() {
    publish(ROWS, key(FAIL).withBatch(open(), 0));
    cancel("k");

    PublishedMessage again = publish(ROWS, key(SKIP));

    assertThat(drain(ROWS)).containsExactly(again.id());
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "purge", "timeout"})
  void shouldNeitherCloseAnAbortedBatchNorRunItsMembers(String cause) {
    BatchKey batch = open();
    publish(ROWS, memberOf(batch));

    switch (cause) {
      case "cancel" -> cancel("k");
      case "purge" -> node.accepted(node.services().maintenance().purge(new Purge(JOBS, null, 0)));
      default -> node.scheduler.advanceMillis(BATCH_TIMEOUT + 100);
    }

    assertThat(node.rejected(close(batch))).isEqualTo(new Rejection.BatchClosed());
    assertThat(drain(ROWS)).isEmpty();
  }

  @Test
  void shouldRepeatACloseAfterTheFollowUpWithoutTouchingANewerBatch() {
    BatchKey old = open();
    node.accepted(close(old));
    assertThat(drain(JOBS)).hasSize(1);
    open();

    node.accepted(close(old));
    node.accepted(messaging.closeBatch("", old, /* isCancelled= */ true));

    assertThat(status("k").state()).isEqualTo(State.WAITING_FOR_BATCH);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldReportSuccessOnlyIfNestedBatchesHaveSucceeded(boolean isSuccessful) {
    openNested();

    if (!isSuccessful) {
      kill(take(ROWS));
    }
    drain(ROWS);

    assertThat(counts(take(JOBS)).allSucceeded()).isEqualTo(isSuccessful);
  }

  @Test
  void shouldRunNothingOfABatchNestedInACancelledOne() {
    openNested();

    cancel("k");

    assertThat(drain(ROWS)).isEmpty();
    assertThat(status("k").state()).isEqualTo(State.CANCELLED);
  }

  @Test
  void shouldDropTheFollowUpOfABatchThatTimesOutInACancelledOne() {
    publish(ROWS, followUp("inner", FAIL).withBatch(open(), 1_000));
    cancel("k");

    node.scheduler.advanceMillis(1_100);

    assertThat(drain(ROWS + ".dlq")).isEmpty();
    assertThat(status("k").state()).isEqualTo(State.CANCELLED);
  }

  @Test
  void shouldCountACancelledNestedBatchAtOnce() {
    openNested();
    Delivery row = take(ROWS);

    node.accepted(messaging.cancel(new CancelRequest(ROWS, "", List.of("inner"))));

    assertThat(counts(take(JOBS))).isEqualTo(new BatchCounts(0, 1, 0, 1));
    node.accepted(node.ack(row));
    assertThat(drain(ROWS)).isEmpty();
  }

  @Test
  void shouldNotReportSuccessForARedrivenBatchThatWasNeverClosed() {
    open();
    node.scheduler.advanceMillis(BATCH_TIMEOUT + 100);

    redrive();

    assertThat(counts(take(JOBS)).allSucceeded()).isFalse();
  }

  @Test
  void shouldReportTheOutcomeOfARedrivenMessage() {
    publish(JOBS, key(FAIL).with(HOUR, null));
    kill(take(JOBS));
    assertThat(status("k").state()).isEqualTo(State.DEAD);

    redrive();

    assertThat(status("k").state()).isEqualTo(State.PENDING);
    drain(JOBS);
    assertThat(status("k").state()).isEqualTo(State.SUCCEEDED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRedriveWithTheKeyOfAnExpiredOrCancelledHolder(boolean isCancelled) {
    MessageId old = publish(JOBS, key(FAIL)).id();
    kill(take(JOBS));
    publish(JOBS, NONE); // Expired messages are only removed from the front.
    publish(JOBS, new PublishOptions(-1, 1_000, "k", 0, HOUR, null, null, 0, FAIL, false, null));
    if (isCancelled) {
      take(JOBS);
      Delivery running = take(JOBS);
      assertThat(cancel("k")).isEqualTo(CancelMessages.Result.RUNNING);
      redrive();
      kill(running);
    } else {
      node.scheduler.advanceMillis(1_100);
      redrive();
    }

    assertThat(holderOf("k")).isEqualTo(old);
    assertThat(drain(JOBS)).endsWith(old);
  }

  @Test
  void shouldLeaveADeadLetterWhileANewerJobHoldsItsKey() {
    MessageId old = publish(JOBS, key(FAIL).with(HOUR, null)).id();
    kill(take(JOBS));
    MessageId keyless = publish(JOBS, NONE).id();
    kill(take(JOBS));
    MessageId newer = publish(JOBS, key(FAIL)).id();

    assertThat(redrive()).isEqualTo(new Redriven(1, 1));

    String place = peek(JOBS + ".dlq", MessageState.PENDING).getFirst().place();
    assertThat(
            node.rejected(
                node.services()
                    .maintenance()
                    .changeMessage(JOBS + ".dlq", place, ChangeMessage.Action.REDRIVE)))
        .isEqualTo(
            new Rejection.UniqueKeyConflict(
                new UniqueKeyClaim(newer, UniqueKeyClaim.Kind.MESSAGE, ""), null));
    assertThat(cancel(old)).isEqualTo(CancelMessages.Result.DEAD);
    assertThat(drain(JOBS)).containsExactly(newer, keyless);
    assertThat(redrive()).isEqualTo(new Redriven(1, 0));
    assertThat(drain(JOBS)).containsExactly(old);
    assertThat(status(old).state()).isEqualTo(State.SUCCEEDED);
  }

  @Test
  void shouldChangeNothingIfTheMessagesOfAnAckConflict() {
    publish(JOBS, key(FAIL));
    Delivery job = take(JOBS);
    Next own = next(JOBS, key(FAIL));

    assertThat(then(job, next(ROWS, NONE), own, own).toString()).contains("UniqueKeyConflict");

    assertThat(drain(ROWS)).isEmpty();
    assertThat(then(job, own, next(JOBS, key(SKIP)))).isEqualTo(APPLIED);
    assertThat(drain(JOBS)).hasSize(1);
    assertThat(node.telemetry.sums()).containsEntry("jobs PUBLISHED", 2L);
  }

  @Test
  void shouldSkipTheMembersOfASkippedBatchInAnAck() {
    open();
    publish(ROWS, NONE);

    assertThat(
            then(
                take(ROWS),
                next(JOBS, followUp("k", SKIP)),
                next(ROWS, memberOf(new BatchKey(JOBS, "k", "")))))
        .isEqualTo(APPLIED);

    assertThat(drain(ROWS)).isEmpty();
    assertThat(status("k").state()).isEqualTo(State.WAITING_FOR_BATCH);
  }

  @Test
  void shouldPassOnTheLaneAndTheTenantThatAScriptHasChosen() {
    node.hooks.deciding("route", _ -> EnqueueHookOutput.withoutScript("acme").withLane("order"));
    node.createQueue("orders", "route");
    publish("orders", NONE);

    then(take("orders"), next(JOBS, key(FAIL)), new Next(ROWS, CONTENT.withLane(""), "", NONE));

    assertThat(status("k").state()).as("under the requested tenant").isEqualTo(State.PENDING);
    assertThat(List.of(take(JOBS), take(ROWS)))
        .extracting(job -> job.tenant() + "/" + job.message().lane().name())
        .containsExactly("acme/order", "acme/");
  }

  @Test
  void shouldNotPauseOrderedLanesForTheRetryOfAMessageWithoutALane() {
    node.createQueue(
        "ordered",
        Settings.NONE.with(Setting.KEEP_ORDER, true).with(Setting.PER_LANE_CONCURRENCY, 1L));
    publish("ordered", NONE);
    MessageId inLane =
        node.accepted(send(request("ordered", CONTENT.withLane("a"), "", NONE))).id();
    Delivery job = take("ordered");

    settle(
        job, new Settlement.Nack(leaseOf(job), "down", WorkReport.NONE, new Verdict.Snooze(HOUR)));

    assertThat(drain("ordered")).containsExactly(inLane);
  }

  @Test
  void shouldAcceptALateAckWithMessagesBeforeTheCreditThatComesWithIt() {
    node.createQueue("short", Settings.NONE.with(Setting.VISIBILITY_TIMEOUT, 2_000L));
    publish("short", NONE);
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription worker = subscribe("short", sink);
    Settlement ack = ackOf(sink.deliveries().getFirst(), next(ROWS, NONE));
    node.scheduler.advanceMillis(20_000);

    var settled = worker.settle(SettleInput.of("short", ack));
    worker.grant(1);

    assertThat(node.accepted(settled)).containsExactly(APPLIED);
    assertThat(node.accepted(worker.settle(SettleInput.of("short", ack)))).doesNotContain(APPLIED);
    MessageId later = publish("short", NONE).id();
    assertThat(drain(ROWS)).hasSize(1);
    assertThat(sink.deliveries().getLast().message().id()).isEqualTo(later);
  }

  @Test
  void shouldNotifyACancelledJobOnceAndDiscardItsMessages() {
    MessageId id = publish(JOBS, HANDLE.with(HOUR, null)).id();
    RecordingSink sink = new RecordingSink().handingOver();
    subscribe(JOBS, sink);
    Delivery job = sink.deliveries().getFirst();

    cancel(id);
    cancel(id);

    assertThat(then(job, next(ROWS, NONE))).isEqualTo(Result.accepted(Settled.CANCELLED));
    assertThat(sink.stopped).containsExactly(leaseOf(job));
    assertThat(drain(ROWS)).isEmpty();
    assertThat(status(id).state()).isEqualTo(State.SUCCEEDED);
  }

  private static PublishOptions key(OnConflict rule) {
    return NONE.withKey("k", rule);
  }

  private static PublishOptions followUp(String key, OnConflict rule) {
    return NONE.withKey(key, rule).withBatch(null, BATCH_TIMEOUT).with(HOUR, null);
  }

  private static PublishOptions memberOf(BatchKey batch) {
    return NONE.withBatch(batch, 0);
  }

  private static PublishOptions ofKind(UniqueKeyClaim.Kind kind, OnConflict rule) {
    return switch (kind) {
      case MESSAGE -> key(rule);
      case SCHEDULE, DECLARED_SCHEDULE -> key(rule).with(0, Recurrence.every(HOUR));
      case BATCH -> followUp("k", rule);
    };
  }

  /** Opens the batch "k", whose follow-up is in {@link #JOBS}. */
  private BatchKey open() {
    return new BatchKey(JOBS, "k", publish(JOBS, followUp("k", FAIL)).id().toString());
  }

  /** Leaves the closed batch "k" waiting for the batch "inner", which has one pending member. */
  private void openNested() {
    BatchKey outer = open();
    publish(ROWS, memberOf(outer));
    node.accepted(close(outer));
    then(
        take(ROWS),
        next(ROWS, followUp("inner", FAIL).withBatch(outer, BATCH_TIMEOUT)),
        next(ROWS, memberOf(new BatchKey(ROWS, "inner", ""))));
  }

  private CompletionStage<Result<Done>> close(BatchKey batch) {
    return messaging.closeBatch("", batch, /* isCancelled= */ false);
  }

  private static PublishInput request(
      String queue, MessageContent content, String idempotencyKey, PublishOptions options) {
    return PublishInput.of(queue, new PublishInput.Message(content, idempotencyKey, options), 1);
  }

  private CompletionStage<Result<PublishedMessage>> send(PublishInput request) {
    return messaging.publish(request).thenApply(Result::single);
  }

  private CompletionStage<Result<PublishedMessage>> send(String queue, PublishOptions options) {
    return send(request(queue, CONTENT, "", options));
  }

  private PublishedMessage publish(String queue, PublishOptions options) {
    return node.accepted(send(queue, options));
  }

  private UniqueKeyClaim.Kind conflict(PublishOptions options) {
    return ((Rejection.UniqueKeyConflict) node.rejected(send(JOBS, options))).claim().kind();
  }

  private CancelMessages.Result cancel(String key) {
    return node.accepted(messaging.cancel(new CancelRequest(JOBS, "", List.of(key)))).getFirst();
  }

  private CancelMessages.Result cancel(MessageId id) {
    return node.accepted(
            messaging.cancel(new CancelRequest(JOBS, "", List.of(), List.of(id.toString()), false)))
        .getFirst();
  }

  private JobStatus status(MessageId id) {
    return node.accepted(
        messaging.lookup(
            new Lookup(JOBS, "", "", id.toString(), 0, new CompletableFuture<>(), false)));
  }

  private JobStatus status(String key) {
    return node.accepted(messaging.lookup(new Lookup(JOBS, "", key, 0)));
  }

  private MessageId holderOf(String key) {
    return Objects.requireNonNull(status(key).message()).id();
  }

  private List<PeekedMessage> peek(String queue, MessageState state) {
    return node.accepted(
            node.services().maintenance().peek(new Peek(queue, state, null, "", "", 5, false)))
        .messages();
  }

  private Redriven redrive() {
    return node.accepted(node.services().admin().redrive(Redrive.ofFila(JOBS + ".dlq", 0)));
  }

  private Subscription subscribe(String queue, RecordingSink sink) {
    Subscription worker =
        node.subscribe(new SubscribeRequest(queue, 1, 0, SubscribeRequest.AtEnd.RELEASE), sink);
    node.scheduler.advanceMillis(50);
    return worker;
  }

  private Delivery take(String queue) {
    RecordingSink sink = new RecordingSink().handingOver();
    subscribe(queue, sink);
    return sink.deliveries().getFirst();
  }

  /** Acks every message that the queue delivers, and returns their IDs. */
  private List<MessageId> drain(String queue) {
    RecordingSink sink = new RecordingSink().handingOver();
    Subscription worker = subscribe(queue, sink);
    for (int i = 0; i < sink.deliveries().size(); i++) {
      node.accepted(node.ack(sink.deliveries().get(i)));
      worker.grant(1);
      node.scheduler.advanceMillis(50);
    }
    worker.close();
    node.scheduler.advanceMillis(50);
    return sink.deliveries().stream().map(job -> job.message().id()).toList();
  }

  private void kill(Delivery job) {
    settle(
        job,
        new Settlement.Nack(leaseOf(job), "invalid", WorkReport.NONE, new Verdict.Permanent()));
  }

  private Result<Settled> then(Delivery job, Next... messages) {
    return settle(job, ackOf(job, messages));
  }

  private Result<Settled> settle(Delivery job, Settlement settlement) {
    return node.await(
        messaging.settle(SettleInput.of(job.queue(), settlement)).thenApply(Result::single));
  }

  private static Settlement ackOf(Delivery job, Next... messages) {
    return new Settlement.AckAndPublish(leaseOf(job), WorkReport.NONE, List.of(messages), null);
  }

  private static Next next(String queue, PublishOptions options) {
    return new Next(queue, CONTENT, "", options);
  }

  private static LeasedMessage leaseOf(Delivery job) {
    return new LeasedMessage(job.message().id(), job.lease());
  }

  private static BatchCounts counts(Delivery followUp) {
    return Objects.requireNonNull(followUp.message().traits().counts());
  }
}
