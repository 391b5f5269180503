package dev.vez.client;

import static dev.vez.client.TestCalls.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A message that the broker cannot accept must not affect other messages. */
@Timeout(60)
final class UnacceptableMessageTest {

  private static final int LIMIT = 50_000;

  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private final VezClient client = broker.client();

  UnacceptableMessageTest() {
    broker.maxMessageBytes = LIMIT;
  }

  @Test
  void shouldFailOnlyTheMessageThatIsTooLarge() {
    shouldFailAlone(Map.of(), "x".repeat(LIMIT + 1), "server.max_message_bytes");
  }

  @Test
  void shouldCountTheHeaders() {
    shouldFailAlone(headers(128, "v".repeat(400)), "small", "server.max_message_bytes");
  }

  /** The broker could not read the request. */
  @Test
  void shouldFailOnlyTheMessageWithFarTooManyHeaders() {
    shouldFailAlone(headers(3_000, ""), "small", "at most 128 headers");
  }

  private static Map<String, String> headers(int count, String value) {
    return IntStream.range(0, count)
        .boxed()
        .collect(Collectors.toMap(i -> "name-" + i, _ -> value));
  }

  @Test
  void shouldCountBytesRatherThanCharacters() {
    shouldFailAlone(Map.of("name", "\u20ac".repeat(LIMIT / 2)), "small", "max_message_bytes");
  }

  @Test
  void shouldSendWhatIsExactlyWithinTheLimit() {
    int around =
        NewMessage.newBuilder()
                .setPayload(ByteString.copyFromUtf8("x".repeat(40_000)))
                .build()
                .getSerializedSize()
            - 40_000;
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      String largest = "x".repeat(LIMIT - around);
      assertThat(join(producer.send(Message.of("q", largest)))).isEqualTo("id-of-" + largest);
      assertThat(failureOf(producer.send(Message.of("q", largest + "x"))))
          .hasMessageContaining("at most 50000 bytes")
          .hasMessageContaining("but is 50001");
    }
  }

  @Test
  void shouldSendNoBatchThatIsLargerThanTheLimit() {
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<Published>> answers =
          IntStream.range(0, 100)
              .mapToObj(i -> producer.send(Message.of("q", i + "x".repeat(9_000))))
              .toList();
      producer.flush();
      answers.forEach(UnacceptableMessageTest::join);
    }
    assertThat(broker.batches)
        .allSatisfy(batch -> assertThat(batch.getSerializedSize()).isLessThan(LIMIT + 100));
    assertThat(sent()).hasSize(100).isSortedAccordingTo((a, b) -> number(a) - number(b));
  }

  @Test
  void shouldNotGiveAMessageUpBecauseStreamsEndForOtherReasons() {
    List<PublishRequest> seen = Collections.synchronizedList(new ArrayList<>());
    broker.isBreaking =
        request -> {
          seen.add(request);
          return seen.size() <= 2;
        };
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      assertThat(join(producer.send(Message.of("q", "m")))).isEqualTo("id-of-m");
    }
  }

  private void shouldFailAlone(Map<String, String> headers, String body, String problem) {
    broker.batches.clear();
    broker.opening = new CountDownLatch(1);
    try (Producer producer = client.producer(ProducerOptions.DEFAULT)) {
      List<CompletionStage<Published>> answers = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        answers.add(
            i == 100
                ? producer.send(Message.of("q", body).headers(headers))
                : producer.send(Message.of("q", "m" + i)));
      }
      broker.opening.countDown();

      assertThat(failureOf(answers.remove(100)))
          .hasMessageContaining(problem)
          .satisfies(
              failure -> {
                assertThat(failure.code()).isEqualTo(VezException.Code.INVALID_ARGUMENT);
                assertThat(failure.reason()).isEqualTo("INVALID_ARGUMENT");
              });
      answers.forEach(UnacceptableMessageTest::join);
    }
    assertThat(sent())
        .hasSize(199)
        .doesNotHaveDuplicates()
        .isSortedAccordingTo((a, b) -> number(a) - number(b));
  }

  private List<String> sent() {
    return broker.batches.stream().flatMap(UnacceptableMessageTest::bodies).toList();
  }

  private static Stream<String> bodies(PublishRequest batch) {
    return batch.getMessagesList().stream().map(message -> message.getPayload().toStringUtf8());
  }

  /** Returns the number contained in a message body. */
  private static int number(String body) {
    String digits = body.replaceAll("[^0-9]", "");
    return digits.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(digits);
  }

  private static String join(CompletionStage<Published> answer) {
    return answer.toCompletableFuture().join().id();
  }
}
