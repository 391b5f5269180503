package dev.vez.ports.api;

import dev.vez.domain.config.Settings;

/**
 * A queue to create.
 *
 * @param name 1 to 255 characters of {@code A-Z a-z 0-9 . _ - :}, the first a letter, digit or
 *     underscore
 * @param onEnqueueScript Lua source, or empty
 * @param onFailureScript Lua source, or empty
 * @param visibilityTimeoutMillis 1,000 to 43,200,000 milliseconds, or 0 for the default of 30,000
 * @param isRestricted whether the scripts can read only the keys that {@link
 *     dev.vez.ports.hooks.ScriptConfig#restrictedTo} allows
 * @param clientId ID of the client whose limits the queue uses, empty for none
 * @param settings its other settings
 */
public record NewQueue(
    String name,
    String onEnqueueScript,
    String onFailureScript,
    long visibilityTimeoutMillis,
    boolean isRestricted,
    String clientId,
    Settings settings) {

  /** A queue whose scripts can read the whole runtime configuration. */
  public NewQueue(
      String name, String onEnqueueScript, String onFailureScript, long visibilityTimeoutMillis) {
    this(name, onEnqueueScript, onFailureScript, visibilityTimeoutMillis, false, "", Settings.NONE);
  }

  /** Whether the queue has a script, which takes time to compile. */
  public boolean hasScript() {
    return !onEnqueueScript.isEmpty() || !onFailureScript.isEmpty();
  }

  /** Returns the same queue with restricted scripts, and with the limits of a client. */
  public NewQueue restrictedTo(String newClientId) {
    return new NewQueue(
        name,
        onEnqueueScript,
        onFailureScript,
        visibilityTimeoutMillis,
        true,
        newClientId,
        settings);
  }
}
