package dev.vez.cli.support;

import java.io.Console;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The option {@code --yes} of all commands that delete messages or change many settings. Without
 * the option, these commands prompt for confirmation, and fail if there is no terminal.
 */
public final class Confirmation {

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Option(
      names = "--yes",
      description = "Skip the confirmation prompt. Required without a terminal.")
  private boolean yes;

  /**
   * Asks a question, unless {@code --yes} is given.
   *
   * @throws CommandFailure if the answer is not yes
   * @throws ParameterException if there is no terminal
   */
  public void require(String question) {
    if (yes) {
      return;
    }
    // Null if standard input or output is not a terminal. NullAway does not know that.
    Console terminal =
        Optional.ofNullable(System.console()).filter(Console::isTerminal).orElse(null);
    if (terminal != null) {
      require(question, text -> terminal.readLine("%s", text));
    } else {
      throw new ParameterException(
          Objects.requireNonNull(command).commandLine(),
          question + " Cannot prompt without a terminal; add --yes");
    }
  }

  /**
   * @param terminal shows a question and returns the answer, or null at the end of the input
   */
  static void require(String question, Function<String, @Nullable String> terminal) {
    String answer = terminal.apply(question + " [y/N] ");
    if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
      throw new CommandFailure("cancelled; nothing was changed");
    }
  }
}
