package dev.vez.cli;

import dev.vez.cli.support.BaseCommand;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code vez completion}. */
@Command(
    name = "completion",
    description = "Prints a shell completion script for vez.",
    footer = {
      "",
      "Examples:",
      "  source <(vez completion bash)                     in this shell only",
      "  vez completion bash > ~/.local/share/bash-completion/completions/vez",
      "  echo 'source <(vez completion zsh)' >> ~/.zshrc"
    })
public final class CompletionCommand extends BaseCommand {

  /** Supported shells. */
  enum Shell {
    BASH,
    ZSH
  }

  @SuppressWarnings("UnusedVariable") // checked by picocli
  @Parameters(paramLabel = "SHELL", description = "bash or zsh.")
  private @Nullable Shell shell;

  @Override
  public Integer call() {
    // The current parser may contain only this command; see VezCommand.commandLineFor.
    CommandLine root = VezCommand.commandLine();
    // One script for both shells: in zsh, it loads the bash completion emulation.
    out().println(AutoComplete.bash(root.getCommandName(), root));
    return 0;
  }
}
