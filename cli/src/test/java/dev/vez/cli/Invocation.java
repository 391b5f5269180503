package dev.vez.cli;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

/**
 * A run of the command line within this process.
 *
 * @param code exit code
 * @param out standard output
 * @param err standard error
 */
public record Invocation(int code, String out, String err) {

  /** Returns a successful run that has printed only this output. */
  static Invocation printed(String out) {
    return new Invocation(0, out, "");
  }

  /** Runs {@code vez} with these arguments. */
  public static Invocation of(String... args) {
    return in(Map.of(), args);
  }

  /** Runs {@code vez} with these arguments and environment variables. */
  public static Invocation in(Map<String, String> environment, String... args) {
    return in(environment, new StringWriter(), args);
  }

  /** Runs {@code vez} with a standard error that another thread can watch. */
  public static Invocation in(Map<String, String> environment, StringWriter err, String... args) {
    StringWriter out = new StringWriter();
    int code = VezCommand.run(environment, new PrintWriter(out), new PrintWriter(err), args);
    return new Invocation(code, out.toString(), err.toString());
  }
}
