package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez auth acl set}. */
@Command(
    name = "set",
    description = "Replaces all permissions of an API key.",
    footer = {
      "",
      "Without --perm, the key loses all permissions.",
      "",
      "Example:",
      "  vez auth acl set KEY_ID --perm consume:invoices --perm produce:payments.*"
    })
final class AuthAclSetCommand extends BrokerCommand {

  @Parameters(paramLabel = "KEY_ID", description = "ID of the API key.")
  private String id = "";

  @Option(
      names = "--perm",
      paramLabel = "KIND:PATTERN",
      description = "Permission, as in vez auth create; repeatable.")
  private List<String> permissions = new ArrayList<>();

  @Override
  protected void check() {
    PermissionsText.parse(this, permissions);
  }

  @Override
  protected void run(BrokerSession session) {
    print(
        PermissionsText.set(session, id, PermissionsText.parse(this, permissions)),
        "ACL updated for key " + TerminalText.of(id));
  }
}
