package dev.vez.client;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Propagates the current trace to consumers in the message header {@code traceparent}. Does nothing
 * without the OpenTelemetry API, which is an optional dependency.
 */
final class Tracing {

  private static final boolean IS_ON = isPresent();

  private Tracing() {}

  private static boolean isPresent() {
    try {
      Class.forName("io.opentelemetry.context.Context", false, Tracing.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException absent) {
      return false;
    }
  }

  /** Returns the headers for the current trace; none if there is no trace. */
  static Map<String, String> headers() {
    return IS_ON ? OpenTelemetry.headers() : Map.of();
  }

  /** Calls a handler. The trace in the headers of the message is the current one meanwhile. */
  static void handle(Job job, JobHandler handler) throws Exception {
    if (IS_ON) {
      OpenTelemetry.handle(job, handler);
    } else {
      handler.handle(job);
    }
  }

  /** Loaded only if the API is present. */
  private static final class OpenTelemetry implements TextMapGetter<Map<String, String>> {

    private static final OpenTelemetry GETTER = new OpenTelemetry();

    static Map<String, String> headers() {
      if (!Span.current().getSpanContext().isValid()) {
        return Map.of();
      }
      Map<String, String> all = new HashMap<>();
      W3CTraceContextPropagator.getInstance()
          .inject(Context.current(), all, (carrier, name, value) -> all.put(name, value));
      return all;
    }

    static void handle(Job job, JobHandler handler) throws Exception {
      boolean unused =
          W3CTraceContextPropagator.getInstance()
              .extract(Context.root(), job.headers(), GETTER)
              .wrap(
                  () -> {
                    handler.handle(job);
                    return true;
                  })
              .call();
    }

    @Override
    public Iterable<String> keys(Map<String, String> headers) {
      return headers.keySet();
    }

    @Override
    public @Nullable String get(@Nullable Map<String, String> headers, String name) {
      return headers == null ? null : headers.get(name);
    }
  }
}
