package dev.vez.systemtests.harness;

import dev.vez.client.Consumer;
import dev.vez.client.VezException;
import dev.vez.protos.fila.v1.ConsumeRequest;
import dev.vez.protos.fila.v1.ConsumeResponse;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A consumer over one {@code Consume} call. Requests only as many messages as fit into its window.
 */
final class StreamConsumer
    implements Consumer, ClientResponseObserver<ConsumeRequest, ConsumeResponse> {

  private final int window;
  private final MessageHandler handler;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  /** Set before any message is received, because gRPC calls {@code beforeStart} first. */
  private volatile @Nullable ClientCallStreamObserver<ConsumeRequest> call;

  StreamConsumer(int window, MessageHandler handler) {
    this.window = window;
    this.handler = handler;
  }

  @Override
  public CompletionStage<Void> ended() {
    return ended.minimalCompletionStage();
  }

  @Override
  public void close() {
    ended.complete(null);
    cancel("closed by the consumer");
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<ConsumeRequest> stream) {
    stream.disableAutoRequestWithInitial(window);
    call = stream;
  }

  @Override
  public void onNext(ConsumeResponse response) {
    // After the call has ended, gRPC may still deliver messages that it had received. The handler
    // does not get them.
    if (ended.isDone() || !response.hasMessage()) {
      return;
    }
    try {
      handler.handle(ReceivedMessage.of(response.getMessage())).whenComplete(this::handled);
    } catch (RuntimeException failure) {
      fail(failure);
    }
  }

  @Override
  public void onError(Throwable failure) {
    ended.completeExceptionally(VezException.of(failure));
  }

  @Override
  public void onCompleted() {
    ended.complete(null);
  }

  private void handled(@Nullable Object result, @Nullable Throwable failure) {
    if (failure != null) {
      fail(failure);
      return;
    }
    ClientCallStreamObserver<ConsumeRequest> stream = call;
    if (stream != null && !ended.isDone()) {
      stream.request(1);
    }
  }

  private void fail(Throwable failure) {
    ended.completeExceptionally(failure);
    cancel("the handler failed");
  }

  private void cancel(String why) {
    ClientCallStreamObserver<ConsumeRequest> stream = call;
    if (stream != null) {
      stream.cancel(why, null);
    }
  }
}
