package dev.vez.adapters.grpc.call;

import io.grpc.Context;
import io.grpc.ServerCall;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Listener for a call whose start is deferred. Buffers earlier events in order. There are only a
 * few, because the transport delivers no request before the call starts.
 */
public final class DelayedListener<Q> extends ServerCall.Listener<Q> {

  // Guarded by this object.
  private List<Consumer<ServerCall.Listener<Q>>> early = new ArrayList<>();
  private ServerCall.@Nullable Listener<Q> started;
  private volatile boolean isCancelled;

  private DelayedListener() {}

  /**
   * Returns the listener of a call that starts when a stage completes, unless the client has
   * cancelled it by then. The call starts in the current gRPC context.
   *
   * @param call starts the call with the value of the stage
   */
  public static <T, Q> DelayedListener<Q> after(
      CompletionStage<T> stage, Function<T, ServerCall.Listener<Q>> call) {
    DelayedListener<Q> delayed = new DelayedListener<>();
    Context context = Context.current();
    CompletionStage<Void> _ =
        stage.thenAccept(value -> context.run(() -> delayed.start(() -> call.apply(value))));
    return delayed;
  }

  private void start(Supplier<ServerCall.Listener<Q>> call) {
    if (isCancelled) {
      return;
    }
    ServerCall.Listener<Q> listener = call.get();
    // Outside the lock, because the listener may wait for other threads.
    for (var events = takeEarly(listener); !events.isEmpty(); events = takeEarly(listener)) {
      events.forEach(event -> event.accept(listener));
    }
  }

  /** Returns the buffered events. Once none are left, events go directly to the listener. */
  private synchronized List<Consumer<ServerCall.Listener<Q>>> takeEarly(
      ServerCall.Listener<Q> listener) {
    if (early.isEmpty()) {
      started = listener;
      return List.of();
    }
    List<Consumer<ServerCall.Listener<Q>>> events = early;
    early = new ArrayList<>();
    return events;
  }

  private void pass(Consumer<ServerCall.Listener<Q>> event) {
    ServerCall.Listener<Q> listener;
    synchronized (this) {
      listener = started;
      if (listener == null) {
        early.add(event);
        return;
      }
    }
    event.accept(listener);
  }

  @Override
  public void onMessage(Q message) {
    pass(listener -> listener.onMessage(message));
  }

  @Override
  public void onHalfClose() {
    pass(ServerCall.Listener::onHalfClose);
  }

  @Override
  public void onCancel() {
    isCancelled = true;
    pass(ServerCall.Listener::onCancel);
  }

  @Override
  public void onComplete() {
    pass(ServerCall.Listener::onComplete);
  }

  @Override
  public void onReady() {
    pass(ServerCall.Listener::onReady);
  }
}
