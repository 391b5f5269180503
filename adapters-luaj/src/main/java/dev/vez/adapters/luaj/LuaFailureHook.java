package dev.vez.adapters.luaj;

import dev.vez.domain.command.NackVerdict;
import dev.vez.lua.vm.Value;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookResult;
import java.util.function.Consumer;

/** An {@code on_failure} script. */
final class LuaFailureHook implements FailureHook {

  static final String FUNCTION = "on_failure";

  private final Script script;
  private final ScriptRuntime runtime;

  LuaFailureHook(Script script, ScriptRuntime runtime) {
    this.script = script;
    this.runtime = runtime;
  }

  @Override
  public HookResult<NackVerdict> run(Input input) {
    return run(input, _ -> {});
  }

  @Override
  public HookResult<NackVerdict> run(Input input, Consumer<String> warnings) {
    script.warnings().forEach(warnings);
    return runtime.run(script, call(input, runtime.limits(), warnings)).toResult();
  }

  static ScriptRuntime.Call<NackVerdict> call(
      Input input, LuaLimits limits, Consumer<String> warnings) {
    return (execution, function) -> {
      Value returned =
          execution.callForOne(function, MessageTable.forFailure(execution.meter(), input));
      ResultTable result = new ResultTable(execution, HookSchema.ON_FAILURE, returned, warnings);
      return FailureVerdictReader.read(execution, limits, result);
    };
  }
}
