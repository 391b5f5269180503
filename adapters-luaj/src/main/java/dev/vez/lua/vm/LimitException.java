package dev.vez.lua.vm;

/** Thrown when a script exceeds its steps or memory. The script cannot catch it. */
public final class LimitException extends ScriptFailure {

  private static final long serialVersionUID = 1L;

  private final String problem;

  LimitException(String problem) {
    super(problem);
    this.problem = problem;
  }

  @Override
  String describe() {
    return problem;
  }
}
