package dev.vez.systemtests.clients;

import com.google.protobuf.Message;
import dev.vez.protos.vez.v1.SubscribeResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** The server's side of one call of a {@link FuzzedBroker}. It can send any bytes. Thread-safe. */
final class Exchange {

  private final ServerCall<?, byte[]> call;
  private boolean isOpen;
  private boolean isOver;
  private long deliveries;

  Exchange(ServerCall<?, byte[]> call) {
    this.call = call;
  }

  /** Sends valid response headers, unless headers were sent. */
  void open() {
    open("1000000");
  }

  /** Sends response headers with this limit for messages, or without one. */
  synchronized void open(@Nullable String bytesMax) {
    if (!isOpen && !isOver) {
      isOpen = true;
      Metadata headers = new Metadata();
      if (bytesMax != null) {
        headers.put(
            Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER), bytesMax);
      }
      call.sendHeaders(headers);
    }
  }

  synchronized void send(Message response) {
    if (response instanceof SubscribeResponse subscribed && !isOver) {
      deliveries += subscribed.getDeliveriesCount();
    }
    send(response.toByteArray());
  }

  synchronized void send(byte[] response) {
    open();
    if (!isOver) {
      call.sendMessage(response);
    }
  }

  synchronized void close(Status status, Metadata trailers) {
    if (!isOver) {
      isOver = true;
      call.close(status, trailers);
    }
  }

  /** Never sends anything again, but leaves the call open. */
  synchronized void mute() {
    isOver = true;
  }

  synchronized boolean isOver() {
    return isOver;
  }

  /** Returns how much credit the responses have used. */
  synchronized long deliveries() {
    return deliveries;
  }
}
