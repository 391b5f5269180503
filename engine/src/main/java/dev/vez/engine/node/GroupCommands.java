package dev.vez.engine.node;

import dev.vez.domain.command.GroupCommand;
import dev.vez.domain.id.GroupId;
import dev.vez.engine.GroupServices;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.PeerRequest;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.api.GroupAdmin;
import dev.vez.ports.api.Route;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Commits the nodes' own commands for groups, at whichever node leads the log.
 *
 * @param groupServices returns this node's services of a group, or null
 * @param peers null on a standalone node
 */
record GroupCommands(
    GroupRouter router,
    IntFunction<@Nullable GroupServices> groupServices,
    @Nullable PeerClient peers) {

  private static final long RETRY_AFTER_MILLIS = 30_000;

  /** Commits a command in a group's log. Waits for a leader for a limited time. */
  CompletionStage<Result<Done>> commit(GroupId group, GroupCommand command) {
    return atLeader(
        group,
        () -> commitHere(group.number(), command),
        request -> request.setGroupCommand(PeerCodec.wire(LogEntryCodec.encodeCommand(command))));
  }

  /**
   * Executes a request at a group's leader.
   *
   * @param kind completes the request for another node
   */
  CompletionStage<Result<Done>> atLeader(
      GroupId group,
      Supplier<CompletionStage<Result<Done>>> here,
      UnaryOperator<PeerRequest.Builder> kind) {
    return router.call(
        new Route.ToGroup(group.name()),
        _ -> here.get(),
        leader -> {
          PeerClient client = Objects.requireNonNull(peers);
          return client.ask(
              leader.nodeId(),
              kind.apply(client.question().setGroup(group.number())),
              answer -> answer.hasDone() ? Done.INSTANCE : null);
        });
  }

  /** Commits a command if this node leads the group. */
  CompletionStage<Result<Done>> commitHere(int group, GroupCommand command) {
    GroupServices services = groupServices.apply(group);
    if (services == null) {
      return Result.completed(new Rejection.LeaderUnknown());
    }
    return Result.then(
        services.group().submit(command),
        outcome ->
            switch ((GroupCommand.Outcome) outcome) {
              case GroupCommand.Changed() ->
                  CompletableFuture.completedFuture(Result.accepted(Done.INSTANCE));
              case GroupCommand.TooManyGroups(var max) -> Result.completed(tooMany(max));
              case GroupCommand.UnknownGroup(var name) ->
                  Result.completed(new Rejection.GroupNotFound(name));
              case GroupCommand.Invalid(var field, var problem) ->
                  Result.completed(new Rejection.InvalidArgument(field, problem));
            });
  }

  static Rejection tooMany(int groupsMax) {
    return new Rejection.ResourceExhausted(
        GroupAdmin.LIMIT,
        groupsMax == 0
            ? "groups are not enabled: set groups.max in the configuration of every node, and restart the nodes one at a time"
            : "all "
                + groupsMax
                + " groups are in use: delete one without queues (vez group delete), add the queue to one with vez group add, or raise groups.max on every node",
        RETRY_AFTER_MILLIS);
  }
}
