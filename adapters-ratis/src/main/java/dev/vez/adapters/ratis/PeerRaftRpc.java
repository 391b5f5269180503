package dev.vez.adapters.ratis;

import dev.vez.adapters.ratis.RaftMessage.Kind;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.impl.Followers;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.ProtoUtils;

/**
 * Lets Ratis send its requests over Vez's existing peer transport. {@link PeerRequests} answers
 * them. Ratis instantiates this class by name.
 */
public final class PeerRaftRpc implements RpcType {

  private static final String TRANSPORT = "dev.vez.peers";
  private static final String SNAPSHOT_TIMEOUT = "dev.vez.snapshot-timeout";
  private static final long TIMEOUT_MILLIS = 3_000;

  /** Pause after a snapshot chunk could not be sent. Ratis would retry immediately. */
  private static final long SNAPSHOT_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /** Called by Ratis through reflection. */
  public PeerRaftRpc() {}

  /**
   * Returns the parameters from which Ratis creates its connections.
   *
   * @param snapshotTimeoutMillis how long a follower may take to answer a part of a snapshot
   */
  static Parameters parameters(PeerTransport peers, long snapshotTimeoutMillis) {
    Parameters parameters = new Parameters();
    parameters.put(TRANSPORT, peers, PeerTransport.class);
    parameters.put(SNAPSHOT_TIMEOUT, snapshotTimeoutMillis, Long.class);
    return parameters;
  }

  @Override
  public String name() {
    return PeerRaftRpc.class.getName();
  }

  @Override
  public RpcFactory newFactory(Parameters parameters) {
    return new Factory(
        parameters.getNonNull(TRANSPORT, PeerTransport.class),
        parameters.getNonNull(SNAPSHOT_TIMEOUT, Long.class));
  }

  private record Factory(PeerTransport peers, long snapshotTimeoutMillis) implements ServerFactory {

    @Override
    public RpcType getRpcType() {
      return new PeerRaftRpc();
    }

    @Override
    public RaftServerRpc newRaftServerRpc(RaftServer server) {
      return new Requests(server, peers, snapshotTimeoutMillis);
    }
  }

  /** Sends requests, and waits for the responses. */
  static final class Requests implements RaftServerRpc {

    private final RaftServer server;
    private final PeerTransport peers;
    private final long snapshotTimeoutMillis;

    /** Keyed by peer ID. */
    private final Map<ByteString, String> addresses = new ConcurrentHashMap<>();

    private Requests(RaftServer server, PeerTransport peers, long snapshotTimeoutMillis) {
      this.server = server;
      this.peers = peers;
      this.snapshotTimeoutMillis = snapshotTimeoutMillis;
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> members) {
      members.forEach(each -> addresses.put(each.getId().toByteString(), each.getAddress()));
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
      return send(Kind.VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
        throws IOException {
      return send(
          Kind.ENTRIES, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(
        StartLeaderElectionRequestProto request) throws IOException {
      return send(
          Kind.ELECTION,
          request.getServerRequest(),
          request,
          StartLeaderElectionReplyProto.parser());
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
        throws IOException {
      RaftRpcRequestProto header = request.getServerRequest();
      try {
        InstallSnapshotReplyProto reply =
            send(Kind.SNAPSHOT, header, request, InstallSnapshotReplyProto.parser());
        if (reply.getResult() != InstallSnapshotResult.ALREADY_INSTALLED) {
          return reply;
        }
        // Ratis sends its snapshot to each node that it adds, and stops only after a failure.
        Followers.skipSnapshot(
            server.getDivision(ProtoUtils.toRaftGroupId(header.getRaftGroupId())), request);
        return reply.toBuilder()
            .setServerReply(reply.getServerReply().toBuilder().setSuccess(false))
            .build();
      } catch (IOException failure) {
        LockSupport.parkNanos(SNAPSHOT_PAUSE_NANOS);
        throw failure;
      }
    }

    /** Returns why a node cannot be added to a group now, or an empty string if it is ready. */
    String whyNotReady(RaftRpcRequestProto request, String address) {
      try {
        addresses.put(request.getReplyId(), address);
        var _ = send(Kind.READINESS, request, request, RaftRpcRequestProto.parser());
        return "";
      } catch (IOException failure) {
        return "node %s at %s is not ready: %s"
            .formatted(
                Members.nodeId(RaftPeerId.valueOf(request.getReplyId())),
                address,
                failure.getMessage());
      }
    }

    private <T> T send(
        Kind kind, RaftRpcRequestProto header, MessageLite request, Parser<T> response)
        throws IOException {
      String address = addresses.get(header.getReplyId());
      if (address == null) {
        throw new IOException("The node's address is unknown");
      }
      // Heartbeats must not wait for the entries of other groups.
      boolean hasEntries =
          request instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0;
      Lane lane = hasEntries || kind == Kind.SNAPSHOT ? Lane.ENTRIES : Lane.HEARTBEATS;
      long timeoutMillis = kind == Kind.SNAPSHOT ? snapshotTimeoutMillis : TIMEOUT_MILLIS;
      PeerResponse answer;
      try {
        answer =
            peers
                .ask(address, lane, RaftMessage.encode(kind, request), timeoutMillis)
                .toCompletableFuture()
                .get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("Interrupted while waiting for a response");
      } catch (ExecutionException e) {
        throw new IOException(e.getCause());
      }
      return switch (answer) {
        case PeerResponse.Answered(Bytes message) -> {
          if (RaftMessage.kind(message) == Kind.FAILURE) {
            throw new IOException(RaftMessage.text(message));
          }
          yield RaftMessage.decode(response, message);
        }
        case PeerResponse.NotTaken(var why) -> throw new IOException(why);
        case PeerResponse.Incompatible(var why) -> throw new IOException(why);
        case PeerResponse.Unknown(var why) -> throw new IOException(why);
      };
    }

    @Override
    public void start() {}

    /** Ratis shows this address in its log. */
    @Override
    public InetSocketAddress getInetSocketAddress() {
      return InetSocketAddress.createUnresolved("this-node", 0);
    }

    /** The transport reconnects by itself. */
    @Override
    public void handleException(RaftPeerId node, Exception failure, boolean reconnect) {}

    @Override
    public RpcType getRpcType() {
      return new PeerRaftRpc();
    }

    @Override
    public void close() {}
  }
}
