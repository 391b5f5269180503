package dev.vez.cli.queue;

import dev.vez.cli.settings.SettingsTable;
import dev.vez.cli.settings.ValuesCommand;
import dev.vez.cli.support.BrokerSession;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.Polling;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.GetRekeyProgressRequest;
import dev.vez.protos.vez.v1.OverrideRequest;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.RekeyFailure;
import dev.vez.protos.vez.v1.RekeyProgress;
import dev.vez.protos.vez.v1.SettingsView;
import dev.vez.protos.vez.v1.StartRekeyRequest;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez queue set}. */
@Command(
    name = "set",
    description = {
      "Overrides settings of a queue. Other settings, messages and workers are not affected.",
      "An override takes precedence over what applications declare, until you reset it.",
      "An empty script, as in --on-enqueue \"\", disables the declared one."
    },
    footer = {
      "",
      "Examples:",
      "  vez queue set reports --tenant-concurrency 3 --timeout 5m",
      "  vez queue set orders --on-enqueue @key.lua --dry-run",
      "  vez queue set orders --on-enqueue @key.lua --rekey"
    })
final class QueueSetCommand extends ValuesCommand {

  /** How often the progress is reported. */
  private static final int REPORT_SECONDS = 5;

  @Option(
      names = "--dry-run",
      description =
          "Show the resulting settings without applying them. With --on-enqueue, preview the"
              + " script's output for the first messages of each tenant, up to 100 in total.")
  private boolean dryRun;

  @Option(
      names = "--rekey",
      description =
          "Also apply the on_enqueue script to messages that are already in the queue. The"
              + " broker finishes the rekey even if this command is interrupted.")
  private boolean rekey;

  private String queue = "";

  @Override
  protected void check() {
    queue = target().getQueue();
    super.check();
    if (!hasValues() && (dryRun || !rekey)) {
      throw usageError("Nothing to change; specify at least one setting");
    }
  }

  @Override
  protected void run(BrokerSession session) {
    if (hasValues()) {
      SettingsView view =
          override(session, OverrideRequest.newBuilder().setSettings(given()).setDryRun(dryRun));
      if (dryRun) {
        preview(session, view);
      } else if (!rekey) {
        print(view, "Updated " + targetText());
      }
    }
    if (rekey && !dryRun) {
      print(awaitRekey(session), this::printForPeople);
    }
  }

  private void preview(BrokerSession session, SettingsView result) {
    if (!given().hasOnEnqueue()) {
      print(result, _ -> SettingsTable.ofChanged(result, "").print(out()));
      return;
    }
    PreviewScriptRequest request =
        PreviewScriptRequest.newBuilder()
            .setQueue(queue)
            .setOnEnqueueScript(given().getOnEnqueue())
            .build();
    print(
        session.call(VezAdminGrpc.getPreviewScriptMethod(), request),
        previews -> ScriptPreviewPrinter.print(previews, out()));
  }

  /** Reports the progress on standard error, because the broker may be busy for minutes. */
  private RekeyProgress awaitRekey(BrokerSession session) {
    GetRekeyProgressRequest request = GetRekeyProgressRequest.newBuilder().setQueue(queue).build();
    AtomicReference<RekeyProgress> last = new AtomicReference<>(startRekey(session));
    String id = last.get().getId();
    while (!last.get().getDone()) {
      boolean isDone =
          Polling.until(
              REPORT_SECONDS,
              () -> {
                try {
                  last.set(session.call(VezAdminGrpc.getGetRekeyProgressMethod(), request));
                } catch (CommandFailure failure) {
                  // The rekey continues after a restart or a leader change.
                  if (!BrokerSession.isTemporary(failure)) {
                    throw failure;
                  }
                  note("Warning: " + failure.getMessage() + "; trying again");
                }
                return last.get().getDone();
              });
      if (!last.get().getId().equals(id)) {
        throw new CommandFailure("another rekey of queue \"" + queue + "\" has replaced this one");
      }
      if (!isDone) {
        note(last.get().getChanged() + " messages have changed so far");
      }
    }
    return last.get();
  }

  private RekeyProgress startRekey(BrokerSession session) {
    try {
      return session.call(
          VezAdminGrpc.getStartRekeyMethod(),
          StartRekeyRequest.newBuilder().setQueue(queue).build());
    } catch (CommandFailure failure) {
      if (!hasValues()) {
        throw failure;
      }
      throw new CommandFailure(
          "queue \"%s\" was updated, but its messages are unchanged: %s"
              .formatted(queue, failure.getMessage()),
          failure);
    }
  }

  private void printForPeople(RekeyProgress done) {
    out()
        .println(
            "Updated queue \"%s\": %d messages have changed".formatted(queue, done.getChanged()));
    if (done.getFailed() > 0) {
      out()
          .println("The script failed for " + done.getFailed() + " messages, which are unchanged:");
      for (RekeyFailure each : done.getFailuresList()) {
        out().println("  " + each.getMessageId() + "  " + TerminalText.of(each.getReason()));
      }
    }
  }
}
