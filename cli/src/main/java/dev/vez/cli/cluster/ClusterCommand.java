package dev.vez.cli.cluster;

import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez cluster}: commands for clusters. */
@Command(
    name = "cluster",
    description = "Inspects and manages a cluster.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ClusterStatusCommand.class,
      ClusterRemoveCommand.class,
      ClusterTransferCommand.class,
      ClusterSecretCommand.class
    })
public final class ClusterCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
