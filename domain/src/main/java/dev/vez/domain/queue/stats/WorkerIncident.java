package dev.vez.domain.queue.stats;

import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;

/** Trouble between a job and its worker, other than an ordinary failed attempt. */
public sealed interface WorkerIncident {

  /**
   * A worker has declined a job.
   *
   * @param jobType as reported by the worker; may be empty
   * @param isUnknownType false if the worker could not decode the payload
   * @param error the worker's error text, or empty
   * @param ageMillis time since the job was published, or since its first delay has ended
   * @param declines successive declines of the job, including this one
   * @param isDead whether the job has become a dead letter
   */
  record Declined(
      String jobType,
      boolean isUnknownType,
      String error,
      long ageMillis,
      int declines,
      boolean isDead)
      implements WorkerIncident {}

  /**
   * A worker has given up on a handler that ignores its stop signal. Unless the job was cancelled
   * or replaced, its failed attempt is reported as well.
   *
   * @param jobType as reported by the worker; may be empty
   * @param consumer the consumer to which the job was delivered
   * @param lease the lease that has ended
   */
  record Abandoned(String jobType, ConsumerId consumer, LeaseId lease) implements WorkerIncident {}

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
