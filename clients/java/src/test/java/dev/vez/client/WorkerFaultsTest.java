package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.SettleStatus;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What a worker does and logs when a handler, its queue, a lease or the shutdown goes wrong. */
@Timeout(60)
final class WorkerFaultsTest {

  private static final SubscribeOptions BY_HANDLER =
      SubscribeOptions.DEFAULT.withSettling(SubscribeOptions.Settling.BY_HANDLER);

  private final LoggedWarnings warnings = new LoggedWarnings();
  private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();
  private final BlockingQueue<Delivery> held = new LinkedBlockingQueue<>();

  @AfterEach
  void stop() {
    client.close();
    broker.close();
    warnings.close();
  }

  @Test
  void shouldSurviveAnExceptionWhoseTextThrows() {
    subscribe(
        SubscribeOptions.DEFAULT,
        _ -> {
          throw new Unprintable();
        });
    broker.deliver("a", "b");

    until(() -> nacks().size() == 2);
    assertThat(nacks().getFirst().getError()).isEqualTo(Unprintable.class.getName());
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
        SubscribeOptions.DEFAULT,
        _ -> {
          new CountDownLatch(0).await(); // Throws if the flag is set.
          Thread.currentThread().interrupt();
        });
    broker.deliver("a", "b");

    until(() -> broker.acked().size() + nacks().size() == 2);
    assertThat(nacks()).isEmpty();
  }

  @Test
  void shouldSendHugeErrorsInRequestsThatAnyBrokerAccepts() {
    subscribe(BY_HANDLER.withPrefetch(100), held::add);
    broker.isAnsweringSettlements = false;
    broker.deliver(IntStream.range(0, 100).mapToObj(i -> "m" + i).toArray(String[]::new));
    until(() -> held.size() == 100);
    String error = "\u20ac".repeat(100_000);
    held.forEach(delivery -> delivery.nack(error));
    until(() -> nacks().size() == 100);

    broker.isAnsweringSettlements = true;
    broker.endSubscription(Status.UNAVAILABLE.asRuntimeException()); // All are sent again at once.

    until(() -> nacks().size() == 200);
    assertThat(broker.requests).allMatch(request -> request.getSerializedSize() < 64 << 10);
  }

  /** The broker would reject the whole request, with the acks of other jobs. */
  @Test
  @SuppressWarnings("NullAway") // Callers without a null checker pass null.
  void shouldRejectInvalidSettlementsAndKeepTheMessage() throws InterruptedException {
    subscribe(BY_HANDLER, held::add);
    broker.deliver("a");
    Delivery delivery = held.take();

    for (Duration duration : List.of(Duration.ZERO, Duration.ofDays(-1), Duration.ofHours(13))) {
      assertThatThrownBy(() -> delivery.extend(duration)).hasMessageStartingWith("duration");
    }
    assertThatThrownBy(() -> delivery.nack(null)).hasMessage("error");
    assertThat(delivery.ack().toCompletableFuture().join()).isEqualTo(SettleResult.SETTLED);
  }

  @Test
  void shouldAckFinishedJobsAndLogTheirInvalidReports() {
    List<Map<String, Long>> reports =
        List.of(
            Map.of("", 1L),
            Map.of("k".repeat(100_000), 1L),
            Map.of("\ud83d", 1L),
            Map.of("llm:tokens", -1L));
    subscribe(BY_HANDLER, held::add);
    broker.deliver("a", "b", "c", "d");
    until(() -> held.size() == reports.size());

    reports.forEach(used -> held.remove().done(used));

    until(() -> broker.done().size() == reports.size());
    assertThat(broker.done()).allMatch(done -> done.getUsedCount() == 0);
    assertThat(warnings.containing("is not reported: used")).hasSize(reports.size());
  }

  @Test
  void shouldWaitForItsQueueAndWarnOnce() {
    broker.refusal = StreamingBroker.status(Status.Code.NOT_FOUND, "QUEUE_NOT_FOUND");
    subscribe(SubscribeOptions.DEFAULT, _ -> {});
    until(() -> broker.opened.size() >= 3);
    broker.refusal = null;
    broker.deliver("a");

    until(() -> broker.acked().size() == 1);
    assertThat(warnings.containing("does not exist")).hasSize(1);
  }

  @Test
  void shouldLogWhyItEnds() {
    broker.refusal = Status.UNAUTHENTICATED.withDescription("revoked").asRuntimeException();
    Consumer consumer = subscribe(SubscribeOptions.DEFAULT, _ -> {});

    assertThat(consumer.ended()).failsWithin(Duration.ofSeconds(30));
    assertThat(warnings.containing("has ended")).singleElement().asString().contains("revoked");
  }

  @Test
  void shouldLogAnOutageAndEndWithItsClientDuringIt() {
    broker.refusal = Status.UNAVAILABLE.asRuntimeException();
    Consumer consumer = subscribe(SubscribeOptions.DEFAULT, _ -> {});
    until(() -> !warnings.containing("cannot receive messages").isEmpty());

    client.close();

    assertThat(consumer.ended().toCompletableFuture()).isCompletedExceptionally();
    assertThatThrownBy(() -> subscribe(SubscribeOptions.DEFAULT, _ -> {}))
        .hasMessage("The client is closed");
  }

  @Test
  void shouldLogALostLeaseOnce() {
    broker.leaseMillis = 600;
    broker.status = SettleStatus.SETTLE_STATUS_LEASE_LOST;
    Consumer consumer = subscribe(SubscribeOptions.DEFAULT, delivery -> until(delivery::isLost));
    broker.deliver("a");
    until(() -> broker.acked().size() == 1);
    consumer.close();

    assertThat(warnings.containing("lost the lease"))
        .singleElement()
        .asString()
        .contains("id-of-a");
  }

  @Test
  void shouldNotMistakeARepeatedAckForALostLease() throws InterruptedException {
    broker.isAnsweringSettlements = false;
    subscribe(BY_HANDLER, held::add);
    broker.deliver("a");
    CompletableFuture<SettleResult> ack = held.take().ack().toCompletableFuture();
    until(() -> broker.acked().size() == 1);
    broker.status = SettleStatus.SETTLE_STATUS_NOT_FOUND;
    broker.isAnsweringSettlements = true;
    broker.endSubscription(Status.UNAVAILABLE.asRuntimeException());

    assertThat(ack.join()).isEqualTo(SettleResult.NOT_FOUND);
    assertThat(warnings.containing("lost the lease")).isEmpty();
  }

  @Test
  void shouldNeitherSettleNorReleaseAnAbandonedJob() throws Exception {
    CompletableFuture<Void> interrupted = new CompletableFuture<>();
    Consumer consumer =
        subscribe(
            SubscribeOptions.DEFAULT.withShutdownTimeout(Duration.ofMillis(50)),
            delivery -> {
              held.add(delivery);
              try {
                new CountDownLatch(1).await();
              } catch (InterruptedException e) {
                interrupted.complete(null); // Returns as if the work were done.
              }
            });
    broker.deliver("a");
    Delivery delivery = held.take();

    consumer.close();

    interrupted.get(30, TimeUnit.SECONDS);
    until(() -> !broker.isSubscribed());
    assertThat(delivery.ack()).failsWithin(Duration.ZERO);
    assertThat(consumer.ended().toCompletableFuture()).isCompleted();
    assertThat(broker.acked()).isEmpty();
    assertThat(nacks()).isEmpty();
    assertThat(broker.halfClosed).hasValue(0);
    assertThat(warnings.containing("abandoned")).singleElement().asString().contains("id-of-a");
  }

  private Consumer subscribe(SubscribeOptions options, DeliveryHandler handler) {
    return client.subscribe("orders", options, handler);
  }

  private List<Nack> nacks() {
    return broker.settled.stream().flatMap(request -> request.getNacksList().stream()).toList();
  }
}
