package dev.vez.engine.cluster.routing;

import static dev.vez.engine.cluster.routing.PeerReplies.done;
import static dev.vez.engine.cluster.routing.PeerReplies.reply;

import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.membership.MembershipService;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.JoinRequest;
import dev.vez.engine.cluster.peer.proto.JoinResponse;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.engine.cluster.peer.proto.RemoveNodeRequest;
import dev.vez.engine.delivery.QueueRuntime;
import dev.vez.engine.group.ReplicaState;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Handles peer requests about membership, replicas and leadership. */
final class MembershipRequestHandler {

  private final ClusterSetup setup;
  private final QueueRuntime runtime;
  private final LeaderDirectory leaders;
  private final MembershipService membership;
  private final RaftAdminClient control;
  private final NamedGroupPeers namedGroups;

  MembershipRequestHandler(
      ClusterSetup setup,
      QueueRuntime runtime,
      LeaderDirectory leaders,
      MembershipService membership,
      RaftAdminClient control,
      NamedGroupPeers namedGroups) {
    this.setup = setup;
    this.runtime = runtime;
    this.leaders = leaders;
    this.membership = membership;
    this.control = control;
    this.namedGroups = namedGroups;
  }

  CompletionStage<PeerReply> removeNode(RemoveNodeRequest request) {
    long node = request.getNodeId();
    return leaders.isHere()
        ? done(membership.remove(node, /* returns= */ true, () -> requireRemovable(node)))
        : notLeader();
  }

  private CompletionStage<Result<Done>> requireRemovable(long node) {
    return control
        .needsDataOf(node)
        .thenCombine(namedGroups.need(node), Boolean::logicalOr)
        .thenCompose(
            isNeeded ->
                isNeeded
                    ? rejected(
                        "node_id",
                        "there is no leader, or no majority of up-to-date voters without node "
                            + node)
                    : CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE)));
  }

  /**
   * Adds a node to the cluster. Its ID may have belonged to a node that was removed, but it has
   * none of the entries that the old node acknowledged. It must wait until the old node has left
   * all groups.
   */
  CompletionStage<PeerReply> join(JoinRequest request) {
    MemberRecord member = PeerCodec.member(request.getMember());
    if (!request.getConsensus().equals(setup.consensus())) {
      return done(
          rejected(
              "consensus",
              "this node uses %s, but the cluster uses %s (cluster.consensus)"
                  .formatted(request.getConsensus(), setup.consensus())));
    }
    int supported = Math.max(MachineVersion.FIRST, request.getNewestMachineVersion());
    return control
        .replica(setup.nodeId())
        .thenCompose(
            replica -> {
              int used = replica.map(ReplicaState::machineVersion).orElse(0);
              return used > supported
                  ? done(
                      rejected(
                          "newest_machine_version",
                          "this node supports machine versions up to %d, but the cluster uses %d; install a newer version of Vez on this node"
                              .formatted(supported, used)))
                  : join(member);
            });
  }

  private CompletionStage<PeerReply> join(MemberRecord member) {
    if (!leaders.isHere()) {
      return notLeader();
    }
    MemberRecord existing = runtime.catalogue().members().find(member.nodeId());
    if (existing != null) {
      // While the old node's removal is being committed, a command would also succeed for a
      // different folder, although the old node is still in the group.
      return existing.folderId().equals(member.folderId())
          ? enter(member)
          : answer(CompletableFuture.completedFuture(Result.accepted(Optional.of(existing))));
    }
    if (runtime.catalogue().members().all().isEmpty()
        && !runtime.catalogue().directory().groups().isEmpty()) {
      // The first member founds the groups of a restored or standalone broker, so it must be the
      // node with their data.
      return notYet("the first node of the cluster is still starting");
    }
    boolean hasReplica =
        control.viewHere().nodes().contains(member.nodeId())
            || !runtime.catalogue().directory().groupsOn(member.nodeId()).isEmpty();
    return hasReplica
        ? notYet("node ID %d still has a replica".formatted(member.nodeId()))
        : enter(member);
  }

  /** Names the leader by its peer address. */
  private CompletionStage<PeerReply> notLeader() {
    return done(Result.completed(Rejection.NotLeader.of(leaders.addressOf(leaders.known()))));
  }

  private static CompletionStage<PeerReply> notYet(String why) {
    return CompletableFuture.completedFuture(
        PeerReply.newBuilder().setJoined(JoinResponse.newBuilder().setNotYet(why)).build());
  }

  private CompletionStage<PeerReply> enter(MemberRecord member) {
    return answer(membership.join(member));
  }

  /** Answers a request to join. The result names the conflicting member, if there is one. */
  private CompletionStage<PeerReply> answer(
      CompletionStage<Result<Optional<MemberRecord>>> result) {
    return reply(
        result,
        (reply, conflict) -> {
          JoinResponse.Builder joined = JoinResponse.newBuilder().setClusterId(setup.clusterId());
          conflict.ifPresent(existing -> joined.setConflict(PeerCodec.member(existing)));
          reply.setJoined(joined);
        });
  }

  private static CompletionStage<Result<Done>> rejected(String field, String reason) {
    return Result.completed(new Rejection.InvalidArgument(field, reason));
  }
}
