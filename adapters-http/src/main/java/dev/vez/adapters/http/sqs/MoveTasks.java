package dev.vez.adapters.http.sqs;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.vez.protos.vez.v1.RedriveRequest;
import dev.vez.protos.vez.v1.RedriveResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * SQS message move tasks, implemented as redrives. A redrive continues on the leader even if this
 * node stops, but only this node can report its status. Thread-safe.
 */
final class MoveTasks {

  private static final String SOURCE = "SourceArn";
  private static final String DESTINATION = "DestinationArn";
  private static final String RATE = "MaxNumberOfMessagesPerSecond";

  private static final int QUEUES_MAX = 1_000;

  /** How long to wait for a rejection. An accepted redrive responds only when it has finished. */
  private static final long START_MILLIS = 500;

  /**
   * @param description the fields of the task that never change
   */
  private record Task(JsonObject description, Future<RedriveResponse> redrive) {}

  /** The last task of each dead-letter queue. */
  private final Map<String, Task> tasks =
      Collections.synchronizedMap(
          new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, Task> eldest) {
              return size() > QUEUES_MAX;
            }
          });

  JsonObject start(Channel broker, SqsRequest request) {
    String source = existing(broker, request, SOURCE, /* withCounts= */ false);
    RedriveRequest.Builder redrive =
        RedriveRequest.newBuilder()
            .setDeadLetterQueue(source)
            .setRatePerSecond(request.number(RATE, 1, 500, 0));
    JsonObject description = new JsonObject();
    description.addProperty(SOURCE, SqsQueue.arn(source));
    if (!request.text(DESTINATION).isEmpty()) {
      redrive.setDestination(existing(broker, request, DESTINATION, /* withCounts= */ false));
      description.addProperty(DESTINATION, SqsQueue.arn(redrive.getDestination()));
      if (SqsQueue.isFifo(source) != SqsQueue.isFifo(redrive.getDestination())) {
        throw SqsError.invalid(DESTINATION + " must be of the source queue's type.");
      }
    }
    if (redrive.getRatePerSecond() > 0) {
      description.addProperty(RATE, redrive.getRatePerSecond());
    }
    description.addProperty("StartedTimestamp", Instant.now().toEpochMilli());
    description.addProperty(
        "ApproximateNumberOfMessagesToMove",
        VezAdminGrpc.newBlockingStub(broker)
            .redrive(redrive.clone().setDryRun(true).build())
            .getRedriven());
    Future<RedriveResponse> running = VezAdminGrpc.newFutureStub(broker).redrive(redrive.build());
    awaitStart(running);
    JsonObject result = new JsonObject();
    result.addProperty("TaskHandle", UUID.randomUUID().toString());
    description.add("TaskHandle", result.get("TaskHandle"));
    tasks.put(source, new Task(description, running));
    return result;
  }

  private static void awaitStart(Future<RedriveResponse> redrive) {
    try {
      var _ = redrive.get(START_MILLIS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException rejected) {
      throw Status.fromThrowable(rejected).asRuntimeException();
    } catch (TimeoutException stillRunning) {
      // ListMessageMoveTasks reports how it ends.
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  JsonObject list(Channel broker, SqsRequest request) {
    JsonArray results = new JsonArray();
    // A task shows counts, which producers may not read.
    Task task = tasks.get(existing(broker, request, SOURCE, /* withCounts= */ true));
    if (task != null) {
      JsonObject status = task.description().deepCopy();
      Future.State state = task.redrive().state();
      status.addProperty(
          "Status",
          switch (state) {
            case RUNNING -> "RUNNING";
            case SUCCESS -> "COMPLETED";
            case FAILED, CANCELLED -> "FAILED";
          });
      status.addProperty(
          "ApproximateNumberOfMessagesMoved",
          state == Future.State.SUCCESS ? task.redrive().resultNow().getRedriven() : 0);
      if (state == Future.State.FAILED) {
        status.addProperty("FailureReason", task.redrive().exceptionNow().getMessage());
      }
      results.add(status);
    }
    JsonObject result = new JsonObject();
    result.add("Results", results);
    return result;
  }

  /** Returns the queue whose ARN is a parameter. Fails if the caller has no permission for it. */
  private static String existing(
      Channel broker, SqsRequest request, String parameter, boolean withCounts) {
    String name = SqsQueue.nameIn(parameter, request.required(parameter));
    try {
      return SqsQueue.read(broker, name, withCounts).description().getName();
    } catch (StatusRuntimeException failure) {
      throw failure.getStatus().getCode() == Status.Code.NOT_FOUND
          ? SqsError.noResource(parameter)
          : failure;
    }
  }
}
