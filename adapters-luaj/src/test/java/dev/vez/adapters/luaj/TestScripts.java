package dev.vez.adapters.luaj;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.vez.domain.id.MessageId;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.HookResult.Decided;
import dev.vez.ports.hooks.HookResult.Failed;
import dev.vez.ports.hooks.ScriptConfig;
import java.util.Map;

/** Compiles and runs scripts. */
public final class TestScripts {

  private static final HookCompiler COMPILER = compiler();

  private TestScripts() {}

  /** Creates a compiler with default limits, an empty configuration and a fixed seed. */
  public static LuaHookCompiler compiler() {
    return new LuaHookCompiler(LuaLimits.DEFAULT, ScriptConfig.EMPTY, () -> 42);
  }

  /** Compiles a valid script. */
  public static EnqueueHook compile(String source) {
    return compile(COMPILER, source);
  }

  /** Compiles a valid script. */
  public static EnqueueHook compile(HookCompiler compiler, String source) {
    return switch (compiler.compileOnEnqueue(source)) {
      case Compiled.Hook<EnqueueHook>(EnqueueHook hook) -> hook;
      case Compiled.Refused<EnqueueHook>(String reason) -> fail("refused: " + reason);
    };
  }

  /** Compiles a valid on_failure script. */
  public static FailureHook compileOnFailure(HookCompiler compiler, String source) {
    return switch (compiler.compileOnFailure(source)) {
      case Compiled.Hook<FailureHook>(FailureHook hook) -> hook;
      case Compiled.Refused<FailureHook>(String reason) -> fail("refused: " + reason);
    };
  }

  /** A message in the queue {@code orders} whose first attempt has failed. */
  public static FailureHook.Input failed(Map<String, String> headers) {
    return new FailureHook.Input("orders", new MessageId(1, 2), headers, 1, "timed out");
  }

  /** Compiles an invalid script and returns the reason for its rejection. */
  public static String refusal(String source) {
    Compiled<?> compiled = COMPILER.compileOnEnqueue(source);
    assertThat(compiled).isInstanceOf(Compiled.Refused.class);
    return ((Compiled.Refused<?>) compiled).reason();
  }

  /** Runs a script for a message with these headers and returns its verdict. */
  public static EnqueueHookOutput decide(String source, Map<String, String> headers) {
    return decided(compile(source).run(input(headers)));
  }

  /** Returns the verdict of a successful run. */
  public static EnqueueHookOutput decided(HookResult<EnqueueHookOutput> result) {
    return switch (result) {
      case Decided<EnqueueHookOutput>(EnqueueHookOutput output) -> output;
      case Failed<EnqueueHookOutput>(_, String reason) -> fail("failed: " + reason);
    };
  }

  /** Runs a function body that fails, and returns the reason. */
  public static String failure(String body) {
    HookResult<EnqueueHookOutput> result =
        compile("function on_enqueue(msg) " + body + "\nend").run(input(Map.of()));
    assertThat(result).isInstanceOf(Failed.class);
    return ((Failed<EnqueueHookOutput>) result).reason();
  }

  /**
   * Runs statements and returns their results as text: each value converted by {@code tostring},
   * separated by a comma and a space.
   */
  public static String run(String statements) {
    return decide(
            """
            local function show(...)
              local shown = {}
              for i = 1, select('#', ...) do shown[i] = tostring((select(i, ...))) end
              return { fairness_key = table.concat(shown, ', ') }
            end
            local function body(msg)
            %s
            end
            function on_enqueue(msg) return show(body(msg)) end
            """
                .formatted(statements),
            Map.of())
        .tenant();
  }

  /** Evaluates expressions; see {@link #run}. */
  public static String eval(String expressions) {
    return run("return " + expressions);
  }

  /** A message in the queue {@code orders}. */
  public static EnqueueHook.Input input(Map<String, String> headers) {
    return new EnqueueHook.Input("orders", headers, 100);
  }
}
