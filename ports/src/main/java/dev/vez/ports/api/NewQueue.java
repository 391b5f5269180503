package dev.vez.ports.api;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import java.util.List;
import java.util.stream.Stream;

/**
 * A queue to create with Fila's {@code CreateQueue}.
 *
 * @param name 1 to 255 characters of {@code A-Z a-z 0-9 . _ - :}, the first a letter, digit or
 *     underscore
 * @param onEnqueueScript Lua source, or empty
 * @param onFailureScript Lua source, or empty
 * @param visibilityTimeoutMillis 1,000 to 43,200,000 milliseconds, or 0 for the default of 30,000
 * @param clientId the caller's client if the caller administers only some queues; otherwise empty
 */
public record NewQueue(
    String name,
    String onEnqueueScript,
    String onFailureScript,
    long visibilityTimeoutMillis,
    String clientId) {

  /** Fila's clients expect the first retry at once. The delay then doubles, up to ten minutes. */
  private static final List<Long> RETRY_DELAYS =
      Stream.of(0, 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 600)
          .map(seconds -> seconds * 1_000L)
          .toList();

  /** A queue that an admin of all queues creates. */
  public NewQueue(
      String name, String onEnqueueScript, String onFailureScript, long visibilityTimeoutMillis) {
    this(name, onEnqueueScript, onFailureScript, visibilityTimeoutMillis, "");
  }

  /** Returns the same queue with restricted scripts, and with the limits of a client. */
  public NewQueue restrictedTo(String newClientId) {
    return new NewQueue(
        name, onEnqueueScript, onFailureScript, visibilityTimeoutMillis, newClientId);
  }

  /** Returns the declaration that creates the queue. */
  public SettingsChange toChange() {
    Settings settings =
        Settings.of(Setting.ON_ENQUEUE, onEnqueueScript)
            .with(Setting.ON_FAILURE, onFailureScript)
            .with(Setting.RETRY_DELAYS, RETRY_DELAYS);
    if (visibilityTimeoutMillis != 0) {
      settings = settings.with(Setting.VISIBILITY_TIMEOUT, visibilityTimeoutMillis);
    }
    SettingsChange change =
        SettingsChange.of(Target.ofQueue(name), SettingsChange.Mode.CREATE, settings);
    return clientId.isEmpty() ? change : change.restrictedTo(clientId);
  }
}
