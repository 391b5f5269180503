package dev.vez.engine.node;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.Placement;
import dev.vez.engine.NodeResources;
import dev.vez.engine.cluster.leadership.LeaderDirectory;
import dev.vez.engine.cluster.membership.Streak;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.group.GroupStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a rolling update may continue: once this node has caught up in all its Raft groups.
 * The answer never changes back, and a group that stays without a leader does not count. So neither
 * a lost group nor an overload can make load balancers drop all nodes.
 */
final class Readiness {

  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Much longer than an election. */
  private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NamedGroups groups;
  private final NodeResources node;

  /** By group number. Checks run one after another, so they need no lock. */
  private final Map<Integer, Progress> progress = new HashMap<>();

  private volatile boolean hasCaughtUp;
  private volatile boolean isStopped;

  Readiness(NamedGroups groups, NodeResources node) {
    this.groups = groups;
    this.node = node;
    hasCaughtUp = !groups.isInCluster();
  }

  boolean hasCaughtUp() {
    return hasCaughtUp;
  }

  /** Checks once per second, until this node has caught up or stops. */
  void watch() {
    if (hasCaughtUp || isStopped) {
      return;
    }
    // Only an up-to-date directory lists all groups of this node.
    var _ =
        check(GroupId.DEFAULT)
            .thenCompose(
                isCurrent -> isCurrent ? checkNamed() : CompletableFuture.completedStage(false))
            .exceptionally(_ -> false)
            .thenAccept(
                isComplete -> {
                  hasCaughtUp = isComplete;
                  node.ports().timers().schedule(INTERVAL_NANOS, this::watch);
                });
  }

  void stop() {
    isStopped = true;
  }

  private CompletionStage<Boolean> checkNamed() {
    CompletionStage<Boolean> all = CompletableFuture.completedStage(true);
    for (NamedGroup group : groups.directory().groups()) {
      if (isNeededBy(group.placement())) {
        all = all.thenCombine(check(group.id()), Boolean::logicalAnd);
      }
    }
    return all;
  }

  /** A rebuilt node is only assigned again after its old replica has been removed. */
  private boolean isNeededBy(Placement placement) {
    MemberRecord self = groups.members().find(node.nodeId());
    boolean canVote = self != null && self.role() == MemberRecord.Role.VOTER;
    boolean hasRoom =
        placement.on(node.nodeId()) != null
            || groups.directory().groupsOn(node.nodeId()).size() < node.options().groupsMax();
    return placement.wantedNodes().contains(node.nodeId())
        || (canVote && hasRoom && placement.wanted().size() < placement.size());
  }

  private CompletionStage<Boolean> check(GroupId group) {
    Progress known = progress.computeIfAbsent(group.number(), _ -> new Progress(group));
    long leader =
        switch (group.isDefault()
            ? groups.groupServices().getFirst().status()
            : groups.statusOf(group)) {
          case GroupStatus.Leading _ -> node.nodeId();
          case GroupStatus.Following(var other) when other != node.nodeId() -> other;
          default -> LeaderDirectory.NOBODY;
        };
    boolean isLost = known.leaderless.hasLasted(leader == LeaderDirectory.NOBODY, LEADERLESS_NANOS);
    if (known.isComplete || leader == LeaderDirectory.NOBODY) {
      return CompletableFuture.completedStage(known.isComplete || isLost);
    }
    return groups
        .control(group.number())
        .states(List.of(leader, node.nodeId()))
        .thenApply(states -> known.update(states.get(leader), states.get(node.nodeId())));
  }

  /** How far this node is in one group. */
  private final class Progress {

    private final GroupId group;
    private final Streak leaderless = new Streak(node.ports().clock());

    /** What the leader had applied at the previous check. A busy leader is always further. */
    private long target = Long.MAX_VALUE;

    private boolean isComplete;

    Progress(GroupId group) {
      this.group = group;
    }

    boolean update(@Nullable NodeState leader, @Nullable NodeState own) {
      if (leader != null && leader.replica().isPresent() && own != null) {
        // Only default has permanent learners.
        List<Long> members = group.isDefault() ? leader.view().nodes() : leader.view().voters();
        isComplete = members.contains(node.nodeId()) && own.appliedIndex() >= target;
        target = leader.appliedIndex();
      }
      return isComplete;
    }
  }
}
