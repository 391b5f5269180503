package dev.vez.client.internal.worker;

import dev.vez.client.internal.connection.CallException;
import dev.vez.client.internal.connection.Failures;
import dev.vez.client.internal.connection.ResponseHeaders;
import dev.vez.protos.vez.v1.SubscribeOpen;
import dev.vez.protos.vez.v1.SubscribeRequest;
import dev.vez.protos.vez.v1.SubscribeResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;

/** One gRPC call of a subscriber. Guarded by its lock, which the listener's methods take. */
final class SubscribeStream extends ClientCall.Listener<SubscribeResponse> {

  /**
   * The events of a stream. {@link #open} and {@link #cancel} may report one before they return.
   */
  interface Listener {

    /** The broker has accepted the subscription, and has stated its limit for a request. */
    void opened(int bytesMax);

    /** Everything that was sent has been written to the connection. */
    void written();

    void received(SubscribeResponse response);

    void closed(CallException reason);
  }

  private final Listener listener;
  private final ClientCall<SubscribeRequest, SubscribeResponse> call;
  private volatile boolean isOpen;

  SubscribeStream(Listener listener, ManagedChannel channel) {
    this.listener = listener;
    this.call =
        channel.newCall(
            VezServiceGrpc.getSubscribeMethod(),
            // Ready means that everything has been written to the connection.
            CallOptions.DEFAULT.withOnReadyThreshold(1));
  }

  void open(SubscribeOpen open) {
    call.start(this, new Metadata());
    call.request(2);
    send(SubscribeRequest.newBuilder().setOpen(open).build());
  }

  /** Whether the broker has accepted the subscription. */
  boolean isOpen() {
    return isOpen;
  }

  /** Whether everything that was sent has been written to the connection. */
  boolean isWritten() {
    return call.isReady();
  }

  void send(SubscribeRequest request) {
    try {
      call.sendMessage(request);
    } catch (IllegalStateException cancelled) {
      // The call is cancelled. onClose handles the rest.
    }
  }

  void halfClose() {
    try {
      call.halfClose();
    } catch (IllegalStateException cancelled) {
      // The call has already ended.
    }
  }

  void cancel() {
    call.cancel("the node is not responding", null);
  }

  @Override
  public void onHeaders(Metadata headers) {
    isOpen = true;
    listener.opened(ResponseHeaders.messageBytesMax(headers));
  }

  @Override
  public void onReady() {
    listener.written();
  }

  @Override
  public void onMessage(SubscribeResponse response) {
    listener.received(response);
    call.request(1);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    listener.closed(Failures.of(status, trailers));
  }
}
