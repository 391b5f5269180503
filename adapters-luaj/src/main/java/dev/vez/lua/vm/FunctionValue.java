package dev.vez.lua.vm;

/** A Lua function. */
public sealed interface FunctionValue extends Value permits Closure, Builtin {

  @Override
  default String typeName() {
    return "function";
  }
}
