package dev.vez.ports.api;

/**
 * Whether a script of a queue works on the leader.
 *
 * @param function {@code on_enqueue} or {@code on_failure}
 * @param state whether it works
 * @param reason why it is not active, for the script's author; empty if it is active
 */
public record ScriptStatus(String function, State state, String reason) {

  /** Whether a script works. */
  public enum State {
    /** The script runs for every message. */
    ACTIVE,
    /**
     * The script fails for every message, because it does not compile or its top-level code fails.
     */
    BROKEN,
    /** Scripts are disabled on the node. */
    OFF
  }
}
