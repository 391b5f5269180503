package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.protos.vez.v1.SettleStatus;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The reasons to stop a job, and what happens to its message afterwards. */
@Timeout(60)
final class StopSignalTest {

  private static final ConsumeOptions HASTY =
      ConsumeOptions.DEFAULT.withShutdownTimeout(Duration.ZERO);

  private final LoggedWarnings warnings = new LoggedWarnings();
  private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();
  private final List<Job> started = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> mayEnd = new CompletableFuture<>();

  @AfterEach
  void stop() {
    mayEnd.complete(null);
    broker.close();
    warnings.close();
  }

  @Test
  void shouldStopARunningJobAndReleaseAPrefetchedOneOnNotice() {
    broker.deliver("running", "prefetched");
    start(HASTY.withPrefetch(2), this::sleep);

    broker.stop("unknown", "running", "prefetched");

    until(() -> broker.nacks().size() == 1 && broker.released().contains("prefetched"));
    assertThat(started.getFirst().stopReason()).contains(StopReason.CANCELLED);
    assertThat(started).map(Job::text).doesNotContain("prefetched");
  }

  @Test
  void shouldReleasePrefetchedJobsAfterAPause() {
    broker.deliver("pausing", "next", "prefetched");
    start(
        HASTY.withPrefetch(3),
        job -> {
          if (job.text().equals("pausing")) {
            throw new Pause(Duration.ofMinutes(1));
          }
          sleep(job);
        });

    until(() -> broker.released().contains("prefetched"));
    assertThat(started).map(Job::text).doesNotContain("prefetched");
  }

  @Test
  void shouldOnlyLogThatACancelledJobHasPublishedNothing() {
    start(
        job -> {
          job.then(Message.of("q", "next"));
          mayEnd.join();
        });
    Job job = started.getFirst();
    broker.status = SettleStatus.SETTLE_STATUS_CANCELLED;
    broker.stop(job.text());
    until(() -> job.stopReason().isPresent());

    mayEnd.complete(null);

    until(() -> !warnings.containing("not published").isEmpty());
    assertThat(warnings.containing(job.id())).singleElement().asString().contains("was cancelled");
  }

  @Test
  void shouldNackAJobThatIsCancelled() {
    broker.leaseMillis = 1_000;
    start(this::sleep);

    broker.status = SettleStatus.SETTLE_STATUS_CANCELLED;

    until(() -> broker.nacks().size() == 1);
    assertThat(started.getFirst().stopReason()).contains(StopReason.CANCELLED);
    assertThat(broker.nacks().getFirst().getError()).startsWith("the job was stopped: cancelled");
  }

  @Test
  @Tag("ci")
  void shouldNotStartAJobThatWasCancelledDuringALongWaitForAHandler() {
    broker.leaseMillis = 6_000;
    broker.deliver("first", "cancelled");
    start(HASTY.withPrefetch(2), _ -> mayEnd.join());
    until(() -> broker.settled.stream().anyMatch(request -> request.getExtendsCount() > 0));
    broker.status = SettleStatus.SETTLE_STATUS_CANCELLED;

    mayEnd.complete(null);

    until(() -> broker.released().contains("cancelled"));
    assertThat(started).map(Job::text).startsWith("first").doesNotContain("cancelled");
  }

  /** One extension for each of them would limit the consumer to one job per round trip. */
  @Test
  @Tag("timing")
  void shouldReleaseStaleMessagesIfTheBrokerIsSlowerThanTheHandler() {
    broker.deliver("fast", "slow");
    broker.deliver(IntStream.range(0, 50).mapToObj(i -> "stale-" + i).toArray(String[]::new));
    start(
        HASTY.withPrefetch(100),
        job -> {
          if (job.text().equals("slow")) {
            mayEnd.join();
          }
        });
    until(() -> broker.settled.stream().anyMatch(request -> request.getExtendsCount() > 0));

    broker.isAnsweringSettlements = false;
    // The waiting messages have arrived a little later than the one that was just extended.
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(() -> mayEnd.complete(null));
    until(() -> broker.acked().contains("slow"));
    CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS).execute(broker::answerSettlements);

    until(() -> broker.released().contains("stale-49"));
    assertThat(started).map(Job::text).doesNotContain("stale-49");
    broker.deliver("fresh");
    until(() -> broker.acked().contains("fresh"));
    broker.answerSettlements();
  }

  @Test
  void shouldNotCountASkippedMessageAsAJob() {
    broker.leaseMillis = 0;
    broker.status = SettleStatus.SETTLE_STATUS_NOT_FOUND;
    try (Consumer _ = client.consume("orders", HASTY.withMaxJobs(1), started::add)) {
      broker.deliver("expired");
      until(() -> broker.released().contains("expired"));

      broker.leaseMillis = 30_000;
      broker.deliver("valid");
      until(() -> !started.isEmpty());
    }
    assertThat(started).map(Job::text).containsExactly("valid");
  }

  @Test
  @Tag("ci")
  void shouldMeasureTheTimeLimitFromTheStartOfEachJob() {
    broker.timeoutMillis = 300;
    start(HASTY.withPrefetch(2), this::sleep);
    long begin = System.nanoTime();
    broker.deliver("b", "c");

    until(() -> broker.nacks().size() == 3);
    assertThat(Duration.ofNanos(System.nanoTime() - begin)).isGreaterThan(Duration.ofMillis(600));
    assertThat(broker.nacks()).allMatch(nack -> nack.getError().contains("timeout"));
  }

  @Test
  void shouldReleaseAJobThatGivesUpAfterItsLeaseIsLost() {
    broker.leaseMillis = 1_000;
    Consumer consumer = start(this::sleep);

    broker.status = SettleStatus.SETTLE_STATUS_LEASE_LOST;

    until(() -> broker.released().size() == 1);
    consumer.close();
    assertThat(started.getFirst().stopReason()).contains(StopReason.LEASE_LOST);
    assertThat(broker.nacks()).isEmpty();
    assertThat(warnings.containing("lost the lease of message id-of-a")).hasSize(1);
  }

  /** The broker accepts the ack if nobody else has the message. */
  @Test
  void shouldAckAJobThatFinishesAlthoughItsLeaseIsLost() {
    broker.leaseMillis = 1_000;
    broker.status = SettleStatus.SETTLE_STATUS_NOT_FOUND;
    start(_ -> mayEnd.join());
    until(() -> started.getFirst().stopReason().isPresent());

    mayEnd.complete(null);

    until(() -> broker.acked().size() == 1);
  }

  @Test
  void shouldStopJobsWhenTheBrokerEndsTheSubscription() {
    start(this::sleep);

    broker.endSubscription(Status.UNAUTHENTICATED.asRuntimeException());

    until(() -> started.getFirst().stopReason().isPresent());
    assertThat(started.getFirst().stopReason()).contains(StopReason.LEASE_LOST);
  }

  @Test
  void shouldReleaseAJobAfterTheShutdownTimeoutWhateverItsVerdict() {
    Consumer consumer =
        start(
            job -> {
              try {
                sleep(job);
              } catch (InterruptedException e) {
                throw new Permanent("interrupted", e);
              }
            });

    consumer.close();

    assertThat(started.getFirst().stopReason()).contains(StopReason.SHUTDOWN);
    assertThat(broker.released()).containsExactly("a");
    assertThat(broker.nacks()).isEmpty();
    assertThat(broker.halfClosed).hasValue(1);
  }

  @Test
  void shouldAckAJobThatReturnsAfterTheStopSignal() {
    Consumer consumer =
        start(
            job -> {
              while (job.stopReason().isEmpty()) {
                Thread.onSpinWait();
              }
            });

    consumer.close();

    assertThat(broker.acked()).containsExactly("a");
    assertThat(warnings.containing("id-of-a returned after the stop signal")).hasSize(1);
  }

  @Test
  @Tag("ci")
  void shouldNackAJobThatIgnoresTheSignalAndKeepItsSlot() {
    broker.timeoutMillis = 1;
    start(_ -> mayEnd.join());
    broker.timeoutMillis = 0;
    broker.deliver("b");

    until(() -> broker.nacks().size() == 1 && !warnings.containing("ignores the stop").isEmpty());
    assertThat(started).hasSize(1);
    mayEnd.complete(null);

    until(() -> !broker.acked().isEmpty());
    assertThat(broker.acked()).containsExactly("b");
  }

  @Test
  @Tag("ci")
  void shouldReleaseAJobThatIgnoresTheShutdown() {
    Consumer consumer = start(_ -> mayEnd.join());

    consumer.close();

    assertThat(broker.released()).containsExactly("a");
    assertThat(warnings.containing("id-of-a ignores the stop signal")).hasSize(1);
  }

  private Consumer start(JobHandler handler) {
    return start(HASTY, handler);
  }

  /** Starts a consumer, and waits until it runs the job {@code a}. */
  private Consumer start(ConsumeOptions options, JobHandler handler) {
    Consumer consumer =
        client.consume(
            "orders",
            options,
            job -> {
              started.add(job);
              handler.handle(job);
            });
    broker.deliver("a");
    until(() -> !started.isEmpty());
    return consumer;
  }

  private void sleep(Job job) throws InterruptedException {
    new CountDownLatch(1).await();
    job.checkStop();
  }
}
