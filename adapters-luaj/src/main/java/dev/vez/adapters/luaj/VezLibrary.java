package dev.vez.adapters.luaj;

import dev.vez.lua.library.Library;
import dev.vez.lua.library.TableBuilder;
import dev.vez.lua.vm.Arguments;
import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.NilValue;
import dev.vez.lua.vm.StringValue;
import dev.vez.lua.vm.TableValue;
import dev.vez.lua.vm.Value;
import dev.vez.ports.hooks.ScriptConfig;
import java.util.Map;
import java.util.Optional;

/** The function {@code vez.get(key)}, also available as {@code fila.get(key)}. */
final class VezLibrary {

  private static final int LOOKUP_STEPS = 50;

  private final ScriptConfig config;

  private VezLibrary(ScriptConfig config) {
    this.config = config;
  }

  /** Returns Lua's standard library plus this function, which reads the given configuration. */
  static Library of(ScriptConfig config) {
    TableValue table = new TableBuilder().function("get", new VezLibrary(config)::get).build();
    return new Library(Map.of("vez", table, "fila", table));
  }

  private Value[] get(Execution execution, Arguments arguments) {
    StringValue key = arguments.string(1);
    execution.meter().spend(LOOKUP_STEPS);
    Optional<StringValue> value =
        key.length() > ScriptConfig.KEY_BYTES_MAX
            ? Optional.empty()
            : key.utf8().flatMap(config::get).map(StringValue::of);
    value.ifPresent(
        found -> execution.meter().allocate((long) StringValue.OVERHEAD_BYTES + found.length()));
    return new Value[] {value.<Value>map(found -> found).orElse(NilValue.NIL)};
  }
}
