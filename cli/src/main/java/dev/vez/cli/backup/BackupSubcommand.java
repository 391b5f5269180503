package dev.vez.cli.backup;

import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import picocli.CommandLine.Parameters;

/** Base class of the commands that work on existing backups, without a broker. */
abstract class BackupSubcommand extends BaseCommand {

  @Parameters(
      index = "0",
      paramLabel = "TARGET",
      description = "Folder with backups, or s3://BUCKET/PREFIX.")
  private String target = "";

  /** Runs the command. */
  abstract void run() throws IOException;

  /** Reads the manifests in the target. */
  final Backups readBackups() throws IOException {
    return new Backups(BackupTarget.of(target, environment()));
  }

  @Override
  public final Integer call() {
    try {
      run();
      return 0;
    } catch (IOException e) {
      throw new CommandFailure("cannot use " + target + ": " + Backups.reason(e), e);
    }
  }
}
