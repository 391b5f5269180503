package dev.vez.cli.backup;

import dev.vez.cli.support.TerminalText;
import java.io.IOException;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez backup delete}. */
@Command(
    name = "delete",
    description = "Deletes a backup. Keeps files that other backups need.",
    footer = {"", "Example: vez backup delete /backups/vez 2026-12-23T08-15-00.042Z"})
final class BackupDeleteCommand extends BackupSubcommand {

  @Parameters(
      index = "1",
      paramLabel = "BACKUP",
      description = "Backup name, as shown by vez backup list.")
  private String id = "";

  @Override
  void run() throws IOException {
    Set<String> unreadable = readBackups().delete(id);
    out().println("Deleted backup " + id);
    if (!unreadable.isEmpty()) {
      err()
          .println(
              "Warning: no disk space was freed, because backups with an unreadable manifest may need"
                  + " any file. Repair or delete them: "
                  + TerminalText.of(String.join(", ", unreadable)));
    }
  }
}
