package dev.vez.engine.cluster.membership;

import dev.vez.domain.record.Placement;
import dev.vez.engine.cluster.membership.ReplicaPlacement.Step;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * Computes the next steps until the Raft members of a named group are its wanted nodes. A move adds
 * a voter before it removes one. A node that was removed from the cluster goes first, because there
 * may be no other.
 *
 * @param view the group as its leader sees it
 * @param isClusterMember whether a node still belongs to the cluster
 * @param isRunning whether a node reports the replica that the placement lists. It may still have
 *     an earlier replica, which it will delete, so that one must never get a vote
 */
record GroupMoves(
    Placement placement, GroupView view, LongPredicate isClusterMember, LongPredicate isRunning) {

  /** The steps that can be taken now, the best first. Each is safe by itself. */
  List<Step> steps() {
    List<Long> voters = view.voters();
    List<Long> wanted = placement.wantedNodes();
    Stream<Step> removals =
        view.nodes().stream()
            .filter(node -> !wanted.contains(node))
            .filter(
                node ->
                    !isClusterMember.test(node)
                        || !voters.contains(node)
                        || voters.size() > wanted.size())
            .filter(this::leavesMajority)
            .sorted(
                Comparator.comparing((Long node) -> isRunning.test(node))
                    .thenComparing(node -> node == view.leaderNodeId()))
            .flatMap(this::leave);
    Stream<Step> additions =
        placement.wanted().stream()
            .filter(each -> !voters.contains(each.nodeId()) && isRunning.test(each.nodeId()))
            .map(each -> new GroupMember(each.nodeId(), each.address(), GroupMember.Role.VOTER))
            .map(voter -> new Step.Change(new MembershipChange.AddVoter(voter)));
    return Stream.concat(removals, additions).toList();
  }

  private boolean leavesMajority(long leaving) {
    List<Long> others = view.voters().stream().filter(node -> node != leaving).toList();
    return others.stream().filter(isRunning::test).count() > others.size() / 2;
  }

  /** A leader first transfers its leadership. */
  private Stream<Step> leave(long node) {
    return node == view.leaderNodeId()
        ? placement.wantedNodes().stream()
            .filter(each -> view.voters().contains(each) && isRunning.test(each))
            .map(Step.Transfer::new)
        : Stream.of(new Step.Change(new MembershipChange.Remove(node)));
  }
}
