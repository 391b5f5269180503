package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ChangeResult.Done;
import dev.vez.ports.consensus.ChangeResult.Failed;
import dev.vez.ports.consensus.ChangeResult.NotLeader;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.impl.DirectRequests;
import org.apache.ratis.server.impl.Followers;
import org.apache.ratis.server.impl.TransferCancellation;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** Membership changes and leadership transfers of the group. */
final class MembershipChanges {

  /** Runs blocking calls on virtual threads. */
  static final Executor THREADS =
      task -> {
        Thread _ = Thread.ofVirtual().name("ratis-change").start(task);
      };

  /** The leader rejects proposals during a transfer, so a transfer must not take longer. */
  private static final int TRANSFER_MILLIS_MAX = 10_000;

  /**
   * About 25 days, so that the timeout of Ratis never fires; {@link TransferCancellation} explains
   * why.
   */
  private static final int RATIS_TRANSFER_MILLIS = Integer.MAX_VALUE;

  private final RaftServer server;
  private final RaftGroupId id;
  private final PendingProposals proposals;
  private final Supplier<@Nullable Division> division;
  private final int timeoutMillis;
  private final AtomicBoolean changing = new AtomicBoolean();
  private final AtomicBoolean transferring = new AtomicBoolean();

  MembershipChanges(
      RaftServer server,
      RaftGroupId id,
      PendingProposals proposals,
      Supplier<@Nullable Division> division,
      int timeoutMillis) {
    this.server = server;
    this.id = id;
    this.proposals = proposals;
    this.division = division;
    this.timeoutMillis = timeoutMillis;
  }

  CompletableFuture<ChangeResult> change(MembershipChange change) {
    Division current = division.get();
    if (current == null || !current.getInfo().isLeader()) {
      return CompletableFuture.completedFuture(new NotLeader());
    }
    if (!changing.compareAndSet(false, true)) {
      return failed("another membership change is in progress");
    }
    CompletableFuture<ChangeResult> result;
    try {
      result = start(current, change);
    } catch (RuntimeException | Error e) {
      result = failed(String.valueOf(e));
    }
    return result
        .exceptionally(failure -> new Failed(String.valueOf(failure)))
        .whenComplete((_, _) -> changing.set(false));
  }

  CompletableFuture<ChangeResult> transferLeadership(long nodeId) {
    Division current = division.get();
    if (current == null || !current.getInfo().isLeader()) {
      return CompletableFuture.completedFuture(new NotLeader());
    }
    GroupMember target = find(Members.of(current.getRaftConf()), nodeId);
    if (target == null || target.role() != GroupMember.Role.VOTER) {
      return failed("node " + nodeId + " is not a voter");
    }
    TransferLeadershipRequest request =
        new TransferLeadershipRequest(
            proposals.clientId(),
            server.getId(),
            id,
            proposals.nextCallId(),
            Members.peerId(target),
            RATIS_TRANSFER_MILLIS);
    if (!transferring.compareAndSet(false, true)) {
      return failed("another leadership transfer is in progress");
    }
    return inTime(
            () -> DirectRequests.submit(server, request),
            Math.min(timeoutMillis, TRANSFER_MILLIS_MAX))
        .whenComplete(
            (_, _) -> {
              // Also if Ratis reported a failure: it may still consider the transfer to be in
              // progress.
              TransferCancellation.giveUp(current);
              transferring.set(false);
            });
  }

  /** Runs a request to Ratis and returns a failure if there is no answer within the timeout. */
  static CompletableFuture<ChangeResult> inTime(
      Callable<CompletableFuture<RaftClientReply>> call, int timeoutMillis) {
    CompletableFuture<ChangeResult> result = new CompletableFuture<>();
    Thread.ofVirtual()
        .name("ratis-change")
        .start(
            () -> {
              try {
                var _ =
                    call.call()
                        .whenComplete(
                            (reply, failure) ->
                                result.complete(
                                    failure == null ? resultOf(reply) : resultOf(failure)));
              } catch (Exception e) {
                result.complete(resultOf(e));
              }
            });
    return result.completeOnTimeout(
        new Failed("outcome unknown: no result within " + timeoutMillis + " ms"),
        timeoutMillis,
        TimeUnit.MILLISECONDS);
  }

  private CompletableFuture<ChangeResult> start(Division current, MembershipChange change) {
    RaftConfiguration configuration = current.getRaftConf();
    if (!configuration.getPreviousPeers().isEmpty()) {
      return failed("an earlier membership change has not been committed yet");
    }
    List<GroupMember> before = Members.of(configuration);
    return switch (change) {
      case AddLearner(GroupMember learner) -> add(current, before, learner);
      case AddVoter(GroupMember voter) -> add(current, before, voter);
      case Remove(long nodeId) -> set(current, before, without(before, nodeId));
    };
  }

  /**
   * Adds a new node after checking that it is reachable. Otherwise Ratis would wait for it for more
   * than a minute and reject other membership changes in the meantime.
   */
  private CompletableFuture<ChangeResult> add(
      Division current, List<GroupMember> before, GroupMember added) {
    GroupMember existing = find(before, added.nodeId());
    if (added.equals(existing)) {
      return done();
    }
    if (existing != null && !existing.equals(added.as(GroupMember.Role.LEARNER))) {
      return failed("remove node " + added.nodeId() + " first: it is another member");
    }
    List<GroupMember> others = without(before, added.nodeId());
    List<GroupMember> after = Stream.concat(others.stream(), Stream.of(added)).toList();
    return CompletableFuture.supplyAsync(() -> whyNotReady(added), THREADS)
        // A learner leaves first. Ratis would promote it however far behind it is, and a leader
        // that is elected during the promotion would fail to start.
        .thenCompose(why -> why.isEmpty() ? set(current, before, others) : failed(why))
        .thenCompose(
            result ->
                result instanceof Done
                    ? set(current, others, after)
                    : CompletableFuture.completedFuture(result));
  }

  /** Asks a node whether it has started its replica. Blocks. Returns an empty string if so. */
  String whyNotReady(GroupMember added) {
    return ((PeerRaftRpc.Requests) server.getServerRpc())
        .whyNotReady(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(server.getId().toByteString())
                .setReplyId(Members.peerId(added).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(id))
                .build(),
            added.address());
  }

  private CompletableFuture<ChangeResult> set(
      Division current, List<GroupMember> before, List<GroupMember> after) {
    SetConfigurationRequest request =
        new SetConfigurationRequest(
            proposals.clientId(),
            server.getId(),
            id,
            proposals.nextCallId(),
            SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(Members.peers(before, GroupMember.Role.VOTER))
                .setListenersInCurrentConf(Members.peers(before, GroupMember.Role.LEARNER))
                .setServersInNewConf(Members.peers(after, GroupMember.Role.VOTER))
                .setListenersInNewConf(Members.peers(after, GroupMember.Role.LEARNER))
                .build());
    return inTime(
        () -> {
          Followers.prepareChange(current);
          return DirectRequests.submit(server, request);
        },
        timeoutMillis);
  }

  private static @Nullable GroupMember find(List<GroupMember> members, long nodeId) {
    return members.stream().filter(it -> it.nodeId() == nodeId).findAny().orElse(null);
  }

  private static List<GroupMember> without(List<GroupMember> members, long nodeId) {
    return members.stream().filter(it -> it.nodeId() != nodeId).toList();
  }

  private static ChangeResult resultOf(RaftClientReply reply) {
    return reply.isSuccess() ? new Done() : resultOf(reply.getException());
  }

  private static ChangeResult resultOf(@Nullable Throwable failure) {
    Throwable cause = failure;
    while (cause != null && cause.getCause() instanceof IOException inner) {
      cause = inner;
    }
    if (cause instanceof NotLeaderException && !(cause instanceof LeaderNotReadyException)) {
      // The configuration entry may already have been written, so the outcome is not NotLeader.
      return new Failed("this node is no longer the leader");
    }
    return new Failed(String.valueOf(cause));
  }

  private static CompletableFuture<ChangeResult> done() {
    return CompletableFuture.completedFuture(new Done());
  }

  private static CompletableFuture<ChangeResult> failed(String why) {
    return CompletableFuture.completedFuture(new Failed(why));
  }
}
