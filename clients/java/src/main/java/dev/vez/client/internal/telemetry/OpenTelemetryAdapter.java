package dev.vez.client.internal.telemetry;

import dev.vez.client.internal.worker.JobState;
import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.metrics.DoubleHistogram;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Implements OpenTelemetry's messaging conventions. Loaded only if the program has its API. */
@SuppressWarnings("try") // Scopes are only closed.
public final class OpenTelemetryAdapter implements Telemetry {

  private static final String ID = "messaging.message.id";
  private static final String TYPE = "messaging.vez.job.type";
  private static final String TENANT = "messaging.vez.tenant";
  private static final String OUTCOME = "messaging.vez.outcome";
  private static final String ERROR = "error.type";

  /** The conventional buckets in seconds, extended for long jobs. */
  private static final List<Double> BUCKETS =
      List.of(
          0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1.0, 2.5, 5.0, 7.5, 10.0, 30.0,
          60.0, 300.0, 1800.0);

  private record Instruments(
      OpenTelemetry source, Tracer tracer, DoubleHistogram duration, TextMapPropagator propagator) {

    static Instruments of(OpenTelemetry source) {
      TextMapPropagator configured = source.getPropagators().getTextMapPropagator();
      return new Instruments(
          source,
          source.getTracer("vez"),
          source
              .getMeter("vez")
              .histogramBuilder("messaging.process.duration")
              .setUnit("s")
              .setExplicitBucketBoundariesAdvice(BUCKETS)
              .build(),
          configured.fields().isEmpty() ? W3CTraceContextPropagator.getInstance() : configured);
    }

    boolean isOff() {
      return source.equals(OpenTelemetry.noop());
    }
  }

  private final Supplier<OpenTelemetry> source;
  private volatile @Nullable Instruments cached;

  private OpenTelemetryAdapter(Supplier<OpenTelemetry> source) {
    this.source = source;
  }

  public static Telemetry of(OpenTelemetry instance) {
    return new OpenTelemetryAdapter(() -> instance);
  }

  /**
   * Prefers {@code getOrNoop}, because {@code get} prevents the program from registering an SDK
   * later.
   */
  static Telemetry ofGlobal() {
    var unused = Instruments.of(OpenTelemetry.noop()); // Fails to link before API 1.32.

    try {
      return new OpenTelemetryAdapter(GlobalOpenTelemetry::getOrNoop);
    } catch (NoSuchMethodError olderApi) {
      return new OpenTelemetryAdapter(GlobalOpenTelemetry::get);
    }
  }

  private Instruments instruments() {
    OpenTelemetry current = source.get();
    Instruments known = cached;
    if (known == null || !known.source().equals(current)) {
      known = Instruments.of(current);
      cached = known;
    }
    return known;
  }

  @Override
  public Map<String, String> headers() {
    Map<String, String> all = new HashMap<>();
    instruments()
        .propagator()
        .inject(Context.current(), all, (carrier, name, value) -> all.put(name, value));
    return all;
  }

  @Override
  public <T> List<CompletionStage<T>> send(
      Supplier<List<Labels>> labels,
      Function<T, String> idOf,
      Supplier<List<CompletionStage<T>>> sending) {
    Instruments instruments = instruments();
    List<Labels> messages = instruments.isOff() ? List.of() : labels.get();
    if (messages.isEmpty()) {
      return sending.get();
    }
    String queue = shared(messages, Labels::queue);
    AttributesBuilder attributes =
        attributes("send", queue, shared(messages, Labels::type), shared(messages, Labels::tenant));
    if (messages.size() > 1) {
      attributes.put("messaging.batch.message_count", messages.size());
    }
    Span span =
        instruments
            .tracer()
            .spanBuilder(("send " + queue).strip())
            .setSpanKind(SpanKind.PRODUCER)
            .setAllAttributes(attributes.build())
            .startSpan();
    try (var scope = span.makeCurrent()) {
      List<CompletionStage<T>> answers = sending.get();
      endAfter(span, idOf, answers.stream().map(CompletionStage::toCompletableFuture).toList());
      return answers;
    } catch (RuntimeException e) {
      fail(span, e).end();
      throw e;
    }
  }

  private static <T> void endAfter(
      Span span, Function<T, String> idOf, List<CompletableFuture<T>> answers) {
    var unused =
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
            .whenComplete(
                (all, failure) -> {
                  if (failure != null) {
                    fail(span, Objects.requireNonNullElse(failure.getCause(), failure));
                  } else if (answers.size() == 1) {
                    span.setAttribute(ID, idOf.apply(answers.get(0).join()));
                  }
                  span.end();
                });
  }

  /** Returns the value that all messages have; empty if they differ. */
  private static String shared(List<Labels> messages, Function<Labels, String> field) {
    String first = field.apply(messages.get(0));
    return messages.stream().map(field).allMatch(first::equals) ? first : "";
  }

  @Override
  public JobSpan process(JobState job) {
    Instruments instruments = instruments();
    Context parent = parent(instruments, job);
    return instruments.isOff() ? new Propagated(parent) : new Recorded(instruments, job, parent);
  }

  private record Propagated(Context context) implements JobSpan {

    @Override
    public void within(Runnable task) {
      try (var scope = context.makeCurrent()) {
        task.run();
      }
    }
  }

  private static final class Recorded implements JobSpan {

    private final Instruments instruments;
    private final JobState job;
    private final Instant startedAt = Instant.now();
    private final long startedNanos = System.nanoTime();
    private final Span span;
    private final Context context;

    /** How long the handler ran; negative while it runs. */
    private volatile long nanos = -1;

    Recorded(Instruments instruments, JobState job, Context parent) {
      this.instruments = instruments;
      this.job = job;
      this.span =
          instruments
              .tracer()
              .spanBuilder("process " + job.queue())
              .setParent(parent)
              .setStartTimestamp(startedAt)
              .setSpanKind(SpanKind.CONSUMER)
              .setAllAttributes(
                  attributes("process", job.queue(), job.type(), job.tenant()).build())
              .setAttribute(ID, job.id())
              .setAttribute("messaging.vez.attempt", job.attempts() + 1L)
              .startSpan();
      this.context = parent.with(span);
    }

    @Override
    public boolean isRecording() {
      return true;
    }

    @Override
    public void within(Runnable task) {
      context.wrap(task).run();
    }

    @Override
    public void stop() {
      nanos = System.nanoTime() - startedNanos;
    }

    @Override
    public void end(String outcome, @Nullable Throwable failure) {
      long duration = nanos < 0 ? System.nanoTime() - startedNanos : nanos;
      // Producers must not be able to create any number of time series.
      AttributesBuilder series =
          attributes("process", job.queue(), job.hasKnownType() ? job.type() : "", "");
      if (failure != null) {
        fail(span, failure);
        series.put(ERROR, failure.getClass().getName());
      }
      instruments.duration().record(duration / 1e9, series.put(OUTCOME, outcome).build(), context);
      span.setAttribute(OUTCOME, outcome).end(startedAt.plusNanos(duration));
    }
  }

  private static Context parent(Instruments instruments, JobState job) {
    try {
      return instruments.propagator().extract(Context.root(), job, new HeaderGetter());
    } catch (RuntimeException malformed) {
      return Context.root(); // A producer's headers must not end the handler's thread.
    }
  }

  /** Omits empty values. */
  private static AttributesBuilder attributes(
      String operation, String queue, String type, String tenant) {
    AttributesBuilder all =
        Attributes.builder()
            .put("messaging.system", "vez")
            .put("messaging.operation.name", operation)
            .put("messaging.operation.type", operation);
    Map.of("messaging.destination.name", queue, TYPE, type, TENANT, tenant)
        .forEach(
            (name, value) -> {
              if (!value.isEmpty()) {
                all.put(name, value);
              }
            });
    return all;
  }

  private static Span fail(Span span, Throwable failure) {
    try {
      span.recordException(failure);
    } catch (Throwable unprintable) {
      // The exception is the program's code too, and its getMessage may throw.
    }
    return span.setStatus(StatusCode.ERROR).setAttribute(ERROR, failure.getClass().getName());
  }

  private static final class HeaderGetter implements TextMapGetter<JobState> {

    @Override
    public Iterable<String> keys(JobState job) {
      return job.headers().keySet();
    }

    @Override
    public @Nullable String get(@Nullable JobState job, String name) {
      return job == null ? null : job.headers().get(name);
    }
  }
}
