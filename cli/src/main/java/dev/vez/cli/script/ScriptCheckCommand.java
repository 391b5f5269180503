package dev.vez.cli.script;

import dev.vez.adapters.luaj.ScriptTrial;
import dev.vez.cli.support.CommandFailure;
import dev.vez.ports.hooks.ScriptConfig;
import picocli.CommandLine.Command;

/** {@code vez script check}. */
@Command(
    name = "check",
    description = "Checks a script for errors and unknown names, and lists the hooks it defines.",
    footer = {"", "Example: vez script check orders.lua"})
final class ScriptCheckCommand extends ScriptSubcommand {

  @Override
  public Integer call() {
    return switch (trial(ScriptConfig.EMPTY).check(source())) {
      case ScriptTrial.Check.Accepted(var hooks, var warnings) -> {
        out().println(fileName() + " defines " + String.join(" and ", hooks));
        yield report(warnings);
      }
      case ScriptTrial.Check.Refused(var reason) ->
          throw new CommandFailure(fileName() + ": " + reason);
    };
  }
}
