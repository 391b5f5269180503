package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.WorkerInfo;
import io.grpc.Status;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The shell of the worker. Its rules are in the scenarios of {@code WorkerScenariosTest}. */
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
      broker.deliverWith("a", each -> each.setTimed(true));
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

  /** If the process crashes in a handler, only this message counts a loss. */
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

  /** A single thread runs the short jobs before the second of these. */
  @ParameterizedTest
  @ValueSource(strings = {"m0", "m400"})
  void shouldGoOnWhereOneHandlerNeverReturns(String hanging) {
    CountDownLatch never = new CountDownLatch(1);
    try (Consumer _ =
        client.consume(
            "orders",
            ConsumeOptions.DEFAULT.withConcurrency(2).withShutdownTimeout(Duration.ZERO),
            job -> {
              if (job.text().equals(hanging)) {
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
  void shouldNotCountASkippedMessageAsAJob() {
    broker.isAnsweringSettlements = false;
    try (Consumer _ = client.consume("orders", ConsumeOptions.DEFAULT.withMaxJobs(1), this::note)) {
      broker.deliverWith("late", each -> each.setLeaseMs(1));
      until(() -> !broker.started.isEmpty());
      broker.stop("late");
      broker.deliver("valid");
      until(() -> !broker.acked().isEmpty());
      broker.answerSettlements();
    }
    assertThat(handled).containsExactly("valid");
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
    until(() -> closer.getState() == Thread.State.WAITING);
    released.countDown();
    closer.join();

    assertThat(handled).containsExactly("a");
    assertThat(broker.acked()).containsExactly("a");
    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
    consumer.close();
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
