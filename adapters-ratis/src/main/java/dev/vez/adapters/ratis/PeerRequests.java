package dev.vez.adapters.ratis;

import dev.vez.adapters.ratis.RaftMessage.Kind;
import dev.vez.domain.message.Bytes;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.consensus.TermCheck;
import dev.vez.ports.peers.PeerService;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.GroupMismatchException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.ReceivedMembers;
import org.apache.ratis.server.impl.SnapshotReadiness;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.ProtoUtils;

/**
 * Passes requests from other nodes to Ratis. Rejects requests with a forged sender, which would let
 * one node vote on behalf of another. Also rejects requests for another incarnation, impossibly
 * high terms, and snapshots for a replica that is still starting: {@link SnapshotReadiness}
 * explains why.
 */
record PeerRequests(Map<RaftGroupId, RatisReplicatedLog> open) implements PeerService {

  /** Ratis blocks until it has handled a request. */
  private static final Executor THREADS =
      task -> {
        Thread _ = Thread.ofVirtual().name("ratis-request").start(task);
      };

  @Override
  public CompletionStage<Bytes> asked(long caller, Bytes request) {
    return switch (RaftMessage.kind(request)) {
      case VOTE -> {
        var vote = RaftMessage.decode(RequestVoteRequestProto.parser(), request);
        check(
            caller,
            vote.getServerRequest(),
            vote.getCandidateTerm(),
            vote.getCandidateLastEntry().getTerm());
        yield answer(() -> Votes.answer(replica(vote.getServerRequest()).intactDivision(), vote));
      }
      case ENTRIES -> {
        var append = RaftMessage.decode(AppendEntriesRequestProto.parser(), request);
        check(caller, append.getServerRequest(), append.getLeaderTerm(), lastTerm(append));
        yield answer(() -> append(append));
      }
      case SNAPSHOT -> {
        var part = RaftMessage.decode(InstallSnapshotRequestProto.parser(), request);
        check(
            caller,
            part.getServerRequest(),
            part.getLeaderTerm(),
            part.getSnapshotChunk().getTermIndex().getTerm());
        yield answer(
            () -> {
              requireStarted(part.getServerRequest());
              return install(part);
            });
      }
      case ELECTION -> {
        var election = RaftMessage.decode(StartLeaderElectionRequestProto.parser(), request);
        check(caller, election.getServerRequest(), 0, 0);
        yield answer(() -> server(election.getServerRequest()).startLeaderElection(election));
      }
      case READINESS -> {
        var question = RaftMessage.decode(RaftRpcRequestProto.parser(), request);
        yield answer(
            () -> {
              replica(question).awaitOpening();
              var _ = division(question);
              return question;
            });
      }
      case RESPONSE, FAILURE ->
          throw new IllegalArgumentException("Expected a request, but got a response");
    };
  }

  /**
   * Ratis appends entries after it has released its lock. A vote in between ignores them, so they
   * must not count towards a commit in the old term.
   */
  private AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws IOException {
    RaftServer.Division division = division(request.getServerRequest());
    AppendEntriesReplyProto reply = ReceivedMembers.append(division, request);
    if (reply.getServerReply().getSuccess() && !Votes.isInTerm(division, request.getLeaderTerm())) {
      throw new IOException("the term has ended");
    }
    return reply;
  }

  /** The leader sends the next part after the response, so a late response limits the rate. */
  private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request)
      throws IOException {
    SnapshotCopyMeter meter = replica(request.getServerRequest()).meter();
    SnapshotChunkProto part = request.getSnapshotChunk();
    if (part.getRequestIndex() == 0) {
      meter.begin(part.getTotalSize(), 0);
    }
    part.getFileChunksList()
        .forEach(each -> LockSupport.parkNanos(meter.received(each.getData().size())));
    boolean isTaken = false;
    try {
      InstallSnapshotReplyProto reply =
          ReceivedMembers.install(division(request.getServerRequest()), request);
      isTaken = reply.getResult() == InstallSnapshotResult.SUCCESS;
      return reply;
    } finally {
      if (!isTaken) {
        meter.end();
      }
    }
  }

  private static CompletionStage<Bytes> answer(Callable<MessageLite> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return RaftMessage.encode(Kind.RESPONSE, call.call());
          } catch (Exception failure) {
            return RaftMessage.failure(failure);
          }
        },
        THREADS);
  }

  private RaftServer.Division division(RaftRpcRequestProto request) throws IOException {
    return server(request).getDivision(groupOf(request));
  }

  private void requireStarted(RaftRpcRequestProto request) throws IOException {
    if (!SnapshotReadiness.isStarted(division(request))) {
      throw new IOException("this replica is still starting");
    }
  }

  private RaftServer server(RaftRpcRequestProto request) throws IOException {
    return replica(request).server();
  }

  private RatisReplicatedLog replica(RaftRpcRequestProto request) throws IOException {
    RatisReplicatedLog replica = open.get(groupOf(request));
    if (replica == null) {
      throw new GroupMismatchException(groupOf(request) + " not found on this node");
    }
    if (!replica.server().getId().toByteString().equals(request.getReplyId())) {
      throw new GroupMismatchException("this node has another incarnation of " + groupOf(request));
    }
    return replica;
  }

  private static RaftGroupId groupOf(RaftRpcRequestProto request) {
    return ProtoUtils.toRaftGroupId(request.getRaftGroupId());
  }

  private void check(long caller, RaftRpcRequestProto header, long term, long lastLogTerm) {
    if (Members.nodeId(RaftPeerId.valueOf(header.getRequestorId())) != caller) {
      throw new IllegalArgumentException(
          "A request from node "
              + caller
              + " claims to be from "
              + header.getRequestorId().toStringUtf8());
    }
    if (lastLogTerm > term || !TermCheck.isPlausible(term, currentTerm(header, term))) {
      throw new IllegalArgumentException("The request has the impossible term " + term);
    }
  }

  /** Looks up the group's term only if the request's term is unusually high. */
  private long currentTerm(RaftRpcRequestProto header, long term) {
    if (TermCheck.isPlausible(term, 0)) {
      return 0;
    }
    try {
      return division(header).getInfo().getCurrentTerm();
    } catch (IOException notOpen) {
      return 0;
    }
  }

  private static long lastTerm(AppendEntriesRequestProto append) {
    long last = append.getPreviousLog().getTerm();
    for (LogEntryProto entry : append.getEntriesList()) {
      last = Math.max(last, entry.getTerm());
    }
    return last;
  }
}
