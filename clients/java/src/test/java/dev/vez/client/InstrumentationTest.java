package dev.vez.client;

import static dev.vez.client.SubscriberTest.until;
import static io.opentelemetry.api.common.AttributeKey.stringKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Logger;
import dev.vez.protos.vez.v1.NewMessage;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.sentry.Breadcrumb;
import io.sentry.IScopes;
import io.sentry.Sentry;
import io.sentry.SentryEvent;
import io.sentry.logback.SentryAppender;
import io.sentry.protocol.User;
import io.sentry.transport.NoOpTransport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;

/** Middleware and context headers, and what the SDKs of OpenTelemetry and Sentry receive. */
@Timeout(120)
final class InstrumentationTest {

  @JobType(name = "order", queue = "orders")
  record Order() {}

  @AutoClose private final StreamingBroker broker = new StreamingBroker();
  private VezClient client = broker.client();

  private void start(Instrumentation instrumentation, JobHandler handler) {
    client = broker.client(ClientOptions.DEFAULT.withInstrumentation(instrumentation));
    client.consume("orders", 1, handler);
  }

  private void deliver(String name, NewMessage sent, int attempts) {
    broker.deliverWith(
        name,
        delivery ->
            delivery
                .setLastAttempt(attempts == 2)
                .getMessageBuilder()
                .setType(sent.getType())
                .setTenant("acme")
                .putAllHeaders(sent.getHeadersMap())
                .getMetadataBuilder()
                .setQueue("orders")
                .setAttempts(attempts));
  }

  private static void fail(Job job) throws IOException {
    throw new IOException("attempt " + (job.attempts() + 1));
  }

  private static HandlerResult run(JobHandler handler, Middleware middleware) {
    return new HandlerTester()
        .run(MiddlewareCall.chain(List.of(middleware), handler), Message.of("q", ""));
  }

  @Test
  void shouldNestMiddlewareAndLetItReplaceAnError() {
    start(
        Instrumentation.DEFAULT
            .withMiddleware(prefixing("outer"))
            .withMiddleware(prefixing("inner")),
        InstrumentationTest::fail);
    broker.deliver("a");

    until(() -> broker.nacks().size() == 1);
    assertThat(broker.nacks().getFirst().hasPermanent()).isTrue();
    assertThat(broker.nacks().getFirst().getError()).startsWith("outer inner attempt 1; caused by");
  }

  private static Middleware prefixing(String name) {
    return (_, next) -> {
      try {
        next.run();
      } catch (Exception e) {
        throw new Permanent(name + " " + e.getMessage(), e);
      }
    };
  }

  @Test
  void shouldNotLetMiddlewareAckAFailedOrSkippedJob() {
    assertThat(run(_ -> {}, (_, _) -> {}).failure()).hasMessageContaining("without calling next");
    assertThat(
            run(
                    _ -> {},
                    (_, next) -> {
                      next.run();
                      next.run();
                    })
                .failure())
        .hasMessageContaining("only once");
    assertThat(
            run(InstrumentationTest::fail, (_, next) -> assertThatThrownBy(next::run).isNotNull())
                .failure())
        .hasMessage("attempt 1");
  }

  @Test
  void shouldWaitForAHandlerThatMiddlewareHasLeftRunning() {
    Thread worker = Thread.currentThread();
    AtomicBoolean hasStarted = new AtomicBoolean();
    JobHandler slow =
        JobHandler.returning(
            _ -> {
              hasStarted.set(true);
              until(() -> worker.getState() == Thread.State.WAITING);
              return "result";
            });

    HandlerResult outcome =
        run(
            slow,
            (_, next) -> {
              Thread.startVirtualThread(
                  new FutureTask<>(
                      () -> {
                        next.run();
                        return true;
                      }));
              until(hasStarted::get);
            });

    assertThat(outcome.result()).isEqualTo("result");
  }

  @Test
  void shouldAddHeadersToEveryMessageExceptASchedule() throws Exception {
    Message message = Message.of("q", "").header("a", "own");
    start(
        Instrumentation.DEFAULT.withHeaders(() -> Map.of("a", "client", "b", "client")),
        job -> job.chain(message));
    client.batch(message, batch -> batch.publish(message));
    client.publish(message.uniqueKey("hourly").every(Duration.ofHours(1)));
    broker.deliver("a");
    until(() -> broker.done().size() == 1);

    assertThat(
            List.of(
                broker.batches.take().getMessages(0),
                broker.batches.take().getMessages(0),
                broker.done().getFirst().getPublish(0).getMessages(0),
                NewMessage.parseFrom(client.outboxRow(message).options())))
        .map(NewMessage::getHeadersMap)
        .containsOnly(Map.of("a", "own", "b", "client"));
    assertThat(broker.batches.take().getMessages(0).getHeadersMap()).containsOnlyKeys("a");
  }

  @Test
  void shouldTraceARequestThroughAJobToTheNextOne() throws Exception {
    var exporter = InMemorySpanExporter.create();
    var metrics = InMemoryMetricReader.create();
    var sdk =
        OpenTelemetrySdk.builder()
            .setTracerProvider(
                SdkTracerProvider.builder()
                    .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                    .build())
            .setMeterProvider(SdkMeterProvider.builder().registerMetricReader(metrics).build())
            .build();
    JobHandler typed =
        new JobRouter(
            Payloads.jobType(Order.class),
            job -> job.chain(Message.of("orders", "").type("invented")));
    start(
        Instrumentation.DEFAULT.withOpenTelemetry(sdk),
        JobHandler.route(typed, InstrumentationTest::fail));

    Span request = sdk.getTracer("web").spanBuilder("POST /orders").startSpan();
    try (var _ = request.makeCurrent()) {
      client.publish(Message.of("orders", "a").type("order").tenant("acme"));
    }
    until(() -> exporter.getFinishedSpanItems().size() == 1);
    deliver("a", broker.batches.take().getMessages(0), 0);
    until(() -> broker.done().size() == 1);
    deliver("b", broker.done().getFirst().getPublish(0).getMessages(0), 0);
    until(() -> exporter.getFinishedSpanItems().size() == 3);

    List<SpanData> spans = exporter.getFinishedSpanItems();
    assertThat(spans)
        .map(span -> span.getKind() + " " + span.getName())
        .containsExactly(
            "PRODUCER send orders", "CONSUMER process orders", "CONSUMER process orders");
    assertThat(spans)
        .map(SpanData::getParentSpanId)
        .containsExactly(
            request.getSpanContext().getSpanId(),
            spans.get(0).getSpanId(),
            spans.get(1).getSpanId());
    assertThat(spans.subList(0, 2))
        .allSatisfy(
            span ->
                assertThat(span.getAttributes().asMap())
                    .containsEntry(stringKey("messaging.message.id"), "id-of-a")
                    .containsEntry(stringKey("messaging.vez.tenant"), "acme")
                    .containsEntry(stringKey("messaging.vez.job.type"), "order"));
    assertThat(spans.get(2).getStatus().getStatusCode()).isEqualTo(StatusCode.ERROR);
    assertThat(
            metrics.collectAllMetrics().stream()
                .filter(each -> each.getName().equals("messaging.process.duration"))
                .flatMap(each -> each.getHistogramData().getPoints().stream())
                .map(
                    point ->
                        point.getAttributes().get(stringKey("messaging.vez.job.type"))
                            + " "
                            + point.getAttributes().get(stringKey("messaging.vez.outcome"))
                            + " "
                            + point.getAttributes().get(stringKey("error.type"))))
        .containsExactlyInAnyOrder("order succeeded null", "null retrying java.io.IOException");
  }

  @Test
  void shouldGiveEachJobAndItsHookAFreshCopyOfTheLogContext() {
    List<String> seen = new CopyOnWriteArrayList<>();
    try (var _ = MDC.putCloseable("user", "nobody")) {
      start(
          Instrumentation.DEFAULT.withOutcomeHook(
              (_, outcome) -> {
                seen.add(outcome.kind() + " " + MDC.get("user") + " " + MDC.get("vez_id"));
                throw new IllegalStateException("changes nothing");
              }),
          job -> MDC.put("user", MDC.get("user") + "+" + job.text()));
    }
    broker.deliver("a", "b");
    until(() -> broker.acked().size() == 2);
    client.close();

    assertThat(seen).containsExactly("SUCCEEDED nobody+a id-of-a", "SUCCEEDED nobody+b id-of-b");
  }

  @Test
  void shouldStopStartingJobsOnlyWhenASlowHookHasALargeBacklog() {
    Semaphore calls = new Semaphore(0);
    start(Instrumentation.DEFAULT.withOutcomeHook((_, _) -> calls.acquire()), _ -> {});
    broker.deliver(IntStream.range(0, 2_500).mapToObj(i -> "m" + i).toArray(String[]::new));
    until(() -> broker.acked().size() > 1_000);
    until(
        () -> {
          broker.clockOffset.addAndGet(1_000_000);
          return catchThrowable(client::health) instanceof VezException e
              && e.reason().equals("WORKER_STALLED");
        });
    assertThat(broker.acked()).hasSizeLessThan(2_500);

    calls.release(2_501);

    broker.deliver("last");
    until(() -> broker.acked().contains("last"));
  }

  @Test
  void shouldLogTheFirstFailureAndTheDeadLetterForSentry() {
    List<SentryEvent> events =
        withSentry(
            () -> {
              start(
                  Instrumentation.DEFAULT,
                  job -> {
                    throw job.isLastAttempt() ? new Permanent("last") : new IOException(job.text());
                  });
              for (int attempts = 0; attempts < 3; attempts++) {
                deliver("a" + attempts, NewMessage.newBuilder().setType("order").build(), attempts);
              }
              until(() -> broker.nacks().size() == 3);
            });

    assertThat(events)
        .map(event -> String.valueOf(event.getThrowable()))
        .containsExactly("java.io.IOException: a0", "dev.vez.client.Permanent: last");
    assertThat(events.getLast().getContexts().get("MDC"))
        .isEqualTo(
            Map.of(
                "vez_queue",
                "orders",
                "vez_type",
                "order",
                "vez_tenant",
                "acme",
                "vez_id",
                "id-of-a2",
                "vez_attempt",
                "3"));
  }

  /** The README's recipe. */
  private static Instrumentation sentry() {
    Map<Job, IScopes> scopes = new ConcurrentHashMap<>();
    return Instrumentation.DEFAULT
        .withMiddleware(
            (job, next) -> {
              IScopes own = Sentry.forkedRootScopes("vez");
              own.setTransaction(job.type());
              own.setTag("vez_tenant", job.tenant());
              scopes.put(job, own);
              try (var _ = own.makeCurrent()) {
                next.run();
              }
            })
        .withOutcomeHook(
            (job, outcome) -> {
              IScopes own = scopes.remove(job);
              if (own != null && outcome.error() != null && outcome.isError()) {
                own.captureException(outcome.error());
              }
            });
  }

  @Test
  void shouldReportARejectedAckToSentryWithOnlyItsOwnUserAndBreadcrumbs() {
    broker.rejectsMessages = true;
    JobHandler handler =
        job -> {
          Sentry.addBreadcrumb("rendering for " + job.text());
          if (job.text().equals("acme")) {
            User user = new User();
            user.setId("ann");
            Sentry.setUser(user);
            throw new RetryAfter(Duration.ofSeconds(1));
          }
          job.chain(Message.of("missing", ""));
        };
    List<SentryEvent> events =
        withSentry(
            () -> {
              start(sentry(), handler);
              deliver("acme", NewMessage.newBuilder().setType("order").build(), 0);
              until(() -> broker.nacks().size() == 1);
              deliver("zenith", NewMessage.newBuilder().setType("report").build(), 0);
              until(() -> broker.nacks().size() == 2);
            });

    assertThat(events).hasSize(1);
    SentryEvent event = events.getFirst();
    assertThat(event.getThrowable()).isInstanceOf(Permanent.class).hasMessageEndingWith("no queue");
    assertThat(event.getTransaction()).isEqualTo("report");
    assertThat(event.getUser()).matches(user -> user == null || user.getId() == null);
    assertThat(event.getBreadcrumbs())
        .map(Breadcrumb::getMessage)
        .containsExactly("rendering for zenith");
  }

  /** Runs a worker with Sentry's SDK and its logging integration, and returns the events. */
  private List<SentryEvent> withSentry(Runnable worker) {
    List<SentryEvent> events = new CopyOnWriteArrayList<>();
    Sentry.init(
        options -> {
          options.setDsn("http://key@127.0.0.1:1/1");
          options.setTransportFactory((_, _) -> NoOpTransport.getInstance());
          options.setBeforeSend(
              (event, _) -> {
                events.add(event);
                return event;
              });
        });
    SentryAppender appender = new SentryAppender();
    Logger logger = (Logger) LoggerFactory.getLogger(VezClient.class);
    appender.start();
    logger.addAppender(appender);
    try {
      worker.run();
      client.close();
    } finally {
      logger.detachAppender(appender);
      Sentry.close();
    }
    return events;
  }
}
