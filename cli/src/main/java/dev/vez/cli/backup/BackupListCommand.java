package dev.vez.cli.backup;

import dev.vez.cli.support.Columns;
import dev.vez.cli.support.TerminalText;
import java.io.IOException;
import picocli.CommandLine.Command;

/** {@code vez backup list}. */
@Command(
    name = "list",
    description = "Lists the backups in a folder or bucket.",
    footer = {"", "Example: vez backup list /backups/vez"})
final class BackupListCommand extends BackupSubcommand {

  @Override
  void run() throws IOException {
    Backups backups = readBackups();
    backups.requireAny();
    Columns table = Columns.ofTexts("BACKUP", "BROKER", "QUEUES", "MESSAGES", "MIB", "VERSION");
    for (Backup each : backups.readable()) {
      table.row(
          each.id(),
          each.broker(),
          each.queues(),
          each.messages(),
          each.bytes() / CopyProgress.MIB,
          each.version());
    }
    table.print(out());
    backups
        .unreadable()
        .forEach(
            (id, problem) ->
                err()
                    .printf(
                        "Warning: backup %s cannot be restored: %s%n",
                        TerminalText.of(id), problem));
  }
}
