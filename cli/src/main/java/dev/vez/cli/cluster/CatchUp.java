package dev.vez.cli.cluster;

import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.ClusterNode;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.SnapshotProgress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Tracks whether all replicas exist and have caught up. The target is the leader's applied index
 * when first observed; with a moving target, a busy cluster would never be in sync.
 *
 * <p>The commit index is not a suitable target: it counts the consensus library's internal entries,
 * which no replica applies.
 */
final class CatchUp {

  /** Applied index of the leader when it was first seen; -1 before that. */
  private long target = -1;

  private List<String> missing = List.of("no status yet");

  /** Evaluates a new status. Returns whether all replicas have caught up. */
  boolean isComplete(GetStatusResponse status) {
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
    ClusterGroup group = status.getGroup();
    int replicas = group.getVotersCount() + group.getLearnersCount();
    if (group.getLeaderNodeId() == 0) {
      found.add("there is no leader");
    } else if (group.getReplicasList().stream()
        .noneMatch(it -> it.getNodeId() == group.getLeaderNodeId())) {
      found.add("the leader does not answer: node " + group.getLeaderNodeId());
    } else if (group.getVotersCount() < group.getWantedVoters()) {
      found.add(
          "there are " + group.getVotersCount() + " of " + group.getWantedVoters() + " voters");
    } else if (replicas < status.getNodesCount()) {
      found.add("there are " + replicas + " of " + status.getNodesCount() + " replicas");
    } else {
      if (target < 0) {
        target = appliedBy(group.getLeaderNodeId(), group);
      }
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
    missing = found;
    return found.isEmpty();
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
  String missing() {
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
