package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.telemetry.GlobalTelemetry;
import dev.vez.client.internal.telemetry.OpenTelemetryAdapter;
import dev.vez.client.internal.telemetry.Telemetry;
import io.opentelemetry.api.OpenTelemetry;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Connects a client to the application's context and monitoring. Immutable.
 *
 * <pre>{@code
 * ClientOptions options = ClientOptions.DEFAULT.withInstrumentation(
 *     Instrumentation.DEFAULT.withHeaders(() -> Map.of("thread", Thread.currentThread().getName())));
 * }</pre>
 */
public final class Instrumentation {

  /**
   * No middleware, hooks or headers. Spans and metrics go to the global OpenTelemetry instance, if
   * there is one.
   */
  public static final Instrumentation DEFAULT =
      new Instrumentation(List.of(), List.of(), List.of(), GlobalTelemetry.INSTANCE, () -> {});

  private final List<Middleware> middleware;
  private final List<OutcomeHook> outcomeHooks;
  private final List<Supplier<Map<String, String>>> headers;
  private final Telemetry telemetry;
  private final Runnable beforePublish;

  private Instrumentation(
      List<Middleware> middleware,
      List<OutcomeHook> outcomeHooks,
      List<Supplier<Map<String, String>>> headers,
      Telemetry telemetry,
      Runnable beforePublish) {
    this.middleware = middleware;
    this.outcomeHooks = outcomeHooks;
    this.headers = headers;
    this.telemetry = telemetry;
    this.beforePublish = beforePublish;
  }

  /** Returns a copy with one more middleware, which runs inside the earlier ones. */
  public Instrumentation withMiddleware(Middleware inner) {
    return new Instrumentation(
        append(middleware, Objects.requireNonNull(inner, "middleware")),
        outcomeHooks,
        headers,
        telemetry,
        beforePublish);
  }

  /** Returns a copy with one more hook for outcomes, which runs after the earlier ones. */
  public Instrumentation withOutcomeHook(OutcomeHook hook) {
    return new Instrumentation(
        middleware,
        append(outcomeHooks, Objects.requireNonNull(hook, "hook")),
        headers,
        telemetry,
        beforePublish);
  }

  /**
   * Returns a copy with one more source of headers, such as a request ID, for all messages except
   * schedules. The supplier runs on the publishing thread, and its exception fails the call. A
   * message's own headers take precedence.
   */
  public Instrumentation withHeaders(Supplier<Map<String, String>> supplier) {
    return new Instrumentation(
        middleware,
        outcomeHooks,
        append(headers, Objects.requireNonNull(supplier, "supplier")),
        telemetry,
        beforePublish);
  }

  /**
   * Returns a copy that uses this instance instead of the global one. {@code OpenTelemetry.noop()}
   * only propagates traces.
   */
  public Instrumentation withOpenTelemetry(OpenTelemetry instance) {
    Objects.requireNonNull(instance, "instance");
    return new Instrumentation(
        middleware, outcomeHooks, headers, OpenTelemetryAdapter.of(instance), beforePublish);
  }

  /**
   * Returns a copy that runs a check on the calling thread before it sends messages or opens a
   * batch, but not for {@link Job#chain}. Frameworks use it to detect an open transaction.
   */
  public Instrumentation withPublishCheck(Runnable check) {
    return new Instrumentation(
        middleware, outcomeHooks, headers, telemetry, Objects.requireNonNull(check, "check"));
  }

  private static <T> List<T> append(List<T> list, T last) {
    return Stream.concat(list.stream(), Stream.of(last)).toList();
  }

  /** Adds the application's headers and the current trace. */
  Message addContext(Message message) {
    return addHeaders(message).withContext(telemetry.headers());
  }

  /** Adds only the application's headers. */
  Message addHeaders(Message message) {
    Message all = message;
    for (var supplier : headers) {
      all = all.withContext(Arguments.headers(supplier.get()));
    }
    return all;
  }

  /** Sends messages with their context, in one span. */
  List<CompletionStage<Published>> send(List<Message> messages, Publisher target) {
    beforePublish.run();
    return telemetry.send(
        () ->
            messages.stream()
                .map(each -> new Telemetry.Labels(each.queue(), each.typeName(), each.tenantName()))
                .toList(),
        Published::id,
        () -> {
          // Two passes, so that nothing is sent if a supplier fails.
          List<Message> all = new ArrayList<>(messages);
          all.replaceAll(this::addContext);
          List<CompletionStage<Published>> answers = new ArrayList<>(all.size());
          all.forEach(each -> answers.add(target.send(each)));
          return answers;
        });
  }

  List<Middleware> middleware() {
    return middleware;
  }

  List<OutcomeHook> outcomeHooks() {
    return outcomeHooks;
  }

  Telemetry telemetry() {
    return telemetry;
  }
}
