package dev.vez.lua.library;

import dev.vez.lua.vm.Meter;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import java.util.Map;
import java.util.TreeMap;

/** The global functions and tables of a script. Read-only, because all runs share them. */
public final class Library {

  private static final StringValue GLOBALS = StringValue.disclosable("_G");
  private static final TableValue STRINGS = StringLibrary.table();

  /** The functions of Lua. All libraries share them. */
  private static final TableValue COMMON = common();

  private final TableValue globals;

  /**
   * @param own read-only tables that the program adds, by their names
   */
  public Library(Map<String, TableValue> own) {
    TableBuilder builder = TableBuilder.copyOf(COMMON);
    // The order of a map may differ in each run, and scripts can see the order of the globals.
    new TreeMap<>(own).forEach(builder::value);
    globals = builder.build();
  }

  private static TableValue common() {
    TableBuilder builder = new TableBuilder();
    BaseLibrary.addTo(builder);
    return builder
        .value("math", MathLibrary.table())
        .value("string", STRINGS)
        .value("table", TableLibrary.table())
        .value("utf8", Utf8Library.table())
        .build();
  }

  /** The methods of strings, as in {@code s:upper()}. */
  public TableValue stringMethods() {
    return STRINGS;
  }

  /** Creates the globals for one run. */
  public TableValue newGlobals(Meter meter) {
    TableValue copy = globals.copy(meter);
    copy.set(GLOBALS, copy);
    return copy;
  }
}
