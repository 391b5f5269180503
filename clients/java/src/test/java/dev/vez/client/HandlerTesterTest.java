package dev.vez.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.protos.vez.v1.NewMessage;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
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
  @SuppressWarnings("FutureReturnValueIgnored") // The client waits for it.
  void shouldReturnTheResultTheProgressAndTheMessagesOfTheAck() {
    JobHandler handler =
        JobHandler.returning(
            job -> {
              job.setProgress(job.progress(Integer.class).orElseThrow() + 1);
              job.chain(Message.of("mails", "receipt"));
              job.batch(Message.of("mails", "done"), batch -> batch.publish(Message.of("rows", 1)));
              return CompletableFuture.completedFuture((int) job.counts().orElseThrow().failed());
            });

    HandlerResult outcome =
        tester
            .progress(2)
            .counts(new Counts(0, 1, 7, 0, false))
            .run(handler, Message.of("q", "x").keep(Duration.ofHours(1)));

    assertThat(outcome.result()).isEqualTo(7);
    assertThat(outcome.job().progress(Integer.class)).contains(3);
    assertThat(outcome.published("mails"))
        .containsExactly(Message.of("mails", "receipt"), Message.of("mails", "done"));
    assertThat(outcome.published("rows")).containsExactly(Message.of("rows", 1));
    assertThatThrownBy(() -> outcome.job().chain(Message.of("mails", "late")))
        .hasMessageContaining("handler has ended");
  }

  @Test
  void shouldShowTheInheritedLane() {
    Message next = Message.of("q", "x");

    HandlerResult outcome =
        tester.run(
            job -> List.of(next, next.lane(""), next.lane("own")).forEach(job::chain),
            next.lane("import"));

    assertThat(outcome.published("q"))
        .containsExactly(next.lane("import"), next.lane(""), next.lane("own"));
  }

  @Test
  void shouldGiveAHandleOnlyToMessagesThatAsk() {
    Message plain = Message.of("q", "x");

    List<Published> all =
        tester.publishAll(
            List.of(
                plain,
                plain.handle(true).idempotencyKey("k"),
                plain.keep(Duration.ofHours(1)),
                plain.uniqueKey("k")));

    assertThat(all).map(Published::hasHandle).containsExactly(false, true, true, true);
    assertThat(all).map(Published::uniqueKey).containsExactly("", "", "", "k");
    assertThatThrownBy(all.get(0)::isFoundById).hasMessageContaining("handle(true)");
  }

  @Test
  void shouldWaitForAReturnedStage() {
    JobHandler handler = JobHandler.returning(job -> CompletableFuture.completedStage(7));

    assertThat(tester.run(handler, Message.of("q", "x")).result()).isEqualTo(7);
  }

  @Test
  void shouldNotAckAJobWhoseHandlerReturnsAVerdict() {
    JobHandler handler = JobHandler.returning(job -> new Permanent("invalid address"));

    assertThat(tester.run(handler, Message.of("q", "x")).verdict()).isInstanceOf(Permanent.class);
  }

  @Test
  void shouldCheckAResultOnlyIfItIsKept() {
    JobHandler handler = JobHandler.returning(job -> "not a number");

    assertThat(tester.run(handler, Message.of("q", "x")).isSuccess()).isTrue();
    assertThat(tester.run(handler, Message.of("q", "x").keep(Duration.ofHours(1))).verdict())
        .isInstanceOf(Permanent.class)
        .hasMessageContaining("cannot encode a java.lang.String");
  }

  @Test
  void shouldFailAJobPermanentlyIfItsMessagesAreInvalid() {
    Message next = Message.of("q", "x");
    Map<String, JobHandler> mistakes =
        Map.of(
            "tenant must be",
            job -> job.chain(next.tenant("other")),
            "idempotencyKey is not allowed",
            job -> job.chain(next.idempotencyKey("k")),
            "uniqueKey is required",
            job -> job.chain(next.every(Duration.ofHours(1))),
            "onConflict requires a uniqueKey",
            job -> job.batch(next.onConflict(OnConflict.SKIP), _ -> {}),
            "a batch cannot",
            job -> job.batch(next.uniqueKey("k").onConflict(OnConflict.REPLACE), _ -> {}),
            "maxDelay requires",
            job -> job.chain(next.uniqueKey("k").maxDelay(Duration.ofHours(1))),
            "the job for the next page",
            job -> job.batch(next, all -> Collections.nCopies(1_024, next).forEach(all::publish)),
            "at most 1024 messages",
            job -> Stream.generate(() -> next).limit(1_025).forEach(each -> job.chain(each)));

    mistakes.forEach(
        (text, handler) -> {
          HandlerResult outcome = tester.run(handler, next.tenant("acme"));
          assertThat(outcome.verdict()).isInstanceOf(Permanent.class).hasMessageContaining(text);
          assertThat(outcome.published("q")).isEmpty();
        });
    // Such a message cannot even be created.
    assertThat(tester.run(job -> job.chain(next.every(Duration.ofMillis(60))), next).failure())
        .hasMessageContaining("every must be at least 1 second");
  }

  @Test
  void shouldNotPublishABatchWhoseFunctionHasFailed() {
    Batch.Members<IllegalStateException> failing =
        batch -> {
          batch.publish(Message.of("q", "member"));
          throw new IllegalStateException("incomplete");
        };

    HandlerResult outcome =
        tester.run(
            job ->
                assertThatThrownBy(() -> job.batch(Message.of("q", "done"), failing))
                    .hasMessage("incomplete"),
            Message.of("q", "x"));

    assertThat(outcome.isSuccess()).isTrue();
    assertThat(outcome.published("q")).isEmpty();
  }

  @Test
  void shouldReturnTheJobAndWhatItHasPublished() {
    HandlerResult outcome =
        tester
            .attempts(2)
            .lastAttempt(true)
            .run(
                job -> {
                  job.used("tokens", 5);
                  tester.publish(
                      Message.of("next", job.json(Integer.class) + 1).tenant(job.tenant()));
                },
                Message.of("q", 41).tenant("acme"));

    assertThat(outcome.isSuccess()).isTrue();
    assertThat(outcome.job().headers()).containsEntry("content-type", "application/json");
    assertThat(outcome.job().attempts()).isEqualTo(2);
    assertThat(outcome.job().isLastAttempt()).isTrue();
    assertThat(outcome.job().used()).isEqualTo(Map.of("tokens", 5L));
    assertThat(tester.published("next"))
        .containsExactly(Message.of("next", 42).tenant("acme"))
        .doesNotContain(Message.of("next", 42), Message.of("next", 41).tenant("acme"));
  }

  @Test
  void shouldRejectALambdaAsPayload() {
    Runnable code = () -> {};

    assertThatThrownBy(() -> Message.of("q", code)).hasMessageContaining("not a lambda");
  }

  @Test
  void shouldDescribeAJobWithoutItsPayload() {
    Job job = tester.run(_ -> {}, Message.of("q", "secret").tenant("acme")).job();

    assertThat(job.toString()).contains(job.id(), "tenant=acme").doesNotContain("secret");
  }

  @Test
  void shouldReportTheUsageOfAsManyLimitsAsTheBrokerAccepts() {
    Job job = tester.run(_ -> {}, Message.of("q", "a")).job();

    for (int i = 0; i <= 100; i++) {
      job.used("limit-" + i, 1);
    }

    assertThat(job.used()).hasSize(100);
  }

  @Test
  void shouldTakeADelayFromTheHeaderRetryAfter() {
    assertThat(((RetryAfter) RetryAfter.fromHeader("120")).delay()).hasMinutes(2);
    assertThat(((RetryAfter) RetryAfter.fromHeader("Wed, 21 Oct 2015 07:28:00 GMT")).delay())
        .isZero();
    assertThat(((RetryAfter) RetryAfter.fromHeader("Fri, 31 Dec 9999 23:59:59 GMT")).delay())
        .hasDays(7);
    assertThat(
            Stream.of(null, "", "-1", "1800000000", "soon", "9".repeat(30))
                .map(RetryAfter::fromHeader))
        .hasOnlyElementsOfType(IllegalArgumentException.class);
  }

  @Test
  void shouldSendBytesAndStringsUnchanged() {
    byte[] bytes = {'h', 'i'};
    List<Message> messages =
        List.of(
            Message.of("q", bytes), Message.of("q", ByteBuffer.wrap(bytes)), Message.of("q", "hi"));
    bytes[0] = 0;

    assertThat(messages)
        .map(each -> tester.run(_ -> {}, each).job())
        .allMatch(job -> job.text().equals("hi") && job.headers().isEmpty());
  }

  @Test
  void shouldSendADelayOrTimeToLiveOnlyIfItIsSet() {
    NewMessage plain = Message.of("q", "").encode(NUMBERS);
    NewMessage zero = Message.of("q", "").delay(Duration.ZERO).ttl(Duration.ZERO).encode(NUMBERS);

    assertThat(plain.hasDelayMs() || plain.hasTtlMs()).isFalse();
    assertThat(zero.hasDelayMs() && zero.hasTtlMs()).isTrue();
  }

  @Test
  void shouldFailTheTestIfThePayloadCannotBeDecoded() {
    assertThatThrownBy(() -> tester.run(job -> job.json(Integer.class), Message.of("q", "{")))
        .isInstanceOf(AssertionError.class)
        .hasCauseInstanceOf(Decline.class)
        .hasMessageContaining("Integer");
  }

  /** A deployment that lacks a library must not turn all messages into dead letters. */
  @Test
  void shouldAskForAJsonLibraryWithoutAVerdict() {
    HandlerTester plain = new HandlerTester();

    assertThatThrownBy(() -> plain.run(job -> job.json(Integer.class), Message.of("q", "1")))
        .hasCauseInstanceOf(Decline.class)
        .hasMessageContaining("jackson-databind");
  }

  @Test
  void shouldNotAddASecondContentType() {
    Message message = Message.of("q", 1).header("Content-Type", "application/ld+json");

    assertThat(tester.run(_ -> {}, message).job().headers()).containsOnlyKeys("Content-Type");
  }

  @Test
  void shouldGiveTheStopSignal() {
    tester.stopped(StopReason.TIMEOUT);

    assertThat(tester.run(_ -> new CountDownLatch(1).await(), Message.of("q", "")).failure())
        .isInstanceOf(InterruptedException.class);
    assertThat(tester.run(Job::checkStop, Message.of("q", "")).failure())
        .isInstanceOf(JobStoppedException.class);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void shouldSayWhyATemporaryBrokerDoesNotStart() {
    assertThatThrownBy(() -> TemporaryBroker.start("/missing/vez", ClientOptions.DEFAULT))
        .hasMessageContainingAll("/missing/vez", "PATH", "VEZ");
    assertThatThrownBy(() -> TemporaryBroker.start("false", ClientOptions.DEFAULT))
        .hasMessageContaining("did not start a broker");
  }
}
