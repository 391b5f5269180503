package dev.vez.engine.node;

import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.cluster.leadership.RaftAdminClient;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.PeerReply;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.engine.cluster.routing.NamedGroupPeers;
import dev.vez.engine.cluster.routing.PeerReplies;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Connects the named groups to the membership of the cluster, and answers other nodes' requests
 * about them.
 */
record GroupPeers(NamedGroups groups, GroupAdminService admin) implements NamedGroupPeers {

  @Override
  public CompletionStage<PeerReply> handle(PeerRequest request) {
    int group = request.getGroup();
    return switch (request.getKindCase()) {
      case NODE_STATE -> PeerReplies.state(groups.control(group));
      case SPARE_NODE -> PeerReplies.done(spareHere(group, request.getSpareNode()));
      case GROUP_COMMAND -> PeerReplies.done(groups.commands().commitHere(group, command(request)));
      case REPORT -> {
        groups.onReport(request.getFromNodeId(), request.getReport());
        yield CompletableFuture.completedFuture(PeerReply.getDefaultInstance());
      }
      default -> throw new IllegalArgumentException("The request does not concern named groups");
    };
  }

  private static GroupCommand command(PeerRequest request) {
    if (LogEntryCodec.decodeCommand(PeerCodec.bytes(request.getGroupCommand()))
        instanceof GroupCommand command) {
      return command;
    }
    throw new IllegalArgumentException("The command does not concern named groups");
  }

  @Override
  public CompletionStage<Boolean> need(long nodeId) {
    CompletionStage<Boolean> isNeeded = CompletableFuture.completedFuture(false);
    for (NamedGroup group : groups.directory().groupsOn(nodeId)) {
      isNeeded =
          isNeeded.thenCombine(
              groups
                  .commands()
                  .atLeader(
                      group.id(),
                      () -> spareHere(group.number(), nodeId),
                      request -> request.setSpareNode(nodeId)),
              (byOthers, spared) -> byOthers || spared instanceof Result.Rejected<Done>);
    }
    return isNeeded;
  }

  @Override
  public CompletionStage<Result<Done>> requireRemovable(long nodeId) {
    return admin.statuses().requireRemovable(nodeId);
  }

  private CompletionStage<Result<Done>> spareHere(int group, long nodeId) {
    return groups
        .control(group)
        .needsDataOf(nodeId)
        .thenApply(
            isNeeded ->
                isNeeded
                    ? Result.rejected(
                        new Rejection.InvalidArgument("node_id", "the group needs this node"))
                    : Result.accepted(Done.INSTANCE));
  }

  @Override
  public List<RaftAdminClient> hosted() {
    return groups.replicas().all().stream()
        .map(each -> groups.control(each.services().id().number()))
        .toList();
  }

  @Override
  public void onNodeDown(long nodeId) {
    groups.onNodeDown(nodeId);
  }

  @Override
  public void onNodeStates(Map<Long, NodeState> states) {
    var _ = admin.updateCapacity(states);
  }
}
