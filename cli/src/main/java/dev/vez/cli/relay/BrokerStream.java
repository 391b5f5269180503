package dev.vez.cli.relay;

import dev.vez.protos.vez.v1.PublishRequest;
import dev.vez.protos.vez.v1.PublishResponse;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A blocking {@code Publish} call. Unlike the client's producer, it never retries or splits a
 * request, which could reorder rows. Methods throw {@link StatusRuntimeException} if the call
 * fails. Not thread-safe.
 */
final class BrokerStream implements AutoCloseable {

  private static final Metadata.Key<String> BYTES_MAX =
      Metadata.Key.of("vez-max-message-bytes", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> GROUPS =
      Metadata.Key.of("vez-groups", Metadata.ASCII_STRING_MARSHALLER);

  private final Channel channel;
  private final ClientCall<PublishRequest, PublishResponse> call;

  /** The headers, then the responses, then the status. */
  private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

  private int bytesMax;
  private boolean hasGroups;

  BrokerStream(Channel channel) {
    this.channel = channel;
    call = channel.newCall(VezServiceGrpc.getPublishMethod(), CallOptions.DEFAULT);
    call.start(new Events(), new Metadata());
    call.request(Integer.MAX_VALUE);
  }

  /** Waits until the broker has accepted the call. */
  void awaitOpen(Deadline deadline) throws InterruptedException {
    Metadata headers = (Metadata) next(deadline);
    hasGroups = headers.containsKey(GROUPS);
    String limit = headers.get(BYTES_MAX);
    if (limit == null) {
      throw Status.UNIMPLEMENTED.withDescription("this is not a Vez broker").asRuntimeException();
    }
    bytesMax = Integer.parseInt(limit);
  }

  /** The size up to which the broker accepts a message, or a request. */
  int bytesMax() {
    return bytesMax;
  }

  /** Whether the call accepts only the queues of one Raft group. */
  boolean hasGroups() {
    return hasGroups;
  }

  /** Whether the call has ended while it was idle. */
  boolean hasEnded() {
    return events.peek() instanceof Status;
  }

  /** Throws if the call has ended while it was idle. */
  void checkOpen() {
    if (events.peek() instanceof Status end) {
      throw end.asRuntimeException();
    }
  }

  /** Sends nothing after the deadline: another relay may have published the rows long ago. */
  void send(PublishRequest request, Deadline deadline) {
    if (deadline.isExpired()) {
      throw Status.DEADLINE_EXCEEDED.asRuntimeException();
    }
    call.sendMessage(request);
  }

  /** Returns the response to the oldest unanswered request. */
  PublishResponse receive(Deadline deadline) throws InterruptedException {
    return (PublishResponse) next(deadline);
  }

  private Object next(Deadline deadline) throws InterruptedException {
    return switch (events.poll(
        deadline.timeRemaining(TimeUnit.NANOSECONDS), TimeUnit.NANOSECONDS)) {
      case null -> throw Status.DEADLINE_EXCEEDED.asRuntimeException();
      case Status end -> throw end.asRuntimeException();
      case Object event -> event;
    };
  }

  /** Also disconnects, because this node may be cut off from the leader. */
  @Override
  public void close() {
    call.cancel("the relay has closed the stream", null);
    if (channel instanceof ManagedChannel managed) {
      managed.enterIdle();
    }
  }

  private final class Events extends ClientCall.Listener<PublishResponse> {
    @Override
    public void onHeaders(Metadata headers) {
      events.add(headers);
    }

    @Override
    public void onMessage(PublishResponse response) {
      events.add(response);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      events.add(status);
    }
  }
}
