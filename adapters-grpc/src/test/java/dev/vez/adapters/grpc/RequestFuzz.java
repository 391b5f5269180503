package dev.vez.adapters.grpc;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.adapters.grpc.server.FilaAdminMethods;
import dev.vez.adapters.grpc.server.FilaServiceMethods;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The fuzz target of {@code mvn -Pfuzz}. It calls every method of {@code fila.v1} with bytes that
 * may or may not be a valid request. For every input, the call must be answered or rejected with a
 * reason, exactly once. Nothing may be thrown, and no call may end with an unknown cause.
 */
public final class RequestFuzz {

  private static final Set<Status.Code> NEVER =
      EnumSet.of(Status.Code.UNKNOWN, Status.Code.INTERNAL, Status.Code.DATA_LOSS);

  private static final FakeMessaging MESSAGING = new FakeMessaging();
  private static final FakeAccess ACCESS =
      new FakeAccess(MESSAGING, new FakeQueueAdmin(), new FakeConfigAdmin());
  private static final Attributes CONNECTION = new FakeCaller().attributes();
  private static final ManualTime TIME = new ManualTime();
  private static final OpenCallRegistry CALLS = new OpenCallRegistry(30_000, TIME, TIME);
  private static final List<ServerMethodDefinition<?, ?>> METHODS = methods();

  private RequestFuzz() {}

  /** Called by the fuzzer once. Instrumenting the classes would exceed an input's timeout. */
  public static void fuzzerInitialize() {
    for (int method = 0; method < METHODS.size(); method++) {
      fuzzerTestOneInput(new byte[] {(byte) method});
    }
  }

  /** Called by the fuzzer for each input. The first byte selects the method. */
  public static void fuzzerTestOneInput(byte[] data) {
    if (data.length == 0) {
      return;
    }
    ServerMethodDefinition<?, ?> method = METHODS.get(Byte.toUnsignedInt(data[0]) % METHODS.size());
    call(method, new ByteArrayInputStream(data, 1, data.length - 1));
    // The fake records all requests, and this test never ends.
    MESSAGING.enqueued.clear();
    MESSAGING.inputs.clear();
    MESSAGING.settled.clear();
    MESSAGING.subscriptions.clear();
  }

  private static <Q, A> void call(ServerMethodDefinition<Q, A> method, ByteArrayInputStream bytes) {
    Q request;
    try {
      request = method.getMethodDescriptor().parseRequest(bytes);
    } catch (StatusRuntimeException notUnderstood) {
      return; // The method is not implemented, so the transport answers.
    }
    AnsweredCall<Q, A> call = new AnsweredCall<>(method.getMethodDescriptor());
    ServerCall.Listener<Q> listener = method.getServerCallHandler().startCall(call, new Metadata());
    listener.onMessage(request);
    listener.onHalfClose();
    call.check();
    listener.onCancel();
  }

  private static List<ServerMethodDefinition<?, ?>> methods() {
    List<ServerMethodDefinition<?, ?>> all = new ArrayList<>();
    for (ServerServiceDefinition service :
        List.of(
            new FilaServiceMethods(ACCESS).bind(CallRelay.NONE, CALLS, TIME),
            new FilaAdminMethods(ACCESS, () -> 0).bind(CallRelay.NONE, CALLS))) {
      all.addAll(service.getMethods());
    }
    return List.copyOf(all);
  }

  /** Records how the call ends. */
  private static final class AnsweredCall<Q, A> extends ServerCall<Q, A> {

    private final MethodDescriptor<Q, A> method;
    private @Nullable Status end;

    AnsweredCall(MethodDescriptor<Q, A> method) {
      this.method = method;
    }

    void check() {
      Status status = end;
      if (status != null && NEVER.contains(status.getCode())) {
        throw new AssertionError(
            "Expected a reason from " + method.getFullMethodName() + ", but got " + status);
      }
      if (status == null && method.getType() == MethodDescriptor.MethodType.UNARY) {
        throw new AssertionError("Expected an answer from " + method.getFullMethodName());
      }
    }

    @Override
    public Attributes getAttributes() {
      return CONNECTION;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void sendMessage(A message) {
      // A response that cannot be serialized would break the connection.
      method.streamResponse(message);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (end != null) {
        throw new AssertionError("Expected one end of " + method.getFullMethodName());
      }
      end = status;
    }

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
      return method;
    }
  }
}
