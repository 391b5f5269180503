package dev.vez.client;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** Processes the jobs of a queue; see {@link VezClient#consume}. */
@FunctionalInterface
public interface JobHandler {

  /**
   * Processes one job, on a thread of the client. May block. The work must be finished when this
   * method returns, because the message is then acked.
   *
   * @throws Exception to fail the attempt. A {@link Verdict} says what happens next. Otherwise, the
   *     message is retried after a backoff, unless the queue's {@code on_failure} script decides
   */
  void handle(Job job) throws Exception;

  /**
   * Returns a handler whose value is the job's result, for {@link VezClient#lookup}. It waits for a
   * value that is a {@link Future} or a {@link CompletionStage}, and throws a value that is an
   * exception, such as a {@link Verdict}. The broker only stores the result if the message has
   * {@link Message#keep}. A result that is not JSON of at most 64 KiB is a {@link Permanent}
   * failure, because a retry would only repeat the work.
   */
  static JobHandler returning(WithResult handler) {
    Objects.requireNonNull(handler, "handler");
    return job -> {
      Object result = handler.handle(job);
      if (result instanceof CompletionStage<?> stage) {
        result = stage.toCompletableFuture().get(); // A minimal stage is a Future without get().
      } else if (result instanceof Future<?> later) {
        result = later.get();
      }
      if (result instanceof Exception failure) {
        throw failure;
      }
      job.output().result(result);
    };
  }

  /** Like {@link #of}, with a result as for {@link #returning(WithResult)}. */
  static <T> JobHandler returning(Class<T> type, TypedWithResult<T> handler) {
    Objects.requireNonNull(handler, "handler");
    return new JobRouter(
        Payloads.jobType(type), returning(job -> handler.handle(job, job.json(type))));
  }

  /**
   * Returns the handler of a job type. A job with an invalid payload is {@linkplain Decline
   * declined}. On its own, the handler treats other types as a {@link #route} does.
   *
   * @throws IllegalArgumentException if the class has no valid {@link JobType}
   */
  static <T> JobHandler of(Class<T> type, Typed<T> handler) {
    Objects.requireNonNull(handler, "handler");
    return new JobRouter(Payloads.jobType(type), job -> handler.handle(job, job.json(type)));
  }

  /**
   * Combines the handlers of a queue's job types. One handler may be untyped, and gets all other
   * jobs. Without this fallback, the worker {@linkplain Decline declines} them, so that a rolling
   * deployment costs no attempts. A job of an unknown type is offered again until a worker has a
   * handler for it, and never becomes a dead letter.
   *
   * @throws IllegalArgumentException if there is no handler, or two for one type, or two untyped
   *     ones
   */
  static JobHandler route(JobHandler... handlers) {
    return new JobRouter(List.of(handlers));
  }

  /**
   * The handler of a job type; see {@link #of}.
   *
   * @param <T> the payload
   */
  @FunctionalInterface
  interface Typed<T> {

    /** Like {@link JobHandler#handle}. */
    void handle(Job job, T payload) throws Exception;
  }

  /**
   * The handler of a job type with a result.
   *
   * @param <T> the payload
   */
  @FunctionalInterface
  interface TypedWithResult<T> {

    /** Like {@link WithResult#handle}. */
    @Nullable Object handle(Job job, T payload) throws Exception;
  }

  /** A handler with a result; see {@link #returning}. */
  @FunctionalInterface
  interface WithResult {

    /** Like {@link JobHandler#handle}. Returns the result, or null for none. */
    @Nullable Object handle(Job job) throws Exception;
  }
}
