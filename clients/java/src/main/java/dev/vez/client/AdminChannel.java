package dev.vez.client;

import com.google.protobuf.MessageOrBuilder;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls of a blocking stub through {@link Calls}, on the caller's thread. The stub thus
 * fails over, and throws {@link VezException}.
 */
final class AdminChannel extends Channel {

  private final Function<String, Cell> cellOfTenant;

  AdminChannel(Function<String, Cell> cellOfTenant) {
    this.cellOfTenant = cellOfTenant;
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
        Calls calls =
            cellOfTenant
                .apply(tenantOf((MessageOrBuilder) request))
                .calls()
                .until(options.getDeadline());
        listener.onMessage(
            method.isSafe() ? calls.repeatable(method, request) : calls.once(method, request));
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

  private static String tenantOf(MessageOrBuilder request) {
    var field = request.getDescriptorForType().findFieldByName("tenant");
    return field == null ? "" : (String) request.getField(field);
  }
}
