package dev.vez.ports.delivery;

import dev.vez.domain.message.LeasedMessage;
import dev.vez.ports.result.Rejection;

/**
 * The transport's side of a subscription. The engine never calls it from several threads at once,
 * and never delivers more messages than the consumer has credit for. Calls must not block or throw.
 */
public interface DeliverySink {

  /** Identifies the consumer's program. Called once, when the consumer subscribes. */
  default ConsumerIdentity consumer() {
    return ConsumerIdentity.UNKNOWN;
  }

  /**
   * Whether the transport has room for a message of this size. If not, the message stays on disk
   * until the transport calls {@link Subscription#ready}, so that slow consumers use no memory.
   *
   * @param bytes size of the message, as in {@link Delivery#bytes}
   */
  default boolean hasRoom(int bytes) {
    return true;
  }

  /** Whether the sink needs {@link Delivery#firstLeaseMillis}, which costs a read per retry. */
  default boolean needsFirstLease() {
    return false;
  }

  /** Delivers a message that is leased to this consumer. */
  void deliver(Delivery delivery);

  /**
   * Reports that a job should stop. Its delivery may still follow. Protocols without such a notice
   * ignore it.
   */
  default void stop(LeasedMessage job) {}

  /**
   * Called when no more messages follow for now. The transport should send what it has buffered.
   */
  default void flush() {}

  /** Ends the subscription. No more calls follow. */
  void end(Rejection reason);
}
