package dev.vez.engine.hooks;

import static dev.vez.domain.config.OptionChecks.requirePositive;

import java.util.function.LongUnaryOperator;

/**
 * Options for running scripts.
 *
 * @param threads number of threads that run scripts, 1 or greater
 * @param backlogRequestsMax requests that wait for a script, 1 or greater
 * @param nameBytesMax memory for tenant and shared limit names returned by scripts, until they are
 *     in the log, 1 or greater
 * @param onError what happens to a message if its {@code on_enqueue} script fails
 * @param isEnabled whether scripts run at all
 */
public record HookOptions(
    int threads,
    int backlogRequestsMax,
    long nameBytesMax,
    OnScriptError onError,
    boolean isEnabled) {

  public static final HookOptions DEFAULT =
      new HookOptions(
          /* threads= */ 2,
          /* backlogRequestsMax= */ 4_096,
          /* nameBytesMax= */ 32 << 20,
          OnScriptError.REJECT,
          /* isEnabled= */ true);

  public HookOptions {
    requirePositive("threads", threads);
    requirePositive("backlogRequestsMax", backlogRequestsMax);
    requirePositive("nameBytesMax", nameBytesMax);
  }

  /** Returns a copy with a share of the memory. */
  public HookOptions divided(LongUnaryOperator share) {
    return new HookOptions(
        threads, backlogRequestsMax, share.applyAsLong(nameBytesMax), onError, isEnabled);
  }
}
