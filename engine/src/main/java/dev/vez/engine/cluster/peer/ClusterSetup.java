package dev.vez.engine.cluster.peer;

import dev.vez.domain.record.MemberRecord;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import java.util.List;

/**
 * Identity of this node and the fixed settings of its cluster.
 *
 * @param clusterId identifies the cluster; requests from nodes of other clusters are rejected
 * @param self this node, with the addresses that it announces
 * @param founder whether this node formed the cluster and was its first member
 * @param consensus name of the consensus library, the same on all nodes of a cluster
 */
public record ClusterSetup(String clusterId, MemberRecord self, boolean founder, String consensus) {

  public ClusterSetup {
    if (clusterId.isEmpty()) {
      throw new IllegalArgumentException("The cluster ID is empty");
    }
  }

  /** ID of this node. */
  public long nodeId() {
    return self.nodeId();
  }

  /** This node's replica of {@code default}. */
  public Incarnation incarnation() {
    GroupMember voter =
        new GroupMember(self.nodeId(), self.incarnation(), self.address(), GroupMember.Role.VOTER);
    return new Incarnation(self.incarnation(), founder ? List.of(voter) : List.of());
  }
}
