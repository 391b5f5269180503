package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.NewMessage;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What publishing does with mistakes of the program, and with a broker that does not answer. */
@Timeout(60)
final class ProducerFaultsTest {

  private static final String HALF_AN_EMOJI = "Ann " + (char) 0xD83D;
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final SendOptions NOW = SendOptions.DEFAULT;

  private final LoggedWarnings warnings = new LoggedWarnings();
  private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();

  @AfterEach
  void stop() {
    client.close();
    broker.close();
    warnings.close();
  }

  @Test
  @SuppressWarnings("NullAway") // Callers without a null checker pass null.
  void shouldNameTheArgumentThatItRejects() {
    Producer producer = client.producer();
    ByteString empty = ByteString.EMPTY;
    rejects("queue", () -> producer.send(HALF_AN_EMOJI, Map.of(), empty));
    rejects("headers", () -> producer.send("q", Map.of(HALF_AN_EMOJI, "v"), empty));
    rejects("headers[a]", () -> producer.send("q", Map.of("a", HALF_AN_EMOJI), empty));
    rejects("headers[a]", () -> producer.send("q", Collections.singletonMap("a", null), empty));
    rejects("payload", () -> producer.send("q", Map.of(), null));
    rejects("headers[a]", () -> client.enqueue("q", Map.of("a", HALF_AN_EMOJI), empty));
    rejects("names", () -> client.cancel("q", List.of(HALF_AN_EMOJI)));
    rejects("value", () -> client.setConfig("key", HALF_AN_EMOJI));
    rejects("handler", () -> client.subscribe("q", SubscribeOptions.DEFAULT, null));
    rejects("settling", () -> SubscribeOptions.DEFAULT.withSettling(null));
    rejects("name", () -> NOW.withName(HALF_AN_EMOJI));
    rejects("idempotencyKey", () -> NOW.withIdempotencyKey(HALF_AN_EMOJI));
    rejects("delay", () -> NOW.withDelay(FOREVER));
    rejects("ttl", () -> NOW.withTtl(Duration.ofNanos(-1)));
    rejects("deliverAt", () -> NOW.withDeliverAt(Instant.MAX));
    rejects("deliverAt", () -> NOW.withDeliverAt(null));
    rejects(
        "visibilityTimeout", () -> NewQueue.named("q").withVisibilityTimeout(FOREVER.negated()));
  }

  private static void rejects(String name, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfAny(IllegalArgumentException.class, NullPointerException.class)
        .hasMessageStartingWith(name);
  }

  @Test
  void shouldSendWhatIsOverdueAtOnce() {
    Producer producer = client.producer(ProducerOptions.DEFAULT.withTimeout(FOREVER));
    send(producer, NOW.withDelay(Duration.ofMillis(-1))).join();
    send(producer, NOW.withDeliverAt(Instant.MIN)).join();

    assertThat(broker.batches)
        .flatExtracting(batch -> batch.getMessagesList())
        .extracting(NewMessage::getDelayMs)
        .containsExactly(0L, 0L);
  }

  @Test
  void shouldFailAtItsTimeoutIfTheBrokerNeverAnswers() {
    broker.onBatch = _ -> null;
    Producer producer = client.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofSeconds(1)));
    long start = System.nanoTime();

    assertThatThrownBy(send(producer, NOW)::join).hasMessageContaining("no answer within 1000 ms");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));

    // The message that has timed out is not counted again when its stream ends.
    broker.onBatch = StreamingBroker::accepted;
    broker.endPublishing(StreamingBroker.status(Status.Code.UNAVAILABLE, "DRAINING"));
    CompletableFuture<SentMessage> next = send(producer, NOW);
    producer.close();
    assertThat(next).isCompleted();
    assertThat(broker.batches).hasSize(2);
  }

  @Test
  void shouldSendEverythingBeforeItsClientIsClosed() {
    broker.opening = new CountDownLatch(1);
    Producer producer = client.producer();
    List<CompletableFuture<SentMessage>> answers =
        IntStream.range(0, 2_000).mapToObj(_ -> send(producer, NOW)).toList();
    broker.opening.countDown();

    client.close();

    assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
    assertThatThrownBy(client::producer).hasMessage("The client is closed");
  }

  @Test
  void shouldLogFailuresWithoutFloodingTheLog() {
    broker.onBatch =
        request ->
            StreamingBroker.failed(request, Failure.newBuilder().setMessage("no such queue"));
    try (Producer producer = client.producer()) {
      for (int i = 0; i < 100; i++) {
        var _ = send(producer, NOW);
      }
    }

    assertThat(warnings.containing("no such queue")).hasSize(1);
    assertThat(warnings.containing("99 more messages")).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "http://broker.example, key, 1",
    "http://127.example, key, 1",
    "http://[2001:db8::1], key, 1",
    "http://broker.example, '', 0",
    "https://broker.example, key, 0",
    "http://localhost, key, 0",
    "http://127.0.0.2, key, 0",
    "http://[::1], key, 0"
  })
  void shouldWarnOfAKeyInClearText(String address, String key, int count) {
    VezClient.of(BrokerAddress.parse(address), ClientOptions.DEFAULT.withApiKey(key)).close();

    assertThat(warnings.containing("clear text")).hasSize(count);
  }

  private static CompletableFuture<SentMessage> send(Producer producer, SendOptions options) {
    return producer.send("q", Map.of(), ByteString.EMPTY, options).toCompletableFuture();
  }
}
