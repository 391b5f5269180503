package dev.vez.adapters.http.sqs;

import com.google.gson.JsonObject;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.Settings;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The attributes of an SQS queue. Each value is stored in the queue's {@code attributes} setting.
 * The same declaration updates the Vez settings that implement the attribute.
 */
enum QueueAttribute {
  VISIBILITY_TIMEOUT("VisibilityTimeout"),
  DELAY("DelaySeconds"),
  RETENTION("MessageRetentionPeriod"),
  MAXIMUM_SIZE("MaximumMessageSize"),
  WAIT_TIME("ReceiveMessageWaitTimeSeconds"),
  REDRIVE_POLICY("RedrivePolicy"),
  REDRIVE_ALLOW_POLICY("RedriveAllowPolicy"),
  POLICY("Policy"),
  KMS_KEY("KmsMasterKeyId"),
  KMS_REUSE_PERIOD("KmsDataKeyReusePeriodSeconds"),
  MANAGED_ENCRYPTION("SqsManagedSseEnabled"),
  FIFO("FifoQueue"),
  CONTENT_BASED_DEDUPLICATION("ContentBasedDeduplication"),
  DEDUPLICATION_SCOPE("DeduplicationScope"),
  THROUGHPUT_LIMIT("FifoThroughputLimit"),
  ARN("QueueArn"),
  CREATED("CreatedTimestamp"),
  LAST_MODIFIED("LastModifiedTimestamp"),
  VISIBLE("ApproximateNumberOfMessages"),
  NOT_VISIBLE("ApproximateNumberOfMessagesNotVisible"),
  DELAYED("ApproximateNumberOfMessagesDelayed");

  static final String TARGET_ARN = "deadLetterTargetArn";
  static final String MAX_RECEIVE_COUNT = "maxReceiveCount";

  static final int LEASE_MILLIS_MIN = 1_000;
  static final int VISIBILITY_SECONDS_MAX = 43_200;
  static final int DELAY_SECONDS_MAX = 900;
  static final int WAIT_SECONDS_MAX = 20;

  /** The range of {@link #MAXIMUM_SIZE}. */
  static final int MESSAGE_BYTES_MIN = 1 << 10;

  static final int MESSAGE_BYTES_MAX = 1 << 20;

  private static final Set<QueueAttribute> ONLY_FOR_FIFO = EnumSet.range(FIFO, THROUGHPUT_LIMIT);

  final String sqsName;

  QueueAttribute(String sqsName) {
    this.sqsName = sqsName;
  }

  static QueueAttribute named(String name) {
    return Arrays.stream(values())
        .filter(each -> each.sqsName.equals(name))
        .findAny()
        .orElseThrow(() -> SqsError.of("InvalidAttributeName", "Unknown attribute " + name + "."));
  }

  boolean isOnlyForFifo() {
    return ONLY_FOR_FIFO.contains(this);
  }

  boolean isCount() {
    return this == VISIBLE || this == NOT_VISIBLE || this == DELAYED;
  }

  /**
   * Returns the attributes that a request sets, in the form in which SQS returns them. An empty
   * value removes an attribute.
   *
   * @throws SqsError if a name or a value is invalid for the queue
   */
  static Map<QueueAttribute, String> parse(String queue, JsonObject attributes) {
    Map<QueueAttribute, String> parsed = new EnumMap<>(QueueAttribute.class);
    SqsRequest given = new SqsRequest(attributes);
    for (String name : attributes.keySet()) {
      QueueAttribute attribute = named(name);
      String value = attribute.parse(given.text(name));
      if (attribute == FIFO && Boolean.parseBoolean(value) != SqsQueue.isFifo(queue)) {
        throw attribute.invalid("true if the queue's name ends with .fifo, and false otherwise");
      } else if (SqsQueue.isFifo(queue) || !attribute.isOnlyForFifo()) {
        parsed.put(attribute, value);
      } else if (!value.equals("false")) {
        throw SqsError.of("InvalidAttributeName", "Only FIFO queues have " + name + ".");
      }
    }
    return parsed;
  }

  private String parse(String value) {
    return switch (this) {
      case VISIBILITY_TIMEOUT -> number(value, 0, VISIBILITY_SECONDS_MAX);
      case DELAY -> number(value, 0, DELAY_SECONDS_MAX);
      case RETENTION -> number(value, 60, 1_209_600);
      case MAXIMUM_SIZE -> number(value, MESSAGE_BYTES_MIN, MESSAGE_BYTES_MAX);
      case WAIT_TIME -> number(value, 0, WAIT_SECONDS_MAX);
      case KMS_REUSE_PERIOD -> value.isEmpty() ? value : number(value, 60, 86_400);
      case MANAGED_ENCRYPTION, FIFO, CONTENT_BASED_DEDUPLICATION ->
          choice(value.toLowerCase(Locale.ROOT), "true", "false");
      case DEDUPLICATION_SCOPE -> choice(value, "queue", "messageGroup");
      case THROUGHPUT_LIMIT -> choice(value, "perQueue", "perMessageGroupId");
      case KMS_KEY -> value;
      case POLICY -> {
        if (!value.isEmpty()
            && !value.equals("{}")
            && SqsRequest.parse(value).parameters().isEmpty()) {
          throw invalid("a JSON object");
        }
        yield value;
      }
      case REDRIVE_ALLOW_POLICY -> {
        if (!value.isEmpty()) {
          SqsRequest policy = policy(value, "redrivePermission", "sourceQueueArns");
          String permission =
              choice(policy.text("redrivePermission"), "allowAll", "denyAll", "byQueue");
          if (!permission.equals("byQueue") && !policy.texts("sourceQueueArns").isEmpty()) {
            throw invalid("sourceQueueArns only with the redrivePermission byQueue");
          }
        }
        yield value;
      }
      case REDRIVE_POLICY -> {
        if (value.isEmpty() || value.equals("{}")) {
          yield "";
        }
        SqsRequest policy = policy(value, TARGET_ARN, MAX_RECEIVE_COUNT);
        var _ = deadLetterQueue(value);
        yield SqsQueue.redrivePolicy(
            policy.text(TARGET_ARN), policy.number(MAX_RECEIVE_COUNT, 1, 1_000, 10));
      }
      case ARN, CREATED, LAST_MODIFIED, VISIBLE, NOT_VISIBLE, DELAYED ->
          throw SqsError.of("InvalidAttributeName", "The attribute " + sqsName + " is read-only.");
    };
  }

  /** Parses a policy. A misspelt key is an error, because its default would apply unnoticed. */
  private SqsRequest policy(String json, String... keys) {
    SqsRequest policy = SqsRequest.parse(json);
    if (!List.of(keys).containsAll(policy.parameters().keySet())) {
      throw invalid("only the keys " + String.join(" and ", keys));
    }
    return policy;
  }

  /** Returns the queue that a {@link #REDRIVE_POLICY} names. */
  static String deadLetterQueue(String policy) {
    return SqsQueue.nameIn(TARGET_ARN, SqsRequest.parse(policy).text(TARGET_ARN));
  }

  private String number(String value, int min, int max) {
    if (!SqsRequest.isNumber(value, min, max)) {
      throw invalid("a whole number from " + min + " to " + max);
    }
    return Integer.toString(Integer.parseInt(value));
  }

  private String choice(String value, String... choices) {
    if (!List.of(choices).contains(value)) {
      throw invalid(String.join(" or ", choices));
    }
    return value;
  }

  private SqsError invalid(String expected) {
    return SqsError.of("InvalidAttributeValue", "Invalid " + sqsName + ": expected " + expected);
  }

  /** Adds a parsed value and its settings to a declaration. */
  void declare(String value, DeclareRequest.Builder declaration) {
    Settings.Builder settings = declaration.getSettingsBuilder();
    if (value.isEmpty()) {
      declaration.addClear("attributes." + sqsName);
    } else {
      settings.putAttributes(sqsName, value);
    }
    switch (this) {
      // The minimum lease is one second. For a timeout of 0, ReceiveMessage nacks immediately.
      case VISIBILITY_TIMEOUT ->
          settings.setVisibilityTimeoutMs(Math.max(LEASE_MILLIS_MIN, millis(value)));
      case DELAY -> settings.setDelayMs(millis(value));
      case RETENTION -> settings.setTtlMs(millis(value));
      case DEDUPLICATION_SCOPE ->
          settings.setIdempotencyScope(value.equals("queue") ? "queue" : "tenant");
      case REDRIVE_POLICY -> {
        settings.setMaxAttempts(SqsRequest.parse(value).number(MAX_RECEIVE_COUNT, 1, 1_000, 0));
        if (value.isEmpty()) {
          declaration.addClear("dead_letter_queue");
        } else {
          settings.setDeadLetterQueue(deadLetterQueue(value));
        }
      }
      default -> {} // Enforced by the SQS endpoint itself, or without effect.
    }
  }

  private static long millis(String seconds) {
    return TimeUnit.SECONDS.toMillis(Long.parseLong(seconds));
  }
}
