package dev.vez.adapters.grpc.connection;

import dev.vez.adapters.grpc.codec.Encoded;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Charges a client for a call's responses until it has received them. If the client's quota is
 * exhausted, a unary response is replaced by an error, and a stream pauses until memory is
 * available.
 *
 * <p>{@link FrameGuard} charges for the requests, and ends the call if they exceed the quota.
 */
final class MeteredCall<Q, A> extends SimpleForwardingServerCall<Q, A> {

  /** Smaller responses are not charged. The limit on open calls limits them too. */
  private static final int UNARY_RESPONSE_BYTES_MIN = 1 << 10;

  /**
   * As above, for messages on a stream. A stream accepts this much before it reports that it is not
   * ready.
   */
  private static final int STREAM_RESPONSE_BYTES_MIN = 32 << 10;

  /**
   * Reserved for the response of a list method before the service is called, because the response
   * needs heap on this node and, in a cluster, on the leader too. No list response is larger.
   */
  private static final int LIST_BYTES_MAX = 3 << 20;

  private final ClientMemory memory;
  private final Attributes attributes;
  private final Runnable atEnd;
  private final AtomicLong unsentBytes = new AtomicLong();
  private final Runnable resume = this::resume;
  private volatile ServerCall.@Nullable Listener<Q> listener;
  private volatile boolean isRejected;
  private volatile boolean isEnded;

  /** Only used by the connection's thread. */
  private boolean hasRequest;

  /** Guarded by this object. */
  private boolean isClosed;

  /** Guarded by this object. */
  private boolean hasHeaders;

  /**
   * Limits a call that is starting.
   *
   * @param atEnd called when the transport holds no more data of the call
   */
  MeteredCall(ServerCall<Q, A> call, ClientMemory memory, Runnable atEnd) {
    super(call);
    this.memory = memory;
    this.attributes = call.getAttributes().toBuilder().set(ClientMemory.KEY, memory).build();
    this.atEnd = atEnd;
  }

  /** Wraps the listener that the service returned for this call. */
  ServerCall.Listener<Q> listener(ServerCall.Listener<Q> ofService) {
    listener = ofService;
    return new MeteredListener(ofService);
  }

  @Override
  public Attributes getAttributes() {
    return attributes;
  }

  private boolean isUnary() {
    return getMethodDescriptor().getType().serverSendsOneMessage();
  }

  @Override
  public void sendMessage(A message) {
    long size = Encoded.sizeOf(message);
    long chargedBytes = 0;
    if (isUnary()) {
      // Replaces the reservation by the actual size of the response.
      releaseUnsent();
    }
    if (size >= (isUnary() ? UNARY_RESPONSE_BYTES_MIN : STREAM_RESPONSE_BYTES_MIN)) {
      if (!isUnary()) {
        memory.changeUnsent(size);
      } else if (!memory.takeUnsent(size)) {
        // The client can safely retry a read-only call.
        reject(getMethodDescriptor().isSafe());
        return;
      }
      chargedBytes = size;
    }
    try {
      synchronized (this) {
        if (!isClosed) {
          super.sendMessage(message);
        }
      }
    } catch (OutOfMemoryError noDirectMemory) {
      // Without this, the client would wait until its deadline.
      reject(/* isCertain= */ false);
    }
    // Only after the message was queued. Otherwise, a late onReady event would release it at once.
    unsentBytes.addAndGet(chargedBytes);
    if (isEnded || (!isUnary() && super.isReady())) {
      releaseUnsent();
    }
  }

  /** Reserves memory for a list response. Returns false if that ended the call. */
  private boolean reserveResponse() {
    if (!memory.takeUnsent(LIST_BYTES_MAX)) {
      reject(/* isCertain= */ true);
      return false;
    }
    unsentBytes.addAndGet(LIST_BYTES_MAX);
    return true;
  }

  private void releaseUnsent() {
    memory.changeUnsent(-unsentBytes.getAndSet(0));
  }

  private boolean isList() {
    return String.valueOf(getMethodDescriptor().getBareMethodName()).startsWith("List");
  }

  @Override
  public boolean isReady() {
    if (!super.isReady()) {
      return false;
    }
    if (WireBudgets.isConsuming(getMethodDescriptor())) {
      return true; // Only deliveries for which there is room get this far.
    }
    // gRPC's built-in services do not expect calls from other threads.
    if (String.valueOf(getMethodDescriptor().getServiceName()).startsWith("grpc.")
        || memory.hasRoom(resume)) {
      return true;
    }
    if (isEnded) {
      memory.forget(resume);
    }
    return false;
  }

  private void resume() {
    ServerCall.Listener<Q> resumed = listener;
    if (resumed != null && !isEnded) {
      resumed.onReady();
    }
  }

  /** Ends the call because its requests exceed the client's quota. */
  void rejectRequest() {
    reject(/* isCertain= */ !hasRequest);
  }

  /**
   * Ends the call because the client's share is used up. The service is notified as if the client
   * had cancelled it.
   *
   * @param isCertain whether the call definitely did not execute, or is safe to retry
   */
  private void reject(boolean isCertain) {
    isRejected = true;
    RejectionStatus.of(memory.transportExceeded(isCertain)).close(this);
  }

  /**
   * Ignores all but the first call: a stream may send its headers before it has found its leader.
   */
  @Override
  public synchronized void sendHeaders(Metadata headers) {
    if (!isClosed && !hasHeaders) {
      hasHeaders = true;
      super.sendHeaders(headers);
    }
  }

  @Override
  public synchronized void close(Status status, Metadata trailers) {
    if (!isClosed) {
      isClosed = true;
      super.close(status, trailers);
    }
  }

  private void ended() {
    isEnded = true;
    memory.forget(resume);
    releaseUnsent();
    atEnd.run();
  }

  private final class MeteredListener extends SimpleForwardingServerCallListener<Q> {

    MeteredListener(ServerCall.Listener<Q> ofService) {
      super(ofService);
    }

    @Override
    public void onMessage(Q message) {
      hasRequest = true;
      if (!isRejected && (!isList() || reserveResponse())) {
        super.onMessage(message);
      }
    }

    @Override
    public void onHalfClose() {
      if (!isRejected) {
        super.onHalfClose();
      }
    }

    @Override
    public void onReady() {
      if (MeteredCall.super.isReady()) { // Otherwise, a message was sent after this event.
        releaseUnsent();
      }
      super.onReady();
    }

    @Override
    public void onCancel() {
      ended();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      ended();
      if (isRejected) {
        super.onCancel();
      } else {
        super.onComplete();
      }
    }
  }
}
