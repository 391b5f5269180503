package dev.vez.cli.queue;

import dev.vez.cli.settings.SettingsPrinter;
import dev.vez.cli.settings.ValuesCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez queue set}. */
@Command(
    name = "set",
    description = {
      "Overrides settings of a queue. Other settings, messages and workers are not affected.",
      "An override takes precedence over what applications declare, until you reset it.",
      "An empty script, as in --on-enqueue \"\", disables the declared one.",
      "A new script, or new shared limits, apply only to messages that are published afterwards."
    },
    footer = {
      "",
      "Examples:",
      "  vez queue set reports --tenant-concurrency 3 --timeout 5m",
      "  vez queue set orders --on-enqueue @key.lua --dry-run"
    })
final class QueueSetCommand extends ValuesCommand {

  @Option(
      names = "--dry-run",
      description =
          "Show the resulting settings without applying them. With --on-enqueue, preview the"
              + " script's output for the first messages of each tenant, up to 100 in total.")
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
      preview(session, view);
    } else {
      print(view, "Updated " + targetText());
    }
  }

  private void preview(BrokerSession session, SettingsView result) {
    if (!given().hasOnEnqueue()) {
      print(result, _ -> SettingsPrinter.ofChanged(result, "").print(out()));
      return;
    }
    PreviewScriptRequest request =
        PreviewScriptRequest.newBuilder()
            .setQueue(target().getQueue())
            .setOnEnqueueScript(given().getOnEnqueue())
            .build();
    print(
        session.call(VezAdminGrpc.getPreviewScriptMethod(), request),
        previews -> ScriptPreviewPrinter.print(previews, out()));
  }
}
