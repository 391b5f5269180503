package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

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
  void shouldKeepTickingAfterTheHeapWasFull() throws Exception {
    CountDownLatch failedTicks = new CountDownLatch(3);
    subscribe(ConsumeOptions.DEFAULT, _ -> {});
    until(broker::isSubscribed);

    broker.onClockRead =
        () -> {
          if (Thread.currentThread().getName().equals("vez-timer") && failedTicks.getCount() > 0) {
            failedTicks.countDown();
            throw new OutOfMemoryError();
          }
        };

    failedTicks.await();
    broker.deliver("a");
    until(() -> broker.acked().size() == 1);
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
        ConsumeOptions.DEFAULT.withPrefetch(30),
        _ -> {
          throw new Permanent(error);
        });
    broker.isAnsweringSettlements = false;
    broker.deliver(IntStream.range(0, 30).mapToObj(i -> "m" + i).toArray(String[]::new));
    until(() -> broker.nacks().size() == 30);

    broker.isAnsweringSettlements = true;
    broker.endSubscription(Status.UNAVAILABLE.asRuntimeException()); // All are sent again at once.

    until(() -> broker.nacks().size() == 60);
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
    client.close();
    assertThat(broker.nacks().get(0).hasRetryAfter()).isTrue();
    assertThat(broker.nacks().get(0).getRetryAfter().getDelayMs()).isZero();
    assertThat(broker.nacks().get(1).getSnooze().getDelayMs())
        .isEqualTo(Duration.ofDays(7).toMillis());
    assertThat(warnings.containing("maximum of 7 days")).hasSize(1);
    assertThat(broker.nacks().get(2).hasPermanent()).isTrue();
    assertThat(broker.nacks().get(2).getError()).isEqualTo("bad request");
    assertThat(broker.nacks().get(3).getPause().getDurationMs()).isEqualTo(2_000);
    assertThat(broker.nacks().get(3).getPause().getLimit()).isEqualTo("api");
    assertThat(warnings.containing("the job failed"))
        .satisfiesExactly(
            line -> assertThat(line).contains("id-of-a"),
            line -> assertThat(line).contains("id-of-c", "bad request"));
  }

  @Test
  void shouldWaitForItsQueueAndWarnOnce() {
    broker.refusal = StreamingBroker.status(Status.Code.NOT_FOUND, "QUEUE_NOT_FOUND");
    subscribe(ConsumeOptions.DEFAULT, _ -> {});
    until(() -> broker.opened.size() >= 3);
    broker.refusal = null;
    broker.deliver("a");

    until(() -> broker.acked().size() == 1);
    client.close();
    assertThat(warnings.containing("does not exist")).hasSize(1);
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
    assertThatThrownBy(client::health).hasMessage("revoked");

    broker.refusal = null;
    subscribe(ConsumeOptions.DEFAULT, _ -> {});
    client.health();
  }

  @Test
  void shouldStayHealthyDuringAnOutageAndEndWithItsClient(@TempDir Path folder) throws Exception {
    Path heartbeat = folder.resolve("heartbeat");
    broker.heartbeatFile = heartbeat.toString();
    broker.refusal = Status.UNAVAILABLE.asRuntimeException();
    VezClient beating = broker.client();
    Consumer consumer = beating.consume("orders", 1, _ -> {});
    Files.delete(heartbeat);
    until(() -> Files.exists(heartbeat));
    beating.health();

    beating.close();

    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
    assertThatThrownBy(() -> beating.consume("orders", 1, _ -> {}))
        .hasMessage("The client is closed");
    broker.heartbeatFile = folder.resolve("missing/heartbeat").toString();
    assertThatThrownBy(() -> broker.client().consume("orders", 1, _ -> {}))
        .hasMessageContaining("VEZ_HEARTBEAT_FILE");
  }

  @Test
  void shouldStoreTheCausesOfAnError() {
    IOException root = new IOException("refused");
    Exception fetch = new Exception("x".repeat(5_000), root);
    root.initCause(fetch);
    root.addSuppressed(new IOException("also"));
    subscribe(
        ConsumeOptions.DEFAULT,
        _ -> {
          throw new RetryAfter(Duration.ofSeconds(1), fetch);
        });
    broker.deliver("a");

    until(() -> broker.nacks().size() == 1);
    assertThat(broker.nacks().getFirst().getError())
        .startsWith("retry after PT1S; caused by java.lang.Exception: xxx")
        .endsWith("; caused by java.io.IOException: refused; caused by java.io.IOException: also");
  }

  private Consumer subscribe(ConsumeOptions options, JobHandler handler) {
    return client.consume("orders", options, handler);
  }
}
