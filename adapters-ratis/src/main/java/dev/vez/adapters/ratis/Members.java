package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.GroupMember;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * Converts between the consensus port's members and Ratis peers. Ratis calls a learner a listener.
 * A peer ID has the form {@code NODE-INCARNATION}.
 */
final class Members {

  private Members() {}

  static RaftPeerId peerId(long nodeId, long incarnation) {
    return RaftPeerId.valueOf(nodeId + "-" + incarnation);
  }

  static RaftPeerId peerId(GroupMember member) {
    return peerId(member.nodeId(), member.incarnation());
  }

  /**
   * Returns the node ID of a peer, or 0 for null.
   *
   * @throws IllegalArgumentException if the peer ID is malformed
   */
  static long nodeId(@Nullable RaftPeerId peer) {
    return peer == null ? 0 : Long.parseLong(peer.toString().split("-", 2)[0]);
  }

  static RaftPeer peer(GroupMember member) {
    return RaftPeer.newBuilder()
        .setId(peerId(member))
        .setAddress(member.address())
        .setStartupRole(
            switch (member.role()) {
              case VOTER -> RaftPeerRole.FOLLOWER;
              case LEARNER -> RaftPeerRole.LISTENER;
            })
        .build();
  }

  /** Returns the members according to the newest configuration, sorted by node ID. */
  static List<GroupMember> of(RaftConfiguration configuration) {
    SortedMap<Long, GroupMember> members = new TreeMap<>();
    put(members, configuration::getCurrentPeers);
    return List.copyOf(members.values());
  }

  /**
   * Returns the members, and also the nodes whose removal has not been committed yet, because their
   * votes still count. Ratis uses a new configuration as soon as it is in the log. Sorted by node
   * ID.
   */
  static List<GroupMember> untilRemoved(RaftConfiguration configuration) {
    SortedMap<Long, GroupMember> members = new TreeMap<>();
    put(members, configuration::getPreviousPeers);
    put(members, configuration::getCurrentPeers);
    return List.copyOf(members.values());
  }

  static List<RaftPeer> peers(List<GroupMember> members, GroupMember.Role role) {
    return members.stream().filter(it -> it.role() == role).map(Members::peer).toList();
  }

  private static void put(
      Map<Long, GroupMember> members, Function<RaftPeerRole, Collection<RaftPeer>> peers) {
    put(members, peers.apply(RaftPeerRole.FOLLOWER), GroupMember.Role.VOTER);
    put(members, peers.apply(RaftPeerRole.LISTENER), GroupMember.Role.LEARNER);
  }

  private static void put(
      Map<Long, GroupMember> members, Collection<RaftPeer> peers, GroupMember.Role role) {
    for (RaftPeer peer : peers) {
      long nodeId = nodeId(peer.getId());
      long incarnation = Long.parseLong(peer.getId().toString().split("-", 2)[1]);
      members.put(nodeId, new GroupMember(nodeId, incarnation, peer.getAddress(), role));
    }
  }
}
