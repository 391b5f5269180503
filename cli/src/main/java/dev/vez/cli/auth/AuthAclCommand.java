package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez auth acl}: the permissions of an API key. */
@Command(
    name = "acl",
    description = "Sets and shows the permissions of an API key.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {AuthAclSetCommand.class, AuthAclGetCommand.class})
final class AuthAclCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
