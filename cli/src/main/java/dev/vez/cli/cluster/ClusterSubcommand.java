package dev.vez.cli.cluster;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.ClusterAdminGrpc;
import dev.vez.protos.vez.v1.GetStatusRequest;
import dev.vez.protos.vez.v1.GetStatusResponse;

/** Base class of the {@code vez cluster} subcommands. */
abstract class ClusterSubcommand extends BrokerCommand {

  static GetStatusResponse status(BrokerSession session) {
    return session.call(
        ClusterAdminGrpc.getGetStatusMethod(), GetStatusRequest.getDefaultInstance());
  }
}
