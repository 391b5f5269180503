package dev.vez.client.internal.telemetry;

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

  /** Starts the span of an attempt, which continues the trace of its message. */
  default JobSpan process(JobState job) {
    return JobSpan.NONE;
  }

  /** The span and the duration of an attempt. Both measure only the handler. */
  interface JobSpan {

    JobSpan NONE = new JobSpan() {};

    /** Whether {@link #end} records anything. */
    default boolean isRecording() {
      return false;
    }

    /** Runs a task while the span is current. */
    default void within(Runnable task) {
      task.run();
    }

    /** Notes that the handler has ended. */
    default void stop() {}

    /**
     * Records the attempt.
     *
     * @param failure null unless the attempt counts as failed
     */
    default void end(String outcome, @Nullable Throwable failure) {}
  }
}
