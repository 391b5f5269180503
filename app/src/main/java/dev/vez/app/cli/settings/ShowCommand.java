package dev.vez.app.cli.settings;

import dev.vez.app.cli.support.BrokerSession;
import picocli.CommandLine.Command;

/** {@code vez queue show}, {@code vez tenant show} and {@code vez limit show}. */
@Command(
    name = "show",
    description = "Shows the effective, declared and overridden settings of a TARGET.",
    footer = {"", "Example:", "  EXAMPLE"})
public final class ShowCommand extends TargetCommand {

  @Override
  protected void run(BrokerSession session) {
    print(view(session), view -> SettingsTable.of(view, settings(), "").print(out()));
  }
}
