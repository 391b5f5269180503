package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.NewMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Messages, jobs and the helpers for tests. This module has no Jackson; the module app has. */
final class HandlerTesterTest {

  private static final JsonCodec NUMBERS =
      new JsonCodec() {
        @Override
        public byte[] encode(Object value) {
          return ((Integer) value).toString().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public <T> T decode(byte[] json, Class<T> type) {
          return type.cast(Integer.valueOf(new String(json, StandardCharsets.UTF_8)));
        }
      };

  private final HandlerTester tester = new HandlerTester(NUMBERS);

  @Test
  void shouldReturnTheJobAndWhatItHasPublished() {
    Outcome outcome =
        tester
            .attempts(2)
            .lastAttempt(true)
            .run(
                job -> {
                  job.used("tokens", 5);
                  tester.publish(
                      "next", Message.of(job.json(Integer.class) + 1).tenant(job.tenant()));
                },
                Message.of(41).tenant("acme"));

    assertThat(outcome.isSuccess()).isTrue();
    assertThat(outcome.job().headers()).containsEntry("content-type", "application/json");
    assertThat(outcome.job().attempts()).isEqualTo(2);
    assertThat(outcome.job().isLastAttempt()).isTrue();
    assertThat(outcome.job().used()).isEqualTo(Map.of("tokens", 5L));
    assertThat(tester.published("next"))
        .containsExactly(Message.of(42).tenant("acme"))
        .doesNotContain(Message.of(42), Message.of(41).tenant("acme"));
  }

  @Test
  void shouldRejectALambdaAsPayload() {
    Runnable code = () -> {};

    assertThatThrownBy(() -> Message.of(code)).hasMessageContaining("but got a lambda");
  }

  @Test
  void shouldDescribeAJobWithoutItsPayload() {
    Job job = tester.run(_ -> {}, Message.of("secret").tenant("acme")).job();

    assertThat(job.toString()).contains(job.id(), "tenant=acme").doesNotContain("secret");
  }

  @Test
  void shouldTakeADelayFromTheHeaderRetryAfter() {
    assertThat(((RetryAfter) RetryAfter.fromHeader("120")).delay()).hasMinutes(2);
    assertThat(((RetryAfter) RetryAfter.fromHeader("Wed, 21 Oct 2015 07:28:00 GMT")).delay())
        .isZero();
    assertThat(((RetryAfter) RetryAfter.fromHeader("Fri, 31 Dec 9999 23:59:59 GMT")).delay())
        .hasDays(7);
    assertThat(Stream.of(null, "", "-1", "1.5", "soon", "9".repeat(30)).map(RetryAfter::fromHeader))
        .hasOnlyElementsOfType(IllegalArgumentException.class);
  }

  @Test
  void shouldSendBytesAndStringsUnchanged() {
    byte[] bytes = {'h', 'i'};
    List<Message> messages =
        List.of(Message.of(bytes), Message.of(ByteBuffer.wrap(bytes)), Message.of("hi"));
    bytes[0] = 0;

    assertThat(messages)
        .map(each -> tester.run(_ -> {}, each).job())
        .allMatch(job -> job.text().equals("hi") && job.headers().isEmpty());
  }

  @Test
  void shouldSendADelayOrTimeToLiveOnlyIfItIsSet() {
    NewMessage plain = Message.of("").encode(NUMBERS);
    NewMessage zero = Message.of("").delay(Duration.ZERO).ttl(Duration.ZERO).encode(NUMBERS);

    assertThat(plain.hasDelayMs() || plain.hasTtlMs()).isFalse();
    assertThat(zero.hasDelayMs() && zero.hasTtlMs()).isTrue();
  }

  @Test
  void shouldFailPermanentlyIfThePayloadCannotBeDecoded() {
    Outcome outcome = tester.run(job -> job.json(Integer.class), Message.of("{"));

    assertThat(outcome.verdict()).isInstanceOf(Permanent.class).hasMessageContaining("Integer");
  }

  /** A deployment that lacks a library must not turn all messages into dead letters. */
  @Test
  void shouldAskForAJsonLibraryWithoutAVerdict() {
    HandlerTester plain = new HandlerTester();

    Outcome outcome = plain.run(job -> job.json(Integer.class), Message.of("1"));

    assertThat(outcome.verdict()).isNull();
    assertThat(outcome.failure()).hasMessageContaining("jackson-databind");
    assertThatThrownBy(() -> plain.publish("q", Message.of(1)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("jackson-databind");
  }

  @Test
  void shouldNotAddASecondContentType() {
    Message message = Message.of(1).header("Content-Type", "application/ld+json");

    assertThat(tester.run(_ -> {}, message).job().headers()).containsOnlyKeys("Content-Type");
  }

  @Test
  void shouldGiveTheStopSignal() {
    tester.stopped(StopReason.TIMEOUT);

    assertThat(tester.run(_ -> new CountDownLatch(1).await(), Message.of("")).failure())
        .isInstanceOf(InterruptedException.class);
    assertThat(tester.run(Job::checkStop, Message.of("")).failure())
        .isInstanceOf(JobStoppedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void shouldSayWhyATemporaryBrokerDoesNotStart() {
    assertThatThrownBy(() -> TemporaryBroker.start("/missing/vez", ClientOptions.DEFAULT))
        .hasMessageContainingAll("/missing/vez", "PATH", "VEZ");
    assertThatThrownBy(() -> TemporaryBroker.start("false", ClientOptions.DEFAULT))
        .hasMessageContaining("has not started");
  }
}
