package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.SettingsView;
import picocli.CommandLine.Command;

/** {@code vez queue show}, {@code vez tenant show} and {@code vez limit show}. */
@Command(
    name = "show",
    description = "Shows the effective, declared and overridden settings of a TARGET.",
    footer = {"", "Example:", "  EXAMPLE"})
public final class ShowCommand extends TargetCommand {

  @Override
  protected void run(BrokerSession session) {
    SettingsView view = view(session);
    print(view, _ -> SettingsPrinter.of(view, settings(), "").print(out()));
    noteInheritedPause(view);
  }
}
