package dev.vez.client;

/** Why a job should stop; see {@link Job#stopReason}. */
public enum StopReason {
  /** The job was cancelled, or stopped with {@code admin().stopJob}. */
  CANCELLED,
  /** The job has run for longer than the timeout of its queue or its {@link JobType}. */
  TIMEOUT,
  /** The lease has ended, so another worker may have the job. */
  LEASE_LOST,
  /** The worker is shutting down, and its shutdown timeout has ended. */
  SHUTDOWN
}
