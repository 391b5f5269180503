package dev.vez.ports.hooks;

/**
 * Result of running a hook.
 *
 * @param <V> type of the output
 */
public sealed interface HookResult<V> {

  /** The script returned valid output. */
  record Decided<V>(V verdict) implements HookResult<V> {}

  /**
   * The script returned no valid output.
   *
   * @param cause what failed
   * @param reason one line for the script's author, without any content of the message
   */
  record Failed<V>(Cause cause, String reason) implements HookResult<V> {

    /** Creates a failure that concerns only this message. */
    public Failed(String reason) {
      this(Cause.MESSAGE, reason);
    }
  }

  /** Why a script returned no valid output. */
  enum Cause {

    /** The script raised an error or returned an invalid value for this message. */
    MESSAGE,

    /** The run exceeded its step or memory limit. */
    LIMIT,

    /**
     * The script fails for every message: it does not compile, its top-level code fails, or it does
     * not define its function.
     */
    SCRIPT
  }
}
