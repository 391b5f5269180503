package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the stop signal reaches a handler, and what the shell does if the handler ignores it. */
@Timeout(60)
final class StopSignalTest {

  private static final ConsumeOptions HASTY =
      ConsumeOptions.DEFAULT.withShutdownTimeout(Duration.ZERO);

  private final LoggedWarnings warnings = new LoggedWarnings();
  private final StreamingBroker broker = new StreamingBroker();
  private final List<Outcome> outcomes = new CopyOnWriteArrayList<>();
  private final VezClient client =
      broker.client(
          ClientOptions.DEFAULT.withInstrumentation(
              Instrumentation.DEFAULT.withOutcomeHook((_, outcome) -> outcomes.add(outcome))));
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
    assertThat(broker.nacks().getFirst().getError()).startsWith("the job was stopped: cancelled");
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
  void shouldReplaceTheSlotOfAHungHandlerAndEndAtTheFourth() {
    broker.timeoutMillis = 1;
    start(HASTY.withConcurrency(3), this::hangIfOfAcme);
    broker.deliver("acme-2", "acme-3");
    abandon(3);
    broker.timeoutMillis = 0;
    broker.deliver("zenith");

    until(() -> outcomes.size() == 4);
    assertThat(broker.acked()).containsExactly("zenith");
    assertThat(broker.nacks().getFirst().getStackTrace()).contains("hangIfOfAcme");
    assertThat(outcomes.getFirst().error()).hasStackTraceContaining("hangIfOfAcme");
    client.health();

    broker.timeoutMillis = 1;
    broker.deliver("acme-4");
    abandon(4);

    VezException failure = catchThrowableOfType(VezException.class, client::run);
    assertThat(failure.code() + " " + failure.reason()).isEqualTo("ABORTED HANDLERS_HUNG");
    assertThatThrownBy(client::health).hasMessageContaining("supervisor");
  }

  private void hangIfOfAcme(Job job) {
    if (!job.text().equals("zenith")) {
      mayEnd.join();
    }
  }

  /** Skips the grace period once this many jobs have the stop signal. */
  private void abandon(int count) {
    until(() -> started.stream().filter(each -> each.stopReason().isPresent()).count() == count);
    broker.clockOffset.addAndGet(5_000_000);
    until(() -> broker.nacks().size() == count);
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
