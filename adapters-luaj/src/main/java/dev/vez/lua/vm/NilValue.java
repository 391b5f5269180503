package dev.vez.lua.vm;

/** The value {@code nil}. */
public enum NilValue implements Value {
  NIL;

  @Override
  public String typeName() {
    return "nil";
  }

  @Override
  public boolean isTruthy() {
    return false;
  }

  @Override
  public boolean isNil() {
    return true;
  }
}
