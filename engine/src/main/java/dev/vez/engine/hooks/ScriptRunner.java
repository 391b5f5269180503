package dev.vez.engine.hooks;

import dev.vez.ports.api.ScriptStatus;
import dev.vez.ports.hooks.HookCompiler.Compiled;
import dev.vez.ports.hooks.HookKind;
import dev.vez.ports.hooks.HookResult;
import dev.vez.ports.hooks.HookResult.Cause;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.telemetry.Telemetry;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs scripts, and counts and logs their failures. Thread-safe. */
public final class ScriptRunner {

  /** Reason given if scripts are disabled. */
  public static final String OFF =
      "scripts are switched off on this node (vez server --scripts off, or lua.enabled = false)";

  private static final Logger LOG = LoggerFactory.getLogger(ScriptRunner.class);

  private final HookOptions options;
  private final Clock clock;
  private final Telemetry telemetry;

  public ScriptRunner(HookOptions options, Clock clock, Telemetry telemetry) {
    this.options = options;
    this.clock = clock;
    this.telemetry = telemetry;
  }

  /** Whether this node runs scripts at all. */
  public boolean isEnabled() {
    return options.isEnabled();
  }

  /**
   * Status of a script. May compile it and run its top level, so this must be called on a thread
   * that may run scripts.
   */
  public ScriptStatus status(QueueScript<?> script) {
    if (!options.isEnabled()) {
      return new ScriptStatus(script.function(), ScriptStatus.State.OFF, OFF);
    }
    String defect = script.defect();
    return new ScriptStatus(
        script.function(),
        defect.isEmpty() ? ScriptStatus.State.ACTIVE : ScriptStatus.State.BROKEN,
        defect);
  }

  /**
   * Runs a script.
   *
   * @param call runs the hook once and validates its decision
   * @return the decision, or the reason for the failure
   */
  public <H, V> HookResult<V> run(
      QueueScript<H> script, Function<? super H, ? extends HookResult<V>> call) {
    long startNanos = clock.monotonicNanos();
    HookResult<V> result =
        switch (script.hook()) {
          case Compiled.Hook<H>(var hook) -> caught(hook, call);
          case Compiled.Refused<H>(var reason) ->
              new HookResult.Failed<>(Cause.SCRIPT, "the script does not compile: " + reason);
        };
    long endNanos = clock.monotonicNanos();
    telemetry.hookRan(script.kind(), script.queue(), endNanos - startNanos);
    if (result instanceof HookResult.Failed<V> failed) {
      report(script, failed, endNanos);
    }
    return result;
  }

  /** Runs a hook, and converts an unexpected exception to a failure. */
  public static <H, V> HookResult<V> caught(
      H hook, Function<? super H, ? extends HookResult<V>> call) {
    try {
      return call.apply(hook);
    } catch (RuntimeException | StackOverflowError faulty) {
      return new HookResult.Failed<>("the hook threw " + faulty.getClass().getName());
    }
  }

  private void report(QueueScript<?> script, HookResult.Failed<?> failed, long nowNanos) {
    telemetry.hookFailed(script.kind(), script.queue());
    script
        .failureLines()
        .log(
            nowNanos,
            _ ->
                LOG.warn(
                    "Queue {}: the {} script failed, so {} (logged at most once per minute per"
                        + " script): {}",
                    script.queue(),
                    script.function(),
                    consequence(script.kind(), failed.cause()),
                    failed.reason()));
  }

  /** Whether a message is accepted with defaults if its {@code on_enqueue} script has failed. */
  public boolean isReplacedByDefaults(Cause cause) {
    return options.onError() == OnScriptError.DEFAULT && cause != Cause.SCRIPT;
  }

  private String consequence(HookKind kind, Cause cause) {
    return switch (kind) {
      case ON_ENQUEUE ->
          isReplacedByDefaults(cause)
              ? "the message was accepted without the script's tenant and limits"
              : "the message is rejected";
      case ON_FAILURE -> "the message is retried after the backoff";
    };
  }
}
