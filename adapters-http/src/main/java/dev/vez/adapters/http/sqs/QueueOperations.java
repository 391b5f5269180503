package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.vez.protos.fila.v1.ConfigEntry;
import dev.vez.protos.fila.v1.CreateQueueRequest;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListConfigRequest;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.fila.v1.QueueConfig;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.fila.v1.SetConfigRequest;
import dev.vez.protos.vez.v1.GetQueueRequest;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.UpdateQueueRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The operations of SQS that concern queues, for one client. */
final class QueueOperations {

  private static final String FIFO = ".fifo";
  private static final String DEAD_LETTERS = ".dlq";
  private static final String ARN = "arn:aws:sqs:vez:000000000000:";

  /** Gives each message group its share, and applies the {@link #DURATIONS} of the queue. */
  private static final String FAIR =
      """
      -- Each message group of SQS gets its fair share.
      function on_enqueue(msg)
        local function ms(setting)
          return 1000 * (tonumber(vez.get("queue." .. msg.queue .. "." .. setting)) or 0)
        end
        return {
          fairness_key = msg.headers["sqs.message_group_id"],
          delay_ms = ms("delay_seconds"),
          ttl_ms = ms("retention_seconds"),
        }
      end
      """;

  /** Keeps the order of a message group: a failed message returns to its old position. */
  private static final String IN_ORDER =
      """
      -- Keeps the order of each message group, as FIFO queues of SQS do.
      function on_failure(msg)
        local max = tonumber(vez.get("queue." .. msg.queue .. ".max_attempts")) or 20
        if max > 0 and msg.attempts >= max then
          return { action = "dlq" }
        end
        return { action = "pause", delay_ms = math.min(1000 * (2 ^ (msg.attempts - 1) - 1), 60000) }
      end
      """;

  /** Attributes of a queue in seconds, with the queue settings that its script reads. */
  private static final Map<String, String> DURATIONS =
      Map.of("DelaySeconds", "delay_seconds", "MessageRetentionPeriod", "retention_seconds");

  private static final int DURATION_SECONDS_MAX = 1_209_600;

  private static final String VISIBILITY = "VisibilityTimeout";
  private static final String REDRIVE = "RedrivePolicy";
  private static final String MAX_RECEIVES = "maxReceiveCount";
  private static final Set<String> UNSUPPORTED =
      Set.of("Policy", "KmsMasterKeyId", "RedriveAllowPolicy");

  private final FilaAdminGrpc.FilaAdminBlockingStub queues;
  private final VezAdminGrpc.VezAdminBlockingStub admin;
  private final Channel channel;
  private final String baseUrl;

  /**
   * @param baseUrl URL of all queues, ending with a slash
   */
  QueueOperations(Channel channel, String baseUrl) {
    this.queues = FilaAdminGrpc.newBlockingStub(channel);
    this.admin = VezAdminGrpc.newBlockingStub(channel);
    this.channel = channel;
    this.baseUrl = baseUrl;
  }

  /** Whether the messages of a group are processed one after the other. */
  static boolean isFifo(String queue) {
    return queue.endsWith(FIFO);
  }

  JsonObject create(SqsRequest request) {
    String name = request.required("QueueName");
    SqsRequest attributes = new SqsRequest(request.map("Attributes"));
    check(attributes);
    try {
      var _ =
          queues.createQueue(
              CreateQueueRequest.newBuilder()
                  .setName(name)
                  .setConfig(
                      QueueConfig.newBuilder()
                          .setOnEnqueueScript(FAIR)
                          .setOnFailureScript(isFifo(name) ? IN_ORDER : ""))
                  .build());
    } catch (StatusRuntimeException failure) {
      // An earlier attempt may have failed before it had set all attributes.
      if (failure.getStatus().getCode() != Status.Code.ALREADY_EXISTS) {
        throw failure;
      }
    }
    if (isFifo(name)) {
      set("concurrency." + name + "/*", 1);
    }
    update(name, attributes);
    return url(name);
  }

  JsonObject setAttributes(SqsRequest request) {
    SqsRequest attributes = new SqsRequest(request.map("Attributes"));
    check(attributes);
    update(request.queue(), attributes);
    return new JsonObject();
  }

  private static void check(SqsRequest attributes) {
    for (String name : UNSUPPORTED) {
      if (!attributes.text(name).isEmpty()) {
        throw SqsError.unsupported("the queue attribute " + name);
      }
    }
  }

  /** Applies the attributes that Vez has. The others are ignored. */
  private void update(String queue, SqsRequest attributes) {
    UpdateQueueRequest.Builder update = UpdateQueueRequest.newBuilder().setQueue(queue);
    int seconds = attributes.number(VISIBILITY, 43_200, -1);
    if (seconds >= 0) {
      update.setVisibilityTimeoutMs(TimeUnit.SECONDS.toMillis(Math.max(1, seconds)));
    }
    if (!attributes.text(REDRIVE).isEmpty()) {
      SqsRequest policy = SqsRequest.parse(attributes.text(REDRIVE));
      var _ = policy.required(MAX_RECEIVES);
      update.setMaxAttempts(policy.number(MAX_RECEIVES, 1_000, 0));
    }
    var _ = admin.updateQueue(update.build());
    DURATIONS.forEach(
        (name, setting) -> {
          int duration = attributes.number(name, DURATION_SECONDS_MAX, -1);
          if (duration >= 0) {
            set(key(queue, setting), duration);
          }
        });
  }

  private void set(String key, int value) {
    var _ =
        queues.setConfig(
            SetConfigRequest.newBuilder().setKey(key).setValue(Integer.toString(value)).build());
  }

  private static String key(String queue, String setting) {
    return "queue." + queue + "." + setting;
  }

  JsonObject attributes(SqsRequest request) {
    String queue = request.queue();
    GetStatsResponse stats = queues.getStats(GetStatsRequest.newBuilder().setQueue(queue).build());
    JsonObject all = new JsonObject();
    all.addProperty("QueueArn", ARN + queue);
    all.addProperty(
        "ApproximateNumberOfMessages", Long.toString(stats.getDepth() - stats.getInFlight()));
    all.addProperty("ApproximateNumberOfMessagesNotVisible", Long.toString(stats.getInFlight()));
    all.addProperty("ApproximateNumberOfMessagesDelayed", "0");
    Map<String, String> settings =
        queues
            .listConfig(ListConfigRequest.newBuilder().setPrefix(key(queue, "")).build())
            .getEntriesList()
            .stream()
            .collect(Collectors.toMap(ConfigEntry::getKey, ConfigEntry::getValue));
    DURATIONS.forEach(
        (name, setting) -> all.addProperty(name, settings.getOrDefault(key(queue, setting), "0")));
    all.addProperty("ReceiveMessageWaitTimeSeconds", "0");
    long millis =
        admin
            .getQueue(GetQueueRequest.newBuilder().setQueue(queue).build())
            .getVisibilityTimeoutMs();
    all.addProperty(VISIBILITY, Long.toString(TimeUnit.MILLISECONDS.toSeconds(millis)));
    if (isFifo(queue)) {
      all.addProperty("FifoQueue", "true");
    }
    @Nullable String attempts = settings.get(key(queue, "max_attempts"));
    if (attempts != null) {
      JsonObject policy = new JsonObject();
      policy.addProperty("deadLetterTargetArn", ARN + queue + DEAD_LETTERS);
      policy.addProperty(MAX_RECEIVES, Integer.parseInt(attempts));
      all.addProperty(REDRIVE, policy.toString());
    }
    List<String> names = request.texts("AttributeNames");
    if (!names.contains("All")) {
      all.asMap().keySet().retainAll(names);
    }
    JsonObject result = new JsonObject();
    result.add("Attributes", all);
    return result;
  }

  JsonObject url(SqsRequest request) {
    String name = request.required("QueueName");
    try {
      // Settles nothing, but fails if there is no such queue.
      var _ =
          VezServiceGrpc.newBlockingStub(channel)
              .settleMessages(SettleRequest.newBuilder().setQueue(name).build());
    } catch (StatusRuntimeException failure) {
      // Producers may not know, and get a better error when they send.
      if (failure.getStatus().getCode() != Status.Code.PERMISSION_DENIED) {
        throw failure;
      }
    }
    return url(name);
  }

  private JsonObject url(String name) {
    JsonObject result = new JsonObject();
    result.addProperty("QueueUrl", baseUrl + name);
    return result;
  }

  JsonObject list(SqsRequest request) {
    JsonArray urls = new JsonArray();
    queues.listQueues(ListQueuesRequest.getDefaultInstance()).getQueuesList().stream()
        .map(QueueInfo::getName)
        .filter(name -> name.startsWith(request.text("QueueNamePrefix")))
        .forEach(name -> urls.add(baseUrl + name));
    JsonObject result = new JsonObject();
    result.add("QueueUrls", urls);
    return result;
  }

  JsonObject delete(SqsRequest request) {
    var _ = queues.deleteQueue(DeleteQueueRequest.newBuilder().setQueue(request.queue()).build());
    return new JsonObject();
  }

  JsonObject purge(SqsRequest request) {
    var _ =
        admin.purgeMessages(PurgeMessagesRequest.newBuilder().setQueue(request.queue()).build());
    return new JsonObject();
  }

  JsonObject deadLetterSources(SqsRequest request) {
    String queue = request.queue();
    JsonArray urls = new JsonArray();
    if (queue.endsWith(DEAD_LETTERS)) {
      urls.add(baseUrl + queue.substring(0, queue.length() - DEAD_LETTERS.length()));
    }
    JsonObject result = new JsonObject();
    result.add("queueUrls", urls); // The only name in SQS that begins with a small letter.
    return result;
  }

  /** Starts a redrive, which continues on the broker. */
  JsonObject startMoveTask(SqsRequest request) {
    String queue = request.required("SourceArn").replaceFirst(".*:", "");
    if (!request.text("DestinationArn").isEmpty()) {
      throw SqsError.unsupported("DestinationArn: dead letters return to their original queue");
    }
    RedriveRequest.Builder redrive =
        RedriveRequest.newBuilder()
            .setDeadLetterQueue(queue)
            .setRatePerSecond(request.number("MaxNumberOfMessagesPerSecond", 500, 0));
    // Finds an invalid request, because nobody waits for the result of the redrive.
    var _ = admin.redrive(redrive.clone().setDryRun(true).build());
    var _ = VezAdminGrpc.newFutureStub(channel).redrive(redrive.build());
    JsonObject result = new JsonObject();
    result.addProperty(
        "TaskHandle", Base64.getEncoder().encodeToString(queue.getBytes(StandardCharsets.UTF_8)));
    return result;
  }
}
