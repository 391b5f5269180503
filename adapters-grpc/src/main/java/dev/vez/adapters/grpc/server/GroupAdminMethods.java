package dev.vez.adapters.grpc.server;

import static dev.vez.adapters.grpc.call.Routes.toDefault;

import dev.vez.adapters.grpc.call.MethodBindings;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.record.NamedGroup;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.protos.vez.v1.AddGroupPatternsResponse;
import dev.vez.protos.vez.v1.CreateGroupResponse;
import dev.vez.protos.vez.v1.DeleteGroupResponse;
import dev.vez.protos.vez.v1.GroupInfo;
import dev.vez.protos.vez.v1.ListGroupsResponse;
import dev.vez.protos.vez.v1.MoveGroupResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;

/** The methods of {@code vez.v1.VezAdmin} that administer Raft groups. */
final class GroupAdminMethods {

  private GroupAdminMethods() {}

  static MethodBindings addTo(MethodBindings bindings) {
    return bindings
        .unary(
            VezAdminGrpc.getCreateGroupMethod(),
            toDefault(),
            (request, by) ->
                by.groups()
                    .create(
                        request.getName(),
                        new NamePatterns(request.getQueuesList(), request.getLimitsList()),
                        request.getNodesList()),
            _ -> CreateGroupResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getAddGroupPatternsMethod(),
            toDefault(),
            (request, by) ->
                by.groups()
                    .addPatterns(
                        request.getName(),
                        new NamePatterns(request.getQueuesList(), request.getLimitsList())),
            _ -> AddGroupPatternsResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getMoveGroupMethod(),
            toDefault(),
            (request, by) -> by.groups().move(request.getName(), request.getNodesList()),
            _ -> MoveGroupResponse.getDefaultInstance())
        .unary(
            VezAdminGrpc.getDeleteGroupMethod(),
            toDefault(),
            (request, by) -> by.groups().delete(request.getName(), request.getForce()),
            _ -> DeleteGroupResponse.getDefaultInstance())
        .unaryHere(
            VezAdminGrpc.getListGroupsMethod(),
            (_, by) -> by.groups().list(),
            GroupAdminMethods::listing);
  }

  private static ListGroupsResponse listing(GroupAdmin.Listing listing) {
    ListGroupsResponse.Builder response =
        ListGroupsResponse.newBuilder().setGroupsMax(listing.groupsMax());
    for (GroupAdmin.Status status : listing.groups()) {
      NamedGroup group = status.group();
      GroupInfo.Builder info =
          response
              .addGroupsBuilder()
              .setName(group.name())
              .setNumber(group.number())
              .addAllQueues(group.patterns().queues())
              .addAllLimits(group.patterns().limits())
              .addAllNodes(group.placement().wantedNodes())
              .addAllLeavingNodes(group.placement().leavingNodes())
              .setProgress(status.progress())
              .setHasLeader(status.hasLeader());
      status.raft().map(ClusterAdminMethods::group).ifPresent(info::setRaft);
    }
    return response.build();
  }
}
