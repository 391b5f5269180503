package dev.vez.client;

import static dev.vez.client.StreamingBroker.failed;
import static dev.vez.client.StreamingBroker.failure;
import static dev.vez.client.TestCalls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
import dev.vez.protos.vez.v1.RetryKey;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.lang.Thread.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class ProducerTest {

  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();

  @Test
  void shouldSendMessagesOfAQueueInOrderAndAnswerEach() {
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<String>> answers =
          IntStream.range(0, 1_000).mapToObj(i -> send(producer, "orders", "m" + i)).toList();

      for (int i = 0; i < answers.size(); i++) {
        assertThat(join(answers.get(i))).isEqualTo("id-of-m" + i);
      }
    }
    assertThat(bodies()).isEqualTo(IntStream.range(0, 1_000).mapToObj(i -> "m" + i).toList());
    assertThat(broker.publishStreams).hasValue(1);
  }

  @Test
  void shouldReturnTheResultsOfSeveralQueuesInOrder() {
    List<Published> results =
        client.publishAll(
            List.of(Message.of("a", "1"), Message.of("b", "2"), Message.of("a", "3")));

    assertThat(results).map(Published::id).containsExactly("id-of-1", "id-of-2", "id-of-3");
  }

  @Test
  void shouldSendASingleMessageOnTheThreadOfTheCaller() throws IOException {
    Set<Thread> senders = ConcurrentHashMap.newKeySet();
    broker.onBatch =
        batch -> {
          senders.add(Thread.currentThread());
          return StreamingBroker.accepted(batch);
        };
    // Without executors, the broker runs on the thread that sends.
    Server direct =
        InProcessServerBuilder.forName("direct")
            .directExecutor()
            .addService(broker.service())
            .build()
            .start();
    try (VezClient own =
            new VezClient(
                InProcessChannelBuilder.forName("direct").directExecutor().build(),
                ClientOptions.DEFAULT);
        Producer producer = own.producer(ProducerOptions.DEFAULT)) {
      for (int i = 0; i < 100; i++) {
        join(send(producer, "q", "m"));
        // The producer's thread takes the next message too, unless it has finished sending.
        senders.stream()
            .filter(each -> !each.equals(Thread.currentThread()))
            .forEach(ProducerTest::awaitWaiting);
      }
      assertThat(senders).contains(Thread.currentThread());
    } finally {
      direct.shutdownNow();
    }
  }

  @Test
  void shouldShareABatchAmongMessagesThatWaitAndLetQueuesTakeTurns() throws Exception {
    broker.opening = new CountDownLatch(1);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      IntStream.range(0, 600).forEach(i -> send(producer, "busy", "m" + i));
      send(producer, "other", "m");
      broker.opening.countDown();

      assertThat(bodies(next())).hasSize(512);
      assertThat(next().getQueue()).isEqualTo("other");
      assertThat(bodies(next())).hasSize(88);
    }
  }

  @Test
  void shouldGiveEachQueueBatchesOfItsOwn() throws Exception {
    broker.opening = new CountDownLatch(1);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      send(producer, "a", "1");
      send(producer, "b", "2");
      send(producer, "a", "3");
      broker.opening.countDown();
      PublishRequest first = next();
      PublishRequest second = next();
      assertThat(List.of(first.getQueue(), second.getQueue())).containsExactly("a", "b");
      assertThat(bodies(first)).containsExactly("1", "3");
    }
  }

  @Test
  void shouldSendABatchOfEachQueueWhileABusyQueueWaits() throws Exception {
    broker.onBatch = request -> null;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withRequestsInFlight(1))) {
      for (String queue : List.of("busy", "busy", "a", "busy", "b")) {
        send(producer, queue, "m");
      }
      for (String queue : List.of("busy", "a", "b")) {
        assertThat(next().getQueue()).isEqualTo(queue);
      }

      broker.onBatch = StreamingBroker::accepted;
      broker.endPublishing(StreamingBroker.status(Status.Code.UNAVAILABLE, "DRAINING"));
    }
  }

  @Test
  void shouldHoldBackWhoeverGivesMoreThanMayBeUnanswered() throws Exception {
    broker.onBatch = request -> null;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withUnansweredMessages(2))) {
      CompletableFuture<String> first = send(producer, "q", "1").toCompletableFuture();
      next();
      send(producer, "q", "2");
      next();
      CompletableFuture<CompletionStage<String>> third = new CompletableFuture<>();
      awaitWaiting(Thread.ofPlatform().start(() -> third.complete(send(producer, "q", "3"))));
      assertThat(third).isNotDone();

      broker.onBatch = StreamingBroker::accepted;
      broker.endPublishing(StreamingBroker.status(Status.Code.UNAVAILABLE, "DRAINING"));
      assertThat(join(third.get(30, TimeUnit.SECONDS))).isEqualTo("id-of-3");
      assertThat(join(first)).isEqualTo("id-of-1");
    }
  }

  @Test
  void shouldSendAgainWhatWasCertainlyNotAccepted() {
    AtomicInteger asked = new AtomicInteger();
    broker.onBatch =
        request ->
            asked.incrementAndGet() < 4
                ? failed(
                    request,
                    failure(Status.Code.RESOURCE_EXHAUSTED, "A_NEWER_REASON").setRetryAfterMs(1))
                : StreamingBroker.accepted(request);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      assertThat(producer.publish(Message.of("q", "m")).id()).isEqualTo("id-of-m");
    }
    assertThat(asked).hasValue(4);
  }

  @Test
  void shouldSayOnceWhyMessagesAreRejectedForASecond() {
    AtomicInteger asked = new AtomicInteger();
    broker.onBatch =
        request ->
            asked.incrementAndGet() < 3
                ? failed(
                    request,
                    failure(Status.Code.RESOURCE_EXHAUSTED, "LIMIT_REACHED")
                        .setMessage("the disk is full")
                        .setRetryAfterMs(asked.get() == 1 ? 1_000 : 1))
                : StreamingBroker.accepted(request);
    try (LoggedWarnings warnings = new LoggedWarnings()) {
      assertThat(client.publish(Message.of("stalled", "m")).id()).isEqualTo("id-of-m");

      assertThat(warnings.containing("Queue stalled: publishing is stalled"))
          .singleElement()
          .asString()
          .contains("the disk is full");
    }
  }

  @Test
  void shouldFailOnlyTheMessagesThatWereRefused() {
    broker.onBatch =
        request ->
            PublishResponse.newBuilder()
                .setSequence(request.getSequence())
                .addResults(
                    PublishResult.newBuilder()
                        .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
                        .setMessageId("first"))
                .addResults(
                    PublishResult.newBuilder()
                        .setFailure(
                            failure(Status.Code.INVALID_ARGUMENT, "INVALID_ARGUMENT")
                                .setMessage("headers: too many")))
                .addResults(
                    PublishResult.newBuilder()
                        .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
                        .setMessageId("third"))
                .build();
    broker.opening = new CountDownLatch(1);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<String>> answers =
          List.of(send(producer, "q", "1"), send(producer, "q", "2"), send(producer, "q", "3"));
      broker.opening.countDown();
      assertThat(join(answers.get(0))).isEqualTo("first");
      VezException failure = failureOf(answers.get(1));
      assertThat(failure.code()).isEqualTo(VezException.Code.INVALID_ARGUMENT);
      assertThat(failure).hasMessage("headers: too many");
      assertThat(join(answers.get(2))).isEqualTo("third");
    }
    assertThat(broker.batches).hasSize(1);
  }

  @Test
  void shouldNeverSendAgainWhatMayHaveBeenAcceptedWithoutSafeRetries() throws Exception {
    broker.onBatch = request -> null;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withIdempotency(false))) {
      CompletionStage<String> unknown = send(producer, "q", "1");
      next();
      broker.onBatch = StreamingBroker::accepted;
      broker.endPublishing(Status.UNAVAILABLE.asRuntimeException());

      assertThat(failureOf(unknown).reason()).isEqualTo("OUTCOME_UNKNOWN");
      assertThat(join(send(producer, "q", "2"))).isEqualTo("id-of-2");
      assertThat(bodies(next())).containsExactly("2");
      assertThat(broker.publishStreams).hasValue(2);
    }
  }

  @Test
  void shouldSendAgainByTheSameKeyWhatMayHaveBeenAcceptedAndHaveItOnce() throws Exception {
    Map<String, String> accepted = new LinkedHashMap<>();
    AtomicInteger batches = new AtomicInteger();
    broker.onBatch =
        request -> {
          PublishResponse.Builder response =
              PublishResponse.newBuilder().setSequence(request.getSequence());
          RetryKey retry = request.getRetry();
          for (int i = 0; i < request.getMessagesCount(); i++) {
            NewMessage message = request.getMessages(i);
            String id =
                accepted.computeIfAbsent(
                    retry.getKey() + (retry.getPositionsCount() == 0 ? i : retry.getPositions(i)),
                    _ -> accepted.size() + "-" + message.getPayload().toStringUtf8());
            response.addResults(
                PublishResult.newBuilder()
                    .setStatus(PublishStatus.PUBLISH_STATUS_CREATED)
                    .setMessageId(id));
          }
          // Leaves the first batch unanswered.
          return batches.incrementAndGet() == 1 ? null : response.build();
        };
    broker.opening = new CountDownLatch(1);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<String>> answers =
          List.of(send(producer, "q", "a"), send(producer, "q", "b"));
      CompletableFuture<Void> flushed = CompletableFuture.runAsync(producer::flush);
      broker.opening.countDown();
      PublishRequest first = next();
      broker.endPublishing(Status.UNAVAILABLE.asRuntimeException());

      assertThat(join(answers.get(0))).isEqualTo("0-a");
      assertThat(join(answers.get(1))).isEqualTo("1-b");
      flushed.get(30, TimeUnit.SECONDS);
      assertThat(next().getRetry().getKey()).isEqualTo(first.getRetry().getKey()).isNotEmpty();
      send(producer, "q", "c");
    }
    assertThat(accepted.values()).containsExactly("0-a", "1-b", "2-c");
  }

  @Test
  void shouldSendAgainOnlyWithAKeyWhatTheBrokerDoesNotKnow() throws Exception {
    broker.onBatch =
        request -> failed(request, failure(Status.Code.UNAVAILABLE, "OUTCOME_UNKNOWN"));
    broker.opening = new CountDownLatch(1);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withIdempotency(false))) {
      CompletionStage<String> keyed =
          producer
              .send(Message.of("q", "keyed").idempotencyKey("order-17"))
              .thenApply(Published::id);
      CompletionStage<String> plain = send(producer, "q", "plain");
      CompletableFuture<Void> flushed = CompletableFuture.runAsync(producer::flush);
      broker.opening.countDown();
      assertThat(failureOf(plain).reason()).isEqualTo("OUTCOME_UNKNOWN");
      assertThat(keys(next())).containsExactly("order-17", "");
      broker.onBatch = StreamingBroker::accepted;

      assertThat(join(keyed)).isEqualTo("id-of-keyed");
      flushed.get(30, TimeUnit.SECONDS);
    }
    broker.batches.forEach(repeat -> assertThat(keys(repeat)).containsExactly("order-17"));
    assertThat(broker.batches).isNotEmpty();
  }

  @Test
  @Tag("ci")
  void shouldNotSayThatAMessageWasNotAcceptedOnceItMayHaveBeen() throws Exception {
    broker.onBatch = request -> null;
    try (Producer producer =
        client.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofSeconds(5)))) {
      CompletionStage<String> answer = send(producer, "q", "m");
      next();
      broker.onBatch =
          request ->
              failed(
                  request,
                  failure(Status.Code.RESOURCE_EXHAUSTED, "LIMIT_REACHED").setRetryAfterMs(10));
      broker.endPublishing(Status.UNAVAILABLE.asRuntimeException());

      VezException failure = failureOf(answer);
      assertThat(failure.reason()).isEqualTo("OUTCOME_UNKNOWN");
      assertThat(broker.batches).hasSizeGreaterThan(1);
    }
  }

  @Test
  void shouldSendAgainInOrderWhatAServerThatDrainsHasNotAnswered() throws Exception {
    broker.onBatch = request -> null;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<String>> answers = new ArrayList<>();
      for (int i = 0; i < 5; i++) {
        answers.add(send(producer, "q", "m" + i));
        next();
      }
      broker.onBatch = StreamingBroker::accepted;
      broker.endPublishing(StreamingBroker.status(Status.Code.UNAVAILABLE, "DRAINING"));

      answers.forEach(ProducerTest::join);
      assertThat(bodies()).containsExactly("m0", "m1", "m2", "m3", "m4");
    }
  }

  /**
   * Clients must not send thousands of retries per second to a node that is busy with an election.
   */
  @Test
  void shouldPauseBeforeEachRepeatWhileNobodyLeads() {
    int refusals = 5;
    leadAfter(refusals);
    long start = System.nanoTime();
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      assertThat(join(send(producer, "q", "m"))).isEqualTo("id-of-m");
    }
    assertThat(Duration.ofNanos(System.nanoTime() - start))
        .isGreaterThanOrEqualTo(Duration.ofMillis(10L * refusals));
    assertThat(broker.batches).hasSize(refusals + 1);
  }

  @Test
  void shouldSendNothingOfAQueueBeforeWhatWasRefused() throws Exception {
    leadAfter(2);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withRequestsInFlight(1))) {
      List<CompletionStage<String>> answers = new ArrayList<>(List.of(send(producer, "q", "m0")));
      next();
      IntStream.range(1, 4).forEach(i -> answers.add(send(producer, "q", "m" + i)));
      answers.forEach(ProducerTest::join);
    }
    assertThat(bodies(next())).startsWith("m0"); // The second one that is rejected.
    assertThat(bodies()).containsExactly("m0", "m1", "m2", "m3");
  }

  @Test
  void shouldGiveUpInTimeWhereNoBrokerIsReached() {
    ManagedChannel nowhere = InProcessChannelBuilder.forName("nobody is here").build();
    try (VezClient lost = new VezClient(nowhere, ClientOptions.DEFAULT);
        Producer producer =
            lost.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofMillis(300)))) {
      VezException failure = failureOf(send(producer, "q", "m"));
      assertThat(failure.code()).isEqualTo(VezException.Code.DEADLINE_EXCEEDED);
      assertThat(failure.getCause()).isInstanceOf(VezException.class);
    }
  }

  @Test
  void shouldFailAtOnceWhereTheCallerIsNotLetIn() {
    broker.onBatch =
        request -> {
          broker.endPublishing(Status.UNAUTHENTICATED.asRuntimeException());
          return null;
        };
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      assertThat(failureOf(send(producer, "q", "m")).code())
          .isEqualTo(VezException.Code.UNAUTHENTICATED);
    }
  }

  @Test
  void shouldFailAtOnceWhereNoStreamCanBeOpened() throws IOException {
    Server other = InProcessServerBuilder.forName("without Publish").build().start();
    try (VezClient lost =
            new VezClient(
                InProcessChannelBuilder.forName("without Publish").build(), ClientOptions.DEFAULT);
        Producer producer =
            lost.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofDays(1)))) {
      assertThat(failureOf(send(producer, "q", "m")).code())
          .isEqualTo(VezException.Code.UNIMPLEMENTED);
    } finally {
      other.shutdownNow();
    }
  }

  @Test
  void shouldAnswerAllBeforeItIsClosedAndTakeNothingAfter() {
    Producer producer = client.producer(ProducerOptions.DEFAULT);
    CompletionStage<String> answer = send(producer, "q", "m");
    producer.close();
    assertThat(join(answer)).isEqualTo("id-of-m");

    assertThatThrownBy(() -> join(send(producer, "q", "late")))
        .hasCauseInstanceOf(IllegalStateException.class);
    producer.close();
  }

  @Test
  void shouldWaitUntilTheProgramHasBeenToldWhenItFlushes() throws Exception {
    CountDownLatch isAttached = new CountDownLatch(1);
    broker.opening = isAttached;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      CountDownLatch isTelling = new CountDownLatch(1);
      CompletableFuture<Void> goOn = new CompletableFuture<>();
      AtomicBoolean isTold = new AtomicBoolean();
      CompletionStage<Void> _ =
          send(producer, "q", "m")
              .thenRun(
                  () -> {
                    isTelling.countDown();
                    goOn.orTimeout(30, TimeUnit.SECONDS).join();
                    isTold.set(true);
                  });
      isAttached.countDown();
      Thread first = Thread.ofPlatform().start(producer::flush);
      isTelling.await();

      // The answer is already counted, but the program has not been notified yet.
      AtomicBoolean wasTold = new AtomicBoolean();
      Thread second =
          Thread.ofPlatform()
              .start(
                  () -> {
                    producer.flush();
                    wasTold.set(isTold.get());
                  });
      awaitWaiting(second);
      goOn.complete(null);
      first.join();
      second.join();
      assertThat(wasTold).isTrue();
    }
  }

  @Test
  void shouldAnswerAllWhereItIsFlushedAndClosedByWhatWaitsForAnAnswer() throws Exception {
    Producer producer = client.producer(ProducerOptions.DEFAULT);
    CompletionStage<String> later =
        send(producer, "q", "first")
            .thenCompose(
                id -> {
                  CompletionStage<String> second = send(producer, "q", "second");
                  producer.flush();
                  producer.close();
                  return second;
                });
    producer.flush();
    assertThat(later.toCompletableFuture().get(30, TimeUnit.SECONDS)).isEqualTo("id-of-second");
  }

  @Test
  void shouldServeManyThreads() throws Exception {
    try (Producer producer = client.producer(ProducerOptions.DEFAULT.withUnansweredMessages(64))) {
      List<Thread> threads = new ArrayList<>();
      AtomicInteger answered = new AtomicInteger();
      for (int t = 0; t < 8; t++) {
        threads.add(
            Thread.startVirtualThread(
                () -> {
                  for (int i = 0; i < 500; i++) {
                    CompletionStage<Void> _ =
                        send(producer, "q" + i % 3, "m" + i).thenRun(answered::incrementAndGet);
                  }
                }));
      }
      for (Thread thread : threads) {
        thread.join();
      }
      producer.flush();
      assertThat(answered).hasValue(4_000);
    }
  }

  /** Waits until the thread blocks or has ended. */
  private static void awaitWaiting(Thread thread) {
    Set<State> states = Set.of(State.WAITING, State.TIMED_WAITING, State.TERMINATED);
    SubscriberTest.until(() -> states.contains(thread.getState()));
  }

  private PublishRequest next() throws InterruptedException {
    PublishRequest request = broker.batches.poll(30, TimeUnit.SECONDS);
    assertThat(request).isNotNull();
    return request;
  }

  /** Returns the bodies of all received messages, in order. */
  private List<String> bodies() {
    List<String> bodies = new ArrayList<>();
    broker.batches.forEach(batch -> bodies.addAll(bodies(batch)));
    return bodies;
  }

  private static List<String> keys(PublishRequest request) {
    return request.getMessagesList().stream().map(NewMessage::getIdempotencyKey).toList();
  }

  private static List<String> bodies(PublishRequest request) {
    return request.getMessagesList().stream()
        .map(NewMessage::getPayload)
        .map(ByteString::toStringUtf8)
        .toList();
  }

  @Test
  void shouldCalculateTheDelayAgainIfAMessageIsSentAgain() {
    List<Long> delays = new CopyOnWriteArrayList<>();
    leadAfter(1);
    Function<PublishRequest, @Nullable PublishResponse> answer = broker.onBatch;
    broker.onBatch =
        request -> {
          delays.add(request.getMessages(0).getDelayMs());
          return answer.apply(request);
        };
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      producer
          .send(Message.of("q", "").at(Instant.now().plusSeconds(3_600)))
          .toCompletableFuture()
          .join();
    }
    assertThat(delays)
        .hasSize(2)
        .allSatisfy(it -> assertThat(it).isBetween(3_000_000L, 3_600_000L));
    assertThat(delays.getLast()).isLessThan(delays.getFirst());
  }

  /** Rejects this many batches with NOT_LEADER and accepts the following ones. */
  private void leadAfter(int refusals) {
    AtomicInteger asked = new AtomicInteger();
    broker.onBatch =
        request ->
            asked.incrementAndGet() > refusals
                ? StreamingBroker.accepted(request)
                : failed(request, failure(Status.Code.UNAVAILABLE, "NOT_LEADER"));
  }

  private static CompletionStage<String> send(Producer producer, String queue, String body) {
    return producer.send(Message.of(queue, body).tenant("acme")).thenApply(Published::id);
  }

  private static String join(CompletionStage<String> answer) {
    return answer.toCompletableFuture().join();
  }
}
