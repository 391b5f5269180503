package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupMember.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the consensus port's members and JRaft's peers. JRaft identifies a peer by its
 * address and an index. The index holds the node ID. It has only 32 bits, so the incarnation is
 * part of the host: {@code INCARNATION@HOST}, with tildes for the colons of an IPv6 address.
 */
final class Members {

  private Members() {}

  static void checkNodeId(long nodeId) {
    if (nodeId < 1 || nodeId > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "Node id must be from 1 to " + Integer.MAX_VALUE + ", but is " + nodeId);
    }
  }

  static PeerId peer(GroupMember member) {
    checkNodeId(member.nodeId());
    Address address = Address.parse(member.address());
    String host = member.incarnation() + "@" + address.host().replace(':', '~');
    return new PeerId(host, address.port(), (int) member.nodeId());
  }

  /** Returns the address in the text of a peer's endpoint, as {@code host:port}. */
  static String address(String endpoint) {
    return endpoint.substring(endpoint.indexOf('@') + 1).replace('~', ':');
  }

  static Configuration configuration(List<GroupMember> members) {
    Configuration configuration = new Configuration();
    for (GroupMember member : members) {
      switch (member.role()) {
        case VOTER -> configuration.addPeer(peer(member));
        case LEARNER -> configuration.addLearner(peer(member));
      }
    }
    return configuration;
  }

  /** Returns the members of a configuration, sorted by node ID. */
  static List<GroupMember> members(Configuration configuration) {
    List<GroupMember> members = new ArrayList<>();
    configuration.getPeers().forEach(peer -> members.add(member(peer, Role.VOTER)));
    configuration.getLearners().forEach(peer -> members.add(member(peer, Role.LEARNER)));
    members.sort(Comparator.comparingLong(GroupMember::nodeId));
    return members;
  }

  /** Returns the peer with the given node ID, or null. */
  static @Nullable PeerId find(Collection<PeerId> peers, long nodeId) {
    for (PeerId peer : peers) {
      if (peer.getIdx() == nodeId) {
        return peer;
      }
    }
    return null;
  }

  private static GroupMember member(PeerId peer, Role role) {
    String endpoint = peer.getEndpoint().toString();
    long incarnation = Long.parseLong(endpoint.substring(0, endpoint.indexOf('@')));
    return new GroupMember(peer.getIdx(), incarnation, address(endpoint), role);
  }
}
