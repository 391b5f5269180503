package dev.vez.engine.cluster.membership;

import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.JoinRequest;
import dev.vez.engine.cluster.peer.proto.JoinResponse;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.engine.cluster.peer.proto.RemoveNodeRequest;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.peers.PeerTransport.Lane;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.concurrent.CompletionStage;

/**
 * Asks the members of a cluster to add this node, before the node opens its log. This is the first
 * step in joining a cluster.
 */
public final class JoinClient {

  /** Result of a request to join. */
  public sealed interface Outcome {

    /**
     * The node is a member.
     *
     * @param clusterId of the cluster
     */
    record Joined(String clusterId) implements Outcome {}

    /**
     * The node cannot join with its current configuration or version.
     *
     * @param why message for the administrator
     */
    record Refused(String why) implements Outcome {}

    /**
     * The node cannot join yet and should ask again.
     *
     * @param leaderHint address of the leader as {@code host:port}, or empty if unknown
     * @param why message for the log
     */
    record NotNow(String leaderHint, String why) implements Outcome {}
  }

  private static final long TIMEOUT_MILLIS = 10_000;

  private JoinClient() {}

  /**
   * Sends one request to join.
   *
   * @param address peer address of a member
   * @param self this node, with the addresses that it announces
   * @param consensus name of this node's consensus library
   * @param newestMachineVersion the newest machine version that this node supports
   */
  public static CompletionStage<Outcome> ask(
      PeerTransport peers,
      String address,
      MemberRecord self,
      String consensus,
      int newestMachineVersion) {
    PeerRequest question =
        PeerRequest.newBuilder()
            .setFromNodeId(self.nodeId())
            .setJoin(
                JoinRequest.newBuilder()
                    .setMember(PeerCodec.member(self))
                    .setConsensus(consensus)
                    .setNewestMachineVersion(newestMachineVersion))
            .build();
    return peers
        .ask(address, Lane.ENGINE, PeerCodec.encode(question), TIMEOUT_MILLIS)
        .thenApply(
            answer ->
                switch (answer) {
                  case PeerResponse.NotTaken(var why) -> new Outcome.NotNow("", why);
                  case PeerResponse.Incompatible(var why) -> new Outcome.Refused(why);
                  case PeerResponse.Answered _, PeerResponse.Unknown _ ->
                      outcome(
                          PeerClient.result(
                              answer, known -> known.hasJoined() ? known.getJoined() : null),
                          self);
                });
  }

  /**
   * Asks a member to remove this node from the cluster, because it has lost its data and wants to
   * join again. Also succeeds if the node is no longer a member. Rejected if there is no leader, or
   * the group would not keep a majority of its voters: only an operator may give up its data.
   *
   * @param address peer address of a member
   */
  public static CompletionStage<Result<Done>> leave(
      PeerTransport peers, String address, String clusterId, long nodeId) {
    PeerRequest question =
        PeerRequest.newBuilder()
            .setClusterId(clusterId)
            .setFromNodeId(nodeId)
            .setRemoveNode(RemoveNodeRequest.newBuilder().setNodeId(nodeId))
            .build();
    return peers
        .ask(address, Lane.ENGINE, PeerCodec.encode(question), TIMEOUT_MILLIS)
        .thenApply(
            answer -> {
              Result<Done> result =
                  PeerClient.result(answer, known -> known.hasDone() ? Done.INSTANCE : null);
              return result instanceof Result.Rejected<Done>(var reason)
                      && reason.equals(MembershipService.unknown(nodeId))
                  ? Result.accepted(Done.INSTANCE)
                  : result;
            });
  }

  private static Outcome outcome(Result<JoinResponse> result, MemberRecord self) {
    return switch (result) {
      case Result.Accepted<JoinResponse>(var joined) when !joined.getNotYet().isEmpty() ->
          new Outcome.NotNow("", joined.getNotYet());
      case Result.Accepted<JoinResponse>(var joined) ->
          joined.hasConflict()
              ? new Outcome.Refused(conflict(PeerCodec.member(joined.getConflict()), self))
              : new Outcome.Joined(joined.getClusterId());
      case Result.Rejected<JoinResponse>(Rejection.NotLeader notLeader) ->
          new Outcome.NotNow(
              notLeader instanceof Rejection.LeaderAt(var leader) ? leader : "",
              "the node does not know the leader of the cluster");
      case Result.Rejected<JoinResponse>(Rejection.InvalidArgument(_, var problem)) ->
          new Outcome.Refused(problem);
      case Result.Rejected<JoinResponse>(Rejection.OutcomeUnknown(var why)) ->
          new Outcome.NotNow("", why);
      case Result.Rejected<JoinResponse>(var reason) -> new Outcome.NotNow("", reason.toString());
    };
  }

  private static String conflict(MemberRecord existing, MemberRecord self) {
    if (existing.nodeId() != self.nodeId()) {
      return "address "
          + self.address()
          + " belongs to node "
          + existing.nodeId()
          + ", which is already a member";
    }
    return existing.address().equals(self.address())
        ? "node "
            + self.nodeId()
            + " is already a member with a different data folder; if that folder is lost, first"
            + " remove"
            + " the node: vez cluster remove "
            + self.nodeId()
        : "node "
            + self.nodeId()
            + " is already a member at "
            + existing.address()
            + "; choose another node_id for this node";
  }
}
