package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.Routes.toDefault;

import dev.vez.adapters.grpc.call.CallRelay;
import dev.vez.adapters.grpc.call.CallScope;
import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.adapters.grpc.call.OpenCallRegistry;
import dev.vez.ports.api.ClusterAdmin;
import dev.vez.ports.api.ClusterStatus;
import dev.vez.ports.api.UseCases;
import dev.vez.ports.consensus.SnapshotCopy;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.ClusterGroup;
import dev.vez.protos.vez.v1.ClusterNode;
import dev.vez.protos.vez.v1.GetStatusResponse;
import dev.vez.protos.vez.v1.GroupReplica;
import dev.vez.protos.vez.v1.RemoveNodeResponse;
import dev.vez.protos.vez.v1.SnapshotProgress;
import dev.vez.protos.vez.v1.TransferLeadershipResponse;
import io.grpc.ServerServiceDefinition;

/** The methods of {@code vez.v1.ClusterAdmin}. */
final class ClusterAdminMethods {

  private final UseCases useCases;

  ClusterAdminMethods(UseCases useCases) {
    this.useCases = useCases;
  }

  ServerServiceDefinition bind(CallRelay relay, OpenCallRegistry calls) {
    return new MethodBindings(
            new ClusterAdminGrpc.ClusterAdminImplBase() {}, useCases, relay, calls)
        // Works without a leader, too.
        .unaryHere(
            ClusterAdminGrpc.getGetStatusMethod(),
            (_, by) -> admin(by).status(),
            ClusterAdminMethods::status)
        .unary(
            ClusterAdminGrpc.getRemoveNodeMethod(),
            toDefault(),
            (request, by) -> admin(by).removeNode(request.getNodeId()),
            _ -> RemoveNodeResponse.getDefaultInstance())
        .unary(
            ClusterAdminGrpc.getTransferLeadershipMethod(),
            toDefault(),
            (request, by) -> admin(by).transferLeadership(request.getNodeId()),
            _ -> TransferLeadershipResponse.getDefaultInstance())
        .build();
  }

  private ClusterAdmin admin(CallScope by) {
    return useCases
        .cluster(by.caller())
        .orElseThrow(() -> new IllegalStateException("This node is not part of a cluster"));
  }

  private static GetStatusResponse status(ClusterStatus status) {
    GetStatusResponse.Builder answer =
        GetStatusResponse.newBuilder().setClusterId(status.clusterId());
    for (ClusterStatus.Node node : status.nodes()) {
      ClusterNode.Builder added =
          ClusterNode.newBuilder()
              .setNodeId(node.nodeId())
              .setAddress(node.address())
              .setClientAddress(node.clientAddress())
              .setVoter(node.isVoter())
              .setReachable(node.isReachable())
              .setJoining(node.isJoining())
              .setNewestMachineVersion(node.newestMachineVersion());
      node.snapshotCopy().map(ClusterAdminMethods::progress).ifPresent(added::setSnapshotCopy);
      answer.addNodes(added);
    }
    return answer.setGroup(group(status.group())).build();
  }

  static ClusterGroup group(ClusterStatus.Group group) {
    return ClusterGroup.newBuilder()
        .setLeaderNodeId(group.leaderNodeId())
        .setTerm(group.term())
        .addAllVoters(group.voters())
        .addAllLearners(group.learners())
        .setCommittedIndex(group.committedIndex())
        .setWantedVoters(group.wantedVoters())
        .addAllDivergedNodes(group.divergedNodes())
        .addAllReplicas(group.replicas().stream().map(ClusterAdminMethods::replica).toList())
        .build();
  }

  private static SnapshotProgress progress(SnapshotCopy copy) {
    return SnapshotProgress.newBuilder()
        .setCopiedBytes(copy.copiedBytes())
        .setTotalBytes(copy.totalBytes())
        .setBytesPerSecond(copy.bytesPerSecond())
        .setRemainingSeconds(copy.remainingSeconds())
        .build();
  }

  private static GroupReplica replica(ClusterStatus.Replica replica) {
    return GroupReplica.newBuilder()
        .setNodeId(replica.nodeId())
        .setAppliedIndex(replica.appliedIndex())
        .setDigest(replica.digest())
        .setMachineVersion(replica.machineVersion())
        .build();
  }
}
