package dev.vez.client;

/** The result of an ack, a nack or a lease extension. */
public enum SettleResult {
  /** The settlement was applied. */
  SETTLED,
  /** The lease has expired, and the message has been delivered again under another lease. */
  LEASE_LOST,
  /** The message has no active lease: it is already settled, or waits to be delivered again. */
  NOT_FOUND
}
