package dev.vez.adapters.luaj;

import dev.vez.lua.vm.Value;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.HookResult;
import java.util.function.Consumer;

/** An {@code on_enqueue} script. */
final class LuaEnqueueHook implements EnqueueHook {

  static final String FUNCTION = "on_enqueue";

  private final Script script;
  private final ScriptRuntime runtime;

  LuaEnqueueHook(Script script, ScriptRuntime runtime) {
    this.script = script;
    this.runtime = runtime;
  }

  @Override
  public HookResult<EnqueueHookOutput> run(Input input) {
    return run(input, _ -> {});
  }

  @Override
  public HookResult<EnqueueHookOutput> run(Input input, Consumer<String> warnings) {
    script.warnings().forEach(warnings);
    return runtime.run(script, call(input, runtime.limits(), warnings)).toResult();
  }

  static ScriptRuntime.Call<EnqueueHookOutput> call(
      Input input, LuaLimits limits, Consumer<String> warnings) {
    return (execution, function) -> {
      Value returned =
          execution.callForOne(function, MessageTable.forEnqueue(execution.meter(), input));
      ResultTable result = new ResultTable(execution, HookSchema.ON_ENQUEUE, returned, warnings);
      return new EnqueueOutputReader(execution, limits, result).read(input.fallbackTenant());
    };
  }
}
