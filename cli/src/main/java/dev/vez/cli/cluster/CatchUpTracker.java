package dev.vez.cli.cluster;

import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.Placement;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.ClusterNode;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.SnapshotProgress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Tracks whether all replicas exist and have caught up. The target is the leader's applied index
 * when first observed; with a moving target, a busy cluster would never be in sync.
 *
 * <p>The commit index is not a suitable target: it counts the consensus library's internal entries,
 * which no replica applies.
 */
public final class CatchUpTracker {

  /** Applied index of each group's leader when it was first seen, by group number. */
  private final Map<Integer, Long> targets = new HashMap<>();

  private List<String> missing = List.of("no status yet");

  /** Evaluates a new status. Returns whether all replicas have caught up. */
  public boolean isComplete(GetStatusResponse status, List<GroupInfo> groups) {
    List<String> found = new ArrayList<>();
    for (ClusterNode node : status.getNodesList()) {
      if (!node.getReachable()) {
        found.add("node " + node.getNodeId() + " is down");
      } else if (node.hasSnapshotCopy()) {
        found.add("node " + node.getNodeId() + " is " + describe(node.getSnapshotCopy()));
      } else if (node.getJoining()) {
        found.add("node " + node.getNodeId() + " is joining");
      }
    }
    found.addAll(problems(GroupId.DEFAULT.number(), status.getGroup(), status.getNodesCount()));
    int nodesMin = Math.min(Placement.DEFAULT_SIZE, status.getGroup().getWantedVoters());
    for (GroupInfo group : groups) {
      problems(group, nodesMin)
          .forEach(problem -> found.add("group " + group.getName() + ": " + problem));
    }
    missing = found;
    return found.isEmpty();
  }

  private List<String> problems(GroupInfo group, int nodesMin) {
    if (group.getHasLeader() && group.getLeavingNodesCount() > 0) {
      return List.of("nodes " + group.getLeavingNodesList() + " are still leaving");
    }
    if (group.getNodesCount() < nodesMin) {
      return List.of(
          "it has "
              + group.getNodesCount()
              + " of "
              + nodesMin
              + " nodes (is groups.max set on all nodes?)");
    }
    return problems(group.getNumber(), group.getRaft(), group.getNodesCount());
  }

  private List<String> problems(int number, ClusterGroup group, int nodes) {
    List<String> found = new ArrayList<>();
    int replicas = group.getVotersCount() + group.getLearnersCount();
    if (group.getLeaderNodeId() == 0) {
      found.add("there is no leader");
    } else if (group.getReplicasList().stream()
        .noneMatch(it -> it.getNodeId() == group.getLeaderNodeId())) {
      found.add("the leader does not answer: node " + group.getLeaderNodeId());
    } else if (group.getVotersCount() < group.getWantedVoters()) {
      found.add(
          "there are " + group.getVotersCount() + " of " + group.getWantedVoters() + " voters");
    } else if (replicas < nodes) {
      found.add("there are " + replicas + " of " + nodes + " replicas");
    } else {
      long target = targets.computeIfAbsent(number, _ -> appliedBy(group.getLeaderNodeId(), group));
      Stream.concat(group.getVotersList().stream(), group.getLearnersList().stream())
          .filter(node -> appliedBy(node, group) < target)
          .forEach(
              node ->
                  found.add(
                      "node "
                          + node
                          + " has applied "
                          + appliedBy(node, group)
                          + " of "
                          + target
                          + " entries"));
    }
    return found;
  }

  /** Describes how far a node has copied a snapshot. */
  static String describe(SnapshotProgress copy) {
    return new SnapshotCopy(copy.getCopiedBytes(), copy.getTotalBytes(), copy.getBytesPerSecond())
        .describe();
  }

  /** Notes that the cluster did not answer. */
  void failed(String reason) {
    missing = List.of(reason);
  }

  /** Describes what was missing in the last status. */
  public String missing() {
    return String.join("; ", missing);
  }

  private static long appliedBy(long node, ClusterGroup group) {
    return group.getReplicasList().stream()
        .filter(replica -> replica.getNodeId() == node)
        .mapToLong(GroupReplica::getAppliedIndex)
        .findFirst()
        .orElse(0);
  }
}
