package dev.vez.client;

import dev.vez.client.internal.telemetry.Telemetry.JobSpan;
import dev.vez.client.internal.worker.HandlerFailure;
import dev.vez.client.internal.worker.JobLog;
import dev.vez.client.internal.worker.JobRunner;
import dev.vez.client.internal.worker.JobState;
import dev.vez.client.internal.worker.OutcomeKind;
import dev.vez.client.internal.worker.StopCause;
import dev.vez.protos.vez.v1.Done;
import dev.vez.protos.vez.v1.Nack;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link JobHandler} for the worker, with its middleware and span, and reports its outcomes.
 * Each job starts with the MDC and the context class loader of the thread that created the runner.
 */
final class HandlerRunner implements JobRunner {

  private final JobHandler handler;
  private final JsonCodec codec;
  private final Instrumentation instrumentation;
  private final UnaryOperator<Message> messageContext;
  private final Map<String, String> logContext = JobLog.context();
  private final @Nullable ClassLoader classLoader = Thread.currentThread().getContextClassLoader();

  HandlerRunner(JobHandler handler, ClientOptions options) {
    this.instrumentation = options.instrumentation();
    this.handler = MiddlewareCall.chain(instrumentation.middleware(), handler);
    this.codec = options.json();
    this.messageContext = instrumentation::addContext;
  }

  @Override
  public HandlerCall prepare(JobState state) {
    return new HandlerCall(new Job(state, codec, messageContext));
  }

  final class HandlerCall implements Call {

    private final Job job;

    // Volatile, because an abandoned handler still runs when its outcome is reported.
    private volatile JobSpan span = JobSpan.NONE;
    private volatile Map<String, String> lastLogContext = logContext;

    private HandlerCall(Job job) {
      this.job = job;
    }

    @Override
    public void run() {
      JobState state = job.state();
      try {
        enter(logContext);
        span = instrumentation.telemetry().process(state);
      } catch (RuntimeException | LinkageError e) {
        JobLog.log(state, false, "cannot set up the job's context", e);
      }
      span.within(this::callHandler);
      span.stop();
      if (isObserved() || state.failure() != null) {
        lastLogContext = JobLog.context();
      }
    }

    private void enter(Map<String, String> context) {
      Thread.currentThread().setContextClassLoader(classLoader);
      JobLog.enter(context, job.state());
    }

    private void callHandler() {
      JobState state = job.state();
      try {
        handler.handle(job);
        Done output = job.output().done();
        if (output != null) {
          state.setOutput(output);
        }
      } catch (Throwable thrown) {
        // Also errors: if the thread died, the job would keep its slot forever.
        job.output().end();
        state.setFailure(failureOf(thrown, state.stopReason()));
      }
    }

    Job job() {
      return job;
    }

    @Override
    public boolean isObserved() {
      return span.isRecording() || !instrumentation.outcomeHooks().isEmpty();
    }

    @Override
    public void report(
        OutcomeKind kind, boolean isError, String rejection, @Nullable HandlerFailure abandonment) {
      HandlerFailure own = abandonment == null ? job.state().failure() : abandonment;
      HandlerFailure failure =
          rejection.isEmpty() ? own : failureOf(new Permanent(rejection), null);
      Throwable error = failure == null ? null : failure.error();
      Outcome outcome = new Outcome(Outcome.Kind.valueOf(kind.name()), error, isError);
      span.within(
          () -> {
            // Hooks go first, because error trackers keep only the first report of an exception.
            instrumentation.outcomeHooks().forEach(each -> callHook(each, outcome));
            record(outcome, failure == null ? Nack.getDefaultInstance() : failure.nack());
          });
    }

    private void callHook(OutcomeHook hook, Outcome outcome) {
      enter(lastLogContext);
      try {
        hook.onOutcome(job, outcome);
      } catch (Throwable thrown) {
        JobLog.log(job.state(), true, "the outcome hook failed", thrown);
      }
    }

    /** Ends the span, and logs a failure. */
    private void record(Outcome outcome, Nack nack) {
      Throwable error = outcome.error();
      boolean isStop =
          outcome.kind() == Outcome.Kind.CANCELLED
              && (error instanceof JobStoppedException || error instanceof InterruptedException);
      boolean isDeliberate =
          isStop
              || nack.hasRetryAfter()
              || nack.hasSnooze()
              || nack.hasPause()
              || nack.hasDecline();
      Throwable failure = outcome.isError() || !isDeliberate ? error : null;
      if (failure != null || nack.hasRetryAfter()) {
        String fate = outcome.kind() == Outcome.Kind.DEAD ? " (it is now a dead letter)" : "";
        enter(lastLogContext);
        JobLog.log(
            job.state(), outcome.isError(), "the job failed: " + nack.getError() + fate, failure);
      }
      span.end(outcome.kind().name().toLowerCase(Locale.ROOT), failure);
    }
  }

  /** Describes what a handler has thrown, possibly after a stop signal. */
  static HandlerFailure failureOf(Throwable thrown, @Nullable StopCause stop) {
    Verdict verdict = verdictOf(thrown);
    return verdict == null
        ? HandlerFailure.of(thrown, null, thrown instanceof JobStoppedException ? null : stop)
        : new HandlerFailure(thrown, HandlerFailure.of(verdict, verdict.toNack(), stop).nack());
  }

  /** Returns the verdict that a handler has thrown, directly or through a future. */
  static @Nullable Verdict verdictOf(Throwable thrown) {
    boolean isWrapper =
        thrown instanceof CompletionException || thrown instanceof ExecutionException;
    return (isWrapper ? thrown.getCause() : thrown) instanceof Verdict verdict ? verdict : null;
  }
}
