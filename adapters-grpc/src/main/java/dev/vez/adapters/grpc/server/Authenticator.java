package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.call.DelayedListener;
import dev.vez.adapters.grpc.codec.RejectionStatus;
import dev.vez.adapters.grpc.codec.RelayedCaller;
import dev.vez.adapters.grpc.connection.CallOrigin;
import dev.vez.adapters.grpc.connection.ClientCertificates;
import dev.vez.adapters.grpc.connection.Connections;
import dev.vez.adapters.grpc.connection.NodeConnections;
import dev.vez.ports.api.Authentication;
import dev.vez.ports.api.Caller;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.LogThrottle;
import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates every call before its request is read, and rejects callers without permission. A
 * call that needs a response from the cluster waits without blocking a thread.
 */
final class Authenticator implements ServerInterceptor {

  private static final Logger LOG = LoggerFactory.getLogger(Authenticator.class);

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("user-agent", Metadata.ASCII_STRING_MARSHALLER);

  /** Sent by gRPC-Web and the HTTP server, because gRPC sets {@code user-agent} itself. */
  private static final Metadata.Key<String> WEB_USER_AGENT =
      Metadata.Key.of("x-user-agent", Metadata.ASCII_STRING_MARSHALLER);

  private static final String SCHEME = "Bearer ";

  private final Authentication authentication;
  private final boolean isOpen;
  private final boolean isForNodes;
  private final Auditor auditor;
  private final Clock clock;
  private final LogThrottle rejected = new LogThrottle();

  /**
   * @param isOpen whether callers on other machines may use the broker without an API key
   * @param isForNodes whether the calls are relayed by other nodes, which identify the caller
   */
  Authenticator(
      Authentication authentication,
      boolean isOpen,
      boolean isForNodes,
      Auditor auditor,
      Clock clock) {
    this.isForNodes = isForNodes;
    this.isOpen = isOpen;
    this.auditor = auditor;
    this.authentication = authentication;
    this.clock = clock;
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
    MethodPermissions.Requirement requirement = MethodPermissions.of(call.getMethodDescriptor());
    if (requirement == MethodPermissions.Requirement.NOTHING) {
      return next.startCall(call, headers);
    }
    if (requirement == null) {
      return reject(
          call,
          new Rejection.PermissionDenied("this broker defines no permission for this method"));
    }
    @Nullable Status wrongConnection = ClientCertificates.rejectionOf(call);
    RelayedCaller relayed = isForNodes ? RelayedCaller.find(headers) : null;
    long node = NodeConnections.nodeId(call.getAttributes());
    if (isForNodes && (relayed == null || node == 0)) {
      wrongConnection = Status.UNAUTHENTICATED.withDescription("only nodes can call this port");
    }
    if (wrongConnection != null) {
      call.close(wrongConnection, new Metadata());
      return new ServerCall.Listener<>() {};
    }
    RelayedCaller identity = relayed == null ? identityOf(call, headers) : relayed;
    long connection =
        relayed == null
            ? identity.connection()
            : CallOrigin.connectionAt(node, relayed.connection());
    String credential = identity.credential();
    Caller known = authentication.find(credential);
    if (known != null && requirement.check(known.permissions()) == null) {
      return start(call, headers, next, requirement, new CallOrigin(connection, known, identity));
    }
    // This node may not know the key or its permissions yet.
    return DelayedListener.after(
        authentication.ask(credential),
        result ->
            switch (result) {
              case Result.Accepted<Caller>(var caller) ->
                  start(
                      call,
                      headers,
                      next,
                      requirement,
                      new CallOrigin(connection, caller, identity));
              case Result.Rejected<Caller>(var reason) -> {
                audit(call, credential, reason);
                yield reject(call, reason);
              }
            });
  }

  /** Records the use of a key that is not valid. Calls without a key are only logged. */
  private void audit(ServerCall<?, ?> call, String credential, Rejection reason) {
    if (!credential.isEmpty() && reason instanceof Rejection.Unauthenticated) {
      String expired = authentication.keyId(credential);
      auditor.rejected(
          call,
          expired,
          Status.Code.UNAUTHENTICATED,
          expired.isEmpty() ? "unknown or revoked API key" : "expired API key");
    }
  }

  private RelayedCaller identityOf(ServerCall<?, ?> call, Metadata headers) {
    // Text such as /10.0.0.7:51234 or localhost/127.0.0.1:51234.
    String address = String.valueOf(call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
    @Nullable String browser = headers.get(WEB_USER_AGENT);
    @Nullable String software = browser == null ? headers.get(USER_AGENT) : browser;
    return new RelayedCaller(
        Connections.numberOf(call.getAttributes()),
        authentication.credential(token(headers)),
        address.substring(address.lastIndexOf('/') + 1),
        software == null ? "" : software);
  }

  private static @Nullable String token(Metadata headers) {
    @Nullable String value = headers.get(AUTHORIZATION);
    return value != null && value.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? value.substring(SCHEME.length()).strip()
        : null;
  }

  private <Q, A> ServerCall.Listener<Q> start(
      ServerCall<Q, A> call,
      Metadata headers,
      ServerCallHandler<Q, A> next,
      MethodPermissions.Requirement requirement,
      CallOrigin origin) {
    Caller caller = origin.caller();
    Rejection refusal =
        isOpen || !caller.keyId().isEmpty() || origin.isRelayed() || isOnThisMachine(call)
            ? requirement.check(caller.permissions())
            : new Rejection.Unauthenticated(
                "this broker requires an API key for calls from other machines: set "
                    + "auth.bootstrap_apikey on the broker, or start it with --insecure");
    if (refusal == null) {
      return next.startCall(new IdentifiedCall<>(call, origin), headers);
    }
    if (refusal instanceof Rejection.PermissionDenied) {
      auditor.rejected(call, caller.keyId(), Status.Code.PERMISSION_DENIED, "");
    }
    return reject(call, refusal);
  }

  /** Connections within a machine have the same address at both ends, or a loopback address. */
  private static boolean isOnThisMachine(ServerCall<?, ?> call) {
    @Nullable SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    @Nullable SocketAddress local = call.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
    return remote instanceof InetSocketAddress client
        && local instanceof InetSocketAddress server
        && (client.getAddress().isLoopbackAddress()
            || client.getAddress().equals(server.getAddress()));
  }

  private <Q, A> ServerCall.Listener<Q> reject(ServerCall<Q, A> call, Rejection reason) {
    if (reason instanceof Rejection.Unauthenticated) {
      rejected.log(
          clock.monotonicNanos(),
          leftOut ->
              LOG.warn(
                  "Rejected a call from {} without a valid API key ({} more since the last message)",
                  call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR),
                  leftOut));
    }
    RejectionStatus.of(reason).close(call);
    return new ServerCall.Listener<>() {};
  }

  /** A call whose attributes contain its caller. */
  private static final class IdentifiedCall<Q, A>
      extends ForwardingServerCall.SimpleForwardingServerCall<Q, A> {

    private final Attributes attributes;

    IdentifiedCall(ServerCall<Q, A> call, CallOrigin origin) {
      super(call);
      this.attributes = CallOrigin.identify(call.getAttributes(), origin);
    }

    @Override
    public Attributes getAttributes() {
      return attributes;
    }
  }
}
