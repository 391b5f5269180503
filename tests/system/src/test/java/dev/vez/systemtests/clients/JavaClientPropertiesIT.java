package dev.vez.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.client.ConsumeOptions;
import dev.vez.client.Consumer;
import dev.vez.client.Job;
import dev.vez.client.JobHandler;
import dev.vez.client.Message;
import dev.vez.client.Pause;
import dev.vez.client.Permanent;
import dev.vez.client.Producer;
import dev.vez.client.Published;
import dev.vez.client.RetryAfter;
import dev.vez.client.VezException;
import dev.vez.ports.runtime.Conditions;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.systemtests.harness.Broker;
import dev.vez.systemtests.harness.Folders;
import dev.vez.systemtests.harness.LoggedErrors;
import dev.vez.systemtests.harness.NewQueue;
import dev.vez.systemtests.harness.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AfterProperty;
import net.jqwik.api.lifecycle.BeforeProperty;
import net.jqwik.api.statistics.Statistics;

/** One worker of the Java client handles random messages with random faults, on a real broker. */
@SuppressWarnings("NullAway.Init") // jqwik calls start first.
@Tag("ci")
class JavaClientPropertiesIT {

  private static final String QUEUE = "random";

  private final BlockingQueue<Job> received = new LinkedBlockingQueue<>();
  private final BlockingQueue<JobHandler> handlers = new LinkedBlockingQueue<>();
  private Broker broker;
  private TestClient client;
  private Producer producer;
  private Consumer worker;

  @BeforeProperty
  void start() throws IOException {
    LoggedErrors.watch();
    broker = Broker.at(Files.createTempDirectory("vez")).start();
    client = broker.client();
    client.createQueue(NewQueue.named(QUEUE)).toCompletableFuture().join();
    client.override(QUEUE, Settings.newBuilder().setMaxAttempts(1)).toCompletableFuture().join();
    producer = client.producer();
    worker =
        client.subscribe(
            QUEUE,
            ConsumeOptions.DEFAULT,
            job -> {
              received.add(job);
              handlers.take().handle(job);
            });
  }

  @AfterProperty
  void stop() {
    broker.close();
    Folders.delete(broker.dataFolder());
    LoggedErrors.assertNone();
  }

  /** Shrinking would only repeat the wait for a worker that has stopped. */
  @Property(tries = 300, shrinking = ShrinkingMode.OFF)
  void shouldDeliverUnchangedOrRejectAndKeepWorking(
      @ForAll byte[] payload,
      @ForAll("headers") Map<String, String> headers,
      @ForAll("options") UnaryOperator<Message> options,
      @ForAll("handlers") JobHandler handler)
      throws InterruptedException {
    Statistics.coverage(
        coverage -> {
          coverage.check("delivered").percentage(percent -> percent > 15);
          coverage.check("rejected").percentage(percent -> percent > 5);
        });
    Published sent;
    try {
      sent =
          producer
              .send(options.apply(Message.of(QUEUE, payload).headers(headers)))
              .toCompletableFuture()
              .join();
    } catch (IllegalArgumentException | CompletionException failure) {
      if (failure instanceof CompletionException) {
        assertThat(failure.getCause())
            .isInstanceOfSatisfying(
                VezException.class, e -> assertThat(e.reason()).isEqualTo("INVALID_ARGUMENT"));
      }
      Statistics.collect("rejected");
      return;
    }
    boolean isDuplicate = sent.status() == Published.Status.DUPLICATE;
    Statistics.collect(isDuplicate ? "duplicate" : "delivered");
    if (isDuplicate) {
      return;
    }
    handlers.add(handler);

    Job message = received.poll(60, TimeUnit.SECONDS);
    assertThat(message).isNotNull();
    assertThat(message.id()).isEqualTo(sent.id());
    assertThat(message.headers()).isEqualTo(headers);
    assertThat(message.payload()).isEqualTo(payload);
    Conditions.await(this::isSettled);
    assertThat(worker.ended().toCompletableFuture()).isNotDone();
  }

  private boolean isSettled() {
    GetStatsResponse stats = client.queueStats(QUEUE).toCompletableFuture().join();
    return stats.getDepth() + stats.getInFlight() == 0;
  }

  @Provide
  Arbitrary<Map<String, String>> headers() {
    return Arbitraries.maps(texts(), texts()).ofMaxSize(2);
  }

  /** Delays are short, and lives are long, or else they are out of range. */
  @Provide
  Arbitrary<UnaryOperator<Message>> options() {
    Duration forever = ChronoUnit.FOREVER.getDuration();
    Arbitrary<Duration> delays =
        mostly(
            Arbitraries.longs().lessOrEqual(2_000_000).map(Duration::ofNanos),
            Arbitraries.of(forever, forever.negated()));
    Arbitrary<Duration> lives =
        mostly(
            Arbitraries.longs().between(0, 3_650).map(Duration::ofDays),
            Arbitraries.of(forever, Duration.ofNanos(-1)));
    return Combinators.combine(texts(), texts(), delays, lives)
        .as(
            (key, uniqueKey, delay, ttl) ->
                message -> message.idempotencyKey(key).uniqueKey(uniqueKey).delay(delay).ttl(ttl));
  }

  @Provide
  Arbitrary<JobHandler> handlers() {
    Arbitrary<String> errors = mostly(texts(), texts().map(text -> text.repeat(10)));
    return Combinators.combine(Arbitraries.integers().between(0, 6), errors, Arbitraries.longs())
        .as(
            (kind, text, number) ->
                job -> {
                  switch (kind) {
                    case 0 -> throw new IllegalStateException(text);
                    case 1 -> throw new OutOfMemoryError(text);
                    case 2 -> throw new Permanent(text);
                    case 3 -> job.used(text, number);
                    case 4 -> throw new RetryAfter(Duration.ofMillis(number));
                    case 5 -> throw new Pause(Duration.ofMillis(number), "unknown " + text);
                    default -> Thread.currentThread().interrupt();
                  }
                });
  }

  /** Mostly valid; sometimes with half an emoji, or larger than a request may be. */
  private static Arbitrary<String> texts() {
    String emoji = Character.toString(0x1F600);
    Arbitrary<String> valid =
        Arbitraries.of("a", "tenant", " ", "\0", "\n", "%s", "?", "\u20ac", emoji)
            .list()
            .ofMaxSize(6)
            .map(pieces -> String.join("", pieces));
    return mostly(
        valid,
        Arbitraries.oneOf(
            valid.map(text -> text + emoji.charAt(0)),
            valid.map(text -> emoji.charAt(1) + text),
            Arbitraries.just("\u20ac".repeat(1_500_000))));
  }

  private static <T> Arbitrary<T> mostly(Arbitrary<T> usual, Arbitrary<T> rare) {
    return Arbitraries.frequencyOf(Tuple.of(12, usual), Tuple.of(1, rare)).withoutEdgeCases();
  }
}
