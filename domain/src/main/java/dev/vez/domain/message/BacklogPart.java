package dev.vez.domain.message;

/**
 * What the backlog limit of a tenant bounds. Each part is counted separately, and only the first
 * limits API keys that are not bound to the tenant.
 */
public enum BacklogPart {
  /** Pending, scheduled and retrying messages, schedules, and follow-ups. */
  MESSAGES,

  /** The same in a dead-letter queue. */
  DEAD_LETTERS,

  /** Kept outcomes. */
  OUTCOMES,

  /** Idempotency keys, retry keys, receipts of batches, and lanes. */
  KEYS
}
