package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.ClientMemory;
import dev.vez.adapters.grpc.connection.WireBudgets;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.api.CallRouter;
import dev.vez.ports.api.CallRouter.Leader;
import dev.vez.ports.result.Rejection;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A stream that this node relays to the leader. It reads from one side only while the other side is
 * writable, so this node buffers at most one request and one response.
 *
 * <p>The transport calls it on one thread for the client, and on another one for the leader.
 *
 * @param <Q> type of the requests
 */
final class RelayedStream<Q> extends ServerCall.Listener<ParsedRequest<Q>> implements OpenCall {

  /** Accepts encoded responses, see {@link dev.vez.adapters.grpc.codec.Encoded#orElse}. */
  private final ServerCall<ParsedRequest<Q>, Object> client;

  private final ClientCall<Bytes, Bytes> leader;

  private final RequestSentTracer sent;
  private final OpenCallRegistry calls;
  private final ClientMemory memory;
  private final int pausesBefore;
  private final boolean isPublishing;

  /** Whether the next request of the client can be read as soon as the leader accepts it. */
  private final AtomicBoolean isRequestDue = new AtomicBoolean();

  /** Size of the request that the connection to the leader has not accepted yet. */
  private final AtomicLong unsentBytes = new AtomicLong();

  /** Whether the next response of the leader can be read as soon as the client accepts it. */
  private final AtomicBoolean isResponseDue = new AtomicBoolean();

  /** Requests of a producer that the leader has not answered. */
  private final AtomicInteger unanswered = new AtomicInteger();

  /** Whether the leader's stream is half-closed. This object guards it, and sends to the leader. */
  private boolean isHalfClosed;

  private volatile boolean isDraining;
  private volatile boolean isOver;
  private volatile Runnable atEnd = () -> {};

  @SuppressWarnings("unchecked") // The marshaller of the method accepts encoded responses.
  RelayedStream(
      ServerCall<ParsedRequest<Q>, ?> client,
      ClientCall<Bytes, Bytes> leader,
      RequestSentTracer sent,
      OpenCallRegistry calls) {
    this.client = (ServerCall<ParsedRequest<Q>, Object>) client;
    this.leader = leader;
    this.sent = sent;
    this.calls = calls;
    this.memory = ClientMemory.of(client);
    this.pausesBefore = calls.pauses();
    this.isPublishing = WireBudgets.isPublishing(client.getMethodDescriptor());
  }

  /** Opens the stream at the leader. Must be called once, before any other method. */
  void start(Metadata headers, CallRouter router, Leader node) {
    atEnd = router.whenReplaced(node, () -> cancel("another node has become the leader"));
    leader.start(new FromLeader(), headers);
    leader.request(1);
    calls.add(this);
    if (isOver) {
      calls.remove(this);
    }
  }

  // Called by the transport for the client

  @Override
  public void onMessage(ParsedRequest<Q> message) {
    switch (message) {
      case ParsedRequest.Understood<Q>(_, Bytes encoded, _, _) -> {
        if (!memory.takeUnsent(encoded.size())) {
          end(RejectionStatus.of(memory.transportExceeded(!isAnswerMissing())));
          return;
        }
        unsentBytes.addAndGet(encoded.size());
        synchronized (this) {
          // Otherwise, the client resends its unanswered requests.
          if (!isHalfClosed) {
            unanswered.incrementAndGet();
            leader.sendMessage(encoded);
            isRequestDue.set(true);
          }
        }
        readRequest();
        if (isOver) {
          releaseUnsent();
        }
      }
      case ParsedRequest.NotUnderstood<Q>(CallFailure failure) -> end(failure);
    }
  }

  private void readRequest() {
    if (leader.isReady() && isRequestDue.getAndSet(false)) {
      releaseUnsent();
      client.request(1);
    }
  }

  private void releaseUnsent() {
    memory.changeUnsent(-unsentBytes.getAndSet(0));
  }

  @Override
  public synchronized void onHalfClose() {
    if (!isHalfClosed) {
      halfClose();
    }
  }

  private synchronized void halfClose() {
    isHalfClosed = true;
    leader.halfClose();
  }

  private void cancel(String reason) {
    synchronized (this) {
      isHalfClosed = true;
    }
    leader.cancel(reason, null);
  }

  @Override
  public void onReady() {
    readResponse();
  }

  private void readResponse() {
    if (client.isReady() && isResponseDue.getAndSet(false)) {
      leader.request(1);
    }
  }

  @Override
  public void onCancel() {
    cancel("the client has disconnected");
    ended();
  }

  // Called by the server

  /** The leader ends the stream if the caller is no longer authorized. */
  @Override
  public void callerChanged() {}

  /** A producer first gets the responses to all requests that it has sent. */
  @Override
  public void drain() {
    if (!isPublishing) {
      end(RejectionStatus.of(new Rejection.Draining()));
      return;
    }
    synchronized (this) {
      if (!isHalfClosed) {
        isDraining = true;
        halfClose();
      }
    }
  }

  @Override
  public void abandon() {
    end(
        RejectionStatus.of(
            isAnswerMissing()
                ? new Rejection.OutcomeUnknown(
                    "this node shut down before it responded to all publish requests")
                : new Rejection.Draining()));
  }

  private boolean isAnswerMissing() {
    return isPublishing && unanswered.get() > 0;
  }

  private void end(CallFailure failure) {
    failure.close(client);
    cancel("this node has ended the stream");
    ended();
  }

  private void ended() {
    isOver = true;
    releaseUnsent();
    atEnd.run();
    calls.remove(this);
  }

  /** Receives what the leader sends. */
  private final class FromLeader extends ClientCall.Listener<Bytes> {

    @Override
    public void onHeaders(Metadata headers) {
      client.sendHeaders(headers);
    }

    @Override
    public void onMessage(Bytes response) {
      if (!isPublishing && calls.pauses() != pausesBefore) {
        cancel("this node was paused, so deliveries may be late");
        return;
      }
      unanswered.decrementAndGet();
      client.sendMessage(response);
      isResponseDue.set(true);
      readResponse();
    }

    @Override
    public void onReady() {
      readRequest();
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      result(status, trailers).close(client);
      ended();
    }

    private CallFailure result(Status status, Metadata trailers) {
      if (status.isOk()) {
        return isDraining ? RejectionStatus.of(new Rejection.Draining()) : CallFailure.none();
      }
      return switch (CallRelay.rejection(status, trailers, sent)) {
        case null -> new CallFailure(status, trailers);
        case Rejection.OutcomeUnknown _ when !isAnswerMissing() ->
            RejectionStatus.of(new Rejection.LeaderUnknown());
        case Rejection rejection -> RejectionStatus.of(rejection);
      };
    }
  }
}
