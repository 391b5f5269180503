package dev.vez.engine.hooks;

/** What happens to a message if its {@code on_enqueue} script fails. */
public enum OnScriptError {

  /**
   * The message is accepted with the default tenant and weight, and no shared limits. A tenant that
   * can make the script fail escapes its limits. If a script fails for every message, messages are
   * rejected regardless.
   */
  DEFAULT,

  /** The message is rejected. */
  REJECT
}
