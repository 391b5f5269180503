package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez tenant}: commands for the tenants of a queue. */
@Command(
    name = "tenant",
    description = "Sets limits and weights for individual tenants, and pauses or erases them.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      TenantListCommand.class,
      ShowCommand.class,
      SetCommand.class,
      ResetCommand.class,
      PauseCommand.class,
      ResumeCommand.class,
      TenantEraseCommand.class
    })
public final class TenantCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
