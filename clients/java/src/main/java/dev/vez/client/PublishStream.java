package dev.vez.client;

import dev.vez.client.UnsentMessages.Outgoing;
import dev.vez.client.UnsentMessages.Request;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * One gRPC call of a {@link Producer}, and the requests sent over it. Decides for each message
 * whether it has succeeded, has failed, or must be sent again.
 *
 * <p>Guarded by the producer's lock, except for {@link #start}, {@link #send}, {@link #halfClose}
 * and {@link #cancel}.
 */
final class PublishStream extends ClientCall.Listener<PublishResponse> {

  /** Response header with the maximum size of a message in bytes. */
  static final Metadata.Key<String> MESSAGE_BYTES_MAX =
      Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER);

  /** Response header of a broker with Raft groups, which sends it before it has found a leader. */
  static final Metadata.Key<String> GROUPS =
      Metadata.Key.of("vez-groups", Metadata.ASCII_STRING_MARSHALLER);

  /** Maximum number of unanswered batches of all queues. */
  private static final int BATCHES_IN_FLIGHT_MAX = 256;

  /**
   * Delay before a rejected message is sent again, for example while the cluster elects a leader.
   * Without a delay, producers would send it thousands of times per second to nodes that are busy
   * with the election.
   */
  private static final Duration RETRY_DELAY = Duration.ofMillis(10);

  /** The client follows the broker's advice on when to retry up to this delay. */
  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(10);

  private static final int DEFAULT_MESSAGE_BYTES = 4 << 20;

  /** A node that has looked for a leader for this time may be cut off from the others. */
  private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Codes with which a stream ends if a retry cannot succeed. */
  private static final Set<Status.Code> FINAL =
      Set.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED, Status.Code.UNIMPLEMENTED);

  private final MessageSender producer;
  private final QueueGroups.Group group;
  private final ManagedChannel channel;
  private final ClientCall<PublishRequest, PublishResponse> call;

  /** Batches in the order in which the server answers them. */
  private final ArrayDeque<Request> awaiting = new ArrayDeque<>();

  /** Numbers of the messages in these batches that have timed out, so their answers are ignored. */
  private final Set<Long> timedOut = new HashSet<>();

  private final long createdNanos = System.nanoTime();
  private long messageBytesMax;
  private boolean hasAnswered;

  /** Whether a queue has changed its group, so that the stream may belong to the wrong one. */
  private boolean isMisrouted;

  PublishStream(MessageSender producer, QueueGroups.Group group, ManagedChannel channel) {
    this.group = group;
    this.producer = producer;
    this.channel = channel;
    this.call = channel.newCall(VezServiceGrpc.getPublishMethod(), CallOptions.DEFAULT);
  }

  /** Returns the broker's size limit, or its default if the header is invalid. */
  static int bytesMax(Metadata headers) {
    String stated = headers.get(MESSAGE_BYTES_MAX);
    return stated != null && stated.matches("[1-9]\\d{3,8}")
        ? Integer.parseInt(stated)
        : DEFAULT_MESSAGE_BYTES;
  }

  /**
   * Opens the stream. If this fails at once, the producer is notified before the method returns.
   */
  void start() {
    call.start(this, new Metadata());
    call.request(Integer.MAX_VALUE);
  }

  QueueGroups.Group group() {
    return group;
  }

  /** Maximum size of a message in bytes; 0 while the stream accepts no batch. */
  long messageBytesMax() {
    return isMisrouted || awaiting.size() >= BATCHES_IN_FLIGHT_MAX ? 0 : messageBytesMax;
  }

  /** Adds a batch to those that the server must answer. It must be sent next. */
  void add(Request batch) {
    awaiting.add(batch);
  }

  void send(Request batch) {
    PublishRequest.Builder request = PublishRequest.newBuilder().setQueue(batch.queue());
    batch.messages().forEach(each -> request.addMessages(each.request()));
    if (batch.retry() != null) {
      request.setRetry(batch.retry());
    }
    try {
      call.sendMessage(request.build());
    } catch (IllegalStateException cancelled) {
      // The call is cancelled. onClose handles the batch.
    }
  }

  void halfClose() {
    call.halfClose();
  }

  void cancel(String why) {
    call.cancel(why, null);
  }

  /** Whether the server has answered a batch. */
  boolean hasAnswered() {
    return hasAnswered;
  }

  /** Whether the server has not answered the call, or a batch, that was sent before this time. */
  boolean isSilentSince(long nanos) {
    Request oldest = awaiting.peek();
    return messageBytesMax == 0
        ? createdNanos - nanos < 0
        : oldest != null && oldest.sentNanos() - nanos < 0;
  }

  /** Returns the messages that were sent and have timed out since the last call. */
  List<Outgoing> takeOverdue(long now) {
    List<Outgoing> overdue = new ArrayList<>();
    for (Request batch : awaiting) {
      for (Outgoing message : batch.messages()) {
        if (now - message.deadlineNanos() < 0) {
          break; // The following messages are younger.
        }
        if (timedOut.add(message.number())) {
          overdue.add(message);
        }
      }
    }
    return overdue;
  }

  /** The server sends its headers first, before it reads any request. */
  @Override
  public void onHeaders(Metadata headers) {
    producer.locked(
        () -> {
          messageBytesMax = bytesMax(headers);
          if (headers.containsKey(GROUPS)) {
            producer.useGroups();
          }
        });
  }

  @Override
  public void onMessage(PublishResponse response) {
    producer.locked(() -> read(response));
  }

  private boolean isComplete(PublishResponse response) {
    Request batch = awaiting.peek();
    if (batch == null || response.hasFailure()) {
      return batch != null;
    }
    return response.getResultsCount() == batch.messages().size()
        && response.getResultsList().stream()
            .allMatch(each -> each.hasFailure() || !each.getMessageId().isEmpty());
  }

  private static Published.Status status(PublishResult result) {
    return switch (result.getStatus()) {
      case PUBLISH_STATUS_CREATED -> Published.Status.CREATED;
      case PUBLISH_STATUS_DUPLICATE -> Published.Status.DUPLICATE;
      case PUBLISH_STATUS_SKIPPED -> Published.Status.SKIPPED;
      case PUBLISH_STATUS_REPLACED -> Published.Status.REPLACED;
      case PUBLISH_STATUS_UNSPECIFIED, UNRECOGNIZED ->
          throw Failures.invalidResponse("unknown result");
    };
  }

  private void read(PublishResponse response) {
    if (!isComplete(response)) {
      throw Failures.invalidResponse("wrong number of results");
    }
    // An unknown status must end the stream before any message is answered.
    response.getResultsList().stream()
        .filter(each -> !each.hasFailure())
        .forEach(PublishStream::status);
    Request batch = awaiting.remove();
    hasAnswered = true;
    List<Outgoing> again = new ArrayList<>();
    Duration delay = RETRY_DELAY;
    VezException last = null;
    for (int i = 0; i < batch.messages().size(); i++) {
      Outgoing message = batch.messages().get(i);
      if (timedOut.remove(message.number())) {
        continue;
      }
      PublishResult result =
          response.hasFailure()
              ? PublishResult.newBuilder().setFailure(response.getFailure()).build()
              : response.getResults(i);
      if (!result.hasFailure()) {
        producer.succeed(
            message,
            new Published(
                result.getMessageId(),
                status(result),
                message.queue(),
                message.message().getTenant(),
                result.getUniqueKey()));
        continue;
      }
      VezException failure = Failures.of(result.getFailure());
      boolean isUnknown = failure.reason().equals(Failures.OUTCOME_UNKNOWN);
      boolean waits = message.isMember() && failure.reason().equals(Failures.BACKLOG_FULL);
      if (waits || (isUnknown ? message.isRepeatable() : Failures.isRetryable(failure.reason()))) {
        if (waits) { // The broker would have recognised an earlier attempt.
          message = message.renewed(message.deadlineNanos(), message.first());
        }
        again.add(isUnknown ? message.unknown() : message);
        Duration wanted = failure.retryAfter().orElse(RETRY_DELAY);
        delay = wanted.compareTo(delay) > 0 ? wanted : delay;
        last = failure;
      } else {
        producer.fail(message, failure);
      }
    }
    delay = delay.compareTo(RETRY_DELAY_MAX) < 0 ? delay : RETRY_DELAY_MAX;
    producer.answered(batch, again, again.isEmpty() ? Duration.ZERO : delay, last);
    isMisrouted |= response.getFailure().getReason().equals(Failures.WRONG_GROUP);
    if (isMisrouted && awaiting.isEmpty()) {
      producer.whenUnlocked(() -> cancel("a queue has changed its group"));
    }
    if (last != null
        && last.reason().equals(Failures.NOT_LEADER)
        && System.nanoTime() - batch.sentNanos() >= LEADERLESS_NANOS) {
      // The node will end this stream. The next one goes to another node.
      producer.whenUnlocked(channel::enterIdle);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    producer.locked(() -> end(status, trailers));
  }

  private void end(Status status, Metadata trailers) {
    VezException failure = Failures.of(status, trailers);
    boolean isFinal = FINAL.contains(status.getCode());
    // Whether the server has certainly not accepted what it has not answered.
    boolean isCertain = isFinal || Failures.isRetryable(failure.reason());
    VezException told =
        isCertain
            ? failure
            : Failures.unknown(
                "the stream ended with " + failure.code() + ": " + failure.getMessage(), failure);
    for (Request batch : awaiting) {
      List<Outgoing> again = new ArrayList<>();
      for (Outgoing message : batch.messages()) {
        if (timedOut.remove(message.number())) {
          continue;
        }
        if (isFinal || channel.isShutdown() || !(isCertain || message.isRepeatable())) {
          producer.fail(message, told);
        } else {
          again.add(isCertain ? message : message.unknown());
        }
      }
      producer.answered(batch, again, Duration.ZERO, failure);
    }
    awaiting.clear();
    producer.ended(this, failure, isFinal);
  }
}
