package dev.vez.adapters.luaj;

import dev.vez.lua.vm.Prototype;
import dev.vez.lua.vm.StringValue;
import java.util.List;

/**
 * A compiled script.
 *
 * @param main top level of the script, which defines the function
 * @param function name of the function to call
 * @param warnings mistakes found by static analysis
 */
record Script(Prototype main, StringValue function, List<String> warnings) {

  Script(Prototype main, HookSchema hook) {
    this(main, StringValue.disclosable(hook.function()), hook.lint(main));
  }
}
