package dev.vez.cli.cluster;

import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.RemoveNodeRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez cluster remove}. */
@Command(
    name = "remove",
    description = "Removes a node from the cluster. Does not delete its data folder.",
    footer = {"", "Example: vez cluster remove 3"})
final class ClusterRemoveCommand extends ClusterSubcommand {

  @Parameters(paramLabel = "NODE", description = "Node ID, as shown by \"cluster status\".")
  private long node;

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            ClusterAdminGrpc.getRemoveNodeMethod(),
            RemoveNodeRequest.newBuilder().setNodeId(node).build()),
        "Removed node " + node + "; stop it once vez cluster status no longer lists it in a group");
  }
}
