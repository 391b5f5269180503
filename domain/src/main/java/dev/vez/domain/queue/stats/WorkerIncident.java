package dev.vez.domain.queue.stats;

import dev.vez.domain.id.MessageId;

/** Trouble between a job and its worker, other than an ordinary failed attempt. */
public sealed interface WorkerIncident {

  /**
   * A worker has declined a job.
   *
   * @param jobType as reported by the worker; may be empty
   * @param isUnknownType false if the worker could not decode the payload
   * @param error the worker's error text, or empty
   * @param delayMillis time until the job is offered again; 0 if it is dead
   * @param isDead whether the job has become a dead letter
   */
  record Declined(
      MessageId message,
      String jobType,
      boolean isUnknownType,
      String error,
      long delayMillis,
      boolean isDead)
      implements WorkerIncident {}

  /**
   * A worker has given up on a handler that ignores its stop signal. Unless the job was cancelled
   * or replaced, its failed attempt is reported as well.
   *
   * @param jobType as reported by the worker; may be empty
   */
  record Abandoned(MessageId message, String jobType) implements WorkerIncident {}

  /**
   * A worker was lost while it ran a job.
   *
   * @param losses losses of the job since its last counted attempt, including this one
   * @param worker the worker's name or address; empty if unknown
   * @param isDead whether the job has become a dead letter
   */
  record Lost(MessageId message, int losses, String worker, boolean isDead)
      implements WorkerIncident {}
}
