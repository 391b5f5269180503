package dev.vez.domain.effect;

import dev.vez.domain.id.QueueId;

/**
 * Reports messages that were removed without an ack.
 *
 * @param queue the queue
 * @param reason why
 * @param messages how many, 1 or greater
 */
public record MessagesDropped(QueueId queue, Reason reason, int messages) implements Effect {

  /** Why a message was removed. */
  public enum Reason {
    /** Its time to live has ended. */
    EXPIRED,
    /** A newer message has the same unique key. */
    REPLACED,
    /** It was cancelled: by unique key, with all messages of its tenant, or by stopping its job. */
    CANCELLED
  }
}
