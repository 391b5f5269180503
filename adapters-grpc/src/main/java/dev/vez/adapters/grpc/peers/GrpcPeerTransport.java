package dev.vez.adapters.grpc.peers;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.NodeTls;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerWatch;
import dev.vez.ports.peers.ProgramVersion;
import io.grpc.Channel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Connects to other nodes and sends requests to them over gRPC. Neither this class nor gRPC
 * retries. If a request fails before its stream has reached the other node, it was certainly not
 * executed.
 */
public final class GrpcPeerTransport implements PeerTransport {

  /** Larger than the largest log entry plus the consensus library's overhead. */
  public static final int MESSAGE_BYTES_MAX = 80 << 20;

  /**
   * How often the deadlines of all requests are checked. A timer for each would wake a thread for
   * every log entry.
   */
  private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** Contains former members too, which must stay reachable for a while. */
  private final Map<String, PeerChannels> byAddress = new ConcurrentHashMap<>();

  private final NodeTls tls;
  private final ProgramVersion version;
  private volatile boolean closed;

  /**
   * @param tls identifies this node, and the nodes that it trusts
   * @param version of this node; no request is sent to a node with an incompatible one
   */
  public GrpcPeerTransport(NodeTls tls, ProgramVersion version) {
    this.version = version;
    this.tls = tls;
    Thread.ofVirtual().name("peer-deadlines").start(this::checkDeadlines);
  }

  private void checkDeadlines() {
    while (!closed) {
      LockSupport.parkNanos(CHECK_NANOS);
      byAddress.values().forEach(PeerChannels::checkDeadlines);
    }
  }

  @Override
  public CompletionStage<PeerResponse> ask(
      String address, Lane lane, Bytes request, long timeoutMillis) {
    try {
      return connections(address).stream(lane).ask(request, timeoutMillis);
    } catch (IllegalArgumentException badAddress) {
      return CompletableFuture.completedFuture(
          new PeerResponse.NotTaken("invalid node address: " + address));
    }
  }

  @Override
  public boolean isConnected(String address) {
    try {
      return connections(address).isConnected();
    } catch (IllegalArgumentException badAddress) {
      return false;
    }
  }

  /**
   * Returns the connection on which this node relays the calls of its clients to another one.
   *
   * @param address address of the other node as {@code host:port}
   * @throws IllegalArgumentException if the address is invalid
   */
  public Channel forClients(String address) {
    return connections(address).forClients();
  }

  @Override
  public PeerWatch watch(String address, Runnable onGone) {
    try {
      return connections(address).watch(onGone);
    } catch (IllegalArgumentException badAddress) {
      return () -> {}; // The address is invalid, so there is no node to watch.
    }
  }

  @Override
  public void close() {
    closed = true;
    byAddress.values().forEach(PeerChannels::close);
  }

  private PeerChannels connections(String address) {
    PeerChannels connections =
        byAddress.computeIfAbsent(address, to -> new PeerChannels(to, tls, version));
    if (closed) {
      connections.close();
    }
    return connections;
  }
}
