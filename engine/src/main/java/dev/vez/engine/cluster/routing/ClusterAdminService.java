package dev.vez.engine.cluster.routing;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.catalogue.MemberView;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.membership.DivergenceDetector;
import dev.vez.engine.cluster.membership.MembershipPlanner;
import dev.vez.engine.cluster.membership.MembershipService;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.group.ReplicaState;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ClusterStatus;
import dev.vez.ports.api.Problem;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Administration of the cluster. Only the leader can change its members. */
public final class ClusterAdminService implements ClusterAdmin {

  private final ClusterSetup setup;
  private final MemberView members;
  private final MembershipService membership;
  private final RaftAdminClient control;
  private final NamedGroupPeers namedGroups;

  public ClusterAdminService(
      ClusterSetup setup,
      MemberView members,
      MembershipService membership,
      RaftAdminClient control,
      NamedGroupPeers namedGroups) {
    this.setup = setup;
    this.members = members;
    this.membership = membership;
    this.control = control;
    this.namedGroups = namedGroups;
  }

  @Override
  public int nodeCount() {
    return members.all().size();
  }

  @Override
  public CompletionStage<Result<ClusterStatus>> status() {
    GroupView view = control.viewHere();
    return control
        .states(members.all().stream().map(MemberRecord::nodeId).toList())
        .thenApply(
            states ->
                Result.accepted(
                    new ClusterStatus(
                        setup.clusterId(),
                        members.withAway().stream()
                            .map(member -> node(member, states.get(member.nodeId())))
                            .toList(),
                        group(view, states, MembershipPlanner.sizeOfDefault(members.all())))));
  }

  /** Asks all nodes, and returns their problems. */
  public CompletionStage<List<Problem>> problems() {
    List<Long> nodes = members.all().stream().map(MemberRecord::nodeId).toList();
    return control.states(nodes).thenApply(states -> problems(nodes, states));
  }

  private List<Problem> problems(List<Long> nodes, Map<Long, NodeState> states) {
    List<Problem> problems = new ArrayList<>();
    GroupView view = control.viewHere();
    List<Long> voters = nodes(view, GroupMember.Role.VOTER);
    boolean hasMajority = voters.stream().filter(states::containsKey).count() > voters.size() / 2;
    if (!hasMajority || !states.containsKey(view.leaderNodeId())) {
      String summary =
          "The cluster has no leader"
              + (hasMajority ? "" : ", because a majority of its nodes is unreachable");
      problems.add(new Problem(Problem.Kind.NO_LEADER, true, summary, 0));
    }
    List<Long> diverged = DivergenceDetector.divergedNodes(states);
    if (!diverged.isEmpty()) {
      String summary = DivergenceDetector.summary(diverged);
      problems.add(new Problem(Problem.Kind.REPLICAS_DIVERGED, true, summary, 0));
    }
    for (long node : nodes) {
      NodeState state = states.get(node);
      if (state == null) {
        problems.add(new Problem(Problem.Kind.NODE_DOWN, true, "Node " + node + " is down", 0));
      } else if (state.isDiskNearlyFull()) {
        String summary = "The disk on node " + node + " is nearly full";
        problems.add(new Problem(Problem.Kind.DISK_NEARLY_FULL, true, summary, 0));
      }
    }
    problems.addAll(failedReplicas(GroupId.DEFAULT, states));
    return problems;
  }

  /** Returns a problem for each node that answers, but whose replica of a group has failed. */
  public static List<Problem> failedReplicas(GroupId group, Map<Long, NodeState> states) {
    String prefix = group.isDefault() ? "" : group.publicLabel() + ": ";
    return states.entrySet().stream()
        .filter(each -> each.getValue().hasFailed())
        .map(Map.Entry::getKey)
        .map(node -> prefix + "The replica on node " + node + " has failed; see the node's log")
        .map(summary -> new Problem(Problem.Kind.NODE_DOWN, true, summary, 0))
        .toList();
  }

  @Override
  public CompletionStage<Result<Done>> removeNode(long nodeId) {
    return membership.remove(
        nodeId,
        /* returns= */ false,
        () -> Result.then(requireRemovable(nodeId), _ -> namedGroups.requireRemovable(nodeId)));
  }

  private CompletionStage<Result<Done>> requireRemovable(long nodeId) {
    GroupView view = control.viewHere();
    return control
        .states(view.voters())
        .thenApply(
            states ->
                MembershipPlanner.ofDefault(members.all(), DirectoryRecord.NONE, view, states)
                        .needs(nodeId)
                    ? Result.rejected(MembershipService.needed(GroupId.DEFAULT))
                    : Result.accepted(Done.INSTANCE));
  }

  @Override
  public CompletionStage<Result<Done>> transferLeadership(long nodeId) {
    if (members.find(nodeId) == null) {
      return Result.completed(
          new Rejection.InvalidArgument(
              "node_id", "node " + nodeId + " is not a member of the cluster"));
    }
    return nodes(control.viewHere(), GroupMember.Role.VOTER).contains(nodeId)
        ? control.transfer(nodeId).thenApply(result -> settled(result, nodeId))
        : Result.completed(
            new Rejection.InvalidArgument("node_id", "node " + nodeId + " is not a voter"));
  }

  private static Result<Done> settled(ChangeResult result, long nodeId) {
    return switch (result) {
      case ChangeResult.Done() -> Result.accepted(Done.INSTANCE);
      case ChangeResult.NotLeader() -> Result.rejected(new Rejection.LeaderUnknown());
      case ChangeResult.Behind(var entries) ->
          Result.rejected(new Rejection.NodeBehind(nodeId, entries));
      case ChangeResult.Failed(var why) -> Result.rejected(new Rejection.OutcomeUnknown(why));
    };
  }

  private static ClusterStatus.Node node(MemberRecord member, @Nullable NodeState state) {
    return new ClusterStatus.Node(
        member.nodeId(),
        member.address(),
        member.clientAddress(),
        member.role() == MemberRecord.Role.VOTER,
        state != null,
        state != null && !state.hasLog(),
        state == null ? 0 : state.newestMachineVersion(),
        state == null ? Optional.empty() : state.snapshotCopy());
  }

  /** Describes a group from one view of it, and the states of the nodes that have answered. */
  public static ClusterStatus.Group group(
      GroupView view, Map<Long, NodeState> states, int wantedVoters) {
    List<ClusterStatus.Replica> replicas = new ArrayList<>();
    for (GroupMember member : view.members()) {
      NodeState state = states.get(member.nodeId());
      if (state != null && state.replica().isPresent()) {
        ReplicaState replica = state.replica().get();
        replicas.add(
            new ClusterStatus.Replica(
                member.nodeId(),
                replica.appliedIndex(),
                replica.digest().toString(),
                replica.machineVersion()));
      }
    }
    return new ClusterStatus.Group(
        view.leaderNodeId(),
        view.term(),
        nodes(view, GroupMember.Role.VOTER),
        nodes(view, GroupMember.Role.LEARNER),
        view.committedIndex(),
        replicas,
        wantedVoters,
        DivergenceDetector.divergedNodes(states));
  }

  private static List<Long> nodes(GroupView view, GroupMember.Role role) {
    return view.members().stream()
        .filter(member -> member.role() == role)
        .map(GroupMember::nodeId)
        .toList();
  }
}
