package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.ParsedRequest.Understood;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.adapters.grpc.connection.WireBudgets;
import dev.vez.ports.result.Rejection;
import io.grpc.ForwardingServerCallListener;
import io.grpc.ServerCall;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * A stream that waits for its first request, which chooses its Raft group. From then on, it passes
 * all events to the listener that executes or relays the stream.
 *
 * @param <Q> type of the requests
 */
final class UnroutedStream<Q> extends ForwardingServerCallListener<ParsedRequest<Q>>
    implements OpenCall {

  private final ServerCall<?, ?> call;
  private final OpenCallRegistry calls;
  private final Function<Understood<Q>, ServerCall.Listener<ParsedRequest<Q>>> start;
  private final AtomicBoolean isWaiting = new AtomicBoolean(true);
  private volatile ServerCall.Listener<ParsedRequest<Q>> routed = new ServerCall.Listener<>() {};

  /**
   * @param start returns the listener for a stream with this first request
   */
  UnroutedStream(
      ServerCall<?, ?> call,
      OpenCallRegistry calls,
      Function<Understood<Q>, ServerCall.Listener<ParsedRequest<Q>>> start) {
    this.call = call;
    this.calls = calls;
    this.start = start;
  }

  @Override
  protected ServerCall.Listener<ParsedRequest<Q>> delegate() {
    return routed;
  }

  @Override
  public void onMessage(ParsedRequest<Q> message) {
    switch (message) {
      case Understood<Q> first -> stopWaiting(() -> routed = start.apply(first));
      case ParsedRequest.NotUnderstood<Q>(var failure) -> end(failure);
    }
    super.onMessage(message);
  }

  @Override
  public void onHalfClose() {
    end(
        WireBudgets.isPublishing(call.getMethodDescriptor())
            ? CallFailure.none()
            : CallFailure.noRequest());
    super.onHalfClose();
  }

  @Override
  public void onCancel() {
    stopWaiting(() -> {});
    super.onCancel();
  }

  @Override
  public void callerChanged() {
    Rejection refusal = CallOrigin.of(call).caller().refusal();
    if (refusal != null) {
      end(RejectionStatus.of(refusal));
    }
  }

  @Override
  public void drain() {
    end(RejectionStatus.of(new Rejection.Draining()));
  }

  @Override
  public void abandon() {
    drain();
  }

  private void end(CallFailure failure) {
    stopWaiting(() -> failure.close(call));
  }

  private void stopWaiting(Runnable then) {
    if (isWaiting.getAndSet(false)) {
      try {
        then.run();
      } finally {
        calls.remove(this);
      }
    }
  }
}
