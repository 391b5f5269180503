package dev.vez.ports.delivery;

/** The result of a settlement that the broker has applied. */
public enum Settled {
  /** There is nothing else to report. */
  APPLIED,
  /**
   * The lease was extended, but the job was cancelled or stopped. The lease ends 30 seconds after
   * that at the latest. For an ack with messages: the job was cancelled, and has published nothing.
   */
  CANCELLED,

  /** After a nack: the attempt has counted, and the message will be delivered again. */
  RETRYING,

  /** After a nack: the attempt has not counted, and the message will be delivered again. */
  POSTPONED,

  /** After a nack: the message is a dead letter. */
  DEAD,

  /** After a nack: the message was cancelled or replaced, or has expired. */
  DROPPED
}
