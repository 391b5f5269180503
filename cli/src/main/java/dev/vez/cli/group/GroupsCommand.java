package dev.vez.cli.group;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez group}. */
@Command(
    name = "group",
    description = "Gives queues their own Raft log and leader.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      GroupCreateCommand.class,
      GroupAddCommand.class,
      GroupMoveCommand.class,
      GroupListCommand.class,
      GroupDeleteCommand.class
    })
public final class GroupsCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
