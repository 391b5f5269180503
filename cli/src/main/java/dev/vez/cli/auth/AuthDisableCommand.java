package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.DisableAuthenticationRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;

/** {@code vez auth disable}. */
@Command(
    name = "disable",
    description = "Stops requiring API keys on all nodes.",
    footer = {
      "",
      "Remove auth.bootstrap_apikey from the configuration of all nodes first: a node with a"
          + " bootstrap key still requires keys, and re-enables authentication on all nodes when"
          + " it starts.",
      "",
      "Example:",
      "  vez auth disable"
    })
final class AuthDisableCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getDisableAuthenticationMethod(),
            DisableAuthenticationRequest.getDefaultInstance()),
        "API keys are no longer required, except by nodes with a bootstrap key");
  }
}
