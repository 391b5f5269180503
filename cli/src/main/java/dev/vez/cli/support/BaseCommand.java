package dev.vez.cli.support;

import java.io.Console;
import java.io.PrintWriter;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Base class of all commands. Provides output and usage errors. */
public abstract class BaseCommand implements Callable<Integer> {

  @Spec private @Nullable CommandSpec spec;

  /** The command as picocli has parsed it. */
  protected final CommandSpec spec() {
    return Objects.requireNonNull(spec, "Used before the command line was parsed");
  }

  /** The output format, which may also be given before the name of the command. */
  public OutputFormat format() {
    return BrokerOptions.of(spec()).format();
  }

  /** The environment variables. */
  protected final Map<String, String> environment() {
    return BrokerOptions.of(spec()).environment();
  }

  public final PrintWriter out() {
    return spec().commandLine().getOut();
  }

  public final PrintWriter err() {
    return spec().commandLine().getErr();
  }

  /** Prints a line on standard error at once. */
  public final void note(String line) {
    err().println(line);
    err().flush();
  }

  public final ParameterException usageError(String text) {
    return new ParameterException(spec().commandLine(), text);
  }

  /** Whether the output goes to a terminal on which printed lines can be replaced. */
  protected static boolean isTerminal() {
    return Optional.ofNullable(System.console()).filter(Console::isTerminal).isPresent()
        && !"dumb".equals(System.getenv("TERM"));
  }

  /** The output, if it goes to such a terminal. */
  protected final Optional<PrintWriter> terminal() {
    return isTerminal() ? Optional.of(out()) : Optional.empty();
  }
}
