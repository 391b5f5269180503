package dev.vez.simulation.workload;

import dev.vez.domain.command.NackVerdict;
import dev.vez.ports.hooks.EnqueueHook;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.hooks.FailureHook;
import dev.vez.ports.hooks.HookCompiler;
import dev.vez.ports.hooks.HookResult;
import dev.vez.simulation.audit.FailurePlan;
import dev.vez.simulation.world.TimedHooks;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Scripts for the queues of a run. A message's headers dictate what they return. */
public final class Scripts implements HookCompiler {

  static final String BY_HEADERS = "return what the headers key, weight, throttle and amounts say";
  static final String FAILURE_BY_HEADERS = "return what the headers delay, dead and pause say";
  static final String KEY = "key";
  static final String WEIGHT = "weight";

  /** The lane that the script chooses. */
  public static final String LANE = "lane";

  /** Shared limits, separated by {@link #SEPARATOR}. */
  static final String THROTTLE = "throttle";

  /** How much the message takes from each shared limit, if not 1. */
  static final String AMOUNTS = "amounts";

  static final String SEPARATOR = " ";

  /** Retry delay in milliseconds, or {@link FailurePlan#BACKOFF}. */
  static final String DELAY = "delay";

  /** Number of failed attempts that makes the message a dead letter. */
  static final String DEAD_FROM = "dead";

  /** What pauses after a failed attempt, as in {@link FailurePlan#paused}. */
  static final String PAUSED = "pause";

  /** Makes the scripts fail on the message. */
  static final String POISON = "poison";

  /** Value of {@link #POISON} that simulates an endless loop. */
  static final String ENDLESS = "endless";

  private static final String UNKNOWN = "line 1: there is no such script";

  @Override
  public Compiled<EnqueueHook> compileOnEnqueue(String source) {
    return source.equals(BY_HEADERS)
        ? new Compiled.Hook<>(
            input ->
                Scripts.<EnqueueHookOutput>failed(input.headers())
                    .orElseGet(() -> new HookResult.Decided<>(decide(input.headers()))))
        : new Compiled.Refused<>(UNKNOWN);
  }

  @Override
  public Compiled<FailureHook> compileOnFailure(String source) {
    return source.equals(FAILURE_BY_HEADERS)
        ? new Compiled.Hook<>(
            input ->
                Scripts.<NackVerdict>failed(input.headers())
                    .orElseGet(() -> new HookResult.Decided<>(decideOnFailure(input))))
        : new Compiled.Refused<>(UNKNOWN);
  }

  /**
   * Simulates a failing script. Some scripts throw an exception, which the broker must handle
   * although the port forbids it.
   */
  private static <V> Optional<HookResult<V>> failed(Map<String, String> headers) {
    String poison = headers.get(POISON);
    if (poison == null) {
      return Optional.empty();
    }
    if (poison.equals(ENDLESS)) {
      return Optional.of(new HookResult.Failed<>(HookResult.Cause.LIMIT, TimedHooks.RAN_AWAY));
    }
    throw new IllegalArgumentException("The script was made to fail");
  }

  private static EnqueueHookOutput decide(Map<String, String> headers) {
    return new EnqueueHookOutput(
            headers.getOrDefault(KEY, ""),
            Integer.parseInt(headers.getOrDefault(WEIGHT, "1")),
            listed(headers, THROTTLE),
            listed(headers, AMOUNTS).stream().map(Integer::valueOf).toList())
        .withLane(headers.get(LANE));
  }

  private static List<String> listed(Map<String, String> headers, String name) {
    String value = headers.get(name);
    return value == null ? List.of() : List.of(value.split(SEPARATOR, -1));
  }

  private static NackVerdict decideOnFailure(FailureHook.Input input) {
    Map<String, String> headers = input.headers();
    FailurePlan plan =
        new FailurePlan(
            Long.parseLong(headers.getOrDefault(DELAY, "0")),
            Integer.parseInt(headers.getOrDefault(DEAD_FROM, "0")),
            headers.get(PAUSED));
    String paused = plan.paused();
    if (plan.isDeadAfter(input.attempts())) {
      return new NackVerdict.DeadLetter();
    } else if (paused == null) {
      return plan.delayMillis() == FailurePlan.BACKOFF
          ? new NackVerdict.Backoff()
          : new NackVerdict.Retry(plan.delayMillis());
    }
    return new NackVerdict.Pause(
        plan.delayMillis(), paused.equals(FailurePlan.TENANT) ? null : paused);
  }
}
