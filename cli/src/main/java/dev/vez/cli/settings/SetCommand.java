package dev.vez.cli.settings;

import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.SettingsView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez tenant set} and {@code vez limit set}. */
@Command(
    name = "set",
    description = {
      "Overrides settings of a TARGET. Other settings do not change.",
      "An override takes precedence over what applications declare, until you reset it."
    },
    footer = {"", "Example:", "  EXAMPLE --concurrency 3 --rate 100/s"})
final class SetCommand extends ValuesCommand {

  @Option(names = "--dry-run", description = "Show the resulting settings without applying them.")
  private boolean dryRun;

  @Override
  protected void check() {
    super.check();
    if (!hasValues()) {
      throw usageError("Nothing to change; specify at least one setting");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    SettingsView view =
        override(session, OverrideRequest.newBuilder().setSettings(given()).setDryRun(dryRun));
    if (dryRun) {
      print(view, _ -> SettingsPrinter.ofChanged(view, "").print(out()));
    } else {
      print(view, "Updated " + targetText());
    }
  }
}
