package dev.vez.lua.source;

/**
 * Thrown if a script does not compile. The message is one line for the author of the script and
 * contains the line number.
 */
public final class SyntaxException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private static final int PROBLEM_MAX = 400;

  SyntaxException(String message) {
    super(message, null, false, false);
  }

  /**
   * Creates an exception. The problem may quote the script, and is truncated to {@value
   * #PROBLEM_MAX} characters.
   */
  static SyntaxException at(int line, String problem) {
    String shown =
        problem.length() <= PROBLEM_MAX ? problem : problem.substring(0, PROBLEM_MAX) + "...";
    return new SyntaxException("line " + line + ": " + shown);
  }

  /** The message, but never null. */
  public String reason() {
    return String.valueOf(getMessage());
  }
}
