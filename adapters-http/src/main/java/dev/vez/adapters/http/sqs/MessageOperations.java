package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import com.google.protobuf.util.Timestamps;
import dev.vez.adapters.http.broker.WaitingClient;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.Message;
import dev.vez.protos.vez.v1.Nack;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.SettleFailure;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.SettleResponse;
import dev.vez.protos.vez.v1.SettleStatus;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The operations of SQS that concern messages, for one client. */
final class MessageOperations {

  private static final String DEDUPLICATION = MessageAttributes.OWN_PREFIX + "deduplication_id";

  /** Header with the trace of AWS X-Ray, the only system attribute that producers can send. */
  private static final String TRACE = MessageAttributes.OWN_PREFIX + "trace_header";

  private static final String TRACE_ATTRIBUTE = "AWSTraceHeader";
  private static final String ALL = "All";

  /** The 28 bytes of a lease ID in Base64. */
  private static final Pattern HANDLE = Pattern.compile("[A-Za-z0-9+/]{38}==");

  private static final int VISIBILITY_SECONDS_MAX = 43_200;
  private static final int WAIT_SECONDS_MAX = 20;
  private static final int DELAY_SECONDS_MAX = 900;

  private final Channel channel;
  private final VezServiceGrpc.VezServiceBlockingStub broker;

  MessageOperations(Channel channel) {
    this.channel = channel;
    this.broker = VezServiceGrpc.newBlockingStub(channel);
  }

  JsonObject send(SqsRequest request) {
    JsonObject sent = digests(request);
    PublishResult result = publish(request.queue(), List.of(request)).getFirst();
    if (result.hasFailure()) {
      throw error(result.getFailure());
    }
    sent.addProperty("MessageId", result.getMessageId());
    return sent;
  }

  JsonObject sendBatch(SqsRequest request) {
    List<SqsRequest> entries = request.entries();
    List<JsonObject> sent = entries.stream().map(MessageOperations::digests).toList();
    List<PublishResult> results = publish(request.queue(), entries);
    BatchResult batch = new BatchResult();
    for (int i = 0; i < entries.size(); i++) {
      PublishResult result = results.get(i);
      if (result.hasFailure()) {
        batch.failed(entries.get(i), error(result.getFailure()));
      } else {
        sent.get(i).addProperty("MessageId", result.getMessageId());
        batch.succeeded(entries.get(i), sent.get(i));
      }
    }
    return batch.json();
  }

  private List<PublishResult> publish(String queue, List<SqsRequest> messages) {
    PublishRequest.Builder batch = PublishRequest.newBuilder().setQueue(queue);
    messages.forEach(each -> batch.addMessages(message(queue, each)));
    return broker.publishMessages(batch.build()).getResultsList();
  }

  private static NewMessage message(String queue, SqsRequest request) {
    String body = request.required("MessageBody");
    Map<String, String> headers = new HashMap<>();
    MessageAttributes.addTo(headers, request.map("MessageAttributes"));
    String trace =
        new SqsRequest(new SqsRequest(request.map("MessageSystemAttributes")).map(TRACE_ATTRIBUTE))
            .text("StringValue");
    String deduplication = request.text("MessageDeduplicationId");
    Map.of(DEDUPLICATION, deduplication, TRACE, trace)
        .forEach(
            (name, value) -> {
              if (!value.isEmpty()) {
                headers.put(name, value);
              }
            });
    // Without an ID, FIFO queues recognise a duplicate by its content.
    String key =
        deduplication.isEmpty() && QueueOperations.isFifo(queue)
            ? MessageAttributes.md5(body)
            : deduplication;
    NewMessage.Builder message =
        NewMessage.newBuilder()
            .setPayload(ByteString.copyFromUtf8(body))
            .putAllHeaders(headers)
            .setIdempotencyKey(key)
            .setTenant(request.text("MessageGroupId"));
    int delaySeconds = request.number("DelaySeconds", DELAY_SECONDS_MAX, -1);
    if (delaySeconds >= 0) {
      message.setDelayMs(TimeUnit.SECONDS.toMillis(delaySeconds));
    }
    return message.build();
  }

  /** Returns the digests of a message. Fails if it is invalid, so call this before publishing. */
  private static JsonObject digests(SqsRequest request) {
    JsonObject digests = new JsonObject();
    digests.addProperty("MD5OfMessageBody", MessageAttributes.md5(request.text("MessageBody")));
    addMd5(digests, "MD5OfMessageAttributes", request.map("MessageAttributes"));
    addMd5(digests, "MD5OfMessageSystemAttributes", request.map("MessageSystemAttributes"));
    return digests;
  }

  private static void addMd5(JsonObject target, String name, JsonObject attributes) {
    if (!attributes.isEmpty()) {
      target.addProperty(name, MessageAttributes.md5(attributes));
    }
  }

  /**
   * Waits for messages.
   *
   * @param response sends the response to the client
   */
  void receive(SqsRequest request, WaitingClient client, Response response) throws IOException {
    String queue = request.queue();
    int visibilitySeconds = request.number("VisibilityTimeout", VISIBILITY_SECONDS_MAX, -1);
    int waitSeconds = request.number("WaitTimeSeconds", WAIT_SECONDS_MAX, 0);
    client.receive(
        channel,
        ReceiveRequest.newBuilder()
            .setQueue(queue)
            .setMaxMessages(request.number("MaxNumberOfMessages", 10, 1))
            .setWaitMs((int) TimeUnit.SECONDS.toMillis(waitSeconds))
            .build(),
        received -> {
          JsonArray messages = new JsonArray();
          received.getDeliveriesList().forEach(each -> messages.add(received(request, each)));
          if (visibilitySeconds >= 0 && !messages.isEmpty()) {
            SettleRequest.Builder leases = SettleRequest.newBuilder().setQueue(queue);
            received
                .getDeliveriesList()
                .forEach(each -> leases.addExtends(lease(each.getLeaseId(), visibilitySeconds)));
            var _ = broker.settleMessages(leases.build());
          }
          JsonObject result = new JsonObject();
          if (!messages.isEmpty()) {
            result.add("Messages", messages);
          }
          response.send(result);
        });
  }

  /** Sends a response to the client. */
  @FunctionalInterface
  interface Response {
    void send(JsonObject result) throws IOException;
  }

  private static JsonObject received(SqsRequest request, Delivery delivery) {
    Message message = delivery.getMessage();
    String body = message.getPayload().toStringUtf8();
    JsonObject received = new JsonObject();
    received.addProperty("MessageId", message.getId());
    received.addProperty("ReceiptHandle", handle(delivery.getLeaseId()));
    received.addProperty("Body", body);
    received.addProperty("MD5OfBody", MessageAttributes.md5(body));
    JsonObject system = system(message);
    List<String> names = request.texts("MessageSystemAttributeNames");
    keep(system, names.isEmpty() ? request.texts("AttributeNames") : names);
    if (!system.isEmpty()) {
      received.add("Attributes", system);
    }
    JsonObject attributes = MessageAttributes.of(message.getHeadersMap());
    keep(attributes, request.texts("MessageAttributeNames"));
    if (!attributes.isEmpty()) {
      received.add("MessageAttributes", attributes);
      addMd5(received, "MD5OfMessageAttributes", attributes);
    }
    return received;
  }

  private static JsonObject system(Message message) {
    Map<String, String> headers = message.getHeadersMap();
    JsonObject system = new JsonObject();
    system.addProperty("SenderId", "vez");
    system.addProperty(
        "SentTimestamp",
        String.valueOf(Timestamps.toMillis(message.getTimestamps().getPublishedAt())));
    system.addProperty(
        "ApproximateFirstReceiveTimestamp",
        String.valueOf(Timestamps.toMillis(message.getTimestamps().getLeasedAt())));
    system.addProperty(
        "ApproximateReceiveCount", String.valueOf(message.getMetadata().getAttempts() + 1));
    if (!message.getTenant().isEmpty()) {
      system.addProperty("MessageGroupId", message.getTenant());
    }
    Map.of("MessageDeduplicationId", DEDUPLICATION, TRACE_ATTRIBUTE, TRACE)
        .forEach(
            (name, header) -> {
              if (headers.containsKey(header)) {
                system.addProperty(name, headers.get(header));
              }
            });
    return system;
  }

  /** Removes the attributes that a client did not ask for. */
  private static void keep(JsonObject attributes, List<String> names) {
    attributes
        .asMap()
        .keySet()
        .removeIf(
            attribute ->
                names.stream()
                    .noneMatch(
                        name ->
                            name.equals(ALL)
                                || name.equals(attribute)
                                || (name.endsWith(".*")
                                    && attribute.startsWith(
                                        name.substring(0, name.length() - 1)))));
  }

  /** Deletes a message. It can be deleted any number of times, with any of its receipt handles. */
  JsonObject delete(SqsRequest request) {
    settle(SettleRequest.newBuilder().setQueue(request.queue()).addAcks(leaseId(request)), false);
    return new JsonObject();
  }

  JsonObject deleteBatch(SqsRequest request) {
    BatchResult batch = new BatchResult();
    SettleRequest.Builder acks = SettleRequest.newBuilder().setQueue(request.queue());
    List<SqsRequest> acked = new ArrayList<>();
    for (SqsRequest entry : request.entries()) {
      try {
        acks.addAcks(leaseId(entry));
        acked.add(entry);
      } catch (SqsError invalid) {
        batch.failed(entry, invalid);
      }
    }
    Map<Integer, SqsError> failures =
        broker.settleMessages(acks.build()).getFailuresList().stream()
            .collect(Collectors.toMap(SettleFailure::getIndex, each -> error(each.getFailure())));
    for (int i = 0; i < acked.size(); i++) {
      if (failures.containsKey(i)) {
        batch.failed(acked.get(i), failures.get(i));
      } else {
        batch.succeeded(acked.get(i), new JsonObject());
      }
    }
    return batch.json();
  }

  /** Sets the end of a lease. With 0, the attempt has failed, and the message is retried. */
  JsonObject changeVisibility(SqsRequest request) {
    changeVisibility(request.queue(), request);
    return new JsonObject();
  }

  JsonObject changeVisibilityBatch(SqsRequest request) {
    BatchResult batch = new BatchResult();
    for (SqsRequest entry : request.entries()) {
      try {
        changeVisibility(request.queue(), entry);
        batch.succeeded(entry, new JsonObject());
      } catch (SqsError error) {
        batch.failed(entry, error);
      }
    }
    return batch.json();
  }

  private void changeVisibility(String queue, SqsRequest entry) {
    entry.required("VisibilityTimeout");
    int seconds = entry.number("VisibilityTimeout", VISIBILITY_SECONDS_MAX, 0);
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue);
    if (seconds > 0) {
      request.addExtends(lease(leaseId(entry), seconds));
    } else {
      request.addNacks(
          Nack.newBuilder()
              .setLeaseId(leaseId(entry))
              .setError("the worker has set the visibility timeout to 0"));
    }
    settle(request, true);
  }

  private static Extend lease(ByteString id, int seconds) {
    return Extend.newBuilder()
        .setLeaseId(id)
        .setDurationMs(Math.max(1, TimeUnit.SECONDS.toMillis(seconds)))
        .setExact(true)
        .build();
  }

  /**
   * Settles one message.
   *
   * @param needsLease whether it is an error if the lease has ended
   */
  private void settle(SettleRequest.Builder request, boolean needsLease) {
    SettleResponse response = broker.settleMessages(request.build());
    if (response.getFailuresCount() > 0) {
      throw error(response.getFailures(0).getFailure());
    }
    // SQS cannot tell a worker to stop. The message of a stopped job is still in flight.
    SettleStatus status = response.getResults(0);
    if (needsLease
        && status != SettleStatus.SETTLE_STATUS_SETTLED
        && status != SettleStatus.SETTLE_STATUS_CANCELLED) {
      throw SqsError.prefixed("MessageNotInflight", "The message is not in flight any more.");
    }
  }

  private static SqsError error(Failure failure) {
    return SqsError.of(
        Status.fromCodeValue(failure.getCode())
            .withDescription(failure.getMessage())
            .asRuntimeException());
  }

  private static String handle(ByteString leaseId) {
    return Base64.getEncoder().encodeToString(leaseId.toByteArray());
  }

  private static ByteString leaseId(SqsRequest request) {
    String handle = request.required("ReceiptHandle");
    if (!HANDLE.matcher(handle).matches()) {
      throw SqsError.of("ReceiptHandleIsInvalid", "The input receipt handle is invalid.");
    }
    return ByteString.copyFrom(Base64.getDecoder().decode(handle));
  }

  /** Results of the entries of a batch. */
  private static final class BatchResult {

    private final JsonArray successful = new JsonArray();
    private final JsonArray failed = new JsonArray();

    void succeeded(SqsRequest entry, JsonObject result) {
      result.addProperty("Id", entry.text("Id"));
      successful.add(result);
    }

    void failed(SqsRequest entry, SqsError error) {
      JsonObject result = new JsonObject();
      result.addProperty("Id", entry.text("Id"));
      result.addProperty("Code", error.oldName());
      result.addProperty("Message", error.text());
      result.addProperty("SenderFault", error.isFaultOfClient());
      failed.add(result);
    }

    JsonObject json() {
      JsonObject batch = new JsonObject();
      batch.add("Successful", successful);
      batch.add("Failed", failed);
      return batch;
    }
  }
}
