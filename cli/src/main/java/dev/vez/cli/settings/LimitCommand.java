package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez limit}: commands for shared limits. */
@Command(
    name = "limit",
    description = "Manages the rate and concurrency limits that tenants and queues share.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      LimitListCommand.class,
      ShowCommand.class,
      SetCommand.class,
      ResetCommand.class,
      PauseCommand.class,
      ResumeCommand.class
    })
public final class LimitCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
