package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.vez.ports.delivery.BrokerHeaders;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Message;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Pattern;

/** Converts deliveries to SQS messages. A receipt handle identifies a queue and a lease. */
final class ReceivedMessages {

  /** The 28 bytes of a lease ID in Base64. */
  private static final Pattern LEASE = Pattern.compile("[A-Za-z0-9+/]{38}==");

  private ReceivedMessages() {}

  /** Returns a message with the attributes that the request asks for. */
  static JsonObject of(Delivery delivery, SqsRequest request) {
    Message message = delivery.getMessage();
    String body = message.getPayload().toStringUtf8();
    JsonObject received = new JsonObject();
    received.addProperty("MessageId", message.getId());
    String lease = Base64.getEncoder().encodeToString(delivery.getLeaseId().toByteArray());
    received.addProperty("ReceiptHandle", handlePrefix(request.queue()) + lease);
    received.addProperty("Body", body);
    received.addProperty("MD5OfBody", MessageAttributes.md5(body));
    List<String> names = new ArrayList<>(request.texts("MessageSystemAttributeNames"));
    names.addAll(request.texts("AttributeNames"));
    addMatching(received, "Attributes", systemAttributes(delivery), names);
    JsonObject attributes = MessageAttributes.of(message.getHeadersMap());
    addMatching(received, "MessageAttributes", attributes, request.texts("MessageAttributeNames"));
    MessageAttributes.addMd5(received, "MD5OfMessageAttributes", attributes);
    return received;
  }

  private static JsonObject systemAttributes(Delivery delivery) {
    Message message = delivery.getMessage();
    Map<String, String> headers = message.getHeadersMap();
    String queue = message.getMetadata().getQueue();
    String source =
        headers.getOrDefault(
            BrokerHeaders.SOURCE,
            queue.endsWith(SqsQueue.OWN_DEAD_LETTERS)
                ? queue.substring(0, queue.length() - SqsQueue.OWN_DEAD_LETTERS.length())
                : "");
    JsonObject system = new JsonObject();
    system.addProperty("SenderId", "vez");
    // Not published_at, which is the end of the delay.
    system.addProperty("SentTimestamp", Long.toString(timeAndCounter(message.getId()) >>> 16));
    system.addProperty(
        "ApproximateFirstReceiveTimestamp", Long.toString(delivery.getFirstDeliveryMs()));
    system.addProperty(
        "ApproximateReceiveCount", Long.toString(message.getMetadata().getAttempts() + 1L));
    system.addProperty("MessageGroupId", message.getTenant());
    system.addProperty(
        "MessageDeduplicationId", headers.getOrDefault(SentMessage.DEDUPLICATION, ""));
    system.addProperty(
        "SequenceNumber", SqsQueue.isFifo(queue) ? sequenceNumber(message.getId()) : "");
    system.addProperty(SentMessage.TRACE_ATTRIBUTE, headers.getOrDefault(SentMessage.TRACE, ""));
    system.addProperty("DeadLetterQueueSourceArn", source.isEmpty() ? "" : SqsQueue.arn(source));
    system.asMap().values().removeIf(value -> value.getAsString().isEmpty());
    return system;
  }

  /** Returns a number that increases with each message that the leader accepts. */
  static String sequenceNumber(String messageId) {
    return Long.toString(timeAndCounter(messageId));
  }

  /** A UUID of version 7 begins with 48 bits of milliseconds since 1970. */
  private static long timeAndCounter(String messageId) {
    return UUID.fromString(messageId).getMostSignificantBits();
  }

  /** Removes the attributes that a client did not ask for, and adds any others to the message. */
  private static void addMatching(
      JsonObject message, String field, JsonObject attributes, List<String> patterns) {
    attributes
        .asMap()
        .keySet()
        .removeIf(name -> patterns.stream().noneMatch(pattern -> matches(pattern, name)));
    if (!attributes.isEmpty()) {
      message.add(field, attributes);
    }
  }

  /** In SQS, the dot of {@code prefix.*} belongs to the wildcard. */
  private static boolean matches(String pattern, String name) {
    return pattern.equals("All")
        || pattern.equals("*")
        || pattern.equals(name)
        || (pattern.endsWith(".*") && name.startsWith(pattern.substring(0, pattern.length() - 2)));
  }

  /**
   * Returns the lease that the receipt handle of a request names.
   *
   * @throws SqsError if it is malformed, or belongs to another queue
   */
  static ByteString leaseId(String queue, SqsRequest request) {
    String handle = request.required("ReceiptHandle");
    String prefix = handlePrefix(queue);
    String lease = handle.startsWith(prefix) ? handle.substring(prefix.length()) : "";
    if (!LEASE.matcher(lease).matches()) {
      throw SqsError.of("ReceiptHandleIsInvalid", "The ReceiptHandle is not valid for this queue.");
    }
    return ByteString.copyFrom(Base64.getDecoder().decode(lease));
  }

  /** Queue names never contain a slash. */
  private static String handlePrefix(String queue) {
    return queue + "/";
  }
}
