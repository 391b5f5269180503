package dev.vez.cli.backup;

import dev.vez.app.server.RestoredFolder;
import dev.vez.app.server.StartFailure;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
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
      "Restores a backup into a new data folder, for a standalone broker or the first node"
          + " of a new",
      "cluster. If the restore fails, brokers refuse to start with the folder."
    },
    footer = {"", "Example: vez backup restore /backups/vez --data-dir data"})
final class BackupRestoreCommand extends BackupSubcommand {

  @Option(
      names = "--backup",
      paramLabel = "BACKUP",
      defaultValue = "",
      description = "Backup name, as shown by vez backup list (default: the latest).")
  private String id = "";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      required = true,
      description = "New data folder. Must be empty or not exist yet.")
  private Path dataFolder = Path.of("");

  @Override
  void run() throws IOException {
    // Done first, so that a failure cannot leave a folder from which an empty broker would start.
    try (RestoredFolder folder = RestoredFolder.begin(dataFolder)) {
      Backups backups = readBackups();
      String chosen = id.isEmpty() ? backups.latest() : id;
      try {
        restore(backups, backups.find(chosen), folder);
      } catch (IOException | StoreException e) {
        throw new CommandFailure(
            """
            cannot restore backup %s: %s%s
            Brokers refuse to start with %s until a restore succeeds.
            "vez backup verify" finds damaged backups, and --backup selects a different backup."""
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
    try (CopyProgress progress = new CopyProgress(backup.bytes(), Long.MAX_VALUE, terminal())) {
      backups.extract(backup, folder, progress);
    }
    RestoredFolder.Contents contents = folder.restore(backup.digests());
    out()
        .printf(
            """
            Restored backup %s of broker %s to %s (queues: %d, messages: %d)
            Messages accepted after the backup are missing. Messages acked since then will be delivered again.
            """,
            backup.id(), backup.broker(), dataFolder, contents.queues(), contents.messages());
    contents.advice().ifPresent(out()::println);
    if (id.isEmpty()) {
      backups
          .warningOfAnother(backup.broker())
          .ifPresent(
              warning ->
                  err().println(warning + "To restore it instead, use --backup and a new folder."));
    }
  }
}
