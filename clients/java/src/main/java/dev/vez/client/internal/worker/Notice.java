package dev.vez.client.internal.worker;

import org.jspecify.annotations.Nullable;

/** The log lines of the state machine. In a text, 1 is the job, 2 its stop reason, 3 a detail. */
enum Notice {
  ABANDONED(
      "the handler of message %1$s ignores the stop signal (%2$s), so it is abandoned and its slot"
          + " is replaced. It may overlap with the next attempt. Give its blocking calls a timeout,"
          + " or call job.checkStop()"),
  DECLINED(
      "declined message %1$s: %3$s. The broker offers such jobs again without counting an attempt."
          + " If no deployment is in progress, update the workers of this queue, or cancel the jobs"),
  IGNORES_STOP(
      "the handler of message %1$s ignores the stop signal (%2$s) and may overlap with the next"
          + " delivery. Handle interrupts, or call job.checkStop()"),
  INVALID_RESPONSE(
      "reconnecting because the broker sent an invalid response (%3$s). Check its version"),
  INVALID_VERDICT("the verdict for message %1$s is invalid, so this is an ordinary failure: %3$s"),
  LEASE_LOST(
      "lost the lease of message %1$s, so the job may run twice. If this process was paused or cut"
          + " off from the broker, raise the queue's visibility timeout"),
  NOT_PUBLISHED("job %1$s was cancelled, so its messages were not published"),
  QUEUE_MISSING("the queue does not exist. The worker will start once the queue is declared"),
  REJECTED("the worker stopped and will take no more jobs: %3$s"),
  RETURNED_AFTER_STOP(
      "the handler of message %1$s returned after the stop signal (%2$s), so the job counts as"
          + " done. To abort a job, throw an exception"),
  SKIPPED("skipped message %1$s because its lease could not be confirmed before the job started"),
  STALLED("reconnecting because the broker has not responded to acks or lease extensions for %3$s"),
  TOO_MANY_ABANDONED(
      "%3$s abandoned handlers are still running, so the worker is shutting down. Run it under a"
          + " supervisor that restarts it, and fix the handlers that hang"),
  UNCONFIRMED("the broker did not confirm the outcome of these jobs, so they may run again: %3$s"),
  UNREACHABLE("cannot receive messages, retrying: %3$s"),
  UNSETTLED("cannot settle message %1$s, so it may run again: %3$s");

  private final String format;

  Notice(String format) {
    this.format = format;
  }

  String text(String queue, @Nullable Attempt attempt, String detail) {
    String job = attempt == null ? "" : JobLog.label(attempt.delivery.getMessage());
    StopCause reason = attempt == null ? null : attempt.stopReason;
    return "Queue " + queue + ": " + format.formatted(job, reason, detail);
  }
}
