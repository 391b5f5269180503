package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.vez.protos.vez.v1.DeclareMode;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.DeleteQueueRequest;
import dev.vez.protos.vez.v1.DescribeQueuesRequest;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.QueueDescription;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The SQS queue operations, for one client. */
final class QueueOperations {

  private static final Logger LOG = LoggerFactory.getLogger(QueueOperations.class);

  private static final long DEDUPLICATION_MILLIS = 300_000;
  private static final int PAGE_MAX = 1_000;

  /** Ignored attributes that this process has already logged a warning for. */
  private static final Set<QueueAttribute> WARNED = ConcurrentHashMap.newKeySet();

  private final VezAdminGrpc.VezAdminBlockingStub admin;
  private final Channel channel;
  private final String baseUrl;

  /**
   * @param baseUrl URL of all queues, ending with a slash
   */
  QueueOperations(Channel channel, String baseUrl) {
    this.admin = VezAdminGrpc.newBlockingStub(channel);
    this.channel = channel;
    this.baseUrl = baseUrl;
  }

  /** Frameworks call this at start-up, so any permission is enough if the queue exists. */
  JsonObject create(SqsRequest request) {
    String name = request.required("QueueName");
    Map<QueueAttribute, String> attributes = QueueAttribute.parse(name, request.map("Attributes"));
    SqsQueue queue = find(name).orElseGet(() -> create(name, attributes, request));
    // Check a new queue too: another client may have created it concurrently.
    attributes.forEach(
        (attribute, value) -> {
          if (!queue.get(attribute).equals(value)) {
            throw SqsError.queueExists(attribute.sqsName);
          }
        });
    return url(name);
  }

  private SqsQueue create(String name, Map<QueueAttribute, String> attributes, SqsRequest request) {
    DeclareRequest.Builder declaration = declaration(name, DeclareMode.DECLARE_MODE_CREATE);
    Settings.Builder settings = declaration.getSettingsBuilder();
    settings.setMaxAttempts(0).addRetryDelaysMs(0);
    if (SqsQueue.isFifo(name)) {
      settings.setIdempotencyScope("queue").setIdempotencyWindowMs(DEDUPLICATION_MILLIS);
      settings.setKeepOrder(true).getPerTenantBuilder().setConcurrency(1);
    }
    // In the JSON protocol, only CreateQueue spells "tags" in lowercase.
    settings.putAllTags(request.textsByName("tags")).putAllTags(request.textsByName("Tags"));
    QueueAttribute.CREATED.declare(now(), declaration);
    add(attributes, declaration);
    var _ = admin.declare(declaration.clearClear().build());
    return SqsQueue.read(channel, name);
  }

  JsonObject setAttributes(SqsRequest request) {
    DeclareRequest.Builder declaration = merge(request);
    add(QueueAttribute.parse(request.queue(), request.map("Attributes")), declaration);
    var _ = admin.declare(declaration.build());
    return new JsonObject();
  }

  private void add(Map<QueueAttribute, String> attributes, DeclareRequest.Builder declaration) {
    QueueAttribute.LAST_MODIFIED.declare(now(), declaration);
    attributes.forEach((attribute, value) -> attribute.declare(value, declaration));
    String queue = declaration.getTarget().getQueue();
    if (declaration.getSettings().hasDeadLetterQueue()) {
      checkDeadLetterQueue(queue, declaration.getSettings().getDeadLetterQueue());
    }
    for (QueueAttribute ignored : List.of(QueueAttribute.POLICY, QueueAttribute.KMS_KEY)) {
      if (!attributes.getOrDefault(ignored, "").isEmpty() && WARNED.add(ignored)) {
        LOG.warn(
            "The SQS attribute {} is stored, but has no effect. Use API keys for access control,"
                + " and an encrypted disk",
            ignored.sqsName);
      }
    }
  }

  /** The broker checks the permissions, and refuses cycles. */
  private void checkDeadLetterQueue(String source, String name) {
    SqsQueue target =
        find(name)
            .filter(_ -> SqsQueue.isFifo(name) == SqsQueue.isFifo(source))
            .orElseThrow(
                () ->
                    SqsError.invalid(
                        "Invalid RedrivePolicy: deadLetterTargetArn must be an existing "
                            + "queue of the same type (FIFO or standard)."));
    SqsRequest allowed = SqsRequest.parse(target.get(QueueAttribute.REDRIVE_ALLOW_POLICY));
    String permission = allowed.text("redrivePermission");
    if (permission.equals("denyAll")
        || (permission.equals("byQueue")
            && allowed.texts("sourceQueueArns").stream()
                .noneMatch(arn -> arn.endsWith(":" + source)))) {
      throw SqsError.invalid("The RedriveAllowPolicy of " + name + " does not allow this queue.");
    }
  }

  private Optional<SqsQueue> find(String name) {
    try {
      return Optional.of(SqsQueue.read(channel, name));
    } catch (StatusRuntimeException failure) {
      if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  private static DeclareRequest.Builder merge(SqsRequest request) {
    return declaration(request.queue(), DeclareMode.DECLARE_MODE_MERGE);
  }

  private static DeclareRequest.Builder declaration(String queue, DeclareMode mode) {
    return DeclareRequest.newBuilder()
        .setTarget(target(queue))
        .setMode(mode)
        .setSettings(Settings.getDefaultInstance());
  }

  private static Target target(String queue) {
    return Target.newBuilder().setQueue(queue).build();
  }

  private static String now() {
    return Long.toString(Instant.now().getEpochSecond());
  }

  /** {@code All} omits the message counts for a producer, which is not permitted to read them. */
  JsonObject attributes(SqsRequest request) {
    List<String> names = request.texts("AttributeNames");
    boolean isAll = names.contains("All");
    // toList() validates every name; anyMatch alone would stop at the first count.
    boolean hasCounts =
        isAll
            || names.stream().map(QueueAttribute::named).toList().stream()
                .anyMatch(QueueAttribute::isCount);
    Map<String, String> attributes;
    try {
      attributes = SqsQueue.read(channel, request.queue(), hasCounts).attributes();
    } catch (StatusRuntimeException failure) {
      if (!isAll || failure.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
        throw failure;
      }
      attributes = SqsQueue.read(channel, request.queue()).attributes();
      attributes.keySet().removeIf(name -> QueueAttribute.named(name).isCount());
    }
    if (!isAll) {
      attributes.keySet().retainAll(names);
    }
    return result("Attributes", attributes);
  }

  JsonObject tag(SqsRequest request) {
    DeclareRequest.Builder declaration = merge(request);
    declaration.getSettingsBuilder().putAllTags(request.textsByName("Tags"));
    var _ = admin.declare(declaration.build());
    return new JsonObject();
  }

  JsonObject untag(SqsRequest request) {
    DeclareRequest.Builder declaration = merge(request);
    request.texts("TagKeys").forEach(key -> declaration.addClear("tags." + key));
    var _ = admin.declare(declaration.build());
    return new JsonObject();
  }

  JsonObject tags(SqsRequest request) {
    return result("Tags", admin.getSettings(target(request.queue())).getDeclared().getTagsMap());
  }

  /** SQS omits an empty map. */
  private static JsonObject result(String name, Map<String, String> texts) {
    JsonObject result = new JsonObject();
    if (!texts.isEmpty()) {
      JsonObject map = new JsonObject();
      new TreeMap<>(texts).forEach(map::addProperty);
      result.add(name, map);
    }
    return result;
  }

  JsonObject url(SqsRequest request) {
    return url(SqsQueue.read(channel, request.required("QueueName")).description().getName());
  }

  private JsonObject url(String name) {
    JsonObject result = new JsonObject();
    result.addProperty("QueueUrl", baseUrl + name);
    return result;
  }

  JsonObject list(SqsRequest request) {
    String prefix = request.text("QueueNamePrefix");
    JsonObject page = page(request, "QueueUrls", queue -> queue.getName().startsWith(prefix));
    if (page.getAsJsonArray("QueueUrls").isEmpty()) {
      page.remove("QueueUrls");
    }
    return page;
  }

  JsonObject deadLetterSources(SqsRequest request) {
    String target = SqsQueue.read(channel, request.queue()).description().getName();
    return page(request, "queueUrls", queue -> queue.getDeadLetterQueue().equals(target));
  }

  /** Returns the URLs of matching queues. The token of the next page is the last name. */
  private JsonObject page(SqsRequest request, String field, Predicate<QueueDescription> filter) {
    int size = request.number("MaxResults", 1, PAGE_MAX, PAGE_MAX);
    String after = request.text("NextToken");
    List<String> names =
        admin.describeQueues(DescribeQueuesRequest.getDefaultInstance()).getQueuesList().stream()
            .filter(filter)
            .map(QueueDescription::getName)
            .filter(name -> name.compareTo(after) > 0 && !name.endsWith(SqsQueue.OWN_DEAD_LETTERS))
            .toList();
    JsonArray urls = new JsonArray();
    names.stream().limit(size).forEach(name -> urls.add(baseUrl + name));
    JsonObject result = new JsonObject();
    result.add(field, urls);
    if (names.size() > size && !request.text("MaxResults").isEmpty()) {
      result.addProperty("NextToken", names.get(size - 1));
    }
    return result;
  }

  JsonObject delete(SqsRequest request) {
    var _ = admin.deleteQueue(DeleteQueueRequest.newBuilder().setQueue(request.queue()).build());
    return new JsonObject();
  }

  JsonObject purge(SqsRequest request) {
    try {
      var _ =
          admin.purgeMessages(
              PurgeMessagesRequest.newBuilder().setQueue(request.queue()).setReset(true).build());
    } catch (StatusRuntimeException failure) {
      throw failure.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
          ? SqsError.purgeInProgress()
          : failure;
    }
    return new JsonObject();
  }
}
