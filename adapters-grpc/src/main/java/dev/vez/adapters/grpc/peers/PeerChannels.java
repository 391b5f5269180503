package dev.vez.adapters.grpc.peers;

import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.peers.PeerWatch;
import dev.vez.ports.peers.ProgramVersion;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** The connections to one other node. */
final class PeerChannels {

  /** Clients of a partitioned node wait this long before they try another node. */
  private static final long PING_SECONDS = 10;

  private static final long PING_TIMEOUT_SECONDS = 5;

  /**
   * Minimum time between two forced connection attempts. They replace gRPC's exponential backoff,
   * so that a restarted node is reached soon.
   */
  private static final long RECONNECT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Flow-control window of a relayed stream: what the leader can send while the client stalls. */
  private static final int CLIENT_WINDOW_BYTES = 64 << 10;

  /**
   * Flow-control window between nodes. Nodes read at once, so this only limits how fast a snapshot
   * arrives: one window in each round-trip time.
   */
  private static final int NODE_WINDOW_BYTES = 4 << 20;

  /** Node certificates contain no addresses. */
  private static final String AUTHORITY = "node.vez";

  private final String address;
  private final NodeTls tls;
  private final VersionHandshake handshake;

  /** For everything that must not wait for large messages. */
  private final Connection urgent;

  private final Connection entries;
  private final Connection ofClients;
  private final Map<Lane, PeerStream> streams = new EnumMap<>(Lane.class);

  /**
   * Connects with the first request or call.
   *
   * @param address {@code host:port}
   * @throws IllegalArgumentException if the address is invalid
   */
  PeerChannels(String address, NodeTls tls, ProgramVersion version) {
    this.handshake = new VersionHandshake(version);
    this.address = address;
    this.tls = tls;
    this.urgent = new Connection(NODE_WINDOW_BYTES);
    this.entries = new Connection(NODE_WINDOW_BYTES);
    this.ofClients = new Connection(CLIENT_WINDOW_BYTES);
    for (Lane lane : Lane.values()) {
      Connection connection = lane == Lane.ENTRIES ? entries : urgent;
      streams.put(lane, new PeerStream(connection::ready, lane, address, handshake));
    }
  }

  PeerStream stream(Lane lane) {
    return Objects.requireNonNull(streams.get(lane));
  }

  /** Returns the separate connection for relayed calls, which must not delay peer requests. */
  Channel forClients() {
    return ofClients.ready();
  }

  boolean isConnected() {
    return urgent.channel.getState(true) == ConnectivityState.READY;
  }

  PeerWatch watch(Runnable onGone) {
    ProcessExitDetector watch = new ProcessExitDetector(urgent.channel, onGone, System::nanoTime);
    watch.check();
    return watch;
  }

  void checkDeadlines() {
    streams.values().forEach(PeerStream::checkDeadlines);
  }

  void close() {
    urgent.channel.shutdownNow();
    entries.channel.shutdownNow();
    ofClients.channel.shutdownNow();
  }

  /** A gRPC channel that reconnects without a long backoff. */
  private final class Connection {

    private final ManagedChannel channel;
    private final Channel calls;
    private final AtomicLong reconnectNanos = new AtomicLong(System.nanoTime());

    Connection(int windowBytes) {
      channel =
          NettyChannelBuilder.forTarget(
                  address,
                  TlsChannelCredentials.newBuilder()
                      .keyManager(tls.keys())
                      .trustManager(tls.nodes())
                      .build())
              .overrideAuthority(AUTHORITY)
              .directExecutor()
              .disableRetry()
              .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
              .keepAliveTimeout(PING_TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .maxInboundMessageSize(GrpcPeerTransport.MESSAGE_BYTES_MAX)
              .flowControlWindow(windowBytes)
              .build();
      calls =
          ClientInterceptors.intercept(
              channel,
              new OwnContext(),
              MetadataUtils.newAttachHeadersInterceptor(handshake.headers()));
    }

    Channel ready() {
      if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
        long now = System.nanoTime();
        long last = reconnectNanos.get();
        if (now - last > RECONNECT_NANOS && reconnectNanos.compareAndSet(last, now)) {
          channel.resetConnectBackoff();
        }
      }
      return calls;
    }
  }

  /**
   * Creates calls outside the gRPC context of the client's call that causes them. Otherwise, gRPC
   * would cancel them together with that call, although others may wait for the same answer.
   */
  private record OwnContext() implements ClientInterceptor {

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      Context before = Context.ROOT.attach();
      try {
        return next.newCall(method, options);
      } finally {
        Context.ROOT.detach(before);
      }
    }
  }
}
