package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.vez.protos.vez.v1.NewMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A message from a client, validated against the SQS rules.
 *
 * @param message what to publish
 * @param digests the part of the response that does not depend on the broker
 */
record SentMessage(NewMessage message, JsonObject digests) {

  /** Header with the deduplication ID, which workers can ask for. */
  static final String DEDUPLICATION = MessageAttributes.OWN_PREFIX + "deduplication_id";

  /** Header with the trace of AWS X-Ray, the only system attribute that producers can send. */
  static final String TRACE = MessageAttributes.OWN_PREFIX + "trace_header";

  static final String TRACE_ATTRIBUTE = "AWSTraceHeader";

  /**
   * Checks and converts a request, or an entry of a batch.
   *
   * @param queues only called if the message depends on the attributes of its queue
   * @throws SqsError if the message is invalid
   */
  static SentMessage of(SqsRequest request, String queue, Function<String, SqsQueue> queues) {
    String body = request.required("MessageBody");
    if (QueryProtocol.NOT_IN_XML.matcher(body).find()) {
      throw SqsError.of("InvalidMessageContents", "MessageBody must use only XML 1.0 characters.");
    }
    long bytes = size(request);
    if (bytes > QueueAttribute.MESSAGE_BYTES_MIN) {
      int bytesMax = queues.apply(queue).number(QueueAttribute.MAXIMUM_SIZE);
      if (bytes > bytesMax) {
        throw SqsError.invalid(
            "Message must be shorter than " + bytesMax + " bytes (MaximumMessageSize).");
      }
    }
    JsonObject attributes = request.map("MessageAttributes");
    JsonObject system = request.map("MessageSystemAttributes");
    Map<String, String> headers = new HashMap<>();
    MessageAttributes.addTo(headers, attributes);
    String trace = new SqsRequest(new SqsRequest(system).map(TRACE_ATTRIBUTE)).text("StringValue");
    if (system.size() > (trace.isEmpty() ? 0 : 1)) {
      throw SqsError.invalid(
          "MessageSystemAttributes can only contain " + TRACE_ATTRIBUTE + ", with a StringValue.");
    }
    if (!trace.isEmpty()) {
      headers.put(TRACE, trace);
    }
    NewMessage.Builder message =
        NewMessage.newBuilder().setPayload(ByteString.copyFromUtf8(body)).putAllHeaders(headers);
    String id = request.text("MessageDeduplicationId");
    if (SqsQueue.isFifo(queue)) {
      // FIFO queues allow no per-message delay. 0 is accepted, and the queue's delay applies.
      var _ = request.number("DelaySeconds", 0, 0, 0);
      String key = id.isEmpty() ? contentBasedId(body, queues.apply(queue)) : id;
      message.setTenant(request.required("MessageGroupId"));
      message.setIdempotencyKey(key).putHeaders(DEDUPLICATION, key);
    } else if (id.isEmpty()) {
      message.setTenant(request.text("MessageGroupId"));
      int seconds = request.number("DelaySeconds", 0, QueueAttribute.DELAY_SECONDS_MAX, -1);
      if (seconds >= 0) {
        message.setDelayMs(TimeUnit.SECONDS.toMillis(seconds));
      }
    } else {
      throw SqsError.invalid("MessageDeduplicationId is only valid for FIFO queues.");
    }
    JsonObject digests = new JsonObject();
    digests.addProperty("MD5OfMessageBody", MessageAttributes.md5(body));
    MessageAttributes.addMd5(digests, "MD5OfMessageAttributes", attributes);
    MessageAttributes.addMd5(digests, "MD5OfMessageSystemAttributes", system);
    return new SentMessage(message.build(), digests);
  }

  /** Returns the bytes of the body and the attributes of a message. */
  static long size(SqsRequest request) {
    return MessageAttributes.size(request.text("MessageBody"))
        + MessageAttributes.size(request.map("MessageAttributes"));
  }

  private static String contentBasedId(String body, SqsQueue queue) {
    if (!Boolean.parseBoolean(queue.get(QueueAttribute.CONTENT_BASED_DEDUPLICATION))) {
      throw SqsError.invalid(
          "MessageDeduplicationId is required unless the queue has ContentBasedDeduplication.");
    }
    return MessageAttributes.sha256(body);
  }

  /** Returns the response for the accepted message. */
  JsonObject response(String messageId) {
    digests.addProperty("MessageId", messageId);
    if (!message.getIdempotencyKey().isEmpty()) {
      digests.addProperty("SequenceNumber", ReceivedMessages.sequenceNumber(messageId));
    }
    return digests;
  }
}
