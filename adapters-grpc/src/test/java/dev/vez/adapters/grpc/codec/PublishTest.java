package dev.vez.adapters.grpc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.grpc.Eventually;
import dev.vez.adapters.grpc.FakeCaller;
import dev.vez.adapters.grpc.FakeMessaging;
import dev.vez.adapters.grpc.TestServer;
import dev.vez.adapters.grpc.connection.WireLimits;
import dev.vez.adapters.grpc.server.CallLimits;
import dev.vez.adapters.grpc.server.GrpcServerSettings;
import dev.vez.domain.id.MessageId;
import dev.vez.ports.api.PublishInput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.protos.fila.v1.EnqueueRequest;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.MetadataUtils;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PublishTest {

  private static final MessageId ID = FakeMessaging.FIRST_ID;
  private static final String LARGE = "x".repeat(100_000);

  private final Queue<CompletableFuture<Result<List<Result<MessageId>>>>> answers =
      new ConcurrentLinkedQueue<>();
  private TestServer server = new TestServer();
  private ManagedChannel channel = server.connect();

  @AfterEach
  void close() {
    server.close();
  }

  /** The limit applies to each request, not to all requests of a stream. */
  @Test
  void shouldAcceptMoreBytesInAStreamThanInARequest() throws Exception {
    // Each message also has it in a header.
    String body = "x".repeat(CallLimits.DEFAULT.maxMessageBytes() / 3);
    Publisher publisher = new Publisher(channel).read(10);

    for (int i = 0; i < 4; i++) {
      publisher.send(i, "orders", body);
      assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
    }
  }

  @Test
  void shouldHandOnWhatTheClientSentAndAnswerEachMessage() throws Exception {
    Publisher publisher = new Publisher(channel).read(10).send(7, "orders", "a", "b");

    PublishInput input = Eventually.next(server.messaging.inputs);
    assertThat(input.queue()).isEqualTo("orders");
    assertThat(input.stream()).isNotNull();
    assertThat(bodies(input)).containsExactly("a", "b");
    assertThat(input.messages().getLast().content().headers())
        .containsExactly(Map.entry("of", "b"));
    PublishResponse response = Eventually.next(publisher.responses);
    assertThat(response.getSequence()).isEqualTo(7);
    assertThat(response.hasFailure()).isFalse();
    assertThat(response.getResultsList())
        .hasSize(2)
        .allSatisfy(result -> assertThat(result.getMessageId()).isEqualTo(ID.toString()));
  }

  @Test
  void shouldPassOnTheDeduplicationKey() throws Exception {
    PublishRequest request =
        PublishRequest.newBuilder()
            .setQueue("orders")
            .addMessages(NewMessage.newBuilder().setIdempotencyKey("order-17"))
            .addMessages(NewMessage.newBuilder())
            .build();

    new Publisher(channel).send(request);

    assertThat(Eventually.next(server.messaging.inputs).messages())
        .extracting(PublishInput.Message::idempotencyKey)
        .containsExactly("order-17", "");
  }

  @Test
  void shouldAnswerInOrderWhateverOrderTheEngineAnswersIn() throws Exception {
    answerLater();
    Publisher publisher =
        new Publisher(channel).read(10).send(1, "a", "1").send(2, "b", "2").send(3, "a", "3");
    List<CompletableFuture<Result<List<Result<MessageId>>>>> asked = asked(3);

    asked.get(2).complete(accepted(1));
    asked.get(1).complete(accepted(1));
    assertThat(publisher.responses).isEmpty();
    asked.get(0).complete(accepted(1));

    for (long sequence = 1; sequence <= 3; sequence++) {
      assertThat(Eventually.next(publisher.responses).getSequence()).isEqualTo(sequence);
    }
  }

  @Test
  void shouldSayOfEachMessageWhyItWasNotAccepted() throws Exception {
    server.messaging.onBatch =
        input ->
            CompletableFuture.completedStage(
                Result.accepted(
                    List.of(
                        Result.accepted(ID),
                        Result.rejected(
                            new Rejection.ResourceExhausted("limits.some", "it is full", 50)))));

    PublishResponse response =
        Eventually.next(new Publisher(channel).read(1).send(1, "orders", "a", "b").responses);

    assertThat(response.getResults(0).getMessageId()).isEqualTo(ID.toString());
    var failure = response.getResults(1).getFailure();
    assertThat(failure.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED.value());
    assertThat(failure.getReason()).isEqualTo("LIMIT_REACHED");
    assertThat(failure.getMessage()).contains("limits.some");
    assertThat(failure.getRetryAfterMs()).isEqualTo(50);
  }

  @Test
  void shouldReportARejectedRequestAndContinue() throws Exception {
    server.messaging.onBatch =
        input ->
            input.queue().equals("mine")
                ? CompletableFuture.completedStage(accepted(1))
                : CompletableFuture.completedStage(
                    Result.rejected(new Rejection.LeaderAt("10.0.0.7:5555")));
    Publisher publisher =
        new Publisher(channel).read(10).send(1, "theirs", "a").send(3, "mine", "a");

    PublishResponse refused = Eventually.next(publisher.responses);
    assertThat(refused.getResultsList()).isEmpty();
    assertThat(refused.getFailure().getReason()).isEqualTo("NOT_LEADER");
    assertThat(refused.getFailure().getLeaderAddress()).isEqualTo("10.0.0.7:5555");
    assertThat(refused.getFailure().getRetryAfterMs()).isPositive();
    assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
  }

  @Test
  void shouldAnswerAllThatItWasSentBeforeItEnds() throws Exception {
    answerLater();
    Publisher publisher = new Publisher(channel).read(10).send(1, "a", "1").send(2, "a", "2");
    publisher.finish();
    List<CompletableFuture<Result<List<Result<MessageId>>>>> asked = asked(2);

    asked.get(0).complete(accepted(1));
    Eventually.next(publisher.responses);
    assertThat(publisher.end).isNotDone();
    asked.get(1).complete(accepted(1));

    Eventually.next(publisher.responses);
    assertThat(publisher.end.get(30, TimeUnit.SECONDS).isOk()).isTrue();
  }

  @Test
  @Tag("ci")
  void shouldReadNoMoreThanAClientReadsAnswersOf() throws Exception {
    String[] many = IntStream.range(0, 100).mapToObj(Integer::toString).toArray(String[]::new);
    Publisher publisher = new Publisher(channel);
    // The transport buffers 1 to 2 MiB, which is 260 to 520 answers.
    int sent = 2_000;
    for (int i = 0; i < sent; i++) {
      publisher.send(i, "orders", many);
    }

    publisher.read(1);
    Eventually.next(publisher.responses);
    assertThat(batchesAtRest()).isLessThan(sent / 2);
    publisher.read(sent);
    for (int i = 1; i < sent; i++) {
      assertThat(Eventually.next(publisher.responses).getSequence()).isEqualTo(i);
    }
  }

  @Test
  void shouldLetStreamsWaitWhileTheirClientHasTooMuchInTheEngine() throws Exception {
    restartWithRoomForThreeOfAClient();
    answerLater();
    List<Publisher> publishers = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      publishers.add(new Publisher(channel).read(10).send(i, "q", LARGE));
    }
    List<CompletableFuture<Result<List<Result<MessageId>>>>> asked = asked(3);
    awaitArrivalOfAll();
    assertThat(answers).hasSize(3);

    // Another client does not wait.
    new Publisher(server.connect()).read(10).send(1, "q", LARGE);
    asked(4);

    asked.get(0).complete(accepted(1));
    asked(5);
    awaitArrivalOfAll();
    assertThat(answers).hasSize(5);
    asked.get(1).complete(accepted(1));
    asked(6).forEach(each -> each.complete(accepted(1)));

    for (Publisher publisher : publishers) {
      assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
    }
  }

  @Test
  void shouldCountWhatTheEngineHasAfterTheStreamIsClosed() throws Exception {
    restartWithRoomForThreeOfAClient();
    answerLater();
    for (int i = 0; i < 20; i++) {
      Publisher publisher = new Publisher(channel).read(10).send(i, "q", LARGE);
      awaitArrivalOfAll();
      publisher.cancel();
      publisher.end.get(30, TimeUnit.SECONDS);
    }
    awaitArrivalOfAll();
    assertThat(answers).hasSize(3);

    asked(3).forEach(each -> each.complete(accepted(1)));

    // The requests of closed streams that still waited are gone.
    server.messaging.onBatch = _ -> CompletableFuture.completedStage(accepted(1));
    for (int i = 0; i < 20; i++) {
      Publisher publisher = new Publisher(channel).read(10).send(i, "q", LARGE);
      assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
    }
    assertThat(server.messaging.inputs).hasSize(3 + 20);
  }

  @Test
  void shouldAcceptARequestThatIsLargerThanTheShareOfAClient() throws Exception {
    restartWithRoomForThreeOfAClient();

    Publisher publisher =
        new Publisher(channel).read(10).send(1, "q", LARGE.repeat(15)).send(2, "q", LARGE);

    assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
    assertThat(Eventually.next(publisher.responses).getResultsCount()).isEqualTo(1);
  }

  @Test
  void shouldAnswerWhatItHasTakenWhenItDrainsAndTakeNothingMore() throws Exception {
    answerLater();
    Publisher publisher = new Publisher(channel).read(10).send(1, "a", "1");
    List<CompletableFuture<Result<List<Result<MessageId>>>>> asked = asked(1);

    CompletableFuture<Boolean> drained = new CompletableFuture<>();
    Thread draining =
        Thread.ofPlatform()
            .start(
                () -> drained.complete(server.server.drain(Eventually.PATIENCE_MILLIS, () -> {})));
    // The drain notifies all calls before it starts to wait for them.
    Eventually.until("it waits", () -> draining.getState() == Thread.State.TIMED_WAITING);
    publisher.send(2, "a", "2");
    assertThat(isRefused())
        .isTrue(); // This call uses the same connection, so the batch has arrived before it.
    asked.getFirst().complete(accepted(1));

    assertThat(Eventually.next(publisher.responses).getSequence()).isEqualTo(1);
    Failure failure = publisher.failure.get(30, TimeUnit.SECONDS);
    assertThat(failure.reason()).isEqualTo("DRAINING");
    assertThat(failure.retry()).isPresent();
    assertThat(publisher.responses).isEmpty();
    assertThat(answers).hasSize(1);
    assertThat(drained.get(30, TimeUnit.SECONDS)).isTrue();
  }

  /** Otherwise, the client would send them again, and they would be enqueued twice. */
  @Test
  void shouldAnswerRequestsInProgressIfTheNodeLosesTheLeader() throws Exception {
    assertThat(endAfterBatchesInProgress(new Rejection.LeaderUnknown()).getCode())
        .isEqualTo(Status.Code.UNAVAILABLE);
  }

  @Test
  void shouldAnswerRequestsInProgressIfTheApiKeyIsRevoked() throws Exception {
    assertThat(endAfterBatchesInProgress(new Rejection.Unauthenticated("revoked")).getCode())
        .isEqualTo(Status.Code.UNAUTHENTICATED);
  }

  private Status endAfterBatchesInProgress(Rejection refusal) throws Exception {
    FakeCaller caller = new FakeCaller();
    server.access.callers.put("known", caller);
    answerLater();
    Metadata headers = new Metadata();
    headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer known");
    Publisher publisher =
        new Publisher(
                ClientInterceptors.intercept(
                    channel, MetadataUtils.newAttachHeadersInterceptor(headers)))
            .read(10)
            .send(1, "a", "1");
    List<CompletableFuture<Result<List<Result<MessageId>>>>> asked = asked(1);

    caller.refusal = refusal;
    server.access.callersChanged();
    asked.getFirst().complete(accepted(1));

    assertThat(Eventually.next(publisher.responses).getSequence()).isEqualTo(1);
    return publisher.end.get(30, TimeUnit.SECONDS);
  }

  @Test
  void shouldSayThatOutcomesAreUnknownWhereADrainTakesTooLong() throws Exception {
    answerLater();
    Publisher publisher = new Publisher(channel).read(10).send(1, "a", "1");
    asked(1);

    assertThat(server.server.drain(1, () -> {})).isFalse();

    Failure failure = publisher.failure.get(30, TimeUnit.SECONDS);
    assertThat(failure.reason()).isEqualTo("OUTCOME_UNKNOWN");
    assertThat(failure.retry()).isEmpty();
  }

  @Test
  void shouldSayHowLargeAMessageMayBeBeforeItReadsAny() throws Exception {
    CompletableFuture<Metadata> headers = new CompletableFuture<>();
    ClientCall<byte[], PublishResponse> call = newCallOfBytes(channel);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onHeaders(Metadata received) {
            headers.complete(received);
          }
        },
        new Metadata());

    Metadata.Key<String> key =
        Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER);
    assertThat(headers.get(30, TimeUnit.SECONDS).get(key)).isEqualTo("4161536");
    call.cancel("done", null);
  }

  @Test
  void shouldEndWhereARequestCannotBeUnderstood() throws Exception {
    CompletableFuture<Status> end = new CompletableFuture<>();
    ClientCall<byte[], PublishResponse> call = newCallOfBytes(channel);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage("not a message".getBytes(StandardCharsets.UTF_8));

    assertThat(end.get(30, TimeUnit.SECONDS).getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
  }

  @Test
  void shouldForgetAStreamWhoseClientHasGone() throws Exception {
    answerLater();
    Publisher publisher = new Publisher(channel).read(10).send(1, "a", "1");
    List<CompletableFuture<Result<List<Result<MessageId>>>>> asked = asked(1);

    publisher.cancel();
    publisher.end.get(30, TimeUnit.SECONDS);

    // A drain waits for every open call, so none is left.
    assertThat(server.server.drain(Eventually.PATIENCE_MILLIS, () -> {})).isTrue();
    asked.getFirst().complete(accepted(1));
  }

  private boolean isRefused() {
    try {
      FilaServiceGrpc.newBlockingStub(channel).enqueue(EnqueueRequest.getDefaultInstance());
      return false;
    } catch (StatusRuntimeException refused) {
      return true;
    }
  }

  private void restartWithRoomForThreeOfAClient() {
    restart(TestServer.settings().withWire(new WireLimits(80, 256 << 20, 1 << 20, 1 << 20)));
  }

  private void restart(GrpcServerSettings settings) {
    server.close();
    server = new TestServer(settings);
    channel = server.connect();
  }

  /** A health check uses the same connection, so it arrives after everything sent before. */
  private void awaitArrivalOfAll() {
    HealthGrpc.newBlockingStub(channel).check(HealthCheckRequest.getDefaultInstance());
  }

  private void answerLater() {
    server.messaging.onBatch =
        input -> {
          CompletableFuture<Result<List<Result<MessageId>>>> answer = new CompletableFuture<>();
          answers.add(answer);
          return answer;
        };
  }

  /** Waits until the engine has received this many batches. */
  private List<CompletableFuture<Result<List<Result<MessageId>>>>> asked(int times) {
    Eventually.until("the engine is asked " + times + " times", () -> answers.size() >= times);
    return List.copyOf(answers);
  }

  /**
   * Returns how many batches the engine has received once no more arrive, even if the connection is
   * used for other calls.
   */
  private int batchesAtRest() {
    int before = -1;
    int times = 0;
    while (times < 20) {
      int now = server.messaging.inputs.size();
      times = now == before ? times + 1 : 0;
      before = now;
      awaitArrivalOfAll();
    }
    return before;
  }

  private static Result<List<Result<MessageId>>> accepted(int messages) {
    return Result.accepted(
        IntStream.range(0, messages)
            .<Result<MessageId>>mapToObj(i -> Result.accepted(ID))
            .toList());
  }

  private static List<String> bodies(PublishInput input) {
    return input.messages().stream()
        .map(
            message ->
                new String(message.content().payload().toByteArray(), StandardCharsets.UTF_8))
        .toList();
  }

  private static ClientCall<byte[], PublishResponse> newCallOfBytes(Channel channel) {
    MethodDescriptor<PublishRequest, PublishResponse> method = VezServiceGrpc.getPublishMethod();
    MethodDescriptor<byte[], PublishResponse> bytes =
        method.toBuilder(
                new MethodDescriptor.Marshaller<byte[]>() {
                  @Override
                  public InputStream stream(byte[] value) {
                    return new ByteArrayInputStream(value);
                  }

                  @Override
                  public byte[] parse(InputStream stream) {
                    throw new UnsupportedOperationException();
                  }
                },
                method.getResponseMarshaller())
            .build();
    return channel.newCall(bytes, CallOptions.DEFAULT);
  }
}
