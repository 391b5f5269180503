package dev.vez.adapters.grpc.server;

import com.google.protobuf.Message;
import dev.vez.adapters.grpc.codec.ParsedRequest;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.adapters.grpc.connection.Connections;
import dev.vez.ports.api.Caller;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.AuditEntry;
import dev.vez.ports.telemetry.AuditLog;
import dev.vez.protos.vez.v1.SetConfigRequest;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records administrative calls in the audit log. Calls that definitely changed nothing are recorded
 * at most once a minute per caller, method and result, so that a client cannot fill the disk.
 */
final class Auditor implements ServerInterceptor {

  /** A group of similar calls, of which only the first is recorded. */
  private record Kind(String keyId, @Nullable Object host, String method, Status.Code code) {}

  /** Calls that end with these codes certainly changed nothing. */
  private static final Set<Status.Code> WITHOUT_EFFECT =
      Set.of(
          Status.Code.UNAUTHENTICATED,
          Status.Code.PERMISSION_DENIED,
          Status.Code.INVALID_ARGUMENT,
          Status.Code.NOT_FOUND,
          Status.Code.ALREADY_EXISTS,
          Status.Code.FAILED_PRECONDITION,
          Status.Code.RESOURCE_EXHAUSTED,
          Status.Code.UNIMPLEMENTED);

  private static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Maximum number of kinds recorded per minute. */
  private static final int KINDS_MAX = 1_000;

  private final AuditLog log;
  private final BiFunction<Caller, String, CompletionStage<Result<String>>> config;
  private final Clock clock;

  // Guarded by the set.
  private final Set<Kind> recorded = new HashSet<>();
  private long periodStartNanos;

  /**
   * @param config supplies each setting's value before a call changes it
   */
  Auditor(
      AuditLog log,
      BiFunction<Caller, String, CompletionStage<Result<String>>> config,
      Clock clock) {
    this.log = log;
    this.config = config;
    this.clock = clock;
    this.periodStartNanos = clock.monotonicNanos();
  }

  /**
   * Records a call whose request was not read.
   *
   * @param keyId ID of the caller's API key; empty if it is unknown
   * @param detail why it was rejected; may be empty
   */
  void rejected(ServerCall<?, ?> call, String keyId, Status.Code code, String detail) {
    record(
        call,
        keyId,
        detail.isEmpty() ? AuditedRequest.NONE : new AuditedRequest("", List.of(detail)),
        code);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    MethodPermissions.Requirement requirement = MethodPermissions.of(call.getMethodDescriptor());
    if (requirement == null || !requirement.isAdministrative()) {
      return next.startCall(call, headers);
    }
    AuditedCall<Q, A> audited = new AuditedCall<>(call);
    return audited.listener(next.startCall(audited, headers));
  }

  private void record(
      ServerCall<?, ?> call, String keyId, AuditedRequest request, Status.Code code) {
    String method = String.valueOf(call.getMethodDescriptor().getBareMethodName());
    boolean isRead =
        call.getMethodDescriptor().isSafe()
            && !request.detail().contains(AuditedRequest.WITH_PAYLOADS);
    Attributes attributes = call.getAttributes();
    @Nullable SocketAddress from = attributes.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    if ((isRead || WITHOUT_EFFECT.contains(code))
        && !isFirst(
            new Kind(keyId, from == null ? null : Connections.origin(from), method, code))) {
      return;
    }
    log.record(
        new AuditEntry(
            method,
            keyId,
            String.valueOf(from),
            attributes.get(Grpc.TRANSPORT_ATTR_SSL_SESSION) != null,
            request.target(),
            request.detail(),
            code.name()));
  }

  private boolean isFirst(Kind kind) {
    synchronized (recorded) {
      long now = clock.monotonicNanos();
      if (now - periodStartNanos >= PERIOD_NANOS) {
        periodStartNanos = now;
        recorded.clear();
      }
      return recorded.size() < KINDS_MAX && recorded.add(kind);
    }
  }

  /**
   * A change of the runtime configuration, for the audit log.
   *
   * @param before the value before the change, which the caller may not be permitted to see
   * @param value the new value; empty if the setting is removed
   */
  private record SettingChange(String key, CompletionStage<Result<String>> before, String value) {

    /** Values of the broker's own settings. Other values are for scripts, and may be secret. */
    private static final Pattern OF_BROKER = Pattern.compile("[0-9., ]+|true|false");

    /** Returns the key, the old value if it is known by now, and the new value. */
    String text() {
      CompletableFuture<Result<String>> old = before.toCompletableFuture();
      return key
          + ": "
          + (old.state() == Future.State.SUCCESS
                  && old.resultNow() instanceof Result.Accepted<String>(var known)
              ? shown(known) + " -> "
              : "")
          + shown(value);
    }

    private static String shown(String value) {
      if (value.isEmpty()) {
        return "unset";
      }
      return OF_BROKER.matcher(value).matches() ? value : value.length() + " characters";
    }
  }

  /** A unary call that is recorded once. */
  private final class AuditedCall<Q, A>
      extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {

    private final AtomicBoolean isRecorded = new AtomicBoolean();
    private volatile AuditedRequest request = AuditedRequest.NONE;
    private volatile @Nullable SettingChange setting;

    AuditedCall(ServerCall<Q, A> call) {
      super(call);
    }

    ServerCall.Listener<Q> listener(ServerCall.Listener<Q> ofService) {
      return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(ofService) {
        @Override
        public void onMessage(Q message) {
          if (message instanceof ParsedRequest.Understood<?>(Message understood, _, _, _)) {
            request = AuditedRequest.of(understood);
            if (understood instanceof SetConfigRequest change) {
              setting = changeOf(change.getKey(), change.getValue());
            } else if (understood instanceof dev.vez.protos.fila.v1.SetConfigRequest change) {
              setting = changeOf(change.getKey(), change.getValue());
            }
          }
          super.onMessage(message);
        }

        // The call has no response then, but may have changed something.
        @Override
        public void onCancel() {
          recordOnce(Status.Code.CANCELLED);
          super.onCancel();
        }
      };
    }

    private SettingChange changeOf(String key, String value) {

      return new SettingChange(key, config.apply(CallOrigin.of(this).caller(), key), value);
    }

    @Override
    public void sendMessage(A response) {
      request = request.with(response);
      recordOnce(Status.Code.OK);
      super.sendMessage(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      recordOnce(status.getCode());
      super.close(status, trailers);
    }

    private void recordOnce(Status.Code code) {
      if (isRecorded.compareAndSet(false, true)) {
        SettingChange change = setting;
        record(
            this,
            CallOrigin.of(this).caller().keyId(),
            change == null ? request : request.withDetail(change.text()),
            code);
      }
    }
  }
}
