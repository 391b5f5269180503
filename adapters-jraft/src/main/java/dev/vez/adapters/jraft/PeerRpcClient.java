package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.core.Replicator;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.alipay.sofa.jraft.util.Utils;
import com.google.protobuf.Message;
import dev.vez.ports.consensus.SnapshotSchedule;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends a group's requests to other nodes. JRaft would send heartbeats with the entries, where a
 * few entries of 4 MB delayed them until the leader lost its leadership. Here they have a lane of
 * their own. They may overtake entries, because they refer to the last entry that the follower has
 * acknowledged.
 *
 * <p>To compare that entry, the follower may have to read it from disk, and that read would wait
 * behind the entries in flight. While there are entries in flight, heartbeats therefore refer to no
 * entry, as JRaft's own heartbeats do after the log was purged. Such a heartbeat does not commit
 * anything; the next request with entries does.
 *
 * <p>If no request with entries has been answered for {@link #TIMEOUT_NANOS}, heartbeats use the
 * lane of the entries again. A leader that cannot replicate must lose its leadership.
 */
final class PeerRpcClient implements RpcClient {

  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Passes the transport to this class, which JRaft instantiates. */
  static final class Options extends NodeOptions {

    private final PeerTransport peers;

    Options(PeerTransport peers) {
      this.peers = peers;
    }
  }

  private final Map<Endpoint, Unanswered> entries = new ConcurrentHashMap<>();
  private @Nullable PeerTransport peers;
  private volatile @Nullable ReplicatorGroup followers;

  @Override
  public boolean init(RpcOptions options) {
    peers = options instanceof Options ofNode ? ofNode.peers : null;
    return peers != null;
  }

  private PeerTransport peers() {
    return Objects.requireNonNull(peers, "JRaft has not started this client");
  }

  @Override
  public boolean checkConnection(Endpoint endpoint) {
    return peers().isConnected(Members.address(endpoint.toString()));
  }

  /** Always true: a request connects if necessary, and fails if it cannot. */
  @Override
  public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
    return createIfAbsent || checkConnection(endpoint);
  }

  /** Does nothing, because the connections belong to the node. */
  @Override
  public void closeConnection(Endpoint endpoint) {}

  /** Keeps the followers for {@link #isNeededByFollower}. Connections need no listener. */
  @Override
  public void registerConnectEventListener(ReplicatorGroup replicators) {
    followers = replicators;
  }

  /**
   * Whether a follower that responds has not received this entry yet. Returns false unless this
   * node is the leader. JRaft updates the time of the last request only when a response arrives.
   */
  boolean isNeededByFollower(long index) {
    ReplicatorGroup current = followers;
    return current != null
        && current.listReplicators().stream()
            .anyMatch(
                follower ->
                    Replicator.getNextIndexUnsafe(follower) <= index
                        && Utils.monotonicMs() - Replicator.getLastRpcSendTimestamp(follower)
                            < SnapshotSchedule.FOLLOWER_LOST_MILLIS);
  }

  @Override
  public void shutdown() {}

  @Override
  public Object invokeSync(
      Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMillis)
      throws RemotingException {
    return resultOf(
        send(endpoint, (Message) request, Lane.HEARTBEATS, timeoutMillis)
            .toCompletableFuture()
            .join());
  }

  @Override
  public void invokeAsync(
      Endpoint endpoint,
      Object request,
      @Nullable InvokeContext context,
      InvokeCallback callback,
      long timeoutMillis) {
    if (request instanceof AppendEntriesRequest append) {
      Unanswered unanswered = entries.computeIfAbsent(endpoint, _ -> new Unanswered());
      if (append.getEntriesCount() > 0) {
        unanswered.sent();
        invokeCallback(
            callback,
            send(endpoint, append, Lane.ENTRIES, timeoutMillis)
                .thenApply(
                    response -> {
                      unanswered.ended(response instanceof PeerResponse.Answered);
                      return response;
                    }));
        return;
      }
      boolean overtakes = RpcMessage.isHeartbeat(append) && !unanswered.isStuck();
      AppendEntriesRequest sent =
          overtakes && !unanswered.isNone()
              ? append.toBuilder().setPrevLogIndex(0).setPrevLogTerm(0).build()
              : append;
      invokeCallback(
          callback,
          send(endpoint, sent, overtakes ? Lane.HEARTBEATS : Lane.ENTRIES, timeoutMillis));
      return;
    }
    boolean isLarge = request instanceof InstallSnapshotRequest;
    invokeCallback(
        callback,
        send(endpoint, (Message) request, isLarge ? Lane.ENTRIES : Lane.HEARTBEATS, timeoutMillis));
  }

  private CompletionStage<PeerResponse> send(
      Endpoint endpoint, Message request, Lane lane, long timeoutMillis) {
    return peers()
        .ask(Members.address(endpoint.toString()), lane, RpcMessage.encode(request), timeoutMillis);
  }

  private static void invokeCallback(
      InvokeCallback callback, CompletionStage<PeerResponse> response) {
    Executor executor = callback.executor();
    response.thenAcceptAsync(
        each -> {
          try {
            callback.complete(resultOf(each), null);
          } catch (RemotingException failure) {
            callback.complete(null, failure);
          }
        },
        executor == null ? JraftProcess.executor() : executor);
  }

  private static Object resultOf(PeerResponse response) throws RemotingException {
    return switch (response) {
      case PeerResponse.Answered(var answer) -> RpcMessage.decode(answer);
      case PeerResponse.NotTaken(var why) -> throw new RemotingException(why);
      case PeerResponse.Incompatible(var why) -> throw new RemotingException(why);
      case PeerResponse.Unknown(var why) -> throw new RemotingException(why);
    };
  }

  /** Requests with entries in flight to one follower. */
  private static final class Unanswered {

    private int requests;

    /** When the first of these requests was sent, or the latest response arrived. */
    private long movedNanos;

    synchronized void sent() {
      if (requests++ == 0) {
        movedNanos = System.nanoTime();
      }
    }

    synchronized void ended(boolean answered) {
      requests--;
      if (answered) {
        movedNanos = System.nanoTime();
      }
    }

    synchronized boolean isNone() {
      return requests == 0;
    }

    synchronized boolean isStuck() {
      return requests > 0 && System.nanoTime() - movedNanos > TIMEOUT_NANOS;
    }
  }
}
