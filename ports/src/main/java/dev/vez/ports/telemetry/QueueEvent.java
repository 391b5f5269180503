package dev.vez.ports.telemetry;

/** Events in the life of a message. They are reported once they are durable. */
public enum QueueEvent {
  /** The message was published. */
  PUBLISHED,
  /** The message was leased to a consumer. */
  LEASED,
  /** The message was acknowledged. */
  ACKED,
  /** The consumer sent a nack, whatever happened to the message afterwards. */
  NACKED,
  /** The lease expired while a consumer worked on the message. */
  EXPIRED,
  /** The consumer's connection broke while it worked on the message. */
  DISCONNECTED,
  /** A worker has snoozed the message, which is not a failed attempt. */
  SNOOZED,
  /** A worker could not run the job, and has returned it without using an attempt. */
  DECLINED,
  /** A worker has given up on the job's handler, which ignored its stop signal. */
  ABANDONED,
  /** An operator told the running job to stop. */
  STOPPED,
  /** A schedule has published a run, which also counts as {@link #PUBLISHED}. */
  RUN_STARTED,

  /** A schedule has skipped a run, because the previous run had not ended. */
  RUN_SKIPPED,

  /** The follow-up of a complete batch was released. */
  RELEASED,

  /** The follow-up of an incomplete batch became a dead letter. */
  TIMED_OUT,

  /** The message was moved to the dead-letter queue. Counted for its original queue. */
  DEAD_LETTERED,
  /** The message was moved back from the dead-letter queue. Counted for the dead-letter queue. */
  REDRIVEN
}
