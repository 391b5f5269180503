package dev.vez.lua.library;

import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NumberValue;
import dev.vez.lua.vm.Value;

/** Creates the result arrays of functions. */
final class Results {

  private Results() {}

  static Value[] none() {
    return Execution.NOTHING;
  }

  static Value[] of(Value... values) {
    return values;
  }

  static Value[] of(double number) {
    return new Value[] {NumberValue.of(number)};
  }
}
