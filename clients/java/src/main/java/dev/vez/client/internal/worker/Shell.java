package dev.vez.client.internal.worker;

import org.jspecify.annotations.Nullable;

/**
 * Executes the state machine's actions. Its methods must not block, re-enter the state machine, or
 * call application code.
 */
interface Shell {

  /** Whether the application has limited a job type to one attempt. */
  boolean allowsOneAttempt(String jobType);

  /** Why a subscription has ended by itself. */
  enum Failure {
    REJECTED,
    TOO_MANY_ABANDONED
  }

  /**
   * Opens a stream after half to all of the delay, chosen at random. Answer with {@code opened} or
   * {@code closed}.
   */
  void connect(long delayMicros);

  /** Cancels the stream. Answer with {@code closed}. */
  void disconnect();

  /**
   * Tells the broker that no more requests follow. Answer with {@code closed} once it has ended.
   */
  void halfClose();

  /** Arranges for {@code begin}, and if that returns true, for the handler and {@code returned}. */
  void start(Attempt attempt);

  /** Gives a handler the stop signal. */
  void signal(Attempt attempt, StopCause reason);

  /**
   * Gives up on a handler that has not returned. It no longer occupies a slot.
   *
   * @return its stack trace; empty if it is not known
   */
  String abandon(Attempt attempt);

  /** Reports how an attempt has ended, once for each handler call. */
  void outcome(Attempt attempt, OutcomeKind kind, boolean isError);

  /** Logs a warning. */
  void log(Notice notice, @Nullable Attempt attempt, String detail);

  /** Cancels the stream, or the wait for the next one, and ends the subscription. */
  void end(@Nullable Failure failure);
}
