package dev.vez.client;

import dev.vez.client.internal.worker.StopCause;

/** Thrown by {@link Job#checkStop} to give up a job that should stop. */
public final class JobStoppedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final StopReason reason;

  JobStoppedException(StopReason reason) {
    super(StopCause.valueOf(reason.name()).text());
    this.reason = reason;
  }

  /** Returns why the job should stop. */
  public StopReason reason() {
    return reason;
  }
}
