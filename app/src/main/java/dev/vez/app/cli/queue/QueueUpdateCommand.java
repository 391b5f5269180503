package dev.vez.app.cli.queue;

import dev.vez.app.cli.support.BrokerSession;
import dev.vez.app.cli.support.CommandFailure;
import dev.vez.app.cli.support.Polling;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.protos.vez.v1.GetRekeyProgressRequest;
import dev.vez.protos.vez.v1.PreviewScriptRequest;
import dev.vez.protos.vez.v1.RekeyFailure;
import dev.vez.protos.vez.v1.RekeyProgress;
import dev.vez.protos.vez.v1.StartRekeyRequest;
import dev.vez.protos.vez.v1.UpdateQueueRequest;
import dev.vez.protos.vez.v1.UpdateQueueResponse;
import dev.vez.protos.vez.v1.VezAdminGrpc;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code vez queue update}. */
@Command(
    name = "update",
    description = {
      "Changes the scripts, the visibility timeout and the limits of a queue.",
      "Its messages and consumers remain, and settings that are not given do not change.",
      "Messages that are already in the queue keep their fairness keys, unless --rekey is given."
    },
    footer = {
      "",
      "Examples:",
      "  vez queue update orders --on-enqueue @key.lua --dry-run",
      "  vez queue update orders --on-enqueue @key.lua --rekey",
      "  vez queue update orders --visibility-timeout 60000 --max-attempts 5"
    })
final class QueueUpdateCommand extends QueueSubcommand {

  private static final int LIMIT_MAX = 999_999;

  /** How often the progress is reported. */
  private static final int REPORT_SECONDS = 5;

  @Parameters(paramLabel = "QUEUE", description = "Name of the queue.")
  private String queue = "";

  @Option(
      names = "--on-enqueue",
      paramLabel = "SRC",
      description =
          "Lua script that defines on_enqueue(msg), or @FILE to read it from a file; \"\" removes it.")
  private @Nullable String onEnqueue;

  @Option(
      names = "--on-failure",
      paramLabel = "SRC",
      description =
          "Lua script that defines on_failure(msg), or @FILE to read it from a file; \"\" removes it.")
  private @Nullable String onFailure;

  @Option(
      names = "--visibility-timeout",
      paramLabel = "MS",
      description = "Duration of new leases, in milliseconds.")
  private @Nullable Long visibilityTimeoutMillis;

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description = "Failed attempts after which a message becomes a dead letter; 0 for no limit.")
  private @Nullable Integer maxAttempts;

  @Option(
      names = "--max-per-consumer",
      paramLabel = "N",
      description = "Maximum number of messages that one Consume stream of fila.v1 has at once.")
  private @Nullable Integer maxPerConsumer;

  @Option(
      names = "--dry-run",
      description =
          "Change nothing. Check all options, and show what the script of --on-enqueue would decide about the first messages"
              + " of each fairness key, up to 100 in all.")
  private boolean dryRun;

  @Option(
      names = "--rekey",
      description =
          "Also apply the on_enqueue script to messages that are already in the queue. Continues in"
              + " the broker even if this command is interrupted.")
  private boolean rekey;

  private UpdateQueueRequest update = UpdateQueueRequest.getDefaultInstance();

  @Override
  protected void check() {
    if (visibilityTimeoutMillis != null && visibilityTimeoutMillis < 1) {
      throw usageError("--visibility-timeout: expected 1 or more milliseconds");
    }
    checkLimit("--max-attempts", maxAttempts, 0);
    checkLimit("--max-per-consumer", maxPerConsumer, 1);
    UpdateQueueRequest.Builder request = UpdateQueueRequest.newBuilder();
    // Read the files before calling the broker, to report a missing file first.
    if (onEnqueue != null) {
      request.setOnEnqueueScript(source("--on-enqueue", onEnqueue));
    }
    if (onFailure != null) {
      request.setOnFailureScript(source("--on-failure", onFailure));
    }
    if (visibilityTimeoutMillis != null) {
      request.setVisibilityTimeoutMs(visibilityTimeoutMillis);
    }
    if (maxAttempts != null) {
      request.setMaxAttempts(maxAttempts);
    }
    if (maxPerConsumer != null) {
      request.setMaxPerConsumer(maxPerConsumer);
    }
    if (dryRun && onEnqueue == null) {
      throw usageError("--dry-run: expected a script to try, with --on-enqueue");
    }
    update = request.build();
    if (!isUpdate() && !rekey) {
      throw usageError("Expected an option that says what to change");
    }
  }

  private void checkLimit(String option, @Nullable Integer value, int min) {
    if (value != null && (value < min || value > LIMIT_MAX)) {
      throw usageError(option + ": expected " + min + " to " + LIMIT_MAX);
    }
  }

  /** Whether an option changes the configuration of the queue. */
  private boolean isUpdate() {
    return !update.equals(UpdateQueueRequest.getDefaultInstance());
  }

  @Override
  protected void run(BrokerSession session) {
    if (dryRun) {
      session.call(
          VezAdminGrpc.getUpdateQueueMethod(),
          update.toBuilder().setQueue(queue).setDryRun(true).build());
      PreviewScriptRequest request =
          PreviewScriptRequest.newBuilder()
              .setQueue(queue)
              .setOnEnqueueScript(update.getOnEnqueueScript())
              .build();
      print(
          session.call(VezAdminGrpc.getPreviewScriptMethod(), request),
          previews -> ScriptPreviewPrinter.print(previews, out()));
      return;
    }
    if (isUpdate()) {
      UpdateQueueResponse response =
          session.call(
              VezAdminGrpc.getUpdateQueueMethod(), update.toBuilder().setQueue(queue).build());
      if (!rekey) {
        print(response, "Updated queue \"" + queue + "\"");
      }
    }
    if (rekey) {
      print(awaitRekey(session), this::printForPeople);
    }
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
                  err().println("Warning: " + failure.getMessage() + "; trying again");
                  err().flush();
                }
                return last.get().getDone();
              });
      if (!last.get().getId().equals(id)) {
        throw new CommandFailure("another rekey of queue \"" + queue + "\" has replaced this one");
      }
      if (!isDone) {
        err().println(last.get().getChanged() + " messages have new keys so far");
        err().flush();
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
      if (!isUpdate()) {
        throw failure;
      }
      throw new CommandFailure(
          "queue \"%s\" is updated, but its messages keep their keys: %s"
              .formatted(queue, failure.getMessage()),
          failure);
    }
  }

  private void printForPeople(RekeyProgress done) {
    out()
        .println(
            "Updated queue \"%s\": %d messages have new keys".formatted(queue, done.getChanged()));
    if (done.getFailed() > 0) {
      out()
          .println(
              "The script failed for " + done.getFailed() + " messages, which keep their keys:");
      for (RekeyFailure each : done.getFailuresList()) {
        out().println("  " + each.getMessageId() + "  " + TerminalText.of(each.getReason()));
      }
    }
  }
}
