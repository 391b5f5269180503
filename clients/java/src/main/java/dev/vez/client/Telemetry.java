package dev.vez.client;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records spans and metrics. The default methods record nothing, because OpenTelemetry is an
 * optional dependency.
 */
interface Telemetry {

  static Telemetry global() {
    try {
      Class.forName("io.opentelemetry.api.OpenTelemetry", false, Telemetry.class.getClassLoader());
      return OpenTelemetryAdapter.ofGlobal();
    } catch (ClassNotFoundException | LinkageError absentOrTooOld) {
      return new Telemetry() {};
    }
  }

  /** Returns the headers that continue the current trace. */
  default Map<String, String> headers() {
    return Map.of();
  }

  /** Runs {@code sending} in a span that ends when all messages are answered. */
  default List<CompletionStage<Published>> send(
      List<Message> messages, Supplier<List<CompletionStage<Published>>> sending) {
    return sending.get();
  }

  /** Runs an attempt in a span that continues the trace of its message. */
  default Delivery.@Nullable Failure process(Job job, Attempt attempt) {
    return attempt.run();
  }

  /** An attempt of a job. */
  interface Attempt {

    /** Returns null if the attempt succeeds. Throws nothing. */
    Delivery.@Nullable Failure run();
  }
}
