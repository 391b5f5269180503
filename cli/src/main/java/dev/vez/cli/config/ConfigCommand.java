package dev.vez.cli.config;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez config}: commands for the runtime configuration. */
@Command(
    name = "config",
    description =
        "Manages the runtime configuration: values for scripts, and Fila's throttle keys.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ConfigSetCommand.class, ConfigGetCommand.class, ConfigListCommand.class})
public final class ConfigCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
