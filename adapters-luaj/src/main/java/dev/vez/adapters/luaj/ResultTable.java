package dev.vez.adapters.luaj;

import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NilValue;
import dev.vez.lua.vm.ScriptException;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;
import java.util.function.Consumer;

/**
 * The table that a hook has returned. Reports the keys and values that the broker ignores. No
 * warning contains message data.
 */
final class ResultTable {

  /** Bounds the work for a table with many keys. */
  private static final int KEYS_CHECKED_MAX = 16;

  /** Longer keys are not decoded. */
  private static final int KEY_BYTES_MAX = 256;

  private final Execution execution;
  private final HookSchema schema;
  private final TableValue table;
  private final Consumer<String> warnings;

  /**
   * Checks the keys of a result.
   *
   * @throws ScriptException if the result is not a table
   */
  ResultTable(Execution execution, HookSchema schema, Value result, Consumer<String> warnings) {
    if (!(result instanceof TableValue returned)) {
      throw ScriptException.of(
          schema.function()
              + " must return a table, but returned a "
              + result.typeName()
              + " value");
    }
    this.execution = execution;
    this.schema = schema;
    this.table = returned;
    this.warnings = warnings;
    int position = table.firstPosition();
    for (int i = 0; i < KEYS_CHECKED_MAX && position >= 0; i++) {
      Value key = table.keyAt(position);
      if (!(key instanceof StringValue name) || name.length() > KEY_BYTES_MAX) {
        warnings.accept(schema.unknownOutput());
      } else if (!schema.isOutput(name.text())) {
        warnings.accept(
            name.isDisclosable() ? schema.unknownOutput(name.text()) : schema.unknownOutput());
      }
      position = table.positionAfter(key);
    }
  }

  Value get(StringValue key) {
    return execution.index(table, key);
  }

  /**
   * Returns the key under which a value with two names was returned. If both have different values,
   * the older name wins, so that a script for Fila behaves as it does there.
   */
  StringValue either(StringValue key, StringValue older) {
    Value ofOlder = get(older);
    if (ofOlder.isNil()) {
      return key;
    }
    Value value = get(key);
    if (!value.isNil() && !execution.rawEquals(value, ofOlder)) {
      warn("both " + key + " and its synonym " + older + "; " + key + " is ignored");
    }
    return older;
  }

  /** Returns a string or a number, and nil for anything else. */
  Value key(StringValue key) {
    Value value = get(key);
    if (NameReader.isKey(value)) {
      return value;
    }
    ignore(key, value, "a string");
    return NilValue.NIL;
  }

  /** Converts a number or a numeric string. The result is NaN or negative for an invalid value. */
  double number(StringValue name, Value value) {
    double number = execution.toNumber(value);
    if (number < 0 || Double.isNaN(number)) {
      ignore(name, value, "a number of 0 or more");
    }
    return number;
  }

  /** Reports a value of a wrong type, except for nil and for false, as in {@code a and b}. */
  void ignore(StringValue name, Value value, String expected) {
    if (value.isTruthy()) {
      warn(
          "an invalid " + value.typeName() + " as " + name + ", which is ignored; use " + expected);
    }
  }

  /** Reports a problem, given the text that follows "HOOK returns". */
  void warn(String problem) {
    warnings.accept(schema.function() + " returns " + problem);
  }
}
