package dev.vez.adapters.grpc.server;

import com.google.protobuf.Empty;
import dev.vez.adapters.grpc.connection.Connections;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.MetadataUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;

/**
 * Serves calls that another server in this process, such as the HTTP server, makes on behalf of its
 * clients. That server identifies each client's connection, so authentication, limits and the audit
 * log treat these calls like any others.
 */
final class InProcessServer implements AutoCloseable {

  /** The connection of the client. No other server reads this header. */
  private static final Metadata.Key<Attributes> CLIENT =
      Metadata.Key.of("vez-client" + Metadata.BINARY_HEADER_SUFFIX, new ReferenceMarshaller());

  private static final MethodDescriptor.Marshaller<Empty> EMPTY =
      ProtoUtils.marshaller(Empty.getDefaultInstance());

  private final Authenticator authenticator;
  private final Connections connections;
  private final @Nullable ServerTransportFilter certificates;
  private final Server server;
  private final ManagedChannel channel;

  /**
   * Keeps {@link #close} from running while a call starts. gRPC's in-process transport would
   * terminate without waiting for that call, which would then fail with a NullPointerException.
   */
  private final ReadWriteLock starting = new ReentrantReadWriteLock();

  /**
   * @param interceptors interceptors for every call, outermost first
   * @param authenticator the only interceptor for calls that only authenticate a client
   * @param connections numbers the connections of clients
   * @param certificates checks the certificates of clients; null if they need none
   */
  InProcessServer(
      List<ServerServiceDefinition> services,
      List<ServerInterceptor> interceptors,
      Authenticator authenticator,
      Connections connections,
      @Nullable ServerTransportFilter certificates) {
    this.authenticator = authenticator;
    this.connections = connections;
    this.certificates = certificates;
    String name = InProcessServerBuilder.generateName();
    InProcessServerBuilder builder = InProcessServerBuilder.forName(name).directExecutor();
    services.forEach(builder::addService);
    // gRPC runs the interceptor that was added last first.
    interceptors.reversed().forEach(builder::intercept);
    builder.intercept(new Client());
    builder.fallbackHandlerRegistry(new AuthenticationMethods());
    this.server = builder.build();
    // A timeout of 30 days or more disables the idle mode, in which the channel disconnects.
    this.channel =
        InProcessChannelBuilder.forName(name)
            .directExecutor()
            .idleTimeout(30, TimeUnit.DAYS)
            .build();
  }

  /** Whether a method only authenticates its caller. No other server has such methods. */
  static boolean isAuthentication(String fullMethodName) {
    return fullMethodName.startsWith("vez.Authenticate/");
  }

  void start() {
    try {
      server.start();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible); // It opens no port.
    }
    // Connects now, because a call that has to wait for the connection starts without the lock.
    var _ = channel.getState(true);
  }

  /**
   * Returns a channel for the calls of a client.
   *
   * @param connection {@link Grpc#TRANSPORT_ATTR_REMOTE_ADDR}, {@link
   *     Grpc#TRANSPORT_ATTR_LOCAL_ADDR}, and {@link Grpc#TRANSPORT_ATTR_SSL_SESSION} if the client
   *     uses TLS
   */
  Channel channelFor(Attributes connection) {
    Metadata headers = new Metadata();
    headers.put(CLIENT, connection);
    return ClientInterceptors.intercept(
        channel, new GuardedStart(), MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() {
    starting.writeLock().lock();
    try {
      channel.shutdownNow();
      server.shutdownNow();
    } finally {
      starting.writeLock().unlock();
    }
  }

  private final class GuardedStart implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          starting.readLock().lock();
          try {
            super.start(listener, headers);
          } finally {
            starting.readLock().unlock();
          }
        }
      };
    }
  }

  /** Replaces the in-process connection's attributes with the client connection's. */
  private final class Client implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
      Attributes numbered =
          connections.numbered(
              Objects.requireNonNull(headers.get(CLIENT), "The client connection is missing"));
      Attributes client = certificates == null ? numbered : certificates.transportReady(numbered);
      ServerCall<Q, A> ofClient =
          new SimpleForwardingServerCall<>(call) {
            @Override
            public Attributes getAttributes() {
              return client;
            }
          };
      return isAuthentication(call.getMethodDescriptor().getFullMethodName())
          ? authenticator.interceptCall(ofClient, headers, InProcessServer::accept)
          : next.startCall(ofClient, headers);
    }
  }

  private static <Q, A> ServerCall.Listener<Q> accept(ServerCall<Q, A> call, Metadata headers) {
    call.sendHeaders(new Metadata());
    call.sendMessage(call.getMethodDescriptor().parseResponse(InputStream.nullInputStream()));
    call.close(Status.OK, new Metadata());
    return new ServerCall.Listener<>() {};
  }

  /** Has a method for every event that the audit log should name. */
  private static final class AuthenticationMethods extends HandlerRegistry {

    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
        String name, @Nullable String authority) {
      return isAuthentication(name)
          ? ServerMethodDefinition.create(
              MethodDescriptor.newBuilder(EMPTY, EMPTY)
                  .setType(MethodDescriptor.MethodType.UNARY)
                  .setFullMethodName(name)
                  .build(),
              InProcessServer::accept)
          : null;
    }
  }

  /** Passes an object on as it is, because nothing is encoded within a process. */
  private static final class ReferenceMarshaller
      implements Metadata.BinaryStreamMarshaller<Attributes> {

    private static final class Reference extends InputStream {

      private final Attributes value;

      Reference(Attributes value) {
        this.value = value;
      }

      @Override
      public int read() {
        return -1;
      }
    }

    @Override
    public InputStream toStream(Attributes value) {
      return new Reference(value);
    }

    @Override
    public Attributes parseStream(InputStream stream) {
      return ((Reference) stream).value;
    }
  }
}
