package dev.vez.cli;

import dev.vez.cli.support.BaseCommand;
import dev.vez.cli.support.BrokerOptions;
import dev.vez.cli.support.Columns;
import dev.vez.cli.support.ContextFile;
import dev.vez.cli.support.TerminalText;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code vez context}: named sets of connection options. Does not contact a broker. */
@Command(
    name = "context",
    description = "Manages contexts: named sets of connection options, one per broker.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ContextCommand.Add.class,
      ContextCommand.Use.class,
      ContextCommand.List.class,
      ContextCommand.Remove.class
    })
final class ContextCommand {

  /** Base class of the commands that modify a named context. */
  abstract static class Change extends BaseCommand {

    @Parameters(paramLabel = "NAME", description = "Name of the context.")
    private String name = "";

    /** Changes the context, and returns what to print. */
    abstract String change(ContextFile contexts, String name);

    @Override
    public final Integer call() {
      String done = change(BrokerOptions.of(spec()).contexts(), name);
      out().println(done + " \"" + TerminalText.of(name) + "\"");
      return 0;
    }
  }

  /** {@code vez context add}. */
  @Command(
      name = "add",
      description = "Saves the given connection options, replacing any context with the same name.",
      footer = {
        "",
        "Example:",
        "  vez context add staging --addr https://vez.example.com:5555 --api-key-file staging.key"
      })
  static final class Add extends Change {

    /** Read by {@link BrokerOptions#of}. */
    @Mixin @Nullable BrokerOptions broker;

    @Override
    String change(ContextFile contexts, String name) {
      try {
        contexts.add(name, BrokerOptions.of(spec()).toContext());
      } catch (IllegalArgumentException notValid) {
        throw usageError(String.valueOf(notValid.getMessage()));
      }
      return "Added context";
    }
  }

  /** {@code vez context use}. */
  @Command(
      name = "use",
      description = "Sets the default context; \"\" for none.",
      footer = {"", "Example:", "  vez context use staging"})
  static final class Use extends Change {

    @Override
    String change(ContextFile contexts, String name) {
      contexts.use(name);
      return "Using context";
    }
  }

  /** {@code vez context remove}. */
  @Command(
      name = "remove",
      description = "Removes a context. Does not delete its API key or certificate files.",
      footer = {"", "Example:", "  vez context remove staging"})
  static final class Remove extends Change {

    @Override
    String change(ContextFile contexts, String name) {
      contexts.remove(name);
      return "Removed context";
    }
  }

  /** {@code vez context list}. */
  @Command(
      name = "list",
      description = "Lists all contexts. An asterisk marks the default.",
      footer = {"", "Example:", "  vez context list"})
  static final class List extends BaseCommand {

    @Override
    public Integer call() {
      ContextFile contexts = BrokerOptions.of(spec()).contexts();
      Columns columns = Columns.ofTexts("", "NAME", "ADDRESS");
      contexts
          .addresses()
          .forEach(
              (name, address) ->
                  columns.row(
                      name.equals(contexts.current()) ? "*" : "",
                      TerminalText.of(name),
                      TerminalText.of(address)));
      columns.print(out(), "No contexts found.");
      return 0;
    }
  }
}
