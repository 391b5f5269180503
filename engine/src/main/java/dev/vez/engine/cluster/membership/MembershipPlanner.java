package dev.vez.engine.cluster.membership;

import static dev.vez.ports.consensus.GroupMember.Role.LEARNER;
import static dev.vez.ports.consensus.GroupMember.Role.VOTER;

import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.Placement;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides how any Raft group gets from its members to its wanted replicas. It is a pure function of
 * the wanted and the observed state, so any new leader can continue. Its rules (ADR 50):
 *
 * <ul>
 *   <li>No step takes the majority from a group.
 *   <li>A voter on a node of the cluster leaves only once the group has its size without it. If the
 *       voter is running, that many others must also be up to date.
 * </ul>
 *
 * @param wanted the replicas that should be members, each in the highest role that it may have
 * @param size number of voters that the group should have
 * @param cluster the members of the cluster
 * @param view the group as its leader sees it
 * @param states of the nodes that answer, requested at the same time
 */
public record MembershipPlanner(
    List<GroupMember> wanted,
    int size,
    List<MemberRecord> cluster,
    GroupView view,
    Map<Long, NodeState> states) {

  /** How many committed entries an up-to-date replica may lack, because they are in flight. */
  private static final long LAG_MAX = 64;

  /**
   * Plans {@code default}, which has a replica on every node. A removed node keeps its replica
   * while it runs and has named groups, because it needs the directory to hand them over.
   */
  public static MembershipPlanner ofDefault(
      List<MemberRecord> cluster,
      DirectoryRecord directory,
      GroupView view,
      Map<Long, NodeState> states) {
    Stream<GroupMember> members =
        cluster.stream()
            .map(
                it ->
                    new GroupMember(
                        it.nodeId(),
                        it.incarnation(),
                        it.address(),
                        mayVote(it) ? VOTER : LEARNER));
    Stream<GroupMember> removed =
        directory.groups().stream()
            .flatMap(group -> group.placement().leaving().stream())
            .filter(it -> !contains(cluster, it.nodeId()))
            .map(
                it ->
                    new GroupMember(
                        it.nodeId(),
                        MemberRecord.incarnationOf(it.folderId()),
                        it.address(),
                        LEARNER))
            .filter(it -> isRunning(it, states))
            .distinct();
    return new MembershipPlanner(
        Stream.concat(members, removed).toList(), sizeOfDefault(cluster), cluster, view, states);
  }

  /** Plans a named group. */
  public static MembershipPlanner ofNamed(
      List<MemberRecord> cluster,
      Placement placement,
      GroupView view,
      Map<Long, NodeState> states) {
    int size = Math.clamp(eligible(cluster), placement.wanted().size(), placement.size());
    return new MembershipPlanner(
        voters(placement, placement.wanted()), size, cluster, view, states);
  }

  /** Returns how many voters {@code default} should have: three, or five if there are that many. */
  public static int sizeOfDefault(List<MemberRecord> cluster) {
    return eligible(cluster) < 5 ? Math.min(eligible(cluster), 3) : 5;
  }

  /** Converts replicas of a named group to voters. */
  public static List<GroupMember> voters(Placement placement, List<Placement.Replica> replicas) {
    return replicas.stream()
        .map(it -> new GroupMember(it.nodeId(), placement.incarnationOf(it), it.address(), VOTER))
        .toList();
  }

  /**
   * Returns the steps that can be taken now, the best first. Each is safe by itself, so another one
   * can be tried after a failure.
   */
  List<MembershipStep> steps() {
    List<MembershipStep> steps = new ArrayList<>();
    view.members().stream()
        .filter(it -> !isWanted(it) && mayLeave(it))
        .sorted(Comparator.comparing(this::isCurrent).thenComparing(this::isLeader))
        .flatMap(this::leave)
        .forEach(steps::add);
    long vacancies = vacancies();
    for (GroupMember replica : wanted) {
      GroupMember present = memberOn(replica.nodeId());
      if (!isRunning(replica, states)) {
        continue;
      }
      boolean isLearner = replica.as(LEARNER).equals(present);
      if (replica.role() == VOTER && (present == null || isLearner) && vacancies-- > 0) {
        steps.add(new MembershipStep.Change(new MembershipChange.AddVoter(replica)));
      } else if (present == null) {
        steps.add(new MembershipStep.Change(new MembershipChange.AddLearner(replica.as(LEARNER))));
      }
    }
    return steps;
  }

  /** Describes the next step, or why there is none. Empty if the members are as wanted. */
  public String progress() {
    if (vacancies() <= 0 && view.members().stream().allMatch(this::isWanted)) {
      return "";
    }
    if (view.leaderNodeId() == 0) {
      return "waiting for a leader, which needs a majority of the voters " + view.voters();
    }
    List<MembershipStep> steps = steps();
    if (!steps.isEmpty()) {
      return "next step: " + steps.getFirst();
    }
    return wanted.stream()
        .filter(it -> !isCurrent(it))
        .findFirst()
        .map(
            it ->
                "waiting for node %d, %s"
                    .formatted(
                        it.nodeId(),
                        isRunning(it, states)
                            ? "which is catching up"
                            : "whose replica is not running"))
        .orElse("waiting for a node with room for another replica");
  }

  /**
   * Whether the group would lose its majority if this node and those that were removed before it
   * stopped now. Never true for a group that has already lost it, nor for the last two nodes of a
   * healthy cluster, which have no replacement to wait for.
   */
  public boolean needs(long nodeId) {
    int voters = view.voters().size();
    List<Long> running =
        voters().filter(it -> isRunning(it, states)).map(GroupMember::nodeId).toList();
    return running.contains(nodeId)
        && running.size() > voters / 2
        && running.stream().filter(it -> it != nodeId && contains(cluster, it)).count()
            <= voters / 2
        && (eligible(cluster) > 2 || voters > 2 || running.size() < voters);
  }

  private boolean mayLeave(GroupMember member) {
    if (member.role() == LEARNER) {
      return true;
    }
    List<GroupMember> others = voters().filter(it -> !it.equals(member)).toList();
    if (others.stream().filter(it -> isRunning(it, states)).count() <= others.size() / 2) {
      return false;
    }
    // A removed node goes at once, because there may be no other. So does a deleted incarnation.
    return !contains(cluster, member.nodeId())
        || wanted.stream().anyMatch(it -> it.nodeId() == member.nodeId())
        || others.stream()
                .filter(
                    it ->
                        contains(cluster, it.nodeId())
                            && (isCurrent(it) || !isRunning(member, states)))
                .count()
            >= size;
  }

  /** A leader first transfers its leadership. */
  private Stream<MembershipStep> leave(GroupMember member) {
    return isLeader(member)
        ? wanted.stream()
            .filter(it -> contains(cluster, it.nodeId()) && isCurrent(it))
            .filter(it -> view.members().contains(it.as(VOTER)))
            .map(it -> new MembershipStep.Transfer(it.nodeId()))
        : Stream.of(new MembershipStep.Change(new MembershipChange.Remove(member.nodeId())));
  }

  private long vacancies() {
    return size - voters().filter(it -> isWanted(it) && contains(cluster, it.nodeId())).count();
  }

  private Stream<GroupMember> voters() {
    return view.members().stream().filter(it -> it.role() == VOTER);
  }

  private @Nullable GroupMember memberOn(long nodeId) {
    return view.members().stream().filter(it -> it.nodeId() == nodeId).findAny().orElse(null);
  }

  private boolean isWanted(GroupMember member) {
    return wanted.stream().anyMatch(member::isSameReplica);
  }

  private boolean isLeader(GroupMember member) {
    return member.nodeId() == view.leaderNodeId();
  }

  private boolean isCurrent(GroupMember member) {
    NodeState state = states.get(member.nodeId());
    NodeState leader = states.get(view.leaderNodeId());
    return state != null
        && leader != null
        && isRunning(member, states)
        && state.term() == view.term()
        && state.snapshotCopy().isEmpty()
        && state.lastIndex() + LAG_MAX >= leader.view().committedIndex();
  }

  private static boolean isRunning(GroupMember replica, Map<Long, NodeState> states) {
    NodeState state = states.get(replica.nodeId());
    return state != null && state.incarnation() == replica.incarnation();
  }

  private static boolean contains(List<MemberRecord> cluster, long nodeId) {
    return cluster.stream().anyMatch(it -> it.nodeId() == nodeId);
  }

  private static int eligible(List<MemberRecord> cluster) {
    return (int) cluster.stream().filter(MembershipPlanner::mayVote).count();
  }

  private static boolean mayVote(MemberRecord member) {
    return member.role() == MemberRecord.Role.VOTER;
  }
}
