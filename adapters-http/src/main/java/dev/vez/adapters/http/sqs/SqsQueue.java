package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import dev.vez.protos.vez.v1.DescribeQueuesRequest;
import dev.vez.protos.vez.v1.QueueDescription;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Channel;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * A queue as SQS clients see it. Any permission for the queue is enough to read it.
 *
 * @param description with the effective settings
 */
record SqsQueue(QueueDescription description) {

  /** Suffix of the dead-letter queue that Vez creates for every queue. ListQueues hides these. */
  static final String OWN_DEAD_LETTERS = ".dlq";

  private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";

  /**
   * Reads a queue.
   *
   * @throws io.grpc.StatusRuntimeException with NOT_FOUND if it does not exist
   */
  static SqsQueue read(Channel broker, String name) {
    return read(broker, name, /* withCounts= */ false);
  }

  static SqsQueue read(Channel broker, String name, boolean withCounts) {
    return new SqsQueue(
        VezAdminGrpc.newBlockingStub(broker)
            .describeQueues(
                DescribeQueuesRequest.newBuilder().setQueue(name).setCounts(withCounts).build())
            .getQueues(0));
  }

  /** Whether the messages of a group are processed one at a time. */
  static boolean isFifo(String name) {
    return name.endsWith(".fifo");
  }

  static String arn(String name) {
    return ARN + name;
  }

  /** Returns the queue name in an ARN, ignoring the region and account. */
  static String nameIn(String parameter, String arn) {
    String[] parts = arn.split(":", 6);
    if (parts.length < 6 || !parts[0].equals("arn") || parts[5].isEmpty()) {
      throw SqsError.invalid("Invalid queue ARN in " + parameter + ".");
    }
    return parts[5];
  }

  static String redrivePolicy(String targetArn, int maxReceiveCount) {
    JsonObject policy = new JsonObject();
    policy.addProperty(QueueAttribute.TARGET_ARN, targetArn);
    policy.addProperty(QueueAttribute.MAX_RECEIVE_COUNT, maxReceiveCount);
    return policy.toString();
  }

  /** Returns an attribute as it was set, or else its default; empty if it has no value. */
  String get(QueueAttribute attribute) {
    String stored = description.getSettings().getAttributesOrDefault(attribute.sqsName, "");
    return stored.isEmpty() ? byDefault(attribute) : stored;
  }

  int number(QueueAttribute attribute) {
    String value = get(attribute);
    // Other clients can store any text.
    return Integer.parseInt(
        SqsRequest.isNumber(value, 0, Integer.MAX_VALUE) ? value : byDefault(attribute));
  }

  /** Returns the attributes that have values, by their names. */
  Map<String, String> attributes() {
    Map<String, String> all = new TreeMap<>();
    for (QueueAttribute attribute : QueueAttribute.values()) {
      all.put(attribute.sqsName, get(attribute));
    }
    all.values().removeIf(String::isEmpty);
    return all;
  }

  /** Derives an unset attribute from the queue's Vez settings, or returns Amazon's default. */
  private String byDefault(QueueAttribute attribute) {
    Settings settings = description.getSettings();
    if (attribute.isOnlyForFifo() && !isFifo(description.getName())) {
      return "";
    }
    return switch (attribute) {
      case VISIBILITY_TIMEOUT -> seconds(settings.getVisibilityTimeoutMs());
      case DELAY -> seconds(settings.getDelayMs());
      case RETENTION -> settings.getTtlMs() == 0 ? "345600" : seconds(settings.getTtlMs());
      case MAXIMUM_SIZE -> Integer.toString(QueueAttribute.MESSAGE_BYTES_MAX);
      case WAIT_TIME, CREATED, LAST_MODIFIED -> "0";
      case REDRIVE_POLICY ->
          settings.getMaxAttempts() == 0 || description.getDeadLetterQueue().isEmpty()
              ? ""
              : redrivePolicy(arn(description.getDeadLetterQueue()), settings.getMaxAttempts());
      case REDRIVE_ALLOW_POLICY, POLICY, KMS_KEY -> "";
      case KMS_REUSE_PERIOD -> get(QueueAttribute.KMS_KEY).isEmpty() ? "" : "300";
      case MANAGED_ENCRYPTION -> Boolean.toString(get(QueueAttribute.KMS_KEY).isEmpty());
      case FIFO -> Boolean.toString(settings.getKeepOrder());
      case CONTENT_BASED_DEDUPLICATION -> "false";
      case DEDUPLICATION_SCOPE ->
          settings.getIdempotencyScope().equals("queue") ? "queue" : "messageGroup";
      case THROUGHPUT_LIMIT -> "perQueue";
      case ARN -> arn(description.getName());
      case VISIBLE -> Long.toString(description.getPending());
      case NOT_VISIBLE -> Long.toString(description.getRunning() + description.getRetrying());
      case DELAYED -> Long.toString(description.getScheduled());
    };
  }

  private static String seconds(long millis) {
    return Long.toString(TimeUnit.MILLISECONDS.toSeconds(millis));
  }
}
