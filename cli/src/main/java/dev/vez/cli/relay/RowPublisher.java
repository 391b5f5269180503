package dev.vez.cli.relay;

import dev.vez.cli.relay.OutboxSql.RowError;
import dev.vez.protos.vez.v1.Failure;
import dev.vez.protos.vez.v1.NewMessage;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import io.grpc.Deadline;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Publishes rows with one request for each queue, and decides what becomes of each row. */
final class RowPublisher {

  /** For errors without the broker's advice, which usually need an operator or a deployment. */
  private static final long RETRY_MILLIS = 5_000;

  private record Outgoing(Row row, NewMessage message) {}

  private final List<Long> published = new ArrayList<>();
  private final List<RowError> errors = new ArrayList<>();
  private final Set<Flow> heldBack = new HashSet<>();

  /**
   * Publishes the rows. Rows for an unavailable Raft group get no outcome.
   *
   * @throws StatusRuntimeException if the broker is unavailable. The outcomes so far remain valid
   */
  void publish(List<Row> rows, GroupStreams streams, Deadline deadline)
      throws InterruptedException {
    Map<String, List<Outgoing>> byQueue = new LinkedHashMap<>();
    for (Row row : rows) {
      try {
        Outgoing outgoing = new Outgoing(row, row.toMessage(streams.bytesMax()));
        byQueue.computeIfAbsent(row.flow().queue(), _ -> new ArrayList<>()).add(outgoing);
      } catch (IllegalArgumentException invalid) {
        errors.add(new RowError(row.id(), "INVALID_ARGUMENT: " + invalid.getMessage(), null));
      }
    }
    streams.findGroups(List.copyOf(byQueue.keySet()), deadline);
    for (var batch : byQueue.entrySet()) {
      PublishRequest.Builder request = PublishRequest.newBuilder().setQueue(batch.getKey());
      batch.getValue().forEach(each -> request.addMessages(each.message()));
      streams.use(batch.getKey(), deadline, stream -> stream.send(request.build(), deadline));
    }
    for (var batch : byQueue.entrySet()) {
      streams.use(
          batch.getKey(), deadline, stream -> read(batch.getValue(), stream.receive(deadline)));
    }
  }

  private void read(List<Outgoing> batch, PublishResponse response) {
    for (int i = 0; i < batch.size(); i++) {
      Row row = batch.get(i).row();
      if (response.hasFailure()) {
        fail(row, response.getFailure(), /* isOfRequest= */ true);
      } else if (response.getResults(i).hasMessageId()) {
        published.add(row.id());
      } else {
        fail(row, response.getResults(i).getFailure(), /* isOfRequest= */ false);
      }
    }
  }

  private void fail(Row row, Failure failure, boolean isOfRequest) {
    Status status = Status.fromCodeValue(failure.getCode());
    boolean isPermanent =
        switch (status.getCode()) {
          case UNAVAILABLE, UNAUTHENTICATED ->
              throw status.withDescription(failure.getMessage()).asRuntimeException();
          case INVALID_ARGUMENT, ALREADY_EXISTS -> true;
          // Either the script has failed for this message, or all scripts are disabled.
          case FAILED_PRECONDITION -> !isOfRequest;
          default -> false;
        };
    String text = failure.getReason() + ": " + failure.getMessage();
    if (isPermanent) {
      errors.add(new RowError(row.id(), text, null));
    } else if (heldBack.add(row.flow())) {
      long advice = failure.getRetryAfterMs();
      errors.add(new RowError(row.id(), text, advice > 0 ? advice : RETRY_MILLIS));
    }
  }

  /** The IDs of the rows that the broker has accepted. */
  List<Long> published() {
    return published;
  }

  List<RowError> errors() {
    return errors;
  }
}
