package dev.vez.client;

/** The result of {@link VezClient#cancel}. */
public enum CancelResult {
  /** The message was removed before a worker received it. */
  CANCELLED,
  /** A worker has the message. The job gets the stop signal, and is not retried. */
  RUNNING,
  /** There is no such job, or it has ended. */
  NOT_FOUND,
  /** The job is a dead letter. Only reported for a message with {@link Message#keep}. */
  DEAD
}
