package dev.vez.lua.vm;

import static dev.vez.lua.vm.NilValue.NIL;

/**
 * The arguments of a {@link Builtin}, numbered from 1. An unsuitable argument causes a Lua error.
 * The error names the function, the argument and both types, but never the value.
 */
public final class Arguments {

  private final Execution execution;
  private final String function;
  private final Value[] values;

  Arguments(Execution execution, String function, Value[] values) {
    this.execution = execution;
    this.function = function;
    this.values = values;
  }

  public int count() {
    return values.length;
  }

  /** All arguments. The caller must not change the array. */
  public Value[] all() {
    return values;
  }

  /** An argument; nil if it is missing. */
  public Value get(int number) {
    return number <= values.length ? values[number - 1] : NIL;
  }

  /** An argument that may be nil but must not be missing. */
  public Value any(int number) {
    if (number > values.length) {
      throw bad(number, "value expected");
    }
    return values[number - 1];
  }

  public boolean isAbsent(int number) {
    return get(number).isNil();
  }

  /** An argument that must be a table. */
  public TableValue table(int number) {
    if (get(number) instanceof TableValue table) {
      return table;
    }
    throw mismatch(number, "table");
  }

  /** An argument that must be a string or a number. Numbers are converted to strings. */
  public StringValue string(int number) {
    Value value = get(number);
    if (value instanceof StringValue string) {
      return string;
    }
    if (value instanceof NumberValue numeric) {
      return execution.numberToString(numeric);
    }
    throw mismatch(number, "string");
  }

  /** An argument that must be a number, or a string that can be converted to one. */
  public double number(int number) {
    Value value = get(number);
    double numeric = execution.toNumber(value);
    if (Double.isNaN(numeric) && !(value instanceof NumberValue)) {
      throw mismatch(number, "number");
    }
    return numeric;
  }

  /** An argument as a number without its fraction, limited to the range of {@code long}. */
  public long integer(int number) {
    return (long) number(number);
  }

  /** Like {@link #integer(int)}, but returns {@code otherwise} if the argument is nil. */
  public long integer(int number, long otherwise) {
    return isAbsent(number) ? otherwise : integer(number);
  }

  /** Creates an error about an argument. */
  public ScriptException bad(int number, String problem) {
    return ScriptException.of(
        "bad argument #" + number + " to '" + function + "' (" + problem + ")");
  }

  private ScriptException mismatch(int number, String expected) {
    String got = number > values.length ? "no value" : get(number).typeName();
    return bad(number, expected + " expected, got " + got);
  }
}
