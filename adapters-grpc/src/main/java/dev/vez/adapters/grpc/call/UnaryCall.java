package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.NotUnderstood;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.ClientMemory;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.Draining;
import dev.vez.ports.result.Rejection.OutcomeUnknown;
import dev.vez.ports.result.Result;
import dev.vez.ports.result.Result.Accepted;
import dev.vez.ports.result.Result.Rejected;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A unary call. The transport delivers the request, the engine delivers the result, and the server
 * checks deadlines and drains, each on its own thread. A {@link ServerCall} is not thread-safe, so
 * only the thread that changes the state to {@code ENDED} sends the response.
 */
final class UnaryCall<Q, A> extends ServerCall.Listener<ParsedRequest<Q>> implements OpenCall {

  private static final Logger LOG = LoggerFactory.getLogger(UnaryCall.class);

  private enum State {
    /** The request has not arrived yet. */
    WAITING,
    /** The use case has been started. */
    STARTED,
    /** The call was answered, rejected, or cancelled by the client. */
    ENDED
  }

  private final ServerCall<ParsedRequest<Q>, A> call;
  private final Function<Understood<Q>, CompletionStage<Result<Reply<A>>>> execution;
  private final boolean isLong;

  private final OpenCallRegistry calls;
  private final ClientMemory memory;

  /** Whether the server limits the time of the call. The transport enforces a client's deadline. */
  private final boolean isLimited;

  private final long startNanos;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);

  /**
   * @param execution executes or relays the request
   * @param isLong whether the call has no timeout, and continues if the server drains
   */
  UnaryCall(
      ServerCall<ParsedRequest<Q>, A> call,
      Function<Understood<Q>, CompletionStage<Result<Reply<A>>>> execution,
      boolean isLong,
      OpenCallRegistry calls) {

    this.call = call;
    this.memory = ClientMemory.of(call);
    this.execution = execution;
    this.isLong = isLong;
    this.calls = calls;
    this.isLimited = !isLong && Context.current().getDeadline() == null;
    this.startNanos = calls.nowNanos();
  }

  @Override
  public void onMessage(ParsedRequest<Q> message) {
    switch (message) {
      case Understood<Q> arrived -> {
        if (state.compareAndSet(State.WAITING, State.STARTED)) {
          start(arrived);
        }
      }
      case NotUnderstood<Q>(CallFailure failure) -> endFrom(State.WAITING, failure);
    }
  }

  @Override
  public void onHalfClose() {
    endFrom(State.WAITING, CallFailure.noRequest());
  }

  /** The client has cancelled the call. The result of the use case is discarded. */
  @Override
  public void onCancel() {
    if (state.getAndSet(State.ENDED) != State.ENDED) {
      calls.remove(this);
    }
  }

  @Override
  public void endIfOverdue(long nowNanos) {
    if (!isLimited
        || nowNanos - startNanos < TimeUnit.MILLISECONDS.toNanos(calls.timeoutMillis())) {
      return;
    }
    // The rejections differ: without a request, nothing can have been executed.
    endFrom(State.WAITING, CallFailure.requestTooLate(calls.timeoutMillis()));
    endFrom(State.STARTED, new OutcomeUnknown("timed out after " + calls.timeoutMillis() + " ms"));
  }

  @Override
  public void drain() {
    endFrom(State.WAITING, new Draining());
    if (isLong) { // Otherwise, the server waits for the answer.
      endFrom(
          State.STARTED, new OutcomeUnknown("this node is shutting down; the operation continues"));
    }
  }

  @Override
  public void abandon() {
    drain();
    endFrom(State.STARTED, new OutcomeUnknown("this node shut down before the call completed"));
  }

  private void start(Understood<Q> arrived) {
    long size = arrived.size();
    if (!memory.take(size)) {
      endFrom(State.STARTED, memory.exceeded());
      return;
    }
    CompletionStage<Result<Reply<A>>> result;
    try {
      result = execution.apply(arrived);
    } catch (RuntimeException e) {
      memory.release(size);
      endUnexpectedly(e);
      return;
    }
    result.whenComplete(
        (value, failure) -> {
          // Even if the client has cancelled the call.
          memory.release(size);
          finish(value, failure);
        });
  }

  private void finish(@Nullable Result<Reply<A>> result, @Nullable Throwable failure) {
    switch (result) {
      case Accepted<Reply<A>>(Reply.Response<A>(A response)) -> answer(response);
      case Accepted<Reply<A>>(Reply.Failure<A>(CallFailure ofLeader)) ->
          endFrom(State.STARTED, ofLeader);
      case Rejected<Reply<A>>(Rejection reason) -> endFrom(State.STARTED, reason);
      case null -> endUnexpectedly(failure);
    }
  }

  private void answer(A response) {
    if (state.compareAndSet(State.STARTED, State.ENDED)) {
      try {
        call.sendHeaders(new Metadata());
        call.sendMessage(response);
        call.close(Status.OK, new Metadata());
      } finally {
        calls.remove(this);
      }
    }
  }

  private void endUnexpectedly(@Nullable Throwable failure) {
    LOG.error("{} failed unexpectedly", call.getMethodDescriptor().getFullMethodName(), failure);
    endFrom(State.STARTED, CallFailure.unexpected());
  }

  private void endFrom(State expected, Rejection reason) {
    endFrom(expected, RejectionStatus.of(reason));
  }

  private void endFrom(State expected, CallFailure failure) {
    if (state.compareAndSet(expected, State.ENDED)) {
      try {
        failure.close(call);
      } finally {
        calls.remove(this);
      }
    }
  }
}
