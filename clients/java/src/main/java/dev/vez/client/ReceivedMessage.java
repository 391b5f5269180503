package dev.vez.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.vez.protos.fila.v1.Message;
import dev.vez.protos.fila.v1.MessageMetadata;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A message leased to a consumer of this client.
 *
 * @param id the message's ID, a UUID
 * @param queue the queue that the message was consumed from
 * @param fairnessKey the fairness key under which the message was scheduled
 * @param weight weight of the fairness key when the message was enqueued
 * @param throttleKeys token buckets that limit the delivery of the message
 * @param attempts number of failed attempts (nacks, expired leases, broken connections), 0 on first
 *     delivery
 * @param headers headers set by the producer
 * @param payload payload set by the producer
 * @param enqueuedAt when the message was accepted, by the broker's clock
 * @param leasedAt when this delivery was leased, by the broker's clock
 */
public record ReceivedMessage(
    String id,
    String queue,
    String fairnessKey,
    int weight,
    List<String> throttleKeys,
    int attempts,
    Map<String, String> headers,
    ByteString payload,
    Instant enqueuedAt,
    Instant leasedAt) {

  /** Converts a message from a response of {@code vez.v1}. */
  public static ReceivedMessage of(dev.vez.protos.vez.v1.Message message) {
    dev.vez.protos.vez.v1.MessageMetadata metadata = message.getMetadata();
    return new ReceivedMessage(
        message.getId(),
        metadata.getQueue(),
        metadata.getTenant(),
        metadata.getWeight(),
        metadata.getSharedLimitsList(),
        metadata.getAttempts(),
        message.getHeadersMap(),
        message.getPayload(),
        instant(message.getTimestamps().getPublishedAt()),
        instant(message.getTimestamps().getLeasedAt()));
  }

  static ReceivedMessage of(Message message) {
    MessageMetadata metadata = message.getMetadata();
    return new ReceivedMessage(
        message.getId(),
        metadata.getQueueId(),
        metadata.getFairnessKey(),
        metadata.getWeight(),
        metadata.getThrottleKeysList(),
        metadata.getAttemptCount(),
        message.getHeadersMap(),
        message.getPayload(),
        instant(message.getTimestamps().getEnqueuedAt()),
        instant(message.getTimestamps().getLeasedAt()));
  }

  private static Instant instant(Timestamp time) {
    return Instant.ofEpochSecond(time.getSeconds(), time.getNanos());
  }
}
