package dev.vez.ports.api;

import dev.vez.ports.consensus.SnapshotCopy;
import java.util.List;
import java.util.Optional;

/**
 * Status of a cluster at one moment.
 *
 * @param clusterId identifies the cluster
 * @param nodes ordered by node ID
 * @param group the Raft group of the cluster
 */
public record ClusterStatus(String clusterId, List<Node> nodes, Group group) {

  public ClusterStatus {
    nodes = List.copyOf(nodes);
  }

  /**
   * A member of the cluster.
   *
   * @param nodeId the node ID
   * @param address address of its consensus library, as {@code host:port}
   * @param clientAddress address for client requests, as {@code host:port}
   * @param isVoter whether it may vote
   * @param isReachable whether it responds to the node that was asked
   * @param isJoining whether it responds, but has not received the log or a snapshot yet
   * @param newestMachineVersion the newest machine version that it supports, 0 if unknown
   * @param snapshotCopy its progress, if it is copying or installing the leader's snapshot
   */
  public record Node(
      long nodeId,
      String address,
      String clientAddress,
      boolean isVoter,
      boolean isReachable,
      boolean isJoining,
      int newestMachineVersion,
      Optional<SnapshotCopy> snapshotCopy) {}

  /**
   * The Raft group of the cluster.
   *
   * @param leaderNodeId the leader, 0 if unknown
   * @param term the leader's term
   * @param voters node IDs of the voters, in order
   * @param learners node IDs of the learners, in order
   * @param committedIndex log index of the last committed entry
   * @param replicas replicas of the members that have responded, ordered by node ID
   * @param wantedVoters number of voters that the group should have
   * @param divergedNodes nodes whose replicas differ from most others at the same log index, in
   *     order
   */
  public record Group(
      long leaderNodeId,
      long term,
      List<Long> voters,
      List<Long> learners,
      long committedIndex,
      List<Replica> replicas,
      int wantedVoters,
      List<Long> divergedNodes) {

    public Group {
      voters = List.copyOf(voters);
      learners = List.copyOf(learners);
      replicas = List.copyOf(replicas);
      divergedNodes = List.copyOf(divergedNodes);
    }
  }

  /**
   * A node's replica.
   *
   * @param nodeId the node ID
   * @param appliedIndex log index of the last applied entry
   * @param digest digest of the whole state as hexadecimal digits; equal on all nodes at the same
   *     index
   * @param machineVersion version of the rules by which the group applies its log entries
   */
  public record Replica(long nodeId, long appliedIndex, String digest, int machineVersion) {}
}
