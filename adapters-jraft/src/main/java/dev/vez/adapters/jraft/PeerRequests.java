package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.impl.PingRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.AppendEntriesRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.GetFileRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.InstallSnapshotRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.RequestVoteRequestProcessor;
import com.alipay.sofa.jraft.rpc.impl.core.TimeoutNowRequestProcessor;
import com.google.protobuf.Message;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.peers.PeerService;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Passes requests from other nodes to JRaft's processors. Rejects requests with a forged sender,
 * which would let one node vote on behalf of another.
 */
final class PeerRequests implements PeerService {

  /** Heartbeats do not wait for entries, which are appended on one thread. */
  private static final Executor HEARTBEATS =
      answer -> {
        Thread _ = Thread.ofVirtual().name("vez-jraft-heartbeat").start(answer);
      };

  /**
   * The threads of one group, so that a busy or blocked replica delays no other.
   *
   * @param appends appends entries in the order in which the leader has sent them
   */
  private record GroupThreads(Executor appends, Executor elections) {}

  /** For groups that are not open, whose requests JRaft rejects at once. */
  private static final GroupThreads NOT_OPEN = new GroupThreads(HEARTBEATS, HEARTBEATS);

  private final Map<String, GroupThreads> groups = new ConcurrentHashMap<>();

  private final AppendEntriesRequestProcessor appendEntries =
      new AppendEntriesRequestProcessor(null);
  private final InstallSnapshotRequestProcessor snapshots =
      new InstallSnapshotRequestProcessor(null);
  private final RequestVoteRequestProcessor votes = new RequestVoteRequestProcessor(null);
  private final TimeoutNowRequestProcessor transfers = new TimeoutNowRequestProcessor(null);
  private final GetFileRequestProcessor files = new GetFileRequestProcessor(null);
  private final PingRequestProcessor pings = new PingRequestProcessor(null);

  /** Gives a group its own threads, until it is {@linkplain #remove removed}. */
  void add(String groupId, int group) {
    groups.put(
        groupId,
        new GroupThreads(
            JraftProcess.serialExecutor("vez-jraft-append-" + group),
            JraftProcess.serialExecutor("vez-jraft-vote-" + group)));
  }

  void remove(String groupId) {
    groups.remove(groupId);
  }

  private GroupThreads threads(String groupId) {
    return groups.getOrDefault(groupId, NOT_OPEN);
  }

  @Override
  public CompletionStage<Bytes> asked(long node, Bytes request) {
    return switch (RpcMessage.decode(request)) {
      case AppendEntriesRequest append -> {
        check(node, append.getServerId());
        yield run(
            node,
            appendEntries,
            append,
            RpcMessage.isHeartbeat(append) ? HEARTBEATS : threads(append.getGroupId()).appends());
      }
      case RequestVoteRequest vote -> {
        check(node, vote.getServerId());
        yield run(node, votes, vote, threads(vote.getGroupId()).elections());
      }
      case TimeoutNowRequest transfer -> {
        check(node, transfer.getServerId());
        yield run(node, transfers, transfer, threads(transfer.getGroupId()).elections());
      }
      case InstallSnapshotRequest snapshot -> {
        check(node, snapshot.getServerId());
        yield run(node, snapshots, snapshot, JraftProcess.executor());
      }
      // These do not name their sender.
      case GetFileRequest file -> run(node, files, file, JraftProcess.executor());
      case PingRequest ping -> run(node, pings, ping, HEARTBEATS);
      case Message other ->
          throw new IllegalArgumentException(
              "Not a Raft request: " + other.getClass().getSimpleName());
    };
  }

  private static void check(long node, String sender) {
    PeerId named = new PeerId();
    if (!named.parse(sender) || named.getIdx() != node) {
      throw new IllegalArgumentException(
          "A request from node " + node + " claims to be from " + sender);
    }
  }

  private static <T extends Message> CompletionStage<Bytes> run(
      long node, RpcProcessor<T> processor, T request, Executor executor) {
    CompletableFuture<Bytes> answer = new CompletableFuture<>();
    executor.execute(() -> processor.handleRequest(new Context(node, answer), request));
    return answer;
  }

  /** Receives the response to one request. */
  private record Context(long node, CompletableFuture<Bytes> answer) implements RpcContext {

    @Override
    public void sendResponse(Object response) {
      answer.complete(RpcMessage.encode((Message) response));
    }

    @Override
    public Connection getConnection() {
      throw new UnsupportedOperationException("JRaft is not expected to use the connection");
    }

    @Override
    public String getRemoteAddress() {
      return "node " + node;
    }
  }
}
