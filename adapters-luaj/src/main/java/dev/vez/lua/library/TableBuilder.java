package dev.vez.lua.library;

import dev.vez.lua.vm.Builtin;
import dev.vez.lua.vm.Meter;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;

/** Builds a read-only table of functions and values. */
public final class TableBuilder {

  private final TableValue table;

  /** Starts with an empty table. */
  public TableBuilder() {
    this(new TableValue(unlimited()));
  }

  private TableBuilder(TableValue table) {
    this.table = table;
  }

  /** Returns a builder that starts with the content of another table. */
  static TableBuilder copyOf(TableValue other) {
    return new TableBuilder(other.copy(unlimited()));
  }

  private static Meter unlimited() {
    return new Meter(Long.MAX_VALUE, "", Long.MAX_VALUE, "");
  }

  /** Adds a function. */
  public TableBuilder function(String name, Builtin.Body body) {
    return value(name, new Builtin(name, body));
  }

  /** Adds a value. */
  public TableBuilder value(String name, Value value) {
    table.set(StringValue.disclosable(name), value);
    return this;
  }

  /** Returns the table, which nobody can change any more. */
  public TableValue build() {
    return table.freeze();
  }
}
