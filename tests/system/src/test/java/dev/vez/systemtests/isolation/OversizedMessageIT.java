package dev.vez.systemtests.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.client.ClientOptions;
import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Message;
import dev.vez.client.Producer;
import dev.vez.client.ProducerOptions;
import dev.vez.client.Published;
import dev.vez.client.VezException;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Brokers;
import dev.vez.systemtests.harness.Bystander;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A message that exceeds a limit, sent together with valid ones. */
@Timeout(120)
class OversizedMessageIT {

  private static final int MAX_MESSAGE_BYTES = 1 << 20;
  private static final String SMALL = "x".repeat(1_000);

  @RegisterExtension static final Brokers BROKERS = new Brokers();

  private static Broker broker;
  private static Bystander bystander;
  private static TestClient client;

  @BeforeAll
  static void start() {
    broker = BROKERS.start("server.max_message_bytes=" + MAX_MESSAGE_BYTES);
    bystander = BROKERS.closeLater(Bystander.start(broker));
    client = broker.client();
  }

  @Test
  void shouldFailOnlyWhatIsTooLarge() {
    for (boolean isIdempotent : new boolean[] {false, true}) {
      String queue = "large-" + isIdempotent;
      failsAlone(queue, isIdempotent, Map.of(), 5 << 20, "server.max_message_bytes");
    }
  }

  @Test
  void shouldFailOnlyWhatIsTooLargeWithItsHeaders() {
    Map<String, String> headers =
        IntStream.range(0, 128)
            .boxed()
            .collect(Collectors.toMap(i -> "name-" + i, _ -> "v".repeat(8_000)));
    failsAlone("headers", false, headers, 100_000, "server.max_message_bytes");
  }

  @Test
  void shouldFailOnlyWhatHasTooManyHeaders() {
    Map<String, String> headers =
        IntStream.range(0, 129).boxed().collect(Collectors.toMap(i -> "name-" + i, _ -> "v"));
    failsAlone("many", false, headers, 1, "at most 128 headers");
  }

  @Test
  void shouldAcceptMediumMessagesThatTogetherExceedTheLimit() {
    create("medium");
    try (Producer producer = client.producer()) {
      List<CompletionStage<Published>> answers =
          IntStream.range(0, 30)
              .mapToObj(_ -> producer.send(Message.of("medium", payload(300_000))))
              .toList();
      producer.flush();
      assertThat(answers).allSatisfy(answer -> assertThat(failureOf(answer)).isNull());
    }
    assertThat(depth("medium")).isEqualTo(30);
  }

  /** Together they are larger than a response may be. */
  @Test
  void shouldDeliverManyMessagesWithLargeHeaders() {
    create("many-large-headers");
    Map<String, String> headers =
        IntStream.range(0, 7)
            .boxed()
            .collect(Collectors.toMap(i -> "name-" + i, _ -> "v".repeat(8_000)));
    int count = 200;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<Published>> answers =
          IntStream.range(0, count)
              .mapToObj(_ -> producer.send(Message.of("many-large-headers", "").headers(headers)))
              .toList();
      producer.flush();
      assertThat(answers).allSatisfy(answer -> assertThat(failureOf(answer)).isNull());
    }

    AtomicInteger received = new AtomicInteger();
    ClientOptions usual = ClientOptions.DEFAULT.withMaxMessageBytes(4 << 20);
    try (TestClient other = TestClient.of(broker.address(), usual);
        Consumer consumer =
            other.subscribe(
                "many-large-headers",
                ConsumeOptions.DEFAULT.withPrefetch(count).withMaxJobs(count),
                _ -> received.incrementAndGet())) {
      // A response that is too large would break each stream.
      assertThat(consumer.ended()).succeedsWithin(Duration.ofMinutes(1));
    }
    assertThat(received).hasValue(count);
  }

  @Test
  void shouldSayTheSameOfACallOfItsOwn() {
    create("unary");
    int bytes = MAX_MESSAGE_BYTES - 1_000;
    assertRefused(failureOf(client.enqueue("unary", Map.of(), payload(bytes))), bytes);
    // The broker does not read a larger request.
    assertThat(failureOf(client.enqueue("unary", Map.of(), payload(5 << 20))))
        .extracting(VezException::code)
        .isEqualTo(VezException.Code.RESOURCE_EXHAUSTED);
    assertThat(depth("unary")).isZero();
  }

  private static void failsAlone(
      String queue, boolean isIdempotent, Map<String, String> headers, int bytes, String limit) {
    create(queue);
    try (Producer producer =
        client.producer(ProducerOptions.DEFAULT.withIdempotency(isIdempotent))) {
      List<CompletionStage<Published>> answers = new ArrayList<>();
      for (int i = 0; i < 201; i++) {
        answers.add(
            i == 100
                ? producer.send(Message.of(queue, payload(bytes)).headers(headers))
                : producer.send(Message.of(queue, SMALL)));
      }
      producer.flush();
      assertThat(failureOf(answers.remove(100))).hasMessageContaining(limit);
      assertThat(answers).allSatisfy(answer -> assertThat(failureOf(answer)).isNull());
    }
    assertThat(depth(queue)).isEqualTo(200);
    bystander.assertWorking();
  }

  private static void assertRefused(@Nullable VezException failure, int bytes) {
    assertThat(failure)
        .hasMessageContaining("server.max_message_bytes")
        .hasMessageContaining(Integer.toString(bytes).substring(0, 4));
    assertThat(failure == null ? null : failure.code())
        .isEqualTo(VezException.Code.INVALID_ARGUMENT);
  }

  private static void create(String queue) {
    client.createQueue(NewQueue.named(queue)).toCompletableFuture().join();
  }

  private static long depth(String queue) {
    return client.queueStats(queue).toCompletableFuture().join().getDepth();
  }

  private static ByteString payload(int bytes) {
    return ByteString.copyFrom(new byte[bytes]);
  }

  private static @Nullable VezException failureOf(CompletionStage<?> answer) {
    try {
      var _ = answer.toCompletableFuture().join();
      return null;
    } catch (CompletionException e) {
      assertThat(e.getCause()).isInstanceOf(VezException.class);
      return (VezException) e.getCause();
    }
  }
}
