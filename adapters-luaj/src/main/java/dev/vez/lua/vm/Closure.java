package dev.vez.lua.vm;

/** A function written in Lua, with the variables that it has captured. */
public final class Closure implements FunctionValue {

  /** Approximate size of a closure without its captured variables. */
  static final int OVERHEAD_BYTES = 40;

  static final int CAPTURE_BYTES = 8;

  private final Prototype prototype;
  private final Cell[] captured;

  Closure(Prototype prototype, Cell[] captured) {
    this.prototype = prototype;
    this.captured = captured;
  }

  /** Creates the main function of a script with {@code environment} as its globals. */
  public static Closure main(Prototype prototype, TableValue environment) {
    return new Closure(prototype, new Cell[] {Cell.holding(environment)});
  }

  Prototype prototype() {
    return prototype;
  }

  Cell captured(int index) {
    return captured[index];
  }
}
