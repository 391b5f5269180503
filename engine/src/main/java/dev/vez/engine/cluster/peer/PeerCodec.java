package dev.vez.engine.cluster.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnsafeByteOperations;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.cluster.peer.proto.EarlierDigest;
import dev.vez.engine.cluster.peer.proto.Member;
import dev.vez.engine.cluster.peer.proto.NodeStateResponse;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.engine.cluster.peer.proto.SnapshotProgress;
import dev.vez.engine.group.ReplicaState;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.SnapshotCopy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Encodes and decodes the values of requests between nodes. */
public final class PeerCodec {

  private PeerCodec() {}

  public static Bytes encode(MessageLite message) {
    return Bytes.wrap(message.toByteArray());
  }

  /** Decodes a request. Throws {@link IllegalArgumentException} if it is malformed. */
  public static PeerRequest question(Bytes bytes) {
    try {
      return PeerRequest.parseFrom(wire(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("Malformed request from another node", e);
    }
  }

  /** Decodes a response. Throws {@link IllegalArgumentException} if it is malformed. */
  static PeerReply answer(Bytes bytes) {
    try {
      return PeerReply.parseFrom(wire(bytes));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalArgumentException("Malformed response from another node", e);
    }
  }

  /** Shares the array with the result. Neither side ever writes to it. */
  public static ByteString wire(Bytes bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes.array(), bytes.offset(), bytes.size());
  }

  public static Bytes bytes(ByteString bytes) {
    return Bytes.wrap(bytes.toByteArray());
  }

  public static Member member(MemberRecord member) {
    return Member.newBuilder()
        .setNodeId(member.nodeId())
        .setFolderId(member.folderId())
        .setAddress(member.address())
        .setClientAddress(member.clientAddress())
        .setLearner(member.role() == MemberRecord.Role.LEARNER)
        .build();
  }

  /** Decodes a member. Throws {@link IllegalArgumentException} if it is malformed. */
  public static MemberRecord member(Member member) {
    return new MemberRecord(
        member.getNodeId(),
        member.getFolderId(),
        member.getAddress(),
        member.getClientAddress(),
        member.getLearner() ? MemberRecord.Role.LEARNER : MemberRecord.Role.VOTER);
  }

  private static Member groupMember(GroupMember member) {
    return Member.newBuilder()
        .setNodeId(member.nodeId())
        .setIncarnation(member.incarnation())
        .setAddress(member.address())
        .setLearner(member.role() == GroupMember.Role.LEARNER)
        .build();
  }

  private static GroupMember groupMember(Member member) {
    return new GroupMember(
        member.getNodeId(),
        member.getIncarnation(),
        member.getAddress(),
        member.getLearner() ? GroupMember.Role.LEARNER : GroupMember.Role.VOTER);
  }

  public static NodeStateResponse nodeState(NodeState state) {
    NodeStateResponse.Builder encoded =
        NodeStateResponse.newBuilder()
            .setIncarnation(state.incarnation())
            .setTerm(state.term())
            .setLastIndex(state.lastIndex())
            .setGroupsMax(state.groupsMax())
            .setLeaderNodeId(state.view().leaderNodeId())
            .setCommittedIndex(state.view().committedIndex())
            .addAllMembers(state.view().members().stream().map(PeerCodec::groupMember).toList())
            .setNewestMachineVersion(state.newestMachineVersion())
            .setFailed(state.hasFailed())
            .setDiskNearlyFull(state.isDiskNearlyFull());
    state
        .replica()
        .ifPresent(
            replica ->
                encoded
                    .setOpen(true)
                    .setAppliedIndex(replica.appliedIndex())
                    .setDigestHigh(replica.digest().high())
                    .setDigestLow(replica.digest().low())
                    .setMachineVersion(replica.machineVersion())
                    .addAllEarlierDigests(earlierDigests(replica)));
    state
        .snapshotCopy()
        .ifPresent(
            copy ->
                encoded.setSnapshotCopy(
                    SnapshotProgress.newBuilder()
                        .setCopiedBytes(copy.copiedBytes())
                        .setTotalBytes(copy.totalBytes())
                        .setBytesPerSecond(copy.bytesPerSecond())));
    return encoded.build();
  }

  public static NodeState nodeState(NodeStateResponse state) {
    SnapshotProgress copy = state.getSnapshotCopy();
    return new NodeState(
        new GroupView(
            state.getTerm(),
            state.getLeaderNodeId(),
            state.getMembersList().stream().map(PeerCodec::groupMember).toList(),
            state.getLastIndex(),
            state.getCommittedIndex(),
            /* snapshotIndex= */ 0),
        state.getIncarnation(),
        state.getGroupsMax(),
        state.getNewestMachineVersion(),
        state.getDiskNearlyFull(),
        state.getFailed(),
        state.getOpen()
            ? Optional.of(
                new ReplicaState(
                    state.getAppliedIndex(),
                    new Digest(state.getDigestHigh(), state.getDigestLow()),
                    state.getMachineVersion(),
                    earlierDigests(state)))
            : Optional.empty(),
        state.hasSnapshotCopy()
            ? Optional.of(
                new SnapshotCopy(
                    copy.getCopiedBytes(), copy.getTotalBytes(), copy.getBytesPerSecond()))
            : Optional.empty());
  }

  private static List<EarlierDigest> earlierDigests(ReplicaState replica) {
    return new TreeMap<>(replica.earlierDigests())
        .entrySet().stream()
            .map(
                each ->
                    EarlierDigest.newBuilder()
                        .setIndex(each.getKey())
                        .setHigh(each.getValue().high())
                        .setLow(each.getValue().low())
                        .build())
            .toList();
  }

  private static Map<Long, Digest> earlierDigests(NodeStateResponse state) {
    Map<Long, Digest> digests = new TreeMap<>();
    state
        .getEarlierDigestsList()
        .forEach(each -> digests.put(each.getIndex(), new Digest(each.getHigh(), each.getLow())));
    return digests;
  }
}
