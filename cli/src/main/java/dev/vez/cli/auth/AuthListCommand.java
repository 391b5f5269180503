package dev.vez.cli.auth;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ApiKey;
import dev.vez.protos.vez.v1.ListApiKeysRequest;
import dev.vez.protos.vez.v1.ListApiKeysResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;

/** {@code vez auth list}. */
@Command(
    name = "list",
    description = "Lists all API keys, oldest first.",
    footer = {"", "Example:", "  vez auth list"})
final class AuthListCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(VezAdminGrpc.getListApiKeysMethod(), ListApiKeysRequest.getDefaultInstance()),
        this::printForPeople);
  }

  private void printForPeople(ListApiKeysResponse keys) {
    Columns columns =
        Columns.ofTexts("KEY_ID", "NAME", "CREATED_AT_MS", "EXPIRES_AT_MS", "SUPERADMIN", "TENANT");
    for (ApiKey key : keys.getKeysList()) {
      columns.row(
          key.getKeyId(),
          TerminalText.of(key.getName()),
          key.getCreatedAtMs(),
          key.getExpiresAtMs() == 0 ? "never" : key.getExpiresAtMs(),
          key.getSuperadmin() ? "yes" : "no",
          TerminalText.of(key.getTenant()));
    }
    columns.print(out(), "No API keys found.");
  }
}
