package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class SubscriberTest {

  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();
  private final BlockingQueue<String> handled = new LinkedBlockingQueue<>();

  @Test
  void shouldHandleMessagesInOrderAndAckThem() {
    try (Consumer consumer = client.consume("orders", ConsumeOptions.DEFAULT, this::note)) {
      broker.deliver(bodies(0, 1_000));
      until(() -> broker.acked().size() == 1_000);
      assertThat(consumer.ended().toCompletableFuture()).isNotDone();
    }
    assertThat(handled).containsExactly(bodies(0, 1_000));
    assertThat(broker.acked()).containsExactly(bodies(0, 1_000));
    assertThat(broker.opened)
        .singleElement()
        .satisfies(open -> assertThat(open.getQueue()).isEqualTo("orders"));
    // Settlements are sent in batches, not one by one.
    assertThat(broker.settled.size()).isLessThan(500);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "billing-1"})
  void shouldTellTheBrokerWhoTheWorkerIs(String name) {
    try (VezClient named = broker.client(ClientOptions.DEFAULT.withWorkerName(name));
        Consumer _ = named.consume("orders", 3, this::note)) {
      until(() -> broker.opened.size() == 1);
    }
    WorkerInfo worker = broker.opened.getFirst().getWorker();
    assertThat(worker.getName())
        .matches(name.isEmpty() ? ".+:" + ProcessHandle.current().pid() : name);
    assertThat(worker.getConcurrency()).isEqualTo(3);
    assertThat(worker.getClient()).startsWith("vez-java/");
  }

  /** The time that a message waits in the client is not part of it. */
  @Test
  void shouldReportWorkingTimesToQueuesThatAreFairByTime() throws Exception {
    long start = System.nanoTime();
    try (Consumer consumer =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withPrefetch(4),
            job -> LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(30)))) {
      broker.deliverTimed(bodies(0, 4));
      until(() -> broker.done().size() == 4);
      assertThat(consumer.ended().toCompletableFuture()).isNotDone();
    }
    long total = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
    assertThat(broker.acked()).isEmpty();
    assertThat(broker.done()).allSatisfy(done -> assertThat(done.getWorkedMs()).isPositive());
    // Each message is reported on its own, although three of them waited for the others.
    assertThat(broker.done().stream().mapToLong(Done::getWorkedMs).sum()).isLessThan(total + 5);
  }

  /** Failed attempts take worker time and use limits, too. */
  @Test
  void shouldReportTheWorkOfFailedAttempts() {
    try (Consumer _ =
        client.consume(
            "orders",
            1,
            job -> {
              job.used("llm:tokens", 0);
              throw new IllegalStateException("rejected");
            })) {
      broker.deliverTimed("a");
      until(() -> broker.nacks().size() == 1);
    }
    assertThat(broker.nacks().getFirst().getWorkedMs()).isPositive();
    assertThat(broker.nacks().getFirst().getUsedMap()).isEqualTo(Map.of("llm:tokens", 0L));
  }

  @Test
  void shouldReportWhatTheWorkHasUsed() {
    try (Consumer _ = client.consume("orders", 1, job -> job.used("llm:tokens", 950))) {
      broker.deliver("a");
      until(() -> broker.done().size() == 1);
    }
    assertThat(broker.done().getFirst().getUsedMap()).isEqualTo(Map.of("llm:tokens", 950L));
  }

  /** If the process crashes in a handler, only this message counts as a failed attempt. */
  @Test
  void shouldReportTheMessageThatAHandlerStartsAndSettleEarlierOnes() {
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withPrefetch(10),
            job -> {
              String body = job.text();
              if (body.equals("c")) {
                until(() -> broker.started.size() == 3 && broker.acked().size() == 2);
              }
              handled.add(body);
            })) {
      broker.deliver("a", "b", "c", "d");
      until(() -> broker.acked().size() == 4);
    }
    assertThat(handled).containsExactly("a", "b", "c", "d");
    assertThat(broker.started).doesNotHaveDuplicates().hasSize(4);
  }

  /** The report of an earlier stream would hide a message that crashes the process now. */
  @Test
  void shouldReportTheFirstStartsOfEachStreamHoweverFastTheHandlersAre() {
    int fast = 300;
    try (Consumer _ = client.consume("orders", ConsumeOptions.DEFAULT, this::note)) {
      broker.deliver(bodies(0, fast));
      until(() -> broker.acked().size() == fast);
      broker.endSubscription(Status.UNAVAILABLE.asRuntimeException());
      until(broker::isSubscribed);

      broker.deliver("next");
      until(() -> broker.acked().size() == fast + 1);
    }
    assertThat(broker.started).last().isEqualTo(ByteString.copyFromUtf8("lease-of-next"));
  }

  @Test
  void shouldHoldNoMoreThanItsPrefetch() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withPrefetch(10).withConcurrency(2),
            job -> released.await())) {
      broker.deliver(bodies(0, 100));
      until(() -> broker.sent() == 10);
      assertThat(broker.creditGranted()).isEqualTo(10);
      released.countDown();
      until(() -> broker.acked().size() == 100);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void shouldLeaveToTheBrokerWhatSlowHandlersCannotBeginWith(int handlers) throws Exception {
    Semaphore finished = new Semaphore(0);
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withConcurrency(handlers),
            job -> {
              note(job);
              finished.acquire();
            })) {
      broker.deliver(bodies(0, 100));
      until(() -> handled.size() == handlers);
      assertThat(broker.creditGranted()).isEqualTo(handlers);

      // Leaves the acks unanswered.
      broker.isAnsweringSettlements = false;
      finished.release();
      until(() -> handled.size() == handlers + 1);
      assertThat(broker.creditGranted()).isEqualTo(handlers + 1);
      broker.isAnsweringSettlements = true;
      finished.release(1_000);
    }
  }

  @Test
  void shouldGoOnWhereOneHandlerNeverReturns() {
    CountDownLatch never = new CountDownLatch(1);
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withConcurrency(2).withShutdownTimeout(Duration.ZERO),
            job -> {
              if (job.text().equals("m0")) {
                never.await();
              }
              note(job);
            })) {
      broker.deliver(bodies(0, 500));
      until(() -> handled.size() == 499);
      never.countDown();
    }
  }

  @Test
  void shouldRunAsManyHandlersAtOnceAsItWasTold() throws Exception {
    CountDownLatch all = new CountDownLatch(5);
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withConcurrency(5),
            job -> {
              all.countDown();
              all.await();
            })) {
      broker.deliver(bodies(0, 5));
      until(() -> broker.acked().size() == 5);
    }
  }

  @Test
  void shouldNackWithWhatAHandlerThrows() {
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT,
            job -> {
              throw new IllegalStateException("out of stock");
            })) {
      broker.deliver("a");
      until(() -> !broker.nacks().isEmpty());
    }
    assertThat(broker.acked()).isEmpty();
    assertThat(broker.nacks().getFirst().getError()).contains("out of stock");
  }

  /** What waits behind a long job must not wait for its end: the broker gives it to others. */
  @Test
  void shouldExtendLeasesWhileHandlersRunAndDropMessagesThatWaitTooLong() throws Exception {
    broker.leaseMillis = 1_000;
    CountDownLatch released = new CountDownLatch(1);
    try (Consumer _ =
        client.consume("orders", ConsumeOptions.DEFAULT.withPrefetch(2), noteUntil(released))) {
      broker.deliver("running", "waiting");
      // This takes longer than a lease.
      until(() -> extensionsOf("running") >= 3);
      assertThat(extensionsOf("waiting")).isZero();
      assertThat(broker.acked()).isEmpty();
      released.countDown();
      until(() -> broker.acked().contains("running"));
      broker.deliverAgain("waiting");
      until(() -> broker.acked().size() == 2);
    }
    assertThat(handled).containsExactly("running", "waiting");
    assertThat(broker.acked()).containsExactly("running", "again-waiting");
    assertThat(broker.settled.getFirst().getExtends(0).getDurationMs()).isEqualTo(1_000);
  }

  /** Otherwise, a proxy that resets connections would cause jobs to run again and again. */
  @Test
  void shouldKeepRunningJobsOverSeveralBrokenConnections() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (Consumer _ = client.consume("orders", ConsumeOptions.DEFAULT, noteUntil(released))) {
      broker.deliver("a");
      until(() -> handled.size() == 1);
      for (int i = 0; i < 3; i++) {
        broker.requests.clear();
        broker.endSubscription(Status.UNAVAILABLE.asRuntimeException());
        until(() -> broker.requests.size() >= 2);
        // The broker must not deliver anything before it knows what is running.
        assertThat(broker.requests.get(0).hasOpen()).isTrue();
        assertThat(broker.requests.get(0).getCredit()).isZero();
        SubscribeRequest next = broker.requests.get(1);
        assertThat(next.getSettle().getExtends(0).getDurationMs()).isEqualTo(30_000);
        assertThat(next.getStarted()).isEqualTo(ByteString.copyFromUtf8("lease-of-a"));
      }
      released.countDown();
      until(() -> broker.acked().size() == 1);
    }
    assertThat(handled).containsExactly("a");
  }

  @Test
  void shouldContinueUnderTheNewLeaseIfARunningJobIsDeliveredAgain() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (Consumer _ =
        client.consume("orders", ConsumeOptions.DEFAULT.withConcurrency(2), noteUntil(released))) {
      broker.deliver("a");
      until(() -> handled.size() == 1);
      broker.deliverAgain("a");
      until(() -> broker.started.contains(ByteString.copyFromUtf8("lease-of-again-a")));
      released.countDown();
      until(() -> broker.acked().size() == 1);
    }
    assertThat(handled).containsExactly("a");
    assertThat(broker.acked()).containsExactly("again-a");
  }

  /** The first delivery was delayed, so its lease has not expired by the client's clock. */
  @Test
  void shouldRunAJobOnceThatIsDeliveredAgainWhileItWaitsForAHandler() {
    CountDownLatch released = new CountDownLatch(1);
    ConsumeOptions options = ConsumeOptions.DEFAULT.withConcurrency(2).withPrefetch(10);
    try (Consumer _ = client.consume("orders", options, noteUntil(released))) {
      broker.deliver("a", "b", "c");
      broker.deliverAgain("c");
      until(() -> handled.size() == 2);
      // The client reports this one as started at once, so all earlier ones have arrived by then.
      broker.deliverAgain("a");
      until(() -> broker.started.contains(ByteString.copyFromUtf8("lease-of-again-a")));
      broker.deliver("d");
      released.countDown();
      until(() -> broker.acked().contains("d"));
    }
    assertThat(handled).containsExactlyInAnyOrder("a", "b", "c", "d");
    assertThat(broker.acked()).containsExactlyInAnyOrder("again-a", "b", "again-c", "d");
  }

  @Test
  void shouldRunAJobAgainThatHasFailed() {
    broker.isAnsweringSettlements = false;
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT,
            job -> {
              note(job);
              if (handled.size() == 1) {
                throw new IllegalStateException("out of stock");
              }
            })) {
      broker.deliver("a");
      until(() -> broker.nacks().size() == 1);
      broker.deliverAgain("a");
      until(() -> broker.acked().size() == 1);
      broker.isAnsweringSettlements = true;
      broker.answerSettlements();
    }
    assertThat(handled).containsExactly("a", "a");
  }

  @Test
  void shouldEndAfterItsLimitWithoutAskingForMore() throws Exception {
    broker.deliver(bodies(0, 100));
    Consumer consumer =
        client.consume("orders", ConsumeOptions.DEFAULT.withMaxJobs(30), this::note);

    consumer.ended().toCompletableFuture().get(30, TimeUnit.SECONDS);
    assertThat(broker.acked()).containsExactly(bodies(0, 30));
    assertThat(broker.creditGranted()).isEqualTo(30);
    assertThat(broker.sent()).isEqualTo(30);
    consumer.close();
  }

  @Test
  void shouldReachALimitBeyondItsPrefetch() throws Exception {
    broker.deliver(bodies(0, 100));
    Consumer consumer =
        client.consume(
            "orders", ConsumeOptions.DEFAULT.withMaxJobs(35).withPrefetch(30), this::note);

    consumer.ended().toCompletableFuture().get(30, TimeUnit.SECONDS);
    assertThat(broker.sent()).isEqualTo(35);
  }

  @Test
  void shouldOpenTheStreamAgainAndSettleWhatIsWithHandlers() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (Consumer _ =
        client.consume("orders", ConsumeOptions.DEFAULT.withPrefetch(5), noteUntil(released))) {
      broker.deliver("a", "b", "c");
      until(() -> handled.contains("a"));
      broker.endSubscription(StreamingBroker.status(Status.Code.UNAVAILABLE, "NOT_LEADER"));
      until(broker::isSubscribed);
      // The broker redelivers the messages that no handler had started.
      broker.deliver("b", "c");
      released.countDown();
      until(() -> broker.acked().size() == 3);
    }
    assertThat(broker.opened).hasSize(2);
    assertThat(handled).containsExactly("a", "b", "c");
  }

  @Test
  void shouldSettleAgainWhatWasNotAnswered() {
    broker.isAnsweringSettlements = false;
    try (Consumer _ = client.consume("orders", ConsumeOptions.DEFAULT, this::note)) {
      broker.deliver("a");
      until(() -> broker.acked().size() == 1);
      broker.isAnsweringSettlements = true;
      broker.endSubscription(Status.UNAVAILABLE.asRuntimeException());
      until(() -> broker.acked().size() == 2);
    }
    assertThat(broker.acked()).containsExactly("a", "a");
  }

  @Test
  void shouldFinishWhatRunsWhenItIsClosed() throws Exception {
    CountDownLatch begun = new CountDownLatch(1);
    CountDownLatch released = new CountDownLatch(1);
    Consumer consumer =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withPrefetch(2),
            job -> {
              begun.countDown();
              released.await();
              note(job);
            });
    broker.deliver("a", "b");
    begun.await();
    Thread closer = Thread.ofPlatform().start(consumer::close);
    until(() -> closer.getState() == Thread.State.TIMED_WAITING);
    released.countDown();
    closer.join();

    assertThat(handled).containsExactly("a");
    assertThat(broker.acked()).containsExactly("a");
    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
    consumer.close();
  }

  @Test
  void shouldReleasePrefetchedMessagesWhileItsLastJobRuns() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    ConsumeOptions options =
        ConsumeOptions.DEFAULT.withPrefetch(3).withShutdownTimeout(Duration.ofHours(1));
    Consumer consumer = client.consume("orders", options, noteUntil(released));
    broker.deliver("running", "early");
    until(() -> handled.size() == 1);
    Thread closer = Thread.ofPlatform().start(consumer::close);
    try {
      until(() -> broker.released().size() == 1);
      broker.deliver("late");
      until(() -> broker.released().size() == 2);
    } finally {
      released.countDown();
    }
    closer.join();

    assertThat(broker.released()).containsExactly("early", "late");
    assertThat(handled).containsExactly("running");
  }

  @Test
  void shouldRepeatAnAckThatFailsWhileItIsClosing() {
    broker.failingAcks.set(2);
    Consumer _ = client.consume("orders", 1, _ -> client.close());
    broker.deliver("a");

    client.run();

    assertThat(broker.acked()).containsExactly("a", "a", "a");
  }

  @Test
  void shouldBeClosedByItsHandler() throws Exception {
    CompletableFuture<Consumer> itself = new CompletableFuture<>();
    Consumer consumer =
        client.consume("orders", ConsumeOptions.DEFAULT, job -> itself.join().close());
    itself.complete(consumer);
    broker.deliver("a");

    consumer.ended().toCompletableFuture().get(30, TimeUnit.SECONDS);
    assertThat(broker.acked()).containsExactly("a");
  }

  @Test
  void shouldAckTheLastMessageOverANewConnectionIfItIsClosedMeanwhile() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    Consumer consumer = client.consume("orders", ConsumeOptions.DEFAULT, job -> released.await());
    broker.deliver("a");
    until(() -> !broker.started.isEmpty());
    Thread closer = Thread.ofPlatform().start(consumer::close);
    until(() -> closer.getState() == Thread.State.TIMED_WAITING);
    broker.endSubscription(Status.UNAVAILABLE.asRuntimeException());
    released.countDown();
    closer.join();

    assertThat(broker.acked()).containsExactly("a");
    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void shouldFinishWhatRunsWhenItsClientIsClosed() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    Consumer consumer = client.consume("orders", 1, noteUntil(released));
    broker.deliver("a");
    until(() -> handled.size() == 1);
    Thread closer = Thread.ofPlatform().start(client::close);
    until(() -> closer.getState() == Thread.State.WAITING);
    released.countDown();

    client.run();

    closer.join();
    assertThat(broker.acked()).containsExactly("a");
    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void shouldLetAHandlerCloseTheClient() {
    Consumer _ = client.consume("orders", 1, _ -> client.close());
    broker.deliver("a");

    client.run();

    assertThat(broker.acked()).containsExactly("a");
  }

  /** Returns a handler that notes each message, and ends when {@code released} is open. */
  private JobHandler noteUntil(CountDownLatch released) {
    return job -> {
      note(job);
      released.await();
    };
  }

  private void note(Job job) {
    handled.add(job.text());
  }

  private long extensionsOf(String body) {
    return broker.settled.stream()
        .flatMap(request -> request.getExtendsList().stream())
        .filter(extend -> extend.getLeaseId().toStringUtf8().equals("lease-of-" + body))
        .count();
  }

  private static String[] bodies(int from, int to) {
    return IntStream.range(from, to).mapToObj(i -> "m" + i).toArray(String[]::new);
  }

  static void until(BooleanSupplier condition) {
    while (!condition.getAsBoolean()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new AssertionError("Expected a condition to hold in time");
      }
      LockSupport.parkNanos(1_000_000);
    }
  }
}
