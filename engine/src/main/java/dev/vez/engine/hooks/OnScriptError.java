package dev.vez.engine.hooks;

/** What happens to a message if its {@code on_enqueue} script fails for it. */
public enum OnScriptError {

  /**
   * It is accepted with the default key and weight, without shared limits. A tenant that can make
   * the script fail escapes its limits. Does not apply to a script that fails for every message:
   * then messages are rejected.
   */
  DEFAULT,

  /** It is rejected. */
  REJECT
}
