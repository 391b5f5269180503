package dev.vez.engine.cluster.membership;

import dev.vez.domain.record.MemberRecord;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Computes the next steps until every node has a replica, and enough of them vote. The steps depend
 * only on the current state. Any new leader can therefore continue the work.
 *
 * <p>The first three nodes vote, or the first five if there are that many. A node remains a voter
 * until it leaves the cluster. Then a learner takes its place.
 */
public final class ReplicaPlacement {

  /** A single change. */
  sealed interface Step {

    /** Changes the members. */
    record Change(MembershipChange change) implements Step {
      /** For log messages. */
      @Override
      public String toString() {
        return switch (change) {
          case MembershipChange.AddLearner(var node) ->
              "add node " + node.nodeId() + " as a learner";
          case MembershipChange.AddVoter(var node) -> "make node " + node.nodeId() + " a voter";
          case MembershipChange.Remove(var nodeId) -> "remove node " + nodeId;
        };
      }
    }

    /** Transfers leadership to a node. */
    record Transfer(long nodeId) implements Step {
      /** For log messages. */
      @Override
      public String toString() {
        return "transfer leadership to node " + nodeId;
      }
    }
  }

  private final Map<Long, MemberRecord> members = new TreeMap<>();
  private final GroupView view;
  private final Set<Long> reachable;

  /**
   * Describes the current state.
   *
   * @param members of the cluster
   * @param view the group as the leader sees it
   * @param reachable nodes that answer
   */
  ReplicaPlacement(Collection<MemberRecord> members, GroupView view, Set<Long> reachable) {
    members.forEach(member -> this.members.put(member.nodeId(), member));
    this.view = view;
    this.reachable = reachable;
  }

  /** Returns how many voters the group should have. */
  public static int votersOf(Collection<MemberRecord> members) {
    int nodes = (int) members.stream().filter(ReplicaPlacement::mayVote).count();
    return nodes < 5 ? Math.min(nodes, 3) : 5;
  }

  /**
   * The steps that can be taken now. Empty if nothing has to change or can change now.
   *
   * <p>There is a step for each new node, so that an unresponsive node does not block the others.
   */
  List<Step> steps() {
    List<Step> leaving =
        view.members().stream()
            .map(GroupMember::nodeId)
            .filter(node -> !members.containsKey(node))
            .flatMap(node -> leave(view, node).stream())
            .limit(1)
            .toList();
    return leaving.isEmpty() ? join(view) : leaving;
  }

  /** Removes a node. A leader first transfers its leadership. The last voter stays. */
  private List<Step> leave(GroupView view, long nodeId) {
    if (view.leaderNodeId() != nodeId) {
      return List.of(new Step.Change(new MembershipChange.Remove(nodeId)));
    }
    return view.voters().stream()
        .filter(each -> each != nodeId && reachable.contains(each) && members.containsKey(each))
        .limit(1)
        .<Step>map(each -> new Step.Transfer(each))
        .toList();
  }

  private List<Step> join(GroupView view) {
    List<Long> voters = view.voters();
    List<Long> present = view.nodes();
    long vacant = votersOf(members.values()) - voters.stream().filter(members::containsKey).count();
    List<Step> steps = new ArrayList<>();
    // A node that answers is preferred, because the others may never return.
    for (MemberRecord member :
        members.values().stream()
            .filter(member -> !voters.contains(member.nodeId()))
            // A new node answers only once it is a member of the group.
            .filter(
                member -> reachable.contains(member.nodeId()) || !present.contains(member.nodeId()))
            .sorted(Comparator.comparing(member -> !reachable.contains(member.nodeId())))
            .toList()) {
      long node = member.nodeId();
      String address = member.address();
      if (mayVote(member) && vacant > 0) {
        vacant--;
        GroupMember voter = new GroupMember(node, address, GroupMember.Role.VOTER);
        steps.add(new Step.Change(new MembershipChange.AddVoter(voter)));
      } else if (!present.contains(node)) {
        GroupMember learner = new GroupMember(node, address, GroupMember.Role.LEARNER);
        steps.add(new Step.Change(new MembershipChange.AddLearner(learner)));
      }
    }
    return steps;
  }

  private static boolean mayVote(MemberRecord member) {
    return member.role() == MemberRecord.Role.VOTER;
  }
}
