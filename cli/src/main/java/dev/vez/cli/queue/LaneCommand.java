package dev.vez.cli.queue;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.protos.vez.v1.MessageRequest;
import dev.vez.protos.vez.v1.MessageState;
import dev.vez.protos.vez.v1.PeekMessagesRequest;
import dev.vez.protos.vez.v1.PeekedMessage;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code vez lane}. */
@Command(
    name = "lane",
    description = "Repairs a blocked lane. See also vez retry and vez tenant resume.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = LaneCommand.Skip.class)
public final class LaneCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;

  @Command(
      name = "skip",
      description =
          "Moves a lane's first message to the dead letters if it has failed, so that the others can run.",
      footer = {"", "Example: vez lane skip hooks acme endpoint-7"})
  static final class Skip extends BrokerCommand {

    @Parameters(index = "0", paramLabel = "QUEUE", description = "Name of the queue.")
    private String queue = "";

    @Parameters(index = "1", paramLabel = "TENANT", description = "Name of the tenant.")
    private String tenant = "";

    @Parameters(
        index = "2",
        arity = "0..1",
        paramLabel = "LANE",
        description = "Name of the lane; omit it for a tenant without lanes.")
    private String lane = "";

    @Override
    protected void run(BrokerSession session) {
      PeekedMessage first =
          session
              .peek(
                  PeekMessagesRequest.newBuilder()
                      .setQueue(queue)
                      .setTenant(tenant)
                      .setLane(lane)
                      .setState(MessageState.MESSAGE_STATE_PENDING))
              .findFirst()
              .filter(
                  each ->
                      each.getMessage().getMetadata().getAttempts() > 0
                          || each.getDeclines() > 0
                          || each.getLosses() > 0)
              .orElseThrow(
                  () ->
                      new CommandFailure(
                          "no failed message blocks this lane now. It may be running; see vez explain"));
      MessageRequest request =
          MessageRequest.newBuilder().setQueue(queue).setPlace(first.getPlace()).build();
      print(
          session.call(VezAdminGrpc.getDeadLetterMessageMethod(), request),
          "Moved message %s to the dead letters".formatted(first.getMessage().getId()));
    }
  }
}
