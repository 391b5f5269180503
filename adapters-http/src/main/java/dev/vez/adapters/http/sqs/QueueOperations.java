package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.vez.protos.fila.v1.DeleteQueueRequest;
import dev.vez.protos.fila.v1.FilaAdminGrpc;
import dev.vez.protos.fila.v1.GetStatsRequest;
import dev.vez.protos.fila.v1.GetStatsResponse;
import dev.vez.protos.fila.v1.ListQueuesRequest;
import dev.vez.protos.fila.v1.QueueInfo;
import dev.vez.protos.vez.v1.DeclareRequest;
import dev.vez.protos.vez.v1.PurgeMessagesRequest;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.Settings;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.Target;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** The operations of SQS that concern queues, for one client. */
final class QueueOperations {

  private static final String FIFO = ".fifo";
  private static final String DEAD_LETTERS = ".dlq";
  private static final String ARN = "arn:aws:sqs:vez:000000000000:";

  private static final String DELAY = "DelaySeconds";
  private static final String RETENTION = "MessageRetentionPeriod";

  /** A failed message of a FIFO queue blocks its group until the retry. */
  private static final long FIFO_RETRY_DELAY_MILLIS_MAX = 60_000;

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
    Settings.Builder settings;
    try {
      settings = declared(name);
    } catch (StatusRuntimeException failure) {
      if (failure.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failure;
      }
      settings = Settings.newBuilder().setIdempotencyScope("queue");
    }
    if (isFifo(name)) {
      settings.setKeepOrder(true).getPerTenantBuilder().setConcurrency(1);
      if (!settings.hasMaxRetryDelayMs()) {
        settings.setMaxRetryDelayMs(FIFO_RETRY_DELAY_MILLIS_MAX);
      }
    }
    declare(name, settings, attributes);
    return url(name);
  }

  JsonObject setAttributes(SqsRequest request) {
    SqsRequest attributes = new SqsRequest(request.map("Attributes"));
    check(attributes);
    declare(request.queue(), declared(request.queue()), attributes);
    return new JsonObject();
  }

  private static void check(SqsRequest attributes) {
    for (String name : UNSUPPORTED) {
      if (!attributes.text(name).isEmpty()) {
        throw SqsError.unsupported("the queue attribute " + name);
      }
    }
  }

  /**
   * Returns the declared settings of a queue, to be declared again with changes. They lack the
   * scripts, which remain if a declaration omits them.
   */
  private Settings.Builder declared(String queue) {
    return admin.getSettings(target(queue)).getDeclared().toBuilder()
        .clearOnEnqueue()
        .clearOnFailure();
  }

  /** Declares the settings with the attributes that Vez has. The others are ignored. */
  private void declare(String queue, Settings.Builder settings, SqsRequest attributes) {
    ifPresent(
        attributes,
        VISIBILITY,
        43_200,
        millis -> settings.setVisibilityTimeoutMs(Math.max(1_000, millis)));
    ifPresent(attributes, DELAY, DURATION_SECONDS_MAX, settings::setDelayMs);
    ifPresent(attributes, RETENTION, DURATION_SECONDS_MAX, settings::setTtlMs);
    if (!attributes.text(REDRIVE).isEmpty()) {
      SqsRequest policy = SqsRequest.parse(attributes.text(REDRIVE));
      var _ = policy.required(MAX_RECEIVES);
      settings.setMaxAttempts(policy.number(MAX_RECEIVES, 1_000, 0));
    }
    var _ =
        admin.declare(
            DeclareRequest.newBuilder().setTarget(target(queue)).setSettings(settings).build());
  }

  private static void ifPresent(
      SqsRequest attributes, String name, int secondsMax, LongConsumer millis) {
    int seconds = attributes.number(name, secondsMax, -1);
    if (seconds >= 0) {
      millis.accept(TimeUnit.SECONDS.toMillis(seconds));
    }
  }

  private static Target target(String queue) {
    return Target.newBuilder().setQueue(queue).build();
  }

  private static String seconds(long millis) {
    return Long.toString(TimeUnit.MILLISECONDS.toSeconds(millis));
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
    SettingsView settings = admin.getSettings(target(queue));
    Settings effective = settings.getEffective();
    all.addProperty(DELAY, seconds(effective.getDelayMs()));
    all.addProperty(RETENTION, seconds(effective.getTtlMs()));
    all.addProperty("ReceiveMessageWaitTimeSeconds", "0");
    all.addProperty(VISIBILITY, seconds(effective.getVisibilityTimeoutMs()));
    if (isFifo(queue)) {
      all.addProperty("FifoQueue", "true");
    }
    if (settings.getDeclared().hasMaxAttempts() || settings.getOverridden().hasMaxAttempts()) {
      JsonObject policy = new JsonObject();
      policy.addProperty("deadLetterTargetArn", ARN + queue + DEAD_LETTERS);
      policy.addProperty(MAX_RECEIVES, effective.getMaxAttempts());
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
