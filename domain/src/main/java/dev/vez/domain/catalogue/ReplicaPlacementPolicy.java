package dev.vez.domain.catalogue;

import dev.vez.domain.command.GroupCommand.Candidate;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.domain.record.Placement.Replica;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes of named groups. It balances the numbers of replicas and of preferred leaders,
 * not the load. Ties go to the lower node ID.
 *
 * @param members the members of the cluster, ordered by node ID
 */
public record ReplicaPlacementPolicy(
    Collection<NamedGroup> groups, Collection<MemberRecord> members, List<Candidate> candidates) {

  /** Whether a group has too few nodes, and can get another one. */
  public boolean canGrow(Placement placement) {
    return !additions(placement).isEmpty();
  }

  /**
   * Returns the placement with as many of the missing nodes as are available, and a new preferred
   * leader.
   */
  Placement grow(Placement placement, long index) {
    List<Replica> wanted = new ArrayList<>(placement.wanted());
    additions(placement)
        .forEach(
            node ->
                wanted.add(
                    Objects.requireNonNullElse(
                        placement.on(node.nodeId()), Replica.on(node, index))));
    wanted.sort(
        Comparator.comparingLong(
            each ->
                preferences(each.nodeId())
                    - (each.nodeId() == placement.preferredLeader() ? 1 : 0)));
    return placement.withWanted(wanted, placement.size(), index);
  }

  /** Returns the founders of a new group, the preferred leader first. */
  List<MemberRecord> founders() {
    return available()
        .limit(Placement.DEFAULT_SIZE)
        .sorted(Comparator.comparingLong(each -> preferences(each.nodeId())))
        .toList();
  }

  /** Takes leaving replicas back only if there are no other nodes. */
  private List<MemberRecord> additions(Placement placement) {
    Stream<MemberRecord> leaving =
        candidates.stream()
            .filter(each -> placement.leavingNodes().contains(each.nodeId()))
            .flatMap(each -> member(each.nodeId()).stream())
            .filter(ClusterMembers::isVoter);
    return Stream.concat(available().filter(each -> placement.on(each.nodeId()) == null), leaving)
        .limit(placement.size() - placement.wanted().size())
        .toList();
  }

  private Stream<MemberRecord> available() {
    return members.stream()
        .filter(each -> obstacle(each.nodeId()) == null)
        .sorted(
            Comparator.comparingLong((MemberRecord each) -> replicas(each.nodeId()))
                .thenComparingLong(each -> preferences(each.nodeId())));
  }

  /** Returns why a node cannot be given another replica, or null if it can. */
  @Nullable String obstacle(long nodeId) {
    MemberRecord member = member(nodeId).orElse(null);
    if (member == null) {
      return "is not a member of the cluster; see vez cluster status";
    }
    if (member.role() != MemberRecord.Role.VOTER) {
      return "has cluster.learner set, and cannot vote; choose another node";
    }
    Candidate candidate =
        candidates.stream().filter(each -> each.nodeId() == nodeId).findAny().orElse(null);
    if (candidate == null) {
      return "is unreachable or still joining; wait for it, or choose another node";
    }
    return replicas(nodeId) < candidate.groupsMax()
        ? null
        : "has no room for another group; raise its groups.max, or choose another node";
  }

  Optional<MemberRecord> member(long nodeId) {
    return members.stream().filter(each -> each.nodeId() == nodeId && !each.isAway()).findAny();
  }

  private long replicas(long nodeId) {
    return groups.stream().filter(each -> each.placement().on(nodeId) != null).count();
  }

  private long preferences(long nodeId) {
    return groups.stream().filter(each -> each.placement().preferredLeader() == nodeId).count();
  }
}
