package dev.vez.adapters.http.broker;

import com.google.protobuf.Empty;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** The broker's gRPC services, called on behalf of HTTP clients. */
public final class Broker {

  private static final Metadata.Key<String> AUTHORIZATION =
      Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

  /** As in gRPC-Web, because gRPC sets the header {@code user-agent} itself. */
  private static final Metadata.Key<String> USER_AGENT =
      Metadata.Key.of("x-user-agent", Metadata.ASCII_STRING_MARSHALLER);

  private static final MethodDescriptor.Marshaller<Empty> EMPTY =
      ProtoUtils.marshaller(Empty.getDefaultInstance());

  private final Function<Attributes, Channel> channels;
  private final ConnectionLimiter connections;

  /**
   * @param channels returns the channel for a client with certain connection attributes
   */
  public Broker(Function<Attributes, Channel> channels, ConnectionLimiter connections) {
    this.channels = channels;
    this.connections = connections;
  }

  /**
   * Authenticates the client of a request. Call this before the body is read, so that
   * unauthenticated clients use no memory.
   *
   * @param apiKey the client's API key; empty if it has none
   * @param event how the audit log names the request if the key is invalid
   * @throws io.grpc.StatusRuntimeException with the status with which every call would be rejected
   */
  public void authenticate(Request request, String apiKey, String event, CallOptions options) {
    MethodDescriptor<Empty, Empty> method =
        MethodDescriptor.newBuilder(EMPTY, EMPTY)
            .setType(MethodDescriptor.MethodType.UNARY)
            .setFullMethodName("vez.Authenticate/" + event)
            .build();
    var _ =
        ClientCalls.blockingUnaryCall(
            channelOf(request, apiKey), method, options, Empty.getDefaultInstance());
    RequestReader.identify(request, apiKey);
  }

  /**
   * Returns a channel for the calls of a request whose body has been read.
   *
   * @param apiKey the client's API key; empty if it has none
   */
  public Channel channel(Request request, String apiKey) {
    // The broker decides how long a call may take.
    request.addIdleTimeoutListener(_ -> false);
    connections.protect(request);
    return channelOf(request, apiKey);
  }

  private Channel channelOf(Request request, String apiKey) {
    Metadata headers = new Metadata();
    if (!apiKey.isEmpty()) {
      headers.put(AUTHORIZATION, "Bearer " + apiKey);
    }
    @Nullable String software = request.getHeaders().get(HttpHeader.USER_AGENT);
    headers.put(USER_AGENT, software == null ? "" : software);
    return ClientInterceptors.intercept(
        channels.apply(connection(request.getConnectionMetaData())),
        MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  private static Attributes connection(ConnectionMetaData connection) {
    Attributes.Builder attributes =
        Attributes.newBuilder()
            .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, connection.getRemoteSocketAddress())
            .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, connection.getLocalSocketAddress());
    EndPoint.@Nullable SslSessionData tls =
        connection.getConnection().getEndPoint().getSslSessionData();
    if (tls != null) {
      attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, tls.sslSession());
    }
    return attributes.build();
  }
}
