package dev.vez.app.cli.backup;

import dev.vez.app.cli.support.CommandFailure;
import dev.vez.app.cli.support.TerminalText;
import dev.vez.app.server.RestoredFolder;
import dev.vez.app.server.StartFailure;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code vez backup restore}. */
@Command(
    name = "restore",
    description = {
      "Creates the data folder of a new broker from a backup. Start it as a standalone broker, or as",
      "the first node of a new cluster. If the command fails, no broker starts with the folder."
    },
    footer = {"", "Example: vez backup restore /backups/vez --data-dir data"})
final class BackupRestoreCommand extends BackupSubcommand {

  @Option(
      names = "--backup",
      paramLabel = "BACKUP",
      defaultValue = "",
      description = "Name, as in vez backup list (default: the latest).")
  private String id = "";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "New data folder. Must not exist, or be empty.")
  private Path dataFolder = Path.of("");

  @Override
  void run() throws IOException {
    // First, so that no failure leaves a folder with which an empty broker would start.
    try (RestoredFolder folder = RestoredFolder.begin(dataFolder)) {
      Backups backups = readBackups();
      String chosen = id.isEmpty() ? backups.latest() : id;
      try {
        restore(backups, backups.find(chosen), folder);
      } catch (IOException | StoreException e) {
        throw new CommandFailure(
            """
            cannot restore backup %s: %s%s
            No broker starts with %s until a restore succeeds.
            "vez backup verify" finds damaged backups, and --backup chooses another one."""
                .formatted(
                    TerminalText.of(chosen),
                    Backups.reason(e),
                    e instanceof StoreException && e.getCause() instanceof Exception cause
                        ? " (" + Backups.reason(cause) + ")"
                        : "",
                    dataFolder),
            e);
      }
    } catch (StartFailure failure) {
      throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
    }
  }

  private void restore(Backups backups, Backup backup, RestoredFolder folder) throws IOException {
    Optional<String> otherVersion = backup.versionProblem();
    if (otherVersion.isPresent()) {
      throw new IOException(otherVersion.get());
    }
    try (Progress progress = new Progress(backup.bytes(), Long.MAX_VALUE, terminal())) {
      backups.extract(backup, folder.checkpoint(), progress);
    }
    RestoredFolder.Contents contents = folder.restore(backup.digest());
    out()
        .printf(
            """
            Restored backup %s of broker %s to %s (queues: %d, messages: %d)
            Messages that were accepted later are missing. Messages that were acked later will be delivered again.
            """,
            backup.id(), backup.broker(), dataFolder, contents.queues(), contents.messages());
    if (id.isEmpty()) {
      backups
          .warningOfAnother(backup.broker())
          .ifPresent(
              warning ->
                  err().println(warning + "To restore it instead, use --backup and a new folder."));
    }
  }
}
