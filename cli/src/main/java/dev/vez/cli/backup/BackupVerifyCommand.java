package dev.vez.cli.backup;

import dev.vez.cli.backup.Backup.StoredFile;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code vez backup verify}. */
@Command(
    name = "verify",
    description = {
      "Verifies the checksums of all backups in a folder or bucket. Fails if a backup is"
          + " damaged or",
      "needs another release of Vez, or if there are no backups."
    },
    footer = {"", "Example: vez backup verify /backups/vez"})
final class BackupVerifyCommand extends BackupSubcommand {

  @Override
  void run() throws IOException {
    Backups backups = readBackups();
    int count = backups.requireAny().size();
    Map<StoredFile, String> damagedFiles = damagedFiles(backups);
    SortedMap<String, String> damaged = new TreeMap<>(backups.unreadable());
    String latestIntact = "none";
    for (Backup backup : backups.readable()) {
      List<String> problems =
          backup.files().stream().map(damagedFiles::get).filter(Objects::nonNull).toList();
      Optional<String> otherVersion = backup.versionProblem();
      if (otherVersion.isPresent()) {
        damaged.put(backup.id(), otherVersion.get());
      } else if (problems.isEmpty()) {
        latestIntact = backup.id();
      } else {
        damaged.put(
            backup.id(),
            problems.getFirst()
                + (problems.size() == 1 ? "" : " (one of " + problems.size() + " such files)"));
      }
    }
    if (!damaged.isEmpty()) {
      StringBuilder list = new StringBuilder();
      damaged.forEach(
          (id, problem) -> list.append("  %s: %s\n".formatted(TerminalText.of(id), problem)));
      throw new CommandFailure(
          """
          %d of %d backups in %s cannot be restored
          %sThe latest intact backup: %s
          To get a new one, run "vez backup create" without --quick. It also replaces the damaged files that
          the broker still has. Then verify again, and delete the listed backups that you no longer need."""
              .formatted(damaged.size(), count, backups, list, latestIntact));
    }
    out().println(count + (count == 1 ? " backup is" : " backups are") + " intact");
  }

  /** Reads each file once, however many backups share it. Returns the problems. */
  private Map<StoredFile, String> damagedFiles(Backups backups) {
    Set<StoredFile> files =
        backups.readable().stream()
            .flatMap(each -> each.files().stream())
            .collect(Collectors.toSet());
    long bytes = files.stream().mapToLong(StoredFile::bytes).sum();
    Map<StoredFile, String> damaged = new HashMap<>();
    try (CopyProgress progress = new CopyProgress(bytes, Long.MAX_VALUE, terminal())) {
      for (StoredFile file : files) {
        backups.problem(file).ifPresent(problem -> damaged.put(file, problem));
        progress.add(file.bytes());
      }
    }
    return damaged;
  }
}
