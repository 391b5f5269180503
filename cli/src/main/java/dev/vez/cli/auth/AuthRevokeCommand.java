package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.RevokeApiKeyRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez auth revoke}. */
@Command(
    name = "revoke",
    description = "Revokes an API key on all nodes and closes its streams.",
    footer = {
      "",
      "vez auth list shows the IDs.",
      "",
      "Example:",
      "  vez auth revoke 01a20b7e-8250-7000-85c8-923e69af1108"
    })
final class AuthRevokeCommand extends BrokerCommand {

  @Parameters(paramLabel = "KEY_ID", description = "ID of the API key.")
  private String id = "";

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getRevokeApiKeyMethod(),
            RevokeApiKeyRequest.newBuilder().setKeyId(id).build()),
        "Revoked API key " + TerminalText.of(id));
  }
}
