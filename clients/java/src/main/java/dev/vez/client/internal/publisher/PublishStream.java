package dev.vez.client.internal.publisher;

import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import dev.vez.client.internal.connection.ResponseHeaders;
import dev.vez.client.internal.publisher.UnsentMessages.Outgoing;
import dev.vez.client.internal.publisher.UnsentMessages.Request;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.PublishResult;
import dev.vez.protos.vez.v1.PublishStatus;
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
import org.jspecify.annotations.Nullable;

/**
 * One gRPC call of a producer, and the requests sent over it. Decides for each message whether it
 * has succeeded, has failed, or must be sent again.
 *
 * <p>Guarded by the producer's lock, except for {@link #start}, {@link #send}, {@link #halfClose}
 * and {@link #cancel}.
 */
final class PublishStream extends ClientCall.Listener<PublishResponse> {

  /** The producer of a stream. Except for {@link #locked}, its methods require its lock. */
  interface Listener {

    /** Runs a task with the lock, on a thread of gRPC. */
    void locked(Runnable task);

    /** Runs a task as soon as the lock is released. */
    void whenUnlocked(Runnable task);

    /** Notes that the broker has Raft groups. */
    void useGroups();

    /** Ends a message that is accepted. */
    void succeed(Outgoing message, PublishResult result);

    /**
     * Ends a message that has failed. If an earlier attempt may have been accepted, the reason is
     * OUTCOME_UNKNOWN.
     */
    void fail(Outgoing message, CallException failure);

    /**
     * Notes that a request is answered.
     *
     * @param again messages to send again after a delay. They were certainly not accepted, or the
     *     broker recognises them.
     * @param failure why they must be sent again, if any
     */
    void answered(
        Request request, List<Outgoing> again, Duration delay, @Nullable CallException failure);

    /**
     * Notes that a stream has ended.
     *
     * @param isFinal whether another stream would fail for the same reason
     */
    void ended(PublishStream closed, CallException failure, boolean isFinal);
  }

  /** Maximum number of unanswered requests of all queues. */
  private static final int REQUESTS_IN_FLIGHT_MAX = 256;

  /**
   * Delay before a rejected message is sent again, for example while the cluster elects a leader.
   * Without a delay, producers would send it thousands of times per second to nodes that are busy
   * with the election.
   */
  private static final Duration RETRY_DELAY = Duration.ofMillis(10);

  /** The client follows the broker's advice on when to retry up to this delay. */
  private static final Duration RETRY_DELAY_MAX = Duration.ofSeconds(10);

  /** A node that has looked for a leader for this time may be cut off from the others. */
  private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Codes with which a stream ends if a retry cannot succeed. */
  private static final Set<Status.Code> NON_RETRYABLE =
      Set.of(Status.Code.UNAUTHENTICATED, Status.Code.PERMISSION_DENIED, Status.Code.UNIMPLEMENTED);

  private final Listener producer;
  private final QueueGroups.Group group;
  private final ManagedChannel channel;
  private final ClientCall<PublishRequest, PublishResponse> call;

  /** Requests in the order in which the server answers them. */
  private final ArrayDeque<Request> awaiting = new ArrayDeque<>();

  /**
   * Numbers of the messages in these requests that have timed out, so their answers are ignored.
   */
  private final Set<Long> timedOut = new HashSet<>();

  private final long createdNanos = System.nanoTime();
  private long messageBytesMax;
  private boolean hasAnswered;

  /** Whether a queue has changed its group, so that the stream may belong to the wrong one. */
  private boolean isMisrouted;

  PublishStream(Listener producer, QueueGroups.Group group, ManagedChannel channel) {
    this.group = group;
    this.producer = producer;
    this.channel = channel;
    this.call = channel.newCall(VezServiceGrpc.getPublishMethod(), CallOptions.DEFAULT);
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

  /** Maximum size of a message in bytes; 0 while the stream accepts no request. */
  long messageBytesMax() {
    return isMisrouted || awaiting.size() >= REQUESTS_IN_FLIGHT_MAX ? 0 : messageBytesMax;
  }

  /** Adds a request to those that the server must answer. It must be sent next. */
  void add(Request request) {
    awaiting.add(request);
  }

  void send(Request request) {
    PublishRequest.Builder builder = PublishRequest.newBuilder().setQueue(request.queue());
    request.messages().forEach(each -> builder.addMessages(each.request()));
    if (request.retry() != null) {
      builder.setRetry(request.retry());
    }
    try {
      call.sendMessage(builder.build());
    } catch (IllegalStateException cancelled) {
      // The call is cancelled. onClose handles the request.
    }
  }

  void halfClose() {
    call.halfClose();
  }

  void cancel(String why) {
    call.cancel(why, null);
  }

  /** Whether the server has answered a request. */
  boolean hasAnswered() {
    return hasAnswered;
  }

  /** Whether the server has not answered the call, or a request, that was sent before this time. */
  boolean isSilentSince(long nanos) {
    Request oldest = awaiting.peek();
    return messageBytesMax == 0
        ? createdNanos - nanos < 0
        : oldest != null && oldest.sentNanos() - nanos < 0;
  }

  /** Returns the messages that were sent and have timed out since the last call. */
  List<Outgoing> takeTimedOut(long now) {
    List<Outgoing> overdue = new ArrayList<>();
    for (Request request : awaiting) {
      for (Outgoing message : request.messages()) {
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
          messageBytesMax = ResponseHeaders.messageBytesMax(headers);
          if (headers.containsKey(ResponseHeaders.GROUPS)) {
            producer.useGroups();
          }
        });
  }

  @Override
  public void onMessage(PublishResponse response) {
    producer.locked(() -> read(response));
  }

  private boolean isComplete(PublishResponse response) {
    Request request = awaiting.peek();
    if (request == null || response.hasFailure()) {
      return request != null;
    }
    return response.getResultsCount() == request.messages().size()
        && response.getResultsList().stream()
            .allMatch(each -> each.hasFailure() || !each.getMessageId().isEmpty());
  }

  private static boolean hasKnownStatus(PublishResult result) {
    return result.getStatus() != PublishStatus.PUBLISH_STATUS_UNSPECIFIED
        && result.getStatus() != PublishStatus.UNRECOGNIZED;
  }

  private void read(PublishResponse response) {
    if (!isComplete(response)) {
      throw Failures.invalidResponse("wrong number of results");
    }
    // An unknown status must end the stream before any message is answered.
    if (!response.getResultsList().stream()
        .allMatch(each -> each.hasFailure() || hasKnownStatus(each))) {
      throw Failures.invalidResponse("unknown result");
    }
    Request request = awaiting.remove();
    hasAnswered = true;
    List<Outgoing> again = new ArrayList<>();
    Duration delay = RETRY_DELAY;
    CallException last = null;
    for (int i = 0; i < request.messages().size(); i++) {
      Outgoing message = request.messages().get(i);
      if (timedOut.remove(message.number())) {
        continue;
      }
      PublishResult result =
          response.hasFailure()
              ? PublishResult.newBuilder().setFailure(response.getFailure()).build()
              : response.getResults(i);
      if (!result.hasFailure()) {
        producer.succeed(message, result);
        continue;
      }
      CallException failure = Failures.of(result.getFailure());
      boolean isUnknown = failure.reason().equals(Failures.OUTCOME_UNKNOWN);
      boolean waits = message.isMember() && failure.reason().equals(Failures.BACKLOG_FULL);
      if (waits || (isUnknown ? message.isRepeatable() : failure.isRetryable())) {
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
    producer.answered(request, again, again.isEmpty() ? Duration.ZERO : delay, last);
    isMisrouted |= response.getFailure().getReason().equals(Failures.WRONG_GROUP);
    if (isMisrouted && awaiting.isEmpty()) {
      producer.whenUnlocked(() -> cancel("a queue has changed its group"));
    }
    if (last != null
        && last.reason().equals(Failures.NOT_LEADER)
        && System.nanoTime() - request.sentNanos() >= LEADERLESS_NANOS) {
      // The node will end this stream. The next one goes to another node.
      producer.whenUnlocked(channel::enterIdle);
    }
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    producer.locked(() -> end(status, trailers));
  }

  private void end(Status status, Metadata trailers) {
    CallException failure = Failures.of(status, trailers);
    boolean isFinal = NON_RETRYABLE.contains(status.getCode());
    // Whether the server has certainly not accepted what it has not answered.
    boolean isCertain = isFinal || failure.isRetryable();
    CallException reported =
        isCertain
            ? failure
            : Failures.unknown(
                "the stream ended with " + failure.code() + ": " + failure.getMessage(), failure);
    for (Request request : awaiting) {
      List<Outgoing> again = new ArrayList<>();
      for (Outgoing message : request.messages()) {
        if (timedOut.remove(message.number())) {
          continue;
        }
        if (isFinal || channel.isShutdown() || !(isCertain || message.isRepeatable())) {
          producer.fail(message, reported);
        } else {
          again.add(isCertain ? message : message.unknown());
        }
      }
      producer.answered(request, again, Duration.ZERO, failure);
    }
    awaiting.clear();
    producer.ended(this, failure, isFinal);
  }
}
