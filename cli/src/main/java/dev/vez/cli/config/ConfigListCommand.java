package dev.vez.cli.config;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.ConfigEntry;
import dev.vez.protos.vez.v1.ListConfigRequest;
import dev.vez.protos.vez.v1.ListConfigResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez config list}. */
@Command(
    name = "list",
    description = "Lists up to 10000 keys and values, sorted by key.",
    footer = {"", "Example:", "  vez config list --prefix plan."})
final class ConfigListCommand extends BrokerCommand {

  @Option(
      names = "--prefix",
      paramLabel = "P",
      description = "List only keys with this prefix (default: all).")
  private String prefix = "";

  @Override
  protected void run(BrokerSession session) {
    print(
        session.call(
            VezAdminGrpc.getListConfigMethod(),
            ListConfigRequest.newBuilder().setPrefix(prefix).build()),
        this::printForPeople);
  }

  private void printForPeople(ListConfigResponse config) {
    Columns columns = Columns.ofTexts("KEY", "VALUE");
    for (ConfigEntry entry : config.getEntriesList()) {
      columns.row(TerminalText.of(entry.getKey()), TerminalText.of(entry.getValue()));
    }
    columns.print(out(), "No config entries found.");
  }
}
