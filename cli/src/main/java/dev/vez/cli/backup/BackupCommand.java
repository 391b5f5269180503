package dev.vez.cli.backup;

import picocli.CommandLine.Command;

/** {@code vez backup}. */
@Command(
    name = "backup",
    description = "Creates, verifies and restores backups.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      BackupCreateCommand.class,
      BackupListCommand.class,
      BackupVerifyCommand.class,
      BackupDeleteCommand.class,
      BackupRestoreCommand.class
    })
public final class BackupCommand {

  /** For picocli. */
  public BackupCommand() {}
}
