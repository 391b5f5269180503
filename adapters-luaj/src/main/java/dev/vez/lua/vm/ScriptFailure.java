package dev.vez.lua.vm;

/** Ends a script, or a protected call within it. Has no stack trace. */
public abstract sealed class ScriptFailure extends RuntimeException
    permits ScriptException, LimitException {

  private static final long serialVersionUID = 1L;

  private int line;

  ScriptFailure(String message) {
    super(message, null, false, false);
  }

  /** Line of the script where the failure occurred; 0 if unknown. */
  public final int line() {
    return line;
  }

  /** Sets the line unless it is already known. The first call comes from the innermost function. */
  final void passes(int passedLine) {
    if (line == 0) {
      line = passedLine;
    }
  }

  /**
   * Describes the failure in one line for the author of the script. Contains no message content.
   */
  public final String reason() {
    return placed(describe());
  }

  /**
   * Like {@link #reason}, but includes error texts raised by the script. These may contain message
   * content.
   */
  public final String fullReason() {
    return placed(describeInFull());
  }

  abstract String describe();

  String describeInFull() {
    return describe();
  }

  private String placed(String text) {
    return line == 0 ? text : "line " + line + ": " + text;
  }
}
