package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.ListApiKeysRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez auth acl get}. */
@Command(
    name = "get",
    description = "Shows the permissions of an API key.",
    footer = {"", "Example:", "  vez auth acl get 01a20b7e-8250-7000-85c8-923e69af1108"})
final class AuthAclGetCommand extends BrokerCommand {

  @Parameters(paramLabel = "KEY_ID", description = "ID of the API key.")
  private String id = "";

  @Override
  protected void run(BrokerSession session) {
    ApiKey key =
        session
            .call(VezAdminGrpc.getListApiKeysMethod(), ListApiKeysRequest.getDefaultInstance())
            .getKeysList()
            .stream()
            .filter(each -> each.getKeyId().equals(id))
            .findFirst()
            .orElseThrow(
                () -> new CommandFailure("API key \"" + TerminalText.of(id) + "\" does not exist"));
    print(key, this::printForPeople);
  }

  private void printForPeople(ApiKey key) {
    out().println("Key ID : " + TerminalText.of(id));
    if (!key.getTenant().isEmpty()) {
      out().println("Tenant : " + TerminalText.of(key.getTenant()));
    }
    if (key.getSuperadmin()) {
      out().println("Superadmin: yes");
    } else {
      out().println("Permissions:");
      key.getPermissionsList().forEach(each -> out().println("  " + PermissionsText.text(each)));
    }
  }
}
