package dev.vez.domain.effect;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;

/**
 * Delivers a leased message to its consumer.
 *
 * @param queue the queue
 * @param consumer the receiver
 * @param number sequence number of the delivery to this consumer, from 1
 * @param lease the lease
 * @param tenant the message's flow
 * @param message the message without its payload
 * @param deadlineMicros deadline of the lease, in microseconds of log time
 * @param isTimed whether the queue charges the worker time for the message
 * @param isLastAttempt whether one more failed attempt makes the message a dead letter
 * @param maxAttempts the queue's limit, or else the broker's; 0 for none
 * @param settings the settings of the queue, some of which the consumer enforces
 * @param progress what an earlier attempt has last reported; empty for none
 */
public record Deliver(
    QueueId queue,
    ConsumerId consumer,
    long number,
    LeaseId lease,
    String tenant,
    MessageMetadata message,
    long deadlineMicros,
    boolean isTimed,
    boolean isLastAttempt,
    int maxAttempts,
    Settings settings,
    Bytes progress)
    implements Effect {

  /** Returns the log time at which the lease began, in microseconds. */
  public long startMicros() {
    return deadlineMicros - settings.number(Setting.VISIBILITY_TIMEOUT) * 1_000;
  }
}
