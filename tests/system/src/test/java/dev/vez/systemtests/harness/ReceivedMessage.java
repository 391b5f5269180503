package dev.vez.systemtests.harness;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Timestamp;
import dev.vez.protos.fila.v1.Message;
import dev.vez.protos.fila.v1.MessageMetadata;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A message that a worker of {@code fila.v1} has received. */
public record ReceivedMessage(
    String id,
    String queue,
    String tenant,
    int weight,
    List<String> sharedLimits,
    int attempts,
    Map<String, String> headers,
    ByteString payload,
    Instant enqueuedAt,
    Instant leasedAt) {

  /** Converts a message of {@code vez.v1}, which has the same wire format. */
  public static ReceivedMessage of(dev.vez.protos.vez.v1.Message message) {
    try {
      return of(Message.parseFrom(message.toByteString()));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  public static ReceivedMessage of(Message message) {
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
