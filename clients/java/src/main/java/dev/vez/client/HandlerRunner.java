package dev.vez.client;

import dev.vez.client.internal.worker.Delivery;
import dev.vez.client.internal.worker.HandlerFailure;
import dev.vez.client.internal.worker.JobLog;
import dev.vez.client.internal.worker.JobRunner;
import dev.vez.client.internal.worker.StopCause;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs a {@link JobHandler} for the worker, with its middleware, span and log context. */
final class HandlerRunner implements JobRunner {

  private final JobHandler handler;
  private final JsonCodec codec;
  private final Instrumentation instrumentation;

  HandlerRunner(JobHandler handler, ClientOptions options) {
    this.instrumentation = options.instrumentation();
    this.handler = MiddlewareCall.chain(instrumentation.middleware(), handler);
    this.codec = options.json();
  }

  /** Returns a delivery as its handler sees it. */
  Job jobOf(Delivery delivery) {
    return new Job(delivery.job(), codec, instrumentation::addContext);
  }

  @Override
  public @Nullable HandlerFailure run(Delivery delivery) {
    return run(delivery, jobOf(delivery));
  }

  @Nullable HandlerFailure run(Delivery delivery, Job job) {
    JobLog.enter(delivery.job());
    try {
      return instrumentation.telemetry().process(delivery.job(), () -> attempt(delivery, job));
    } finally {
      JobLog.exit();
    }
  }

  /** Runs the handler, unless the job is already stopped. */
  private @Nullable HandlerFailure attempt(Delivery delivery, Job job) {
    try {
      job.checkStop();
      delivery.handlerCalled();
      handler.handle(job);
      delivery.handlerReturned(job.output().done());
      return null;
    } catch (Throwable thrown) {
      // Also errors: if the thread died, the consumer would hold messages without processing them.
      job.output().end();
      HandlerFailure failure = failureOf(thrown);
      delivery.handlerFailed(failure);
      JobLog.handlerFailed(delivery, failure);
      return failure;
    }
  }

  @Override
  public HandlerFailure stopped(StopCause reason) {
    return failureOf(new JobStoppedException(StopReason.valueOf(reason.name())));
  }

  /** Describes what a handler has thrown. */
  static HandlerFailure failureOf(Throwable thrown) {
    Verdict verdict = verdictOf(thrown);
    String text = thrown.getClass().getName();
    try {
      text =
          Objects.requireNonNullElse(
              verdict == null ? thrown.toString() : verdict.getMessage(), text);
    } catch (Throwable unprintable) {
      // The exception is the program's code too, and its getMessage may throw.
    }
    return new HandlerFailure(
        thrown,
        text,
        verdict == null ? null : verdict.toNack(),
        thrown instanceof JobStoppedException);
  }

  /** Returns the verdict that a handler has thrown, directly or through a future. */
  static @Nullable Verdict verdictOf(Throwable thrown) {
    boolean isWrapper =
        thrown instanceof CompletionException || thrown instanceof ExecutionException;
    return (isWrapper ? thrown.getCause() : thrown) instanceof Verdict verdict ? verdict : null;
  }
}
