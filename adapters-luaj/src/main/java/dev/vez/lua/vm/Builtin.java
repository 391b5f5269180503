package dev.vez.lua.vm;

/** A library function written in Java. Stateless, because all scripts share it. */
public final class Builtin implements FunctionValue {

  /** The implementation of a function. */
  @FunctionalInterface
  public interface Body {

    /**
     * Calls the function. It must charge {@link Execution#meter} before it does work that grows
     * with its arguments.
     *
     * @return the results. Nobody may change the array afterwards
     */
    Value[] call(Execution execution, Arguments arguments);
  }

  private final String name;
  private final Body body;

  /**
   * @param name name of the function in error messages
   */
  public Builtin(String name, Body body) {
    this.name = name;
    this.body = body;
  }

  Value[] call(Execution execution, Value[] arguments) {
    return body.call(execution, new Arguments(execution, name, arguments));
  }
}
