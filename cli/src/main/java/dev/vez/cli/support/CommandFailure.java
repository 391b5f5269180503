package dev.vez.cli.support;

/** Thrown if a command fails. The user sees only the message, after {@code Error:}. */
public final class CommandFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final int exitCode;

  public CommandFailure(String text) {
    this(text, 1);
  }

  /** Creates a failure with its own exit code, for use in shell scripts. */
  public CommandFailure(String text, int exitCode) {
    super(text);
    this.exitCode = exitCode;
  }

  public CommandFailure(String text, Throwable cause) {
    super(text, cause);
    this.exitCode = 1;
  }

  /** Exit code of the process. */
  public int exitCode() {
    return exitCode;
  }
}
