package dev.vez.adapters.grpc.connection;

import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.ports.limit.FairQuota;
import dev.vez.ports.result.Rejection.ResourceExhausted;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.LogThrottle;
import dev.vez.protos.fila.v1.FilaServiceGrpc;
import dev.vez.protos.vez.v1.VezServiceGrpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the node-wide limits to every call of every service. Relayed calls count against the
 * original client.
 */
public final class WireBudgets implements ServerInterceptor {

  private static final Logger LOG = LoggerFactory.getLogger(WireBudgets.class);

  /** Open calls per connection on average. */
  private static final int CALLS_PER_CONNECTION = 4;

  /** Untrusted connections get this fraction of the transport's memory, on top of the limit. */
  private static final int UNAUTHENTICATED_PARTS = 8;

  /** Approximate memory for an open health check. */
  private static final int HEALTH_CHECK_BYTES = 4 << 10;

  private static final Set<String> PUBLISHING =
      Set.of(
          FilaServiceGrpc.getEnqueueMethod().getFullMethodName(),
          VezServiceGrpc.getPublishMethod().getFullMethodName(),
          VezServiceGrpc.getPublishMessagesMethod().getFullMethodName());

  private static final Set<String> CONSUMING =
      Set.of(
          FilaServiceGrpc.getConsumeMethod().getFullMethodName(),
          VezServiceGrpc.getSubscribeMethod().getFullMethodName(),
          VezServiceGrpc.getReceiveMethod().getFullMethodName());

  private final FairQuota<String> connections;
  private final FairQuota<String> calls;
  private final FairQuota<String> transport;
  private final FairQuota<String> publishing;

  /** Settlements have their own quota, so that they never wait behind publishes. */
  private final FairQuota<String> settling;

  /**
   * For health checks, which need no API key, and for data that arrives before a connection's first
   * accepted call.
   */
  private final FairQuota<String> unauthenticated;

  private final int streamWindowBytes;
  private final Map<String, LogThrottle> rejected = new ConcurrentHashMap<>();
  private final Clock clock;

  public WireBudgets(WireLimits limits, Clock clock) {
    int clients = limits.connectionsMax();
    this.connections =
        new FairQuota<>("limits.connections_max", "connections with calls", clients, clients);
    this.calls =
        new FairQuota<>(
            "limits.connections_max", "open calls", (long) CALLS_PER_CONNECTION * clients, clients);
    this.transport =
        new FairQuota<>(
            "transport_bytes",
            "bytes for incomplete requests and unsent responses",
            limits.transportBytesMax(),
            clients);
    this.unauthenticated =
        new FairQuota<>(
            "transport_bytes",
            "bytes for health checks",
            limits.transportBytesMax() / UNAUTHENTICATED_PARTS,
            clients);
    this.publishing = ofRequests(limits.requestBytesMax(), clients);
    this.settling = ofRequests(limits.requestBytesMax() / 2, clients);
    this.streamWindowBytes = limits.streamWindowBytes();
    this.clock = clock;
  }

  private static FairQuota<String> ofRequests(long bytesMax, int clients) {
    return new FairQuota<>("memory.request_bytes", "bytes for requests", bytesMax, clients);
  }

  /** Returns the limit of connections with calls. */
  FairQuota<String> connections() {
    return connections;
  }

  /** Returns the quota for the requests on a connection. */
  FairQuota<String> memoryFor(Connection connection) {
    return connection.isTrusted() ? transport : unauthenticated;
  }

  /** Returns the flow-control window of a stream, in bytes. */
  public int streamWindowBytes() {
    return streamWindowBytes;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    @Nullable CallOrigin origin = CallOrigin.find(call);
    @Nullable Connection connection = Connections.find(call.getAttributes());
    if (origin == null) {
      String stranger = connection == null ? "" : connection.address();
      return unauthenticated.take(stranger, HEALTH_CHECK_BYTES)
          ? start(
              call,
              headers,
              next,
              new ClientMemory(this, stranger, unauthenticated, unauthenticated),
              () -> unauthenticated.release(stranger, HEALTH_CHECK_BYTES))
          : reject(call, unauthenticated);
    }
    String client = origin.client();
    if (!calls.take(client, 1)) {
      return reject(call, calls);
    }
    if (connection != null && !connection.callStarted(origin)) {
      calls.release(client, 1);
      return reject(call, connections);
    }
    return start(
        call,
        headers,
        next,
        new ClientMemory(
            this,
            client,
            isPublishing(call.getMethodDescriptor()) ? publishing : settling,
            transport),
        () -> {
          calls.release(client, 1);
          if (connection != null) {
            connection.callEnded();
          }
        });
  }

  private <Q, A> ServerCall.Listener<Q> start(
      ServerCall<Q, A> call,
      Metadata headers,
      ServerCallHandler<Q, A> next,
      ClientMemory memory,
      Runnable atEnd) {
    MeteredCall<Q, A> metered = new MeteredCall<>(call, memory, atEnd);
    onMemoryExceeded(call, metered::rejectRequest);
    return metered.listener(next.startCall(metered, headers));
  }

  /** Sets how {@link FrameGuard} rejects a call. */
  private static void onMemoryExceeded(ServerCall<?, ?> call, Runnable reject) {
    @Nullable Connection connection = Connections.find(call.getAttributes());
    if (connection != null) {
      connection.onMemoryExceeded(reject);
    }
  }

  private <Q, A> ServerCall.Listener<Q> reject(ServerCall<Q, A> call, FairQuota<String> limit) {
    onMemoryExceeded(call, () -> {});
    RejectionStatus.of(exceeded(limit)).close(call);
    return new ServerCall.Listener<>() {};
  }

  /** Returns the rejection for a client that has used up its share, and logs it. */
  ResourceExhausted exceeded(FairQuota<String> limit) {
    ResourceExhausted reason = limit.exceeded();
    rejected
        .computeIfAbsent(reason.problem(), _ -> new LogThrottle())
        .log(
            clock.monotonicNanos(),
            leftOut ->
                LOG.warn(
                    "Rejected a call: {} ({}) ({} more since the last message)",
                    reason.problem(),
                    reason.limit(),
                    leftOut));
    return reason;
  }

  static boolean isConsuming(MethodDescriptor<?, ?> method) {
    return CONSUMING.contains(method.getFullMethodName());
  }

  /** Whether a method publishes messages. */
  public static boolean isPublishing(MethodDescriptor<?, ?> method) {
    return PUBLISHING.contains(method.getFullMethodName());
  }
}
