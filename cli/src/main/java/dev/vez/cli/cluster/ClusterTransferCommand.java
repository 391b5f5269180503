package dev.vez.cli.cluster;

import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.TransferLeadershipRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez cluster transfer}. */
@Command(
    name = "transfer",
    description = "Transfers leadership to a voter.",
    footer = {"", "Example: vez cluster transfer 3"})
final class ClusterTransferCommand extends ClusterSubcommand {

  @Parameters(paramLabel = "NODE", description = "Node ID of the voter.")
  private long node;

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            ClusterAdminGrpc.getTransferLeadershipMethod(),
            TransferLeadershipRequest.newBuilder().setNodeId(node).build()),
        "Node " + node + " is the leader");
  }
}
