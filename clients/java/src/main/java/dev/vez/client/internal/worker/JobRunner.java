package dev.vez.client.internal.worker;

import org.jspecify.annotations.Nullable;

/** How a {@link Subscriber} calls the application's code. */
public interface JobRunner {

  /** Prepares the call of a handler, without running code of the application. */
  Call prepare(JobState job);

  /** One call of a handler. Its methods throw nothing. */
  interface Call {

    /**
     * Runs the handler on this thread, in a fresh context. Leaves its result in the job's state.
     */
    void run();

    /** Whether a success needs a {@link #report}. */
    boolean isObserved();

    /**
     * Reports the outcome to the hook, the log and the span, in the job's context.
     *
     * @param rejection why the broker has not accepted the handler's ack; otherwise empty
     * @param abandonment where the handler hangs, if it was abandoned
     */
    void report(
        OutcomeKind kind, boolean isError, String rejection, @Nullable HandlerFailure abandonment);
  }
}
