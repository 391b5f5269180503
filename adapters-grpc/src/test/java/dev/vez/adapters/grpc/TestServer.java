package dev.vez.adapters.grpc;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.server.BrokerApi;
import dev.vez.adapters.grpc.server.GrpcServer;
import dev.vez.adapters.grpc.server.GrpcServerSettings;
import dev.vez.adapters.grpc.server.NodeServer;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.ProgramVersion;
import dev.vez.ports.peers.TestNodeTls;
import dev.vez.ports.telemetry.AuditLog;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ServerInterceptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A server with fake use cases on a free loopback port, and channels to it. */
public final class TestServer implements AutoCloseable {

  public static final ProgramVersion VERSION = new ProgramVersion("vez 1.0.0", 1, 2);

  public final FakeMessaging messaging = new FakeMessaging();
  final FakeQueueAdmin admin = new FakeQueueAdmin();
  public final FakeConfigAdmin config = new FakeConfigAdmin();
  public final FakeAccess access = new FakeAccess(messaging, admin, config);
  public final ManualTime time = new ManualTime();
  public final GrpcServer server;
  private final int port;
  private final NodeServer nodes;
  private final List<ManagedChannel> channels = new ArrayList<>();

  public TestServer() {
    this(settings(), List.of());
  }

  public TestServer(GrpcServerSettings settings) {
    this(settings, List.of());
  }

  TestServer(GrpcServerSettings settings, List<ServerInterceptor> interceptors) {
    this(settings, interceptors, CallRelay.NONE);
  }

  /** Creates a node of a cluster. */
  TestServer(CallRelay relay) {
    this(settings(), List.of(), relay);
  }

  private TestServer(
      GrpcServerSettings settings, List<ServerInterceptor> interceptors, CallRelay relay) {
    BrokerApi api =
        new BrokerApi(access, access, relay, /* isOpen= */ true, null, AuditLog.NONE, VERSION);
    server = new GrpcServer(settings, api, time, time, interceptors);
    server.start();
    port = server.port();
    nodes = openToNodes(0, (_, _) -> CompletableFuture.completedFuture(Bytes.EMPTY));
  }

  /** Opens another port for other nodes, whose requests the service answers. */
  public NodeServer openToNodes(int nodePort, PeerService service) {
    NodeServer opened =
        server.forNodes(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), nodePort),
            TestNodeTls.of(1),
            _ -> service);
    opened.start();
    return opened;
  }

  /** Returns the address for other nodes. */
  String nodeAddress() {
    return "127.0.0.1:" + nodes.port();
  }

  public static GrpcServerSettings settings() {
    return GrpcServerSettings.listeningOn(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
  }

  /** Opens a separate connection. */
  public ManagedChannel connect() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                InsecureChannelCredentials.create())
            .directExecutor()
            // Fixed: otherwise, it grows, and a client that does not read receives more.
            .flowControlWindow(1 << 20)
            .build();
    channels.add(channel);
    return channel;
  }

  @Override
  public void close() {
    channels.forEach(ManagedChannel::shutdownNow);
    server.close();
    nodes.close();
    for (ManagedChannel channel : channels) {
      Eventually.until("the channel is closed", channel::isTerminated);
    }
  }
}
