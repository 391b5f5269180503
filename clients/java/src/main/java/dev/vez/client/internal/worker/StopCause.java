package dev.vez.client.internal.worker;

import java.util.Locale;

/** Why a job should stop. Users see the {@code StopReason} of the same name. */
public enum StopCause {
  CANCELLED,
  TIMEOUT,
  LEASE_LOST,
  SHUTDOWN;

  /** Returns the error text of a job that was stopped for this reason. */
  public String text() {
    return "the job was stopped: " + this;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
