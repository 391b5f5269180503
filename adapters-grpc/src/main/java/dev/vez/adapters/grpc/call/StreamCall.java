package dev.vez.adapters.grpc.call;

import dev.vez.adapters.grpc.codec.CallFailure;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.ports.api.Caller;
import dev.vez.ports.result.Rejection;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A streaming call.
 *
 * <p>Events come from several threads: requests and readiness from the transport, results and
 * deliveries from the engine, and drains from the server. Each thread only records its event and
 * calls {@link #run}. The first caller processes all recorded events, and the others return at
 * once. So only one thread at a time sends, and no thread blocks.
 *
 * @param <Q> type of the requests
 * @param <A> type of the responses
 */
abstract class StreamCall<Q, A> extends ServerCall.Listener<ParsedRequest<Q>> implements OpenCall {

  private static final Logger LOG = LoggerFactory.getLogger(StreamCall.class);

  /** Why the stream ends. The first reason wins, unless it is {@link Finished}. */
  sealed interface Ending {

    /** No more requests. The stream ends with this status once all requests are answered. */
    record Finished(CallFailure status) implements Ending {}

    /** The client has disconnected. */
    record ClientGone() implements Ending {}

    /** The engine has ended the subscription. */
    record EndedByEngine(Rejection reason) implements Ending {}

    /** This node ends the stream immediately. */
    record EndedHere(CallFailure failure) implements Ending {}
  }

  final ServerCall<ParsedRequest<Q>, A> call;
  final OpenCallRegistry calls;
  final Caller caller;
  private final AtomicInteger signals = new AtomicInteger();

  /** Set while holding this object's lock, so that subclasses accept no later request. */
  private volatile @Nullable Ending ending;

  /** Whether the client has ended the stream itself, before it disconnected. */
  private volatile boolean finished;

  // Only used in run(), by one thread at a time.
  private boolean headersSent;
  private boolean closed;

  StreamCall(ServerCall<ParsedRequest<Q>, A> call, OpenCallRegistry calls) {
    this.call = call;
    this.calls = calls;
    this.caller = CallOrigin.of(call).caller();
  }

  /** Reads the next request. Called once the engine has accepted the previous one. */
  void readNext() {
    call.request(1);
  }

  /** Whether the stream can send its headers. */
  abstract boolean isOpened();

  /** The headers of the response. */
  Metadata headers() {
    return new Metadata();
  }

  /** Sends what the transport accepts. Called by one thread at a time. */
  abstract void send();

  /** Whether all requests are answered. */
  abstract boolean isAnswered();

  /** Called when the call is closed, possibly more than once, but by one thread at a time. */
  void onClosed(Ending why) {}

  /** Returns why the caller is no longer authorized, or null if it still is. */
  @Nullable Rejection refusal() {
    return caller.refusal();
  }

  @Override
  public void callerChanged() {
    Rejection refusal = refusal();
    if (refusal != null) {
      endHere(refusal);
    }
  }

  @Override
  public final void onReady() {
    run();
  }

  @Override
  public final void onCancel() {
    end(new Ending.ClientGone());
  }

  final boolean isFinished() {
    return finished;
  }

  final boolean isEnding() {
    return ending != null;
  }

  final void endUnexpectedly(@Nullable Throwable failure) {
    LOG.error("{} failed unexpectedly", call.getMethodDescriptor().getFullMethodName(), failure);
    endHere(CallFailure.unexpected());
  }

  final void endHere(Rejection reason) {
    endHere(RejectionStatus.of(reason));
  }

  final void endHere(CallFailure failure) {
    end(new Ending.EndedHere(failure));
  }

  final void end(Ending why) {
    synchronized (this) {
      finished |= why instanceof Ending.Finished;
      if (ending == null
          || (ending instanceof Ending.Finished && !(why instanceof Ending.Finished))) {
        ending = why;
      }
    }
    run();
  }

  /** Processes all recorded events, or leaves them to the thread that is already doing so. */
  final void run() {
    if (signals.getAndIncrement() != 0) {
      return;
    }
    int seen = 1;
    do {
      try {
        work();
      } catch (RuntimeException e) {
        endUnexpectedly(e);
      }
      seen = signals.addAndGet(-seen);
    } while (seen != 0);
  }

  private void work() {
    // Read before the requests, because none is accepted after it is set.
    Ending why = ending;
    if (!closed) {
      switch (why) {
        case null -> sendIfOpened();
        case Ending.Finished(var status) -> {
          sendIfOpened();
          if (isOpened() && isAnswered()) {
            close(status);
          }
        }
        case Ending.ClientGone() -> close(null);
        case Ending.EndedByEngine(var reason) -> close(RejectionStatus.of(reason));
        case Ending.EndedHere(var failure) -> close(failure);
      }
    }
    if (closed && why != null) {
      onClosed(why);
    }
  }

  private void sendIfOpened() {
    if (isOpened()) {
      if (!headersSent) {
        headersSent = true;
        call.sendHeaders(headers());
      }
      send();
    }
  }

  /**
   * Closes the call.
   *
   * @param how final status; null if the client has already gone
   */
  private void close(@Nullable CallFailure how) {
    closed = true;
    try {
      if (how != null) {
        how.close(call);
      }
    } finally {
      calls.remove(this);
    }
  }
}
