package dev.vez.adapters.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.adapters.grpc.codec.Failure;
import dev.vez.adapters.grpc.codec.LeaseToken;
import dev.vez.adapters.grpc.codec.Subscriber;
import dev.vez.adapters.grpc.connection.WireLimits;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.LeasedMessage;
import dev.vez.domain.message.LimitAmount;
import dev.vez.domain.message.WorkReport;
import dev.vez.ports.delivery.Settled;
import dev.vez.ports.delivery.Settlement;
import dev.vez.ports.delivery.SubscribeRequest.AtEnd;
import dev.vez.ports.delivery.Verdict;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NackResult;
import dev.vez.protos.vez.v1.Pause;
import dev.vez.protos.vez.v1.Permanent;
import dev.vez.protos.vez.v1.RetryAfter;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.Snooze;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SubscribeTest {

  private final TestServer server = new TestServer();
  private final ManagedChannel channel = server.connect();

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void shouldOpenWithWhatTheClientAskedFor() throws Exception {
    Subscriber subscriber =
        new Subscriber(channel)
            .send(
                SubscribeRequest.newBuilder()
                    .setCredit(7)
                    .setOpen(SubscribeOpen.newBuilder().setQueue("orders")))
            .read(1);

    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    assertThat(subscription.request)
        .isEqualTo(new dev.vez.ports.delivery.SubscribeRequest("orders", 7, 0, AtEnd.RELEASE));
    subscriber.headers.get(30, TimeUnit.SECONDS);
    subscriber.send(SubscribeRequest.newBuilder().setCredit(3));
    Eventually.until("credit arrives", () -> subscription.granted() == 3);
  }

  @Test
  void shouldDeliverSeveralMessagesPerResponseWithLeaseDeadlineAndAttempt() throws Exception {
    Subscriber subscriber = open().read(1);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    // Before its headers are sent, the stream may still look for deliveries and would find one or
    // two.
    subscriber.headers.get(30, TimeUnit.SECONDS);
    for (int i = 1; i <= 3; i++) {
      subscription.sink.deliver(Deliveries.delivery(i));
    }
    // The answer to this separate call comes over the same connection, after everything sent
    // before.
    HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
    assertThat(subscriber.responses).isEmpty();
    subscription.sink.flush();

    List<Delivery> deliveries = Eventually.next(subscriber.responses).getDeliveriesList();
    assertThat(deliveries).hasSize(3);
    Delivery first = deliveries.getFirst();
    assertThat(first.getMessage().getId()).isEqualTo(Deliveries.id(1).toString());
    assertThat(first.getMessage().getMetadata().getAttempts()).isEqualTo(2);
    assertThat(first.getMessage().getMetadata().getQueue()).isEqualTo("orders");
    assertThat(first.getLeaseMs()).isEqualTo(Deliveries.LEASE_MILLIS);
    assertThat(first.getDeadlineMs()).isEqualTo(1_700_000_001_456L + Deliveries.LEASE_MILLIS);
    assertThat(LeaseToken.parse(first.getLeaseId()))
        .isEqualTo(new LeasedMessage(Deliveries.id(1), Deliveries.lease(1)));
    Eventually.until("all is handed over", () -> subscription.handedOverCount() == 3);
    assertThat(subscription.sent().getLast()).isEqualTo(Deliveries.lease(3));
  }

  @Test
  void shouldDropAnExpiredLeaseAndStateDeadlinesInTheClockOfTheClient() throws Exception {
    Subscriber subscriber = open().read(1);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.send(SubscribeRequest.newBuilder().setCredit(2).setClientTimeMs(1_000_000));
    Eventually.until("credit arrives", () -> subscription.granted() == 2);
    server.time.suspendMillis(10_000);

    subscription.sink.deliver(Deliveries.delivery(1, Bytes.EMPTY, 0));
    subscription.deliver(Deliveries.delivery(2, Bytes.EMPTY, 4));

    Delivery sent = Eventually.next(subscriber.responses).getDeliveries(0);
    assertThat(sent.getLeaseMs()).isEqualTo(4);
    assertThat(sent.getVisibilityTimeoutMs()).isEqualTo(30_000);
    assertThat(sent.getClientDeadlineMs()).as("allows for drift").isEqualTo(1_000_000 + 9_990 + 4);
    assertThat(subscription.dropped).containsExactly(Deliveries.lease(1));
  }

  @Test
  void shouldSendAStopNoticeOnlyAfterItsDelivery() throws Exception {
    Subscriber subscriber = open().read(2);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);

    subscription.sink.stop(new LeasedMessage(Deliveries.id(1), Deliveries.lease(1)));
    subscription.deliver(Deliveries.delivery(1));

    Delivery job = Eventually.next(subscriber.responses).getDeliveries(0);
    assertThat(Eventually.next(subscriber.responses).getStoppedList())
        .containsExactly(job.getLeaseId());
  }

  @Test
  void shouldDeliverTheTimeLimitOfTheQueue() throws Exception {
    Subscriber subscriber = open().read(1);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscription.sink.deliver(Deliveries.delivery(1, Settings.of(Setting.TIMEOUT, 90_000)));
    subscription.sink.flush();

    assertThat(Eventually.next(subscriber.responses).getDeliveries(0).getTimeoutMs())
        .isEqualTo(90_000);
  }

  @Test
  void shouldHandOverNoMoreThanTheClientReads() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    int count = 1_000;
    for (int i = 1; i <= count; i++) {
      subscription.sink.deliver(Deliveries.delivery(i, Bytes.wrap(new byte[10_000])));
    }
    subscription.sink.flush();

    subscriber.read(1);
    int received = Eventually.next(subscriber.responses).getDeliveriesCount();
    assertThat(subscription.handedOverCount()).isLessThan(count / 2);
    subscriber.read(count);
    while (received < count) {
      received += Eventually.next(subscriber.responses).getDeliveriesCount();
    }
    Eventually.until("all is handed over", () -> subscription.handedOverCount() == count);
  }

  /** A client must not be able to fill the heap with messages that it does not read. */
  @Test
  void shouldHaveRoomForFewMessagesWithLargeHeadersIfTheClientDoesNotRead() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);
    Map<String, String> headers = headers(31);
    int delivered = 0;
    while (delivered < 1_000
        && subscription.sink.hasRoom(Deliveries.delivery(delivered + 1, headers).bytes())) {
      subscription.deliver(Deliveries.delivery(++delivered, headers));
    }

    assertThat(delivered - subscription.handedOverCount()).isLessThanOrEqualTo(2);
    assertThat(delivered).isLessThan(100);
  }

  /** Most clients accept responses of up to 4 MiB. */
  @Test
  void shouldDivideMessagesWithLargeHeadersIntoSmallResponses() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);
    int count = 200;
    for (int i = 1; i <= count; i++) {
      subscription.sink.deliver(Deliveries.delivery(i, headers(i % 10 == 0 ? 31 : 1)));
    }
    subscription.sink.flush();

    subscriber.read(count);
    int received = 0;
    while (received < count) {
      SubscribeResponse response = Eventually.next(subscriber.responses);
      received += response.getDeliveriesCount();
      assertThat(response.getDeliveriesCount() == 1 || response.getSerializedSize() < 70_000)
          .as("%s bytes", response.getSerializedSize())
          .isTrue();
    }
  }

  /** The largest message leaves no room for anything else in a response. */
  @Test
  void shouldSendALargeMessageWithoutAnswersAndOtherMessages() throws Exception {
    Subscriber subscriber = open().read(10);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);
    subscriber.send(
        SubscribeRequest.newBuilder().setSettle(SettleRequest.newBuilder().addAcks(token(9))));
    FakeSubscription.Asked asked = Eventually.next(subscription.settled);
    subscription.sink.deliver(Deliveries.delivery(1));
    subscription.sink.deliver(Deliveries.delivery(2, headers(100)));
    subscription.sink.deliver(Deliveries.delivery(3));
    asked.answer().complete(Result.accepted(List.of(Result.accepted(Settled.APPLIED))));

    SubscribeResponse first = Eventually.next(subscriber.responses);
    assertThat(first.getSettledCount()).isOne();
    assertThat(first.getDeliveriesCount()).isOne();
    assertThat(Eventually.next(subscriber.responses).getDeliveriesCount()).isOne();
    assertThat(Eventually.next(subscriber.responses).getDeliveriesCount()).isOne();
  }

  /** Headers with values of 8,000 characters. */
  private static Map<String, String> headers(int count) {
    return IntStream.range(0, count)
        .boxed()
        .collect(Collectors.toMap(i -> "name-" + i, _ -> "v".repeat(8_000)));
  }

  private static dev.vez.protos.vez.v1.Done.Builder done() {
    return dev.vez.protos.vez.v1.Done.newBuilder();
  }

  @Test
  void shouldPassOnWhatClientsReportAboutTheirWork() throws Exception {
    Subscriber subscriber = open().read(10);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);

    subscriber.send(
        SubscribeRequest.newBuilder()
            .setSettle(
                SettleRequest.newBuilder()
                    .addDone(done().setLeaseId(token(1)))
                    .addDone(done().setLeaseId(token(2)).setWorkedMs(0))
                    .addDone(done().setLeaseId(token(3)).putUsed("llm:tokens", 950))
                    .addNacks(
                        Nack.newBuilder()
                            .setLeaseId(token(5))
                            .setError("it broke")
                            .setWorkedMs(7)
                            .putUsed("llm:tokens", 0))
                    .addAcks(token(4))));

    assertThat(Eventually.next(subscription.settled).input().settlements())
        .containsExactly(
            new Settlement.Ack(leased(4)),
            new Settlement.Nack(
                leased(5),
                "it broke",
                new WorkReport(7, List.of(new LimitAmount("llm:tokens", 0))),
                null),
            new Settlement.Ack(leased(1)),
            new Settlement.Ack(leased(2), new WorkReport(0, List.of())),
            new Settlement.Ack(
                leased(3),
                new WorkReport(WorkReport.UNKNOWN, List.of(new LimitAmount("llm:tokens", 950)))));
  }

  @Test
  void shouldPassOnVerdicts() throws Exception {
    Subscriber subscriber = open().read(10);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    Nack.Builder nack = Nack.newBuilder().setLeaseId(token(1));

    subscriber.send(
        SubscribeRequest.newBuilder()
            .setSettle(
                SettleRequest.newBuilder()
                    .addNacks(nack.setRetryAfter(RetryAfter.getDefaultInstance()).build())
                    .addNacks(nack.setRetryAfter(RetryAfter.newBuilder().setMinimum(true)).build())
                    .addNacks(nack.setPause(Pause.newBuilder().setMinimum(true)).build())
                    .addNacks(nack.setSnooze(Snooze.newBuilder().setDelayMs(-1)).build())
                    .addNacks(nack.setPermanent(Permanent.getDefaultInstance()).build())
                    .addNacks(nack.setPause(Pause.newBuilder().setDurationMs(7).setLimit("llm")))));

    assertThat(Eventually.next(subscription.settled).input().settlements())
        .map(each -> ((Settlement.Nack) each).verdict())
        .containsExactly(
            new Verdict.RetryAfter(0),
            new Verdict.RetryAfter(0, true),
            new Verdict.Pause(0, "", true),
            new Verdict.Snooze(Long.MAX_VALUE),
            new Verdict.Permanent(),
            new Verdict.Pause(7, "llm"));
  }

  @Test
  void shouldSettleAndAnswerInOrder() throws Exception {
    Subscriber subscriber = open().read(10);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setSettle(
                SettleRequest.newBuilder()
                    .setSequence(1)
                    .addExtends(Extend.newBuilder().setLeaseId(token(3)).setDurationMs(500))
                    .addNacks(Nack.newBuilder().setLeaseId(token(2)).setError("it broke"))
                    .addAcks(token(1))
                    .addAcks(token(4))));
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setCredit(2)
            .setSettle(SettleRequest.newBuilder().setSequence(2).addAcks(token(5))));
    FakeSubscription.Asked first = Eventually.next(subscription.settled);
    FakeSubscription.Asked second = Eventually.next(subscription.settled);
    assertThat(first.input().settlements())
        .containsExactly(
            new Settlement.Ack(leased(1)),
            new Settlement.Ack(leased(4)),
            new Settlement.Nack(leased(2), "it broke"),
            new Settlement.Extend(leased(3), 500));
    assertThat(first.input().queue()).isEqualTo("orders");
    assertThat(first.input().isFromStream()).isTrue();
    // Credit comes last, so that one log entry can settle messages and lease the next ones.
    assertThat(second.granted()).isZero();
    Eventually.until("credit arrives", () -> subscription.granted() == 2);

    second.answer().complete(Result.rejected(new Rejection.OutcomeUnknown("why")));
    assertThat(subscriber.responses).isEmpty();
    first
        .answer()
        .complete(
            Result.accepted(
                List.of(
                    Result.accepted(Settled.APPLIED),
                    Result.rejected(new Rejection.LeaseLost("orders", "id")),
                    Result.rejected(new Rejection.LeaseNotFound("orders", "id")),
                    Result.rejected(new Rejection.InvalidArgument("duration_ms", "no")))));

    List<SettleResponse> answers = new ArrayList<>();
    while (answers.size() < 2) {
      answers.addAll(Eventually.next(subscriber.responses).getSettledList());
    }
    assertThat(answers.get(0).getSequence()).isEqualTo(1);
    assertThat(answers.get(0).getResultsList())
        .containsExactly(
            SettleStatus.SETTLE_STATUS_SETTLED,
            SettleStatus.SETTLE_STATUS_LEASE_LOST,
            SettleStatus.SETTLE_STATUS_NOT_FOUND,
            SettleStatus.SETTLE_STATUS_FAILED);
    assertThat(answers.get(0).getNackResultsList())
        .containsExactly(NackResult.NACK_RESULT_UNSPECIFIED);
    assertThat(answers.get(0).getFailures(0).getIndex()).isEqualTo(3);
    assertThat(answers.get(0).getFailures(0).getFailure().getReason())
        .isEqualTo("INVALID_ARGUMENT");
    assertThat(answers.get(1).getFailure().getReason()).isEqualTo("OUTCOME_UNKNOWN");
  }

  @Test
  void shouldCountSettlementsOfClosedStreamsInTheEngine() throws Exception {
    // 512 KiB are for settlements, of which a client gets half, and 700 extensions need 200 KiB.
    WireLimits small = new WireLimits(8, 256 << 20, 1 << 20, 64 << 10);
    try (TestServer limited = new TestServer(TestServer.settings().withWire(small))) {
      ManagedChannel greedy = limited.connect();
      for (int i = 0; i < 10; i++) {
        Subscriber subscriber = new Subscriber(greedy).send(openWithExtensions());
        // Its connection delivers in order, so the request has arrived before.
        HealthGrpc.newBlockingStub(greedy).check(HealthCheckRequest.getDefaultInstance());
        subscriber.cancel();
        subscriber.end.get(30, TimeUnit.SECONDS);
      }
      List<FakeSubscription> ofGreedy = List.copyOf(limited.messaging.subscriptions);
      assertThat(ofGreedy).hasSize(10);
      assertThat(ofGreedy).filteredOn(each -> !each.settled.isEmpty()).hasSize(2);

      limited.messaging.subscriptions.clear();
      new Subscriber(limited.connect()).send(openWithExtensions());
      assertThat(Eventually.next(Eventually.next(limited.messaging.subscriptions).settled).input())
          .satisfies(input -> assertThat(input.settlements()).hasSize(700));
    }
  }

  private static SubscribeRequest.Builder openWithExtensions() {
    Extend extend = Extend.newBuilder().setLeaseId(token(1)).setDurationMs(500).build();
    return SubscribeRequest.newBuilder()
        .setOpen(SubscribeOpen.newBuilder().setQueue("orders"))
        .setSettle(SettleRequest.newBuilder().addAllExtends(Collections.nCopies(700, extend)));
  }

  @Test
  void shouldRefuseATokenThatIsNotALeaseAndGoOn() throws Exception {
    Subscriber subscriber = open().read(10);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setSettle(
                SettleRequest.newBuilder()
                    .setSequence(1)
                    .addAcks(ByteString.copyFromUtf8("nonsense"))));

    SettleResponse answer = Eventually.next(subscriber.responses).getSettled(0);
    assertThat(answer.getFailure().getReason()).isEqualTo("INVALID_ARGUMENT");
    assertThat(answer.getFailure().getMessage()).contains("acks");
    assertThat(subscription.settled).isEmpty();
    assertThat(subscriber.end).isNotDone();
  }

  @Test
  void shouldAnswerAllThatItWasSentBeforeItEnds() throws Exception {
    Subscriber subscriber = open().read(10);
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.send(
        SubscribeRequest.newBuilder()
            .setSettle(SettleRequest.newBuilder().setSequence(1).addAcks(token(1))));
    FakeSubscription.Asked asked = Eventually.next(subscription.settled);
    subscriber.finish();
    assertThat(subscription.timesClosed()).isZero();
    asked.answer().complete(Result.accepted(List.of(Result.accepted(Settled.APPLIED))));

    assertThat(Eventually.next(subscriber.responses).getSettledCount()).isEqualTo(1);
    assertThat(subscriber.end.get(30, TimeUnit.SECONDS).isOk()).isTrue();
    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
    assertThat(subscription.timesDisconnected()).isZero();
  }

  @Test
  void shouldCloseTheSubscriptionWhenTheClientGoes() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);
    subscriber.cancel();

    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
  }

  @Test
  void shouldPassOnTheAbandonedHandlersOnlyIfTheyAreSet() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);

    subscriber.send(SubscribeRequest.newBuilder().setAbandonedHandlers(-1));
    subscriber.send(SubscribeRequest.newBuilder().setStarted(token(3)));
    Eventually.until("the start arrives", () -> !subscription.started.equals(LeaseId.NONE));
    assertThat(subscription.abandonedHandlers).isEqualTo(Integer.MAX_VALUE);

    subscriber.send(SubscribeRequest.newBuilder().setAbandonedHandlers(0));
    Eventually.until("the handlers have ended", () -> subscription.abandonedHandlers == 0);
  }

  @Test
  void shouldTellTheEngineWhatAClientHadStartedWhenItsConnectionBroke() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);
    subscriber.send(SubscribeRequest.newBuilder().setStarted(token(3)));
    LeaseId third = Objects.requireNonNull(LeaseToken.parse(token(3))).lease();
    Eventually.until("the start arrives", () -> subscription.started.equals(third));

    channel.shutdownNow();

    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
    assertThat(subscription.timesDisconnected()).isOne();
  }

  @Test
  void shouldEndAsTheEngineSays() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);
    subscription.sink.end(new Rejection.LeaderAt("10.0.0.7:5555"));

    Failure failure = subscriber.failure.get(30, TimeUnit.SECONDS);
    assertThat(failure.reason()).isEqualTo("NOT_LEADER");
    assertThat(failure.leader()).contains("10.0.0.7:5555");
  }

  @Test
  void shouldEndWhereTheQueueIsNotThere() throws Exception {
    server.messaging.onSubscribe =
        subscription ->
            CompletableFuture.completedStage(
                Result.rejected(new Rejection.QueueNotFound("orders")));

    assertThat(open().failure.get(30, TimeUnit.SECONDS).code()).isEqualTo(Status.Code.NOT_FOUND);
  }

  @Test
  void shouldInsistOnOneOpeningRequest() throws Exception {
    Failure none =
        new Subscriber(channel)
            .send(SubscribeRequest.newBuilder().setCredit(1))
            .failure
            .get(30, TimeUnit.SECONDS);
    assertThat(none.badField()).isEqualTo("open");

    Failure two =
        open()
            .send(SubscribeRequest.newBuilder().setOpen(SubscribeOpen.newBuilder().setQueue("q")))
            .failure
            .get(30, TimeUnit.SECONDS);
    assertThat(two.badField()).isEqualTo("open");
  }

  @Test
  void shouldEndWithADrain() throws Exception {
    Subscriber subscriber = open();
    FakeSubscription subscription = Eventually.next(server.messaging.subscriptions);
    subscriber.headers.get(30, TimeUnit.SECONDS);

    assertThat(server.server.drain(Eventually.PATIENCE_MILLIS, () -> {})).isTrue();

    assertThat(subscriber.failure.get(30, TimeUnit.SECONDS).reason()).isEqualTo("DRAINING");
    Eventually.until("the subscription is closed", () -> subscription.timesClosed() == 1);
  }

  private Subscriber open() {
    return new Subscriber(channel)
        .send(
            SubscribeRequest.newBuilder()
                .setCredit(10)
                .setOpen(SubscribeOpen.newBuilder().setQueue("orders")));
  }

  private static LeasedMessage leased(int number) {
    return new LeasedMessage(Deliveries.id(number), Deliveries.lease(number));
  }

  private static ByteString token(int number) {
    return LeaseToken.of(Deliveries.id(number), Deliveries.lease(number));
  }
}
