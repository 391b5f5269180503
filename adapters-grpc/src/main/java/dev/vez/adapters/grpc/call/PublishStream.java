package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.NotUnderstood;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.PublishCodec;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.domain.access.Grant;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.Caller;
import dev.vez.ports.api.Messaging;
import dev.vez.ports.api.PublishSequence;
import dev.vez.ports.api.PublishedMessage;
import dev.vez.ports.api.Route;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.Draining;
import dev.vez.ports.result.Rejection.OutcomeUnknown;
import dev.vez.ports.result.Result;
import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A publish stream. Passes each request to the engine as it arrives, and responds in the same
 * order.
 *
 * <p>Once the stream starts to end, the engine gets no further requests. So if the stream ends
 * because the server drains, every executed request has been answered.
 */
public final class PublishStream extends StreamCall<PublishRequest, PublishResponse> {

  /** Response header with the maximum size of a message, and of a request. */
  static final Metadata.Key<String> MAX_MESSAGE_BYTES =
      Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER);

  /** Response header that tells producers to use a stream for each Raft group. */
  private static final Metadata.Key<String> GROUPS =
      Metadata.Key.of("vez-groups", Metadata.ASCII_STRING_MARSHALLER);

  private final Messaging messaging;
  private final GroupId group;
  private final CallRouter router;
  private final int maxPublishBytes;
  private final long origin;
  private final PublishSequence stream = new PublishSequence();
  private final UnansweredRequests<Long, PublishedMessage> requests =
      new UnansweredRequests<>(this);

  /** Whether to read the next request as soon as the client reads its responses. */
  private final AtomicBoolean isReadDue = new AtomicBoolean();

  /**
   * @param maxPublishBytes maximum size of a message on the wire
   */
  public PublishStream(
      ServerCall<ParsedRequest<PublishRequest>, PublishResponse> call,
      CallScope scope,
      CallRouter router,
      int maxPublishBytes,
      OpenCallRegistry calls) {
    super(call, calls);
    this.messaging = scope.messaging();
    this.group = scope.group();
    this.router = router;
    this.maxPublishBytes = maxPublishBytes;
    this.origin = CallOrigin.of(call).connection();
  }

  /**
   * Producers wait for the headers, so a stream that waits for its first request must send them
   * now.
   */
  public static void sendHeadersEarly(
      ServerCall<?, ?> call, CallRouter router, int maxPublishBytes) {
    if (router.hasGroups()) {
      Metadata headers = limitHeader(maxPublishBytes);
      headers.put(GROUPS, "true");
      call.sendHeaders(headers);
    }
  }

  /**
   * Returns the group of a queue; empty if the caller may not produce for it, because the name of a
   * group can reveal that a queue exists.
   */
  public static Optional<GroupId> groupOf(String queue, Caller caller, CallRouter router) {
    return router.hasGroups() && caller.permissions().allows(Grant.Kind.PRODUCE, queue)
        ? Optional.ofNullable(router.groupOf(Route.ofQueue(queue)))
        : Optional.empty();
  }

  /**
   * Routes a stream by its first request. A forbidden queue counts as one of {@code default}, as in
   * {@code FindGroups}: producers send it on the stream that they use for that group.
   */
  public static Route route(PublishRequest first, Caller caller) {
    return caller.permissions().allows(Grant.Kind.PRODUCE, first.getQueue())
        ? Route.ofQueue(first.getQueue())
        : Route.DEFAULT;
  }

  @Override
  public void onMessage(ParsedRequest<PublishRequest> message) {
    switch (message) {
      case Understood<PublishRequest> arrived -> take(arrived);
      case NotUnderstood<PublishRequest>(var failure) -> endHere(failure);
    }
  }

  @Override
  public void onHalfClose() {
    end(new Ending.Finished(CallFailure.none()));
  }

  private void take(Understood<PublishRequest> arrived) {
    UnansweredRequests.Request<Long, PublishedMessage> unanswered;
    synchronized (this) {
      if (isEnding()) {
        return;
      }
      unanswered = requests.add(arrived.request().getSequence(), arrived);
    }
    requests.execute(unanswered, () -> publish(arrived));
  }

  private CompletionStage<Result<List<Result<PublishedMessage>>>> publish(
      Understood<PublishRequest> arrived) {
    String queue = arrived.request().getQueue();
    GroupId owner = groupOf(queue, caller, router).orElse(group);
    return owner.equals(group)
        ? messaging
            .publish(PublishCodec.input(arrived, origin, stream))
            .thenApply(this::endIfBroken)
        : Result.completed(new Rejection.WrongGroup(queue, owner));
  }

  @Override
  void readNext() {
    isReadDue.set(true);
    readIfReady();
  }

  private void readIfReady() {
    if (call.isReady() && isReadDue.getAndSet(false)) {
      call.request(1);
    }
  }

  /** Without a leader, the client must open a new stream, which reaches the next leader. */
  private Result<List<Result<PublishedMessage>>> endIfBroken(
      Result<List<Result<PublishedMessage>>> result) {
    // The replica of a named group can stop while the server continues, because the group has
    // moved.
    if (!group.isDefault()
        && result instanceof Result.Rejected<?>(var reason)
        && (reason instanceof Rejection.NotLeader || reason instanceof Draining)) {
      stream.breakOff();
    }
    if (stream.isBroken()) {
      end(
          new Ending.Finished(
              RejectionStatus.of(
                  result instanceof Result.Rejected<?>(Rejection.NotLeader notLeader)
                      ? notLeader
                      : new Rejection.LeaderUnknown())));
    }
    return result;
  }

  /** The stream ends once all accepted requests are answered. */
  @Override
  public void drain() {
    end(new Ending.Finished(RejectionStatus.of(new Draining())));
  }

  /**
   * Ends the stream as {@link #drain} does, without accepting further requests. Otherwise, the
   * client would not know which requests were executed.
   */
  @Override
  public void callerChanged() {
    Rejection refusal = refusal();
    if (refusal != null) {
      end(new Ending.Finished(RejectionStatus.of(refusal)));
    }
  }

  @Override
  public void abandon() {
    endHere(new OutcomeUnknown("this node shut down before it responded to all publish requests"));
  }

  @Override
  boolean isOpened() {
    return true;
  }

  /** Sent before any request is read, so that producers know the limit. */
  @Override
  Metadata headers() {
    return limitHeader(maxPublishBytes);
  }

  private static Metadata limitHeader(int maxPublishBytes) {
    Metadata headers = new Metadata();
    headers.put(MAX_MESSAGE_BYTES, Integer.toString(maxPublishBytes));
    return headers;
  }

  @Override
  void send() {
    boolean isMore = true;
    while (isMore && call.isReady()) {
      isMore =
          requests.answerNext(
              (sequence, result) -> call.sendMessage(PublishCodec.response(sequence, result)));
    }
    readIfReady();
  }

  @Override
  boolean isAnswered() {
    return requests.isEmpty();
  }

  @Override
  void onClosed(Ending why) {
    requests.close();
  }
}
