package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez auth}: commands for API keys. */
@Command(
    name = "auth",
    description = "Creates and revokes API keys, and sets their permissions.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      AuthTokenCommand.class,
      AuthCreateCommand.class,
      AuthListCommand.class,
      AuthRevokeCommand.class,
      AuthAclCommand.class,
      AuthDisableCommand.class
    })
public final class AuthCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
