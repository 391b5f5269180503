package dev.vez.cli.queue;

import dev.vez.cli.settings.PauseCommand;
import dev.vez.cli.settings.ResetCommand;
import dev.vez.cli.settings.ResumeCommand;
import dev.vez.cli.settings.ShowCommand;
import dev.vez.cli.support.BrokerOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code vez queue}: commands for queues. */
@Command(
    name = "queue",
    description = "Creates, configures, pauses, shows and repairs queues.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      QueueCreateCommand.class,
      QueueDeleteCommand.class,
      QueueListCommand.class,
      QueueInspectCommand.class,
      ShowCommand.class,
      QueueSetCommand.class,
      ResetCommand.class,
      QueuePeekCommand.class,
      QueuePurgeCommand.class,
      PauseCommand.class,
      ResumeCommand.class
    })
public final class QueueCommand {

  /** Options before the name of the subcommand. */
  @Mixin @Nullable BrokerOptions broker;
}
