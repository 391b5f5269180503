package dev.vez.adapters.http.sqs;

import static dev.vez.adapters.http.sqs.QueueAttribute.VISIBILITY_SECONDS_MAX;
import static dev.vez.adapters.http.sqs.ReceivedMessages.leaseId;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.vez.adapters.http.broker.LongPollClient;
import dev.vez.protos.vez.v1.Delivery;
import dev.vez.protos.vez.v1.Extend;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.Nack;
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
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The SQS message operations, for one client. */
final class MessageOperations {

  private static final String VISIBILITY = "VisibilityTimeout";

  private final Channel channel;
  private final VezServiceGrpc.VezServiceBlockingStub broker;
  private final Function<String, SqsQueue> queues;

  /**
   * @param queues looks up a queue by name; only called if a request needs its attributes
   */
  MessageOperations(Channel channel, Function<String, SqsQueue> queues) {
    this.queues = queues;
    this.channel = channel;
    this.broker = VezServiceGrpc.newBlockingStub(channel);
  }

  JsonObject send(SqsRequest request) {
    String queue = request.queue();
    SentMessage message = SentMessage.of(request, queue, queues);
    PublishResult result = publish(queue, List.of(message)).getFirst();
    if (result.hasFailure()) {
      throw error(result.getFailure());
    }
    return message.response(result.getMessageId());
  }

  JsonObject sendBatch(SqsRequest request) {
    String queue = request.queue();
    List<SqsRequest> entries = request.entries();
    if (entries.stream().mapToLong(SentMessage::size).sum() > QueueAttribute.MESSAGE_BYTES_MAX) {
      throw SqsError.prefixed(
          "BatchRequestTooLong",
          "Batch requests cannot be longer than " + QueueAttribute.MESSAGE_BYTES_MAX + " bytes.");
    }
    BatchResult batch = new BatchResult();
    List<SqsRequest> valid = new ArrayList<>();
    List<SentMessage> messages = new ArrayList<>();
    for (SqsRequest entry : entries) {
      try {
        messages.add(SentMessage.of(entry, queue, queues));
        valid.add(entry);
      } catch (SqsError invalid) {
        if (SqsQueue.isFifo(queue)) {
          throw invalid; // Later messages must not overtake the invalid one.
        }
        batch.failed(entry, invalid);
      }
    }
    List<PublishResult> results = publish(queue, messages);
    for (int i = 0; i < valid.size(); i++) {
      PublishResult result = results.get(i);
      if (result.hasFailure()) {
        batch.failed(valid.get(i), error(result.getFailure()));
      } else {
        batch.succeeded(valid.get(i), messages.get(i).response(result.getMessageId()));
      }
    }
    return batch.json();
  }

  private List<PublishResult> publish(String queue, List<SentMessage> messages) {
    PublishRequest.Builder batch = PublishRequest.newBuilder().setQueue(queue);
    messages.forEach(each -> batch.addMessages(each.message()));
    return broker.publishMessages(batch.build()).getResultsList();
  }

  /**
   * Waits for messages.
   *
   * @param response sends the response to the client
   */
  void receive(SqsRequest request, LongPollClient client, Response response) throws IOException {
    String queue = request.queue();
    int visibilitySeconds = request.number(VISIBILITY, 0, VISIBILITY_SECONDS_MAX, -1);
    int waitSeconds = request.number("WaitTimeSeconds", 0, QueueAttribute.WAIT_SECONDS_MAX, -1);
    if (waitSeconds < 0) {
      waitSeconds = queues.apply(queue).number(QueueAttribute.WAIT_TIME);
    }
    client.receive(
        channel,
        ReceiveRequest.newBuilder()
            .setQueue(queue)
            .setMaxMessages(request.number("MaxNumberOfMessages", 1, 10, 1))
            .setWaitMs((int) TimeUnit.SECONDS.toMillis(waitSeconds))
            .setClientTimeMs(System.currentTimeMillis())
            .build(),
        received -> {
          JsonArray messages = new JsonArray();
          for (Delivery delivery : hide(queue, received.getDeliveriesList(), visibilitySeconds)) {
            messages.add(ReceivedMessages.of(delivery, request));
          }
          JsonObject result = new JsonObject();
          if (!messages.isEmpty()) {
            result.add("Messages", messages);
          }
          response.send(result);
        });
  }

  /**
   * Starts the visibility timeout of received messages, and returns the messages to send.
   *
   * @param seconds the request's visibility timeout; -1 for the queue's default
   */
  List<Delivery> hide(String queue, List<Delivery> deliveries, int seconds) {
    if (deliveries.isEmpty()) {
      return deliveries;
    }
    if (seconds == 0 || (seconds < 0 && staysVisible(deliveries.getFirst(), queue))) {
      SettleRequest.Builder nacks = SettleRequest.newBuilder().setQueue(queue);
      deliveries.forEach(each -> setVisibility(nacks, each.getLeaseId(), 0));
      var _ = broker.settleMessages(nacks.build());
      return deliveries;
    }
    if (seconds > 0) {
      return extend(queue, deliveries, TimeUnit.SECONDS.toMillis(seconds));
    }
    // The client cannot know that a delivery was delayed, and relies on the whole timeout.
    long timeoutMillis = deliveries.getFirst().getVisibilityTimeoutMs();
    long leftMillis = deliveries.getFirst().getClientDeadlineMs() - System.currentTimeMillis();
    boolean isFresh = leftMillis >= timeoutMillis * 9 / 10 && leftMillis <= timeoutMillis;
    return isFresh ? deliveries : extend(queue, deliveries, timeoutMillis);
  }

  /** Returns the deliveries whose leases are confirmed in time, and releases the others. */
  private List<Delivery> extend(String queue, List<Delivery> deliveries, long millis) {
    SettleRequest.Builder extensions = SettleRequest.newBuilder().setQueue(queue);
    for (Delivery each : deliveries) {
      extensions
          .addExtendsBuilder()
          .setLeaseId(each.getLeaseId())
          .setDurationMs(millis)
          .setExact(true);
    }
    long deadlineMillis = System.currentTimeMillis() + millis;
    List<SettleStatus> results = broker.settleMessages(extensions.build()).getResultsList();
    boolean isInTime = System.currentTimeMillis() < deadlineMillis;
    List<Delivery> confirmed = new ArrayList<>();
    SettleRequest.Builder releases = SettleRequest.newBuilder().setQueue(queue);
    for (int i = 0; i < deliveries.size(); i++) {
      if (isInTime && i < results.size() && results.get(i) == SettleStatus.SETTLE_STATUS_SETTLED) {
        confirmed.add(deliveries.get(i));
      } else {
        releases.addReleases(deliveries.get(i).getLeaseId());
      }
    }
    if (releases.getReleasesCount() > 0) {
      var _ = broker.settleMessages(releases.build());
    }
    return confirmed;
  }

  /** Whether the queue's visibility timeout is 0, which is stored as the minimum lease duration. */
  private boolean staysVisible(Delivery delivery, String queue) {
    return delivery.getVisibilityTimeoutMs() <= QueueAttribute.LEASE_MILLIS_MIN
        && queues.apply(queue).number(QueueAttribute.VISIBILITY_TIMEOUT) == 0;
  }

  /** Sends a response to the client. */
  @FunctionalInterface
  interface Response {
    void send(JsonObject result) throws IOException;
  }

  /** Deletes a message. It can be deleted any number of times, with any of its receipt handles. */
  JsonObject delete(SqsRequest request) {
    String queue = request.queue();
    settle(SettleRequest.newBuilder().setQueue(queue).addAcks(leaseId(queue, request)));
    return new JsonObject();
  }

  JsonObject deleteBatch(SqsRequest request) {
    BatchResult batch = new BatchResult();
    SettleRequest.Builder acks = SettleRequest.newBuilder().setQueue(request.queue());
    List<SqsRequest> acked = new ArrayList<>();
    for (SqsRequest entry : request.entries()) {
      try {
        acks.addAcks(leaseId(acks.getQueue(), entry));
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

  /**
   * Sets the end of a lease. With 0, the attempt has failed, and the message is retried. As in SQS,
   * the call succeeds without effect if the visibility timeout has already ended.
   */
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
    entry.required(VISIBILITY);
    SettleRequest.Builder request = SettleRequest.newBuilder().setQueue(queue);
    setVisibility(
        request, leaseId(queue, entry), entry.number(VISIBILITY, 0, VISIBILITY_SECONDS_MAX, 0));
    settle(request);
  }

  private static void setVisibility(SettleRequest.Builder request, ByteString lease, int seconds) {
    if (seconds > 0) {
      request.addExtends(
          Extend.newBuilder()
              .setLeaseId(lease)
              .setDurationMs(TimeUnit.SECONDS.toMillis(seconds))
              .setExact(true));
    } else {
      request.addNacks(
          Nack.newBuilder()
              .setLeaseId(lease)
              .setError("the worker has set the visibility timeout to 0"));
    }
  }

  /** Settles one message. It is not an error if its lease has ended. */
  private void settle(SettleRequest.Builder request) {
    SettleResponse response = broker.settleMessages(request.build());
    if (response.getFailuresCount() > 0) {
      throw error(response.getFailures(0).getFailure());
    }
  }

  private static SqsError error(Failure failure) {
    return SqsError.of(
        Status.fromCodeValue(failure.getCode())
            .withDescription(failure.getMessage())
            .asRuntimeException());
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
