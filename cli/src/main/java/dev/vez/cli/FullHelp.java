package dev.vez.cli;

import java.io.PrintWriter;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * {@code vez help --all}: the help of all commands, which the documentation site also shows. The
 * options that commands share appear only once, at the beginning.
 */
final class FullHelp {

  private FullHelp() {}

  static void print(PrintWriter out) {
    CommandLine root = VezCommand.commandLine();
    out.print(root.getUsageMessage(CommandLine.Help.Ansi.OFF));
    print(root, root.getCommandSpec().options(), out);
    out.flush();
  }

  private static void print(CommandLine command, List<OptionSpec> shared, PrintWriter out) {
    if (!command.getSubcommands().isEmpty()) {
      command.getSubcommands().values().forEach(each -> print(each, shared, out));
      return;
    }
    CommandSpec spec = command.getCommandSpec();
    for (OptionSpec option : List.copyOf(spec.options())) {
      if (shared.stream()
          .anyMatch(each -> Arrays.equals(each.description(), option.description()))) {
        spec.remove(option);
      }
    }
    out.println();
    out.print(command.getUsageMessage(CommandLine.Help.Ansi.OFF));
  }
}
