package dev.vez.adapters.luaj;

import dev.vez.lua.source.ScriptCompiler;
import dev.vez.lua.source.SyntaxException;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.runtime.RandomSource;
import java.util.function.Function;

/** Compiles hooks written in Lua 5.2. */
public final class LuaHookCompiler implements HookCompiler {

  private final ScriptCompiler compiler;
  private final ScriptRuntime runtime;
  private final LuaLimits limits;
  private final ScriptConfig config;
  private final RandomSource random;

  /**
   * @param limits limits of each call. They also apply when a script is compiled, because that runs
   *     its top level
   * @param config configuration that {@code vez.get} reads
   * @param random seeds {@code math.random}
   */
  public LuaHookCompiler(LuaLimits limits, ScriptConfig config, RandomSource random) {
    this(new ScriptCompiler(limits.sourceBytesMax()), limits, config, random);
  }

  private LuaHookCompiler(
      ScriptCompiler compiler, LuaLimits limits, ScriptConfig config, RandomSource random) {
    this.compiler = compiler;
    this.runtime = new ScriptRuntime(limits, VezLibrary.of(config), random);
    this.limits = limits;
    this.config = config;
    this.random = random;
  }

  @Override
  public HookCompiler restrictedTo(String queue) {
    return new LuaHookCompiler(compiler, limits, config.restrictedTo(queue), random);
  }

  @Override
  public Compiled<EnqueueHook> compileOnEnqueue(String source) {
    return compile(source, HookSchema.ON_ENQUEUE, this::enqueueHook);
  }

  @Override
  public Compiled<FailureHook> compileOnFailure(String source) {
    return compile(source, HookSchema.ON_FAILURE, this::failureHook);
  }

  @Override
  public Compiled<EnqueueHook> loadOnEnqueue(String source) {
    return load(source, HookSchema.ON_ENQUEUE, this::enqueueHook);
  }

  @Override
  public Compiled<FailureHook> loadOnFailure(String source) {
    return load(source, HookSchema.ON_FAILURE, this::failureHook);
  }

  private EnqueueHook enqueueHook(Script script) {
    return new LuaEnqueueHook(script, runtime);
  }

  private FailureHook failureHook(Script script) {
    return new LuaFailureHook(script, runtime);
  }

  private <H> Compiled<H> compile(String source, HookSchema hook, Function<Script, H> newHook) {
    return switch (load(source, hook, Function.identity())) {
      case Compiled.Refused<Script>(var reason) -> new Compiled.Refused<>(reason);
      case Compiled.Hook<Script>(var script) ->
          switch (runtime.start(script)) {
            case ScriptRuntime.Outcome.Done<?> _ -> new Compiled.Hook<>(newHook.apply(script));
            case ScriptRuntime.Outcome.Failed<?>(_, var reason) -> new Compiled.Refused<>(reason);
          };
    };
  }

  private <H> Compiled<H> load(String source, HookSchema hook, Function<Script, H> newHook) {
    try {
      return new Compiled.Hook<>(newHook.apply(new Script(compiler.compile(source), hook)));
    } catch (SyntaxException e) {
      return new Compiled.Refused<>(e.reason());
    }
  }
}
