package dev.vez.adapters.grpc.server;

import dev.vez.adapters.grpc.connection.NettyTransport;
import dev.vez.adapters.grpc.connection.NodeConnections;
import dev.vez.adapters.grpc.connection.WireBudgets;
import dev.vez.adapters.grpc.peers.GrpcPeerTransport;
import dev.vez.adapters.grpc.peers.PeerServiceMethods;
import dev.vez.adapters.grpc.peers.VersionHandshake;
import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport.Lane;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.TlsServerCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The cluster port, for peer requests and relayed client calls. Only callers with a node
 * certificate and a compatible version can connect. The port has its own threads, so that clients
 * cannot delay heartbeats.
 */
public final class NodeServer implements AutoCloseable {

  private static final int PING_SECONDS = 10;
  private static final int PING_TIMEOUT_SECONDS = 5;
  private static final long CLOSE_SECONDS_MAX = 5;

  private final InetSocketAddress address;
  private final NettyTransport transport = new NettyTransport();
  private final Server server;

  /**
   * @param relayed the services whose calls other nodes relay
   * @param interceptors interceptors for these calls, outermost first
   */
  NodeServer(
      InetSocketAddress address,
      NodeTls tls,
      VersionHandshake handshake,
      WireBudgets budgets,
      List<ServerServiceDefinition> relayed,
      List<ServerInterceptor> interceptors,
      Function<Lane, PeerService> services) {
    this.address = address;
    NodeConnections connections = new NodeConnections(tls);
    NettyServerBuilder builder =
        NettyServerBuilder.forAddress(
                address,
                TlsServerCredentials.newBuilder()
                    .keyManager(tls.keys())
                    .trustManager(tls.nodes())
                    .clientAuth(TlsServerCredentials.ClientAuth.REQUIRE)
                    .build())
            .directExecutor()
            .maxInboundMessageSize(GrpcPeerTransport.MESSAGE_BYTES_MAX)
            .flowControlWindow(budgets.streamWindowBytes())
            .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
            .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveTime(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
            .permitKeepAliveWithoutCalls(true)
            .addTransportFilter(connections)
            .intercept(handshake)
            .addService(PeerServiceMethods.bind(services, handshake));
    transport.applyTo(builder, connections.gate());
    relayed.forEach(
        each -> builder.addService(ServerInterceptors.interceptForward(each, interceptors)));
    this.server = builder.build();
  }

  /**
   * Opens the port.
   *
   * @throws UncheckedIOException if the server cannot listen on the address
   */
  public void start() {
    try {
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot listen on " + address, e);
    }
  }

  /** Returns the port. {@link #start} must have been called. */
  public int port() {
    return server.getPort();
  }

  /** Breaks all connections and closes the port. Idempotent. */
  @Override
  public void close() {
    server.shutdownNow();
    try {
      server.awaitTermination(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    transport.close();
  }
}
