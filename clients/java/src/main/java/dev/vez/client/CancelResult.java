package dev.vez.client;

/** The result of {@link VezClient#cancel}. */
public enum CancelResult {
  /** The message was removed before a worker received it. */
  CANCELLED,
  /** A worker has the message. The job gets the stop signal, and is not retried. */
  RUNNING,
  /** The tenant has no message with this unique key. */
  NOT_FOUND
}
