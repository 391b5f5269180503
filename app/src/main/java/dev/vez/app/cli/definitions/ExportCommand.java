package dev.vez.app.cli.definitions;

import dev.vez.app.cli.support.BrokerCommand;
import dev.vez.app.cli.support.BrokerSession;
import org.tomlj.Toml;
import picocli.CommandLine.Command;

/** {@code vez export}. */
@Command(
    name = "export",
    description = {
      "Prints the definitions of a broker, for vez import: the declared and overridden"
          + " settings of queues, tenants and shared limits, the runtime configuration, and the"
          + " permissions of API keys.",
      "Contains no messages, and no secrets of API keys."
    },
    footer = {"", "Example:", "  vez export > vez.toml"})
public final class ExportCommand extends BrokerCommand {

  @Override
  protected void run(BrokerSession session) {
    String toml = BrokerState.read(session).definitions().toToml();
    switch (format()) {
      case TABLE -> out().print(toml);
      case JSON -> out().print(Toml.parse(toml).toJson());
    }
  }
}
