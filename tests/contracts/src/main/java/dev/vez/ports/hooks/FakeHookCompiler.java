package dev.vez.ports.hooks;

import dev.vez.domain.command.NackVerdict;
import dev.vez.ports.hooks.HookResult.Cause;
import dev.vez.ports.hooks.HookResult.Decided;
import dev.vez.ports.hooks.HookResult.Failed;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * Recognizes scripts by their text. Tests register each source with its behaviour in Java. A source
 * that was not registered is rejected like one with a syntax error.
 */
public final class FakeHookCompiler implements HookCompiler {

  private final Map<String, EnqueueHook> hooks = new ConcurrentHashMap<>();
  private final Map<String, FailureHook> failureHooks = new ConcurrentHashMap<>();
  private final Map<String, String> refusals = new ConcurrentHashMap<>();
  private final Map<String, LongAdder> runs = new ConcurrentHashMap<>();
  private final LongAdder compilations = new LongAdder();

  /** Registers an {@code on_enqueue} script that returns the result of {@code rule}. */
  public FakeHookCompiler deciding(
      String source, Function<EnqueueHook.Input, EnqueueHookOutput> rule) {
    hooks.put(source, input -> within(rule.apply(input)));
    return this;
  }

  /** Registers an {@code on_failure} script that returns the result of {@code rule}. */
  public FakeHookCompiler decidingOnFailure(
      String source, Function<FailureHook.Input, NackVerdict> rule) {
    failureHooks.put(source, input -> new Decided<>(rule.apply(input)));
    return this;
  }

  /** Registers a script that compiles, but fails whenever it runs. */
  public FakeHookCompiler failing(String source, String reason) {
    hooks.put(source, input -> new Failed<>(reason));
    failureHooks.put(source, input -> new Failed<>(reason));
    return this;
  }

  /**
   * Makes the {@code on_enqueue} hook of {@code source} use steps.
   *
   * @param percent steps for a message, in percent of the step limit
   */
  public FakeHookCompiler taking(String source, ToIntFunction<EnqueueHook.Input> percent) {
    hooks.computeIfPresent(
        source,
        (_, hook) ->
            input ->
                percent.applyAsInt(input) > 100
                    ? new Failed<>(Cause.LIMIT, "line 1: took too many steps")
                    : hook.run(input));
    return this;
  }

  /**
   * Makes the top-level code of {@code source} fail: a new script is rejected, and each run of an
   * existing one fails.
   */
  public FakeHookCompiler refusing(String source, String reason) {
    refusals.put(source, reason);
    return this;
  }

  /** Makes {@code source} fail to compile from now on, as it may after an upgrade. */
  public FakeHookCompiler forgetting(String source) {
    hooks.remove(source);
    failureHooks.remove(source);
    return this;
  }

  /** Reverts {@link #refusing}. */
  public FakeHookCompiler acceptingAgain(String source) {
    refusals.remove(source);
    return this;
  }

  /** Returns the number of compilations of all scripts. */
  public long compilations() {
    return compilations.sum();
  }

  /** Returns the number of runs of the hooks of {@code source}. */
  public long runs(String source) {
    LongAdder count = runs.get(source);
    return count == null ? 0 : count.sum();
  }

  @Override
  public Compiled<EnqueueHook> compileOnEnqueue(String source) {
    return started(source, loadOnEnqueue(source));
  }

  @Override
  public Compiled<FailureHook> compileOnFailure(String source) {
    return started(source, loadOnFailure(source));
  }

  @Override
  public Compiled<EnqueueHook> loadOnEnqueue(String source) {
    return load(
        source, hooks, (hook, count) -> input -> counted(source, count, () -> hook.run(input)));
  }

  @Override
  public Compiled<FailureHook> loadOnFailure(String source) {
    return load(
        source,
        failureHooks,
        (hook, count) -> input -> counted(source, count, () -> hook.run(input)));
  }

  private <H> Compiled<H> started(String source, Compiled<H> loaded) {
    String refusal = refusals.get(source);
    return refusal == null ? loaded : new Compiled.Refused<>(refusal);
  }

  private <H> Compiled<H> load(
      String source, Map<String, H> known, BiFunction<H, LongAdder, H> counting) {
    compilations.increment();
    H hook = known.get(source);
    if (hook == null) {
      return new Compiled.Refused<>("line 1: no such script is registered with the fake");
    }
    LongAdder count = runs.computeIfAbsent(source, key -> new LongAdder());
    return new Compiled.Hook<>(counting.apply(hook, count));
  }

  private <V> HookResult<V> counted(String source, LongAdder count, Supplier<HookResult<V>> run) {
    count.increment();
    String refusal = refusals.get(source);
    return refusal == null ? run.get() : new Failed<>(Cause.SCRIPT, refusal);
  }

  /** Enforces the limits that every compiler enforces. */
  private static HookResult<EnqueueHookOutput> within(EnqueueHookOutput output) {
    return output.sharedLimits().size() > EnqueueHookOutput.SHARED_LIMITS_MAX
        ? new Failed<>(
            "throttle_keys has more entries than the limit of "
                + EnqueueHookOutput.SHARED_LIMITS_MAX)
        : new Decided<>(
            new EnqueueHookOutput(
                usable(output.tenant()),
                output.weight(),
                output.sharedLimits().stream().map(FakeHookCompiler::usable).toList(),
                output.amounts(),
                output.options(),
                output.lane()));
  }

  private static String usable(String key) {
    byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
    return bytes.length > EnqueueHookOutput.NAME_BYTES_MAX ? NameDigest.of(bytes) : key;
  }
}
