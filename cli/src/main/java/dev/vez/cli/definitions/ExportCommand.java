package dev.vez.cli.definitions;

import dev.vez.cli.support.BrokerCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.TerminalText;
import dev.vez.domain.config.Target;
import org.tomlj.Toml;
import picocli.CommandLine.Command;

/** {@code vez export}. */
@Command(
    name = "export",
    description = {
      "Prints the definitions of a broker, for vez import: the declared and overridden"
          + " settings of queues, tenants and shared limits, the runtime configuration, and the"
          + " permissions of API keys.",
      "Does not export messages or API key tokens."
    },
    footer = {"", "Example:", "  vez export > vez.toml"})
public final class ExportCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    BrokerState state = BrokerState.read(session);
    for (Target target : state.loneBursts()) {
      String table = TerminalText.of(Definitions.tableOf(target));
      note("Note: the burst of %s is not exported, because it has no rate".formatted(table));
    }
    String toml = state.definitions().toToml();
    switch (format()) {
      case TABLE -> out().print(toml);
      case JSON -> out().print(Toml.parse(toml).toJson());
    }
  }
}
