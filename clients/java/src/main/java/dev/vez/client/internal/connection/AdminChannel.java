package dev.vez.client.internal.connection;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of a blocking stub through {@link RetryingCalls}, on the caller's thread. The stub
 * thus fails over, and throws the same exceptions.
 */
public final class AdminChannel extends Channel {

  private final RetryingCalls calls;

  public AdminChannel(RetryingCalls calls) {
    this.calls = calls;
  }

  @Override
  public String authority() {
    return "vez";
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new ClientCall<>() {
      private Listener<R> listener = new Listener<>() {};

      @Override
      public void start(Listener<R> responses, Metadata headers) {
        listener = responses;
      }

      @Override
      public void sendMessage(Q request) {
        RetryingCalls timed = calls.until(options.getDeadline());
        listener.onMessage(
            method.isSafe()
                ? timed.idempotent(method, request)
                : timed.atMostOnce(method, request));
        listener.onClose(Status.OK, new Metadata());
      }

      @Override
      public void request(int messages) {}

      @Override
      public void halfClose() {}

      @Override
      public void cancel(@Nullable String message, @Nullable Throwable cause) {}
    };
  }
}
