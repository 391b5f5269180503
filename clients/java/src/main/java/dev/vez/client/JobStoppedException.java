package dev.vez.client;

import java.util.Locale;

/** Thrown by {@link Job#checkStop} to give up a job that should stop. */
public final class JobStoppedException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final StopReason reason;

  JobStoppedException(StopReason reason) {
    super(textOf(reason));
    this.reason = reason;
  }

  static String textOf(StopReason reason) {
    return "the job was stopped: " + reason.name().toLowerCase(Locale.ROOT);
  }

  /** Returns why the job should stop. */
  public StopReason reason() {
    return reason;
  }
}
