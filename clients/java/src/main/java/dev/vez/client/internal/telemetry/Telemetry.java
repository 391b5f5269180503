package dev.vez.client.internal.telemetry;

import dev.vez.client.internal.worker.HandlerFailure;
import dev.vez.client.internal.worker.JobState;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records spans and metrics. The default methods record nothing, because OpenTelemetry is an
 * optional dependency.
 */
public interface Telemetry {

  /** What a span says about a message. Empty values are omitted. */
  public record Labels(String queue, String type, String tenant) {}

  /** Returns the headers that continue the current trace. */
  default Map<String, String> headers() {
    return Map.of();
  }

  /**
   * Runs {@code sending} in a span that ends when all messages are answered.
   *
   * @param labels of each message; only called if there is a span
   * @param idOf returns the message ID of an answer
   */
  default <T> List<CompletionStage<T>> send(
      Supplier<List<Labels>> labels,
      Function<T, String> idOf,
      Supplier<List<CompletionStage<T>>> sending) {
    return sending.get();
  }

  /** Runs an attempt in a span that continues the trace of its message. */
  default @Nullable HandlerFailure process(JobState job, Attempt attempt) {
    return attempt.run();
  }

  /** An attempt of a job. */
  interface Attempt {

    /** Returns null if the attempt succeeds. Throws nothing. */
    @Nullable HandlerFailure run();
  }
}
