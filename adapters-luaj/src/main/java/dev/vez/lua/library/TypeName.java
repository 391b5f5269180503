package dev.vez.lua.library;

import dev.vez.lua.vm.BooleanValue;
import dev.vez.lua.vm.FunctionValue;
import dev.vez.lua.vm.NilValue;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;

/** The names of Lua's types as preallocated strings. */
final class TypeName {

  private static final StringValue NIL = StringValue.disclosable("nil");
  private static final StringValue BOOLEAN = StringValue.disclosable("boolean");
  private static final StringValue NUMBER = StringValue.disclosable("number");
  private static final StringValue STRING = StringValue.disclosable("string");
  private static final StringValue TABLE = StringValue.disclosable("table");
  private static final StringValue FUNCTION = StringValue.disclosable("function");

  private TypeName() {}

  static StringValue of(Value value) {
    return switch (value) {
      case NilValue nil -> NIL;
      case BooleanValue bool -> BOOLEAN;
      case NumberValue number -> NUMBER;
      case StringValue string -> STRING;
      case TableValue table -> TABLE;
      case FunctionValue function -> FUNCTION;
    };
  }
}
