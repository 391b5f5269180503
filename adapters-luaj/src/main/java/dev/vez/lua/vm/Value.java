package dev.vez.lua.vm;

/** A Lua value. Threads and userdata are not supported. */
public sealed interface Value
    permits NilValue, BooleanValue, NumberValue, StringValue, TableValue, FunctionValue {

  /** Name of the value's type, as returned by {@code type}. */
  String typeName();

  /** Whether the value counts as true in a condition. Only {@code nil} and {@code false} do not. */
  default boolean isTruthy() {
    return true;
  }

  /** Whether this is {@code nil}. */
  default boolean isNil() {
    return false;
  }

  /** Whether two values are the same object, which is faster to check than equality. */
  @SuppressWarnings("ReferenceEquality")
  static boolean areIdentical(Value one, Value other) {
    return one == other;
  }
}
