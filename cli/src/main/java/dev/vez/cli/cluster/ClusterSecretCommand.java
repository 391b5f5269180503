package dev.vez.cli.cluster;

import dev.vez.app.tls.GeneratedSecret;
import dev.vez.cli.support.BaseCommand;
import picocli.CommandLine.Command;

/** {@code vez cluster secret}. */
@Command(
    name = "secret",
    description = "Creates a random secret for the nodes of a cluster.",
    footer = {
      "",
      "Set it as cluster.secret, or VEZ_CLUSTER_SECRET, on every node. Nodes derive their"
          + " certificates from the secret.",
      "",
      "Example: vez cluster secret"
    })
final class ClusterSecretCommand extends BaseCommand {

  @Override
  public Integer call() {
    out().println(GeneratedSecret.create());
    return 0;
  }
}
