package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.SettleStatus;
import io.grpc.Status;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a worker does and logs when a handler, its queue or a settlement goes wrong. */
@Timeout(60)
final class WorkerFaultsTest {

  @AutoClose private final LoggedWarnings warnings = new LoggedWarnings();
  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();

  @Test
  void shouldSurviveAnExceptionWhoseTextThrows() {
    subscribe(
        ConsumeOptions.DEFAULT,
        _ -> {
          throw new Unprintable();
        });
    broker.deliver("a", "b");

    until(() -> broker.nacks().size() == 2);
    assertThat(broker.nacks().getFirst().getError()).isEqualTo(Unprintable.class.getName());
  }

  private static final class Unprintable extends Error {
    private static final long serialVersionUID = 1L;

    @Override
    public String getMessage() {
      throw new IllegalStateException();
    }
  }

  @Test
  void shouldNotPassTheInterruptFlagOnToTheNextJob() {
    subscribe(
        ConsumeOptions.DEFAULT,
        _ -> {
          new CountDownLatch(0).await(); // Throws if the flag is set.
          Thread.currentThread().interrupt();
        });
    broker.deliver("a", "b");

    until(() -> broker.acked().size() + broker.nacks().size() == 2);
    assertThat(broker.nacks()).isEmpty();
  }

  @Test
  void shouldSendHugeErrorsInRequestsThatAnyBrokerAccepts() {
    String error = "\u20ac".repeat(100_000);
    subscribe(
        ConsumeOptions.DEFAULT.withPrefetch(100),
        _ -> {
          throw new Permanent(error);
        });
    broker.isAnsweringSettlements = false;
    broker.deliver(IntStream.range(0, 100).mapToObj(i -> "m" + i).toArray(String[]::new));
    until(() -> broker.nacks().size() == 100);

    broker.isAnsweringSettlements = true;
    broker.endSubscription(Status.UNAVAILABLE.asRuntimeException()); // All are sent again at once.

    until(() -> broker.nacks().size() == 200);
    assertThat(broker.requests).allMatch(request -> request.getSerializedSize() < 64 << 10);
  }

  @Test
  void shouldAckFinishedJobsAndLogTheirInvalidReports() {
    subscribe(
        ConsumeOptions.DEFAULT,
        job -> {
          job.used("valid", 1);
          job.used("", 1);
          job.used("k".repeat(100_000), 1);
          job.used("\ud83d", 1);
          job.used("llm:tokens", -1);
        });
    broker.deliver("a");

    until(() -> broker.done().size() == 1);
    assertThat(broker.done().getFirst().getUsedMap()).containsOnlyKeys("valid");
    assertThat(warnings.containing("was not reported")).hasSize(4);
  }

  @Test
  void shouldSendEachVerdictWithADurationThatTheBrokerAccepts() {
    Iterator<Exception> verdicts =
        List.<Exception>of(
                new RetryAfter(Duration.ofSeconds(-1)),
                new Snooze(Duration.ofDays(8)),
                new ExecutionException(new Permanent("bad request")),
                // Last, because a pause releases prefetched messages, which this broker then drops.
                new Pause(Duration.ofSeconds(2), "api"))
            .iterator();
    subscribe(
        ConsumeOptions.DEFAULT,
        _ -> {
          throw verdicts.next();
        });
    broker.deliver("a", "b", "c", "d");

    until(() -> broker.nacks().size() == 4);
    assertThat(broker.nacks().get(0).hasRetryAfter()).isTrue();
    assertThat(broker.nacks().get(0).getRetryAfter().getDelayMs()).isZero();
    assertThat(broker.nacks().get(1).getSnooze().getDelayMs())
        .isEqualTo(Duration.ofDays(7).toMillis());
    assertThat(warnings.containing("maximum of 7 days")).hasSize(1);
    assertThat(broker.nacks().get(2).hasPermanent()).isTrue();
    assertThat(broker.nacks().get(2).getError()).isEqualTo("bad request");
    assertThat(broker.nacks().get(3).getPause().getDurationMs()).isEqualTo(2_000);
    assertThat(broker.nacks().get(3).getPause().getLimit()).isEqualTo("api");
    assertThat(warnings.containing("the handler failed"))
        .satisfiesExactly(
            line -> assertThat(line).contains("id-of-a"),
            line -> assertThat(line).contains("id-of-c", "bad request"));
  }

  @Test
  void shouldFailTheAttemptWithoutAVerdictThatTheBrokerRejects() {
    broker.rejectsPauses = true;
    subscribe(
        ConsumeOptions.DEFAULT,
        _ -> {
          throw new Pause(Duration.ofSeconds(1), "unknown");
        });
    broker.deliver("a");

    until(() -> broker.nacks().size() == 2 && !warnings.containing("is invalid").isEmpty());
    assertThat(broker.nacks()).extracting(Nack::hasPause).containsExactly(true, false);
  }

  @Test
  void shouldWaitForItsQueueAndWarnOnce() {
    broker.refusal = StreamingBroker.status(Status.Code.NOT_FOUND, "QUEUE_NOT_FOUND");
    subscribe(ConsumeOptions.DEFAULT, _ -> {});
    until(() -> broker.opened.size() >= 3);
    broker.refusal = null;
    broker.deliver("a");

    until(() -> broker.acked().size() == 1);
    assertThat(warnings.containing("does not exist")).hasSize(1);
  }

  @Test
  void shouldEndNormallyIfItsQueueIsDeletedWhileItIsClosing() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    Consumer consumer = subscribe(ConsumeOptions.DEFAULT, _ -> released.await());
    broker.deliver("a");
    until(() -> !broker.started.isEmpty());
    Thread closer = Thread.ofPlatform().start(consumer::close);
    until(() -> closer.getState() == Thread.State.TIMED_WAITING);

    broker.endSubscription(StreamingBroker.status(Status.Code.NOT_FOUND, "QUEUE_NOT_FOUND"));
    until(() -> !warnings.containing("Queue orders").isEmpty());
    released.countDown();

    closer.join();
    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
  }

  @Test
  void shouldLogWhyItEnds() {
    broker.refusal = Status.UNAUTHENTICATED.withDescription("revoked").asRuntimeException();
    Consumer consumer = subscribe(ConsumeOptions.DEFAULT, _ -> {});

    assertThat(consumer.ended()).failsWithin(Duration.ofSeconds(30));
    assertThat(warnings.containing("take no more jobs"))
        .singleElement()
        .asString()
        .contains("revoked");
    assertThatThrownBy(client::run).isInstanceOf(VezException.class).hasMessage("revoked");
  }

  @Test
  void shouldLogAnOutageAndEndWithItsClientDuringIt() {
    broker.refusal = Status.UNAVAILABLE.asRuntimeException();
    Consumer consumer = subscribe(ConsumeOptions.DEFAULT, _ -> {});
    until(() -> !warnings.containing("cannot receive messages").isEmpty());

    client.close();

    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
    assertThatThrownBy(() -> subscribe(ConsumeOptions.DEFAULT, _ -> {}))
        .hasMessage("The client is closed");
  }

  @Test
  void shouldNotMistakeARepeatedAckForALostLease() {
    broker.isAnsweringSettlements = false;
    Consumer consumer = subscribe(ConsumeOptions.DEFAULT.withMaxJobs(1), _ -> {});
    broker.deliver("a");
    until(() -> broker.acked().size() == 1);
    broker.status = SettleStatus.SETTLE_STATUS_NOT_FOUND;
    broker.isAnsweringSettlements = true;
    broker.endSubscription(Status.UNAVAILABLE.asRuntimeException());

    assertThat(consumer.ended()).succeedsWithin(Duration.ofSeconds(30));
    assertThat(warnings.containing("lost the lease")).isEmpty();
  }

  private Consumer subscribe(ConsumeOptions options, JobHandler handler) {
    return client.consume("orders", options, handler);
  }
}
