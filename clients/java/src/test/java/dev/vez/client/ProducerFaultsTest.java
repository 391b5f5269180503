package dev.vez.client;

import static dev.vez.client.StreamingBroker.failed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.NewMessage;
import io.grpc.Status;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What publishing does with mistakes of the program, and with a broker that does not answer. */
@Timeout(60)
final class ProducerFaultsTest {

  private static final String HALF_AN_EMOJI = "Ann " + (char) 0xD83D;
  private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
  private static final Message NOW = Message.of("q", "");

  @AutoClose private final LoggedWarnings warnings = new LoggedWarnings();
  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();

  @Test
  @SuppressWarnings("NullAway") // Callers without a null checker pass null.
  void shouldNameTheArgumentThatItRejects() {
    rejects("queue", () -> Message.of(HALF_AN_EMOJI, ""));
    rejects("message", () -> client.send(null));
    rejects("headers", () -> NOW.header(HALF_AN_EMOJI, "v"));
    rejects("headers[a]", () -> NOW.header("a", HALF_AN_EMOJI));
    rejects("headers[a]", () -> NOW.headers(Collections.singletonMap("a", null)));
    rejects("payload", () -> Message.of("q", null));
    rejects("payload", () -> Message.of("q", HALF_AN_EMOJI));
    rejects("payload", () -> Message.of("q", NOW));
    rejects("tenant", () -> NOW.tenant(HALF_AN_EMOJI));
    rejects("amount", () -> NOW.limit("tokens", 0));
    rejects("amount", () -> NOW.limit("tokens", 1L << 32));
    rejects("uniqueKey", () -> client.cancel("q", HALF_AN_EMOJI));
    rejects("handler", () -> client.consume("q", 1, null));
    rejects("concurrency", () -> client.consume("q", 0, _ -> {}));
    rejects("uniqueKey", () -> NOW.uniqueKey(HALF_AN_EMOJI));
    rejects("idempotencyKey", () -> NOW.idempotencyKey(HALF_AN_EMOJI));
    rejects("delay", () -> NOW.delay(FOREVER));
    rejects("ttl", () -> NOW.ttl(Duration.ofNanos(-1)));
    rejects("at", () -> NOW.at(Instant.MAX));
    rejects("at", () -> NOW.at(null));
    rejects("visibilityTimeout", () -> Settings.of().visibilityTimeout(FOREVER.negated()));
    rejects("concurrency", () -> Limits.of().concurrency(-1));
    rejects("settings", () -> client.declareQueue("q", null));
    rejects("limit", () -> new Pause(Duration.ZERO, "l".repeat(100_000)).limit());
    rejects("type", () -> client.unwrap(String.class));
  }

  private static void rejects(String name, Runnable call) {
    assertThatThrownBy(call::run)
        .isInstanceOfAny(IllegalArgumentException.class, NullPointerException.class)
        .hasMessageStartingWith(name);
  }

  @Test
  void shouldSendWhatIsOverdueAtOnce() {
    Producer producer = client.producer(ProducerOptions.DEFAULT.withTimeout(FOREVER));
    send(producer, NOW.delay(Duration.ofMillis(-1))).join();
    send(producer, NOW.at(Instant.MIN)).join();

    assertThat(broker.batches)
        .flatExtracting(batch -> batch.getMessagesList())
        .extracting(NewMessage::getDelayMs)
        .containsExactly(0L, 0L);
  }

  @Test
  void shouldGiveUpIfTheBrokerNeverAnswers() {
    broker.onBatch = _ -> null;
    Producer producer = client.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofMillis(50)));

    assertThatThrownBy(send(producer, NOW)::join).hasCauseInstanceOf(VezException.class);
  }

  @Test
  @Tag("timing")
  void shouldFailAtItsTimeoutIfTheBrokerNeverAnswers() {
    broker.onBatch = _ -> null;
    Producer producer = client.producer(ProducerOptions.DEFAULT.withTimeout(Duration.ofSeconds(1)));
    long start = System.nanoTime();

    assertThatThrownBy(send(producer, NOW)::join)
        .hasMessageContaining("no response within 1000 ms");
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));

    // The message that has timed out is not counted again when its stream ends.
    broker.onBatch = StreamingBroker::accepted;
    broker.endPublishing(StreamingBroker.status(Status.Code.UNAVAILABLE, "DRAINING"));
    CompletableFuture<Published> next = send(producer, NOW);
    producer.close();
    assertThat(next).isCompleted();
    assertThat(broker.batches).hasSize(2);
  }

  @Test
  void shouldSendEverythingBeforeItsClientIsClosed() {
    broker.opening = new CountDownLatch(1);
    Producer producer = client.producer(ProducerOptions.DEFAULT);
    List<CompletableFuture<Published>> answers =
        IntStream.range(0, 2_000).mapToObj(_ -> send(producer, NOW)).toList();
    broker.opening.countDown();

    client.close();

    assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompleted());
    assertThatThrownBy(() -> client.send(NOW)).hasMessage("The client is closed");
  }

  @Test
  void shouldLogFailuresWithoutFloodingTheLog() {
    broker.onBatch = request -> failed(request, Failure.newBuilder().setMessage("no such queue"));
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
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

  private static CompletableFuture<Published> send(Producer producer, Message message) {
    return producer.send(message).toCompletableFuture();
  }
}
