package dev.vez.adapters.http.broker;

import dev.vez.protos.vez.v1.ReceiveRequest;
import dev.vez.protos.vez.v1.ReceiveResponse;
import dev.vez.protos.vez.v1.SettleRequest;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Channel;
import io.grpc.Context;
import java.io.IOException;
import java.util.function.IntConsumer;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;

/**
 * A long-polling client. If it disconnects while waiting, no messages stay leased to it.
 *
 * <p>Jetty reads from a connection only between requests, so it would not notice the disconnect. A
 * client has nothing to send until it gets its response, so any input means that it has
 * disconnected.
 */
public final class LongPollClient {

  /** Sends messages to the client. */
  @FunctionalInterface
  public interface Response {
    void send(ReceiveResponse messages) throws IOException;
  }

  private final AbstractEndPoint connection;
  private final IntConsumer memory;
  private final Context.CancellableContext waiting = Context.current().withCancellation();
  private boolean isWaiting = true;
  private boolean isConnected = true;

  /**
   * @param request its body must have been read
   * @param reader also limits the memory for the response
   */
  public LongPollClient(Request request, RequestReader reader) {
    this(
        (AbstractEndPoint) request.getConnectionMetaData().getConnection().getEndPoint(),
        bytes -> reader.charge(request, bytes));
  }

  /**
   * @param memory is charged with the size of the response, and throws if there is no room
   */
  LongPollClient(AbstractEndPoint connection, IntConsumer memory) {
    this.connection = connection;
    this.memory = memory;
  }

  /**
   * Waits for messages and sends them. Messages that cannot be sent return to the queue, and the
   * attempt does not count.
   *
   * @throws io.grpc.StatusRuntimeException if the call fails; with CANCELLED if the client has
   *     disconnected
   * @throws IOException if the client has disconnected
   */
  public void receive(Channel broker, ReceiveRequest request, Response response)
      throws IOException {
    ReceiveResponse messages;
    Context outer = waiting.attach();
    connection.tryFillInterested(Callback.from(this::checkInput));
    try {
      messages = VezServiceGrpc.newBlockingStub(broker).receive(request);
    } finally {
      stopWaiting();
      waiting.detach(outer);
      waiting.cancel(null);
    }
    try {
      if (!isConnected) {
        throw new EofException("The client has disconnected");
      }
      memory.accept(messages.getSerializedSize());
      response.send(messages);
    } catch (IOException | RuntimeException failure) {
      release(broker, request.getQueue(), messages);
      throw failure;
    }
  }

  /** Jetty also calls this without input, for example late for the request's own data. */
  private synchronized void checkInput() {
    if (!isWaiting) {
      return;
    }
    try {
      isConnected = connection.fill(BufferUtil.allocate(1)) == 0;
    } catch (IOException disconnected) {
      isConnected = false;
    }
    if (isConnected) {
      connection.tryFillInterested(Callback.from(this::checkInput));
    } else {
      waiting.cancel(null);
    }
  }

  private synchronized void stopWaiting() {
    checkInput(); // The thread that reports input may be late.
    isWaiting = false;
    connection.getFillInterest().fillable(); // Removes the callback.
  }

  private static void release(Channel broker, String queue, ReceiveResponse messages) {
    SettleRequest.Builder unsent = SettleRequest.newBuilder().setQueue(queue);
    messages.getDeliveriesList().forEach(each -> unsent.addReleases(each.getLeaseId()));
    if (unsent.getReleasesCount() > 0) {
      // If this fails, the leases expire.
      var _ = VezServiceGrpc.newFutureStub(broker).settleMessages(unsent.build());
    }
  }
}
