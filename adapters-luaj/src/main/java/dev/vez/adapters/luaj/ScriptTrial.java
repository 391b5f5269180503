package dev.vez.adapters.luaj;

import dev.vez.adapters.luaj.ScriptRuntime.Call;
import dev.vez.domain.command.NackVerdict;
import dev.vez.domain.id.MessageId;
import dev.vez.lua.source.ScriptCompiler;
import dev.vez.lua.source.SyntaxException;
import dev.vez.lua.vm.Execution;
import dev.vez.lua.vm.ScriptFailure;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.ScriptConfig;
import dev.vez.ports.runtime.RandomSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Test-runs a script for its author, with the same compiler, library and limits as in the broker.
 * Reports more than the broker: printed lines, complete errors, and the steps and memory used.
 */
public final class ScriptTrial {

  private static final EnqueueHook.Input NEW_MESSAGE = new EnqueueHook.Input("orders", Map.of(), 0);
  private static final FailureHook.Input FAILED_MESSAGE =
      new FailureHook.Input("orders", new MessageId(1, 1), Map.of(), 1, "");

  private static final int PRINTED_LINES_MAX = 100;
  private static final int PRINTED_LINE_MAX = 1_000;

  /** The result of checking a script. */
  public sealed interface Check {

    /**
     * The script compiles.
     *
     * @param hooks names of the hooks that it defines, at least one
     * @param warnings one line for each probable mistake, such as an unknown key
     */
    record Accepted(List<String> hooks, List<String> warnings) implements Check {}

    /**
     * The script does not compile, or defines no hook.
     *
     * @param reason one line for the author
     */
    record Refused(String reason) implements Check {}
  }

  /**
   * The result of a trial call.
   *
   * @param result the output, or the reason for the failure
   * @param steps steps used
   * @param stepsMax maximum number of steps
   * @param bytes bytes allocated
   * @param bytesMax maximum number of bytes
   * @param printed the first 100 printed lines, each truncated to 1,000 characters
   * @param warnings one line for each probable mistake, such as an unknown key
   * @param <V> type of the output
   */
  public record Report<V>(
      HookResult<V> result,
      long steps,
      long stepsMax,
      long bytes,
      long bytesMax,
      List<String> printed,
      List<String> warnings) {

    public Report {
      printed = List.copyOf(printed);
      warnings = List.copyOf(warnings);
    }
  }

  private final ScriptCompiler compiler;
  private final ScriptRuntime runtime;
  private final LuaLimits limits;

  /**
   * Prepares trials with the given limits.
   *
   * @param limits limits of each call
   * @param config configuration that {@code vez.get} reads
   * @param random seeds {@code math.random}
   */
  public ScriptTrial(LuaLimits limits, ScriptConfig config, RandomSource random) {
    this.compiler = new ScriptCompiler(limits.sourceBytesMax());
    this.runtime = new ScriptRuntime(limits, VezLibrary.of(config), random);
    this.limits = limits;
  }

  /**
   * Compiles a script and finds out which hooks it defines. To find mistakes, it also runs them for
   * a message without headers, for which they are allowed to fail.
   */
  public Check check(String source) {
    List<String> defined = new ArrayList<>();
    List<String> reasons = new ArrayList<>();
    Set<String> warnings = new LinkedHashSet<>();
    for (HookSchema hook : List.of(HookSchema.ON_ENQUEUE, HookSchema.ON_FAILURE)) {
      switch (trial(source, hook, _ -> (execution, found) -> true).result()) {
        case HookResult.Decided<Boolean> _ -> {
          defined.add(hook.function());
          Report<?> sample =
              hook.equals(HookSchema.ON_ENQUEUE)
                  ? onEnqueue(source, NEW_MESSAGE)
                  : onFailure(source, FAILED_MESSAGE);
          warnings.addAll(sample.warnings());
        }
        case HookResult.Failed<Boolean>(_, var reason) -> reasons.add(reason);
      }
    }
    if (!defined.isEmpty()) {
      return new Check.Accepted(List.copyOf(defined), List.copyOf(warnings));
    }
    boolean isSameForAll = reasons.stream().distinct().count() == 1;
    return new Check.Refused(
        isSameForAll
            ? reasons.getFirst()
            : "the script defines neither on_enqueue(msg) nor on_failure(msg)");
  }

  /** Runs {@code on_enqueue}. */
  public Report<EnqueueHookOutput> onEnqueue(String source, EnqueueHook.Input input) {
    return trial(
        source, HookSchema.ON_ENQUEUE, warnings -> LuaEnqueueHook.call(input, limits, warnings));
  }

  /** Runs {@code on_failure}. */
  public Report<NackVerdict> onFailure(String source, FailureHook.Input input) {
    return trial(
        source, HookSchema.ON_FAILURE, warnings -> LuaFailureHook.call(input, limits, warnings));
  }

  private <V> Report<V> trial(
      String source, HookSchema hook, Function<Consumer<String>, Call<V>> call) {
    Set<String> warnings = new LinkedHashSet<>();
    List<String> printed = new ArrayList<>();
    Execution execution = runtime.newExecution();
    execution.printTo(
        line -> {
          if (printed.size() < PRINTED_LINES_MAX) {
            printed.add(line.substring(0, Math.min(line.length(), PRINTED_LINE_MAX)));
          }
        });
    long stepsMax = execution.meter().stepsLeft();
    long bytesMax = execution.meter().bytesLeft();
    HookResult<V> result;
    try {
      Script script = new Script(compiler.compile(source), hook);
      warnings.addAll(script.warnings());
      result =
          runtime
              .run(execution, script, call.apply(warnings::add), ScriptFailure::fullReason)
              .toResult();
    } catch (SyntaxException e) {
      result = new HookResult.Failed<>(HookResult.Cause.SCRIPT, e.reason());
    }
    return new Report<>(
        result,
        stepsMax - execution.meter().stepsLeft(),
        stepsMax,
        bytesMax - execution.meter().bytesLeft(),
        bytesMax,
        printed,
        List.copyOf(warnings));
  }
}
