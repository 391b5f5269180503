package dev.vez.engine.cluster.peer;

import dev.vez.domain.record.MemberRecord;
import dev.vez.ports.consensus.GroupMember;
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

  /** Initial members of the group, if this node has no log yet. */
  public List<GroupMember> initialMembers() {
    return founder
        ? List.of(new GroupMember(self.nodeId(), self.address(), GroupMember.Role.VOTER))
        : List.of();
  }
}
