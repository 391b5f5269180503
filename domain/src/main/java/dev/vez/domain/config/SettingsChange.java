package dev.vez.domain.config;

import java.util.List;

/**
 * A change of one layer of a target's settings.
 *
 * @param settings the values to declare or override
 * @param clear the overrides to remove, or for {@link Mode#MERGE} the declared settings
 * @param rateText the value of a {@link ThrottleKey} as the caller wrote it; otherwise empty
 * @param clientId the caller's client if the caller administers only some queues; otherwise empty
 * @param clearEntries for {@link Mode#MERGE}: the entries of maps to remove, as in {@code
 *     tags.owner}
 */
public record SettingsChange(
    Target target,
    Mode mode,
    Settings settings,
    List<Setting> clear,
    String rateText,
    String clientId,
    List<String> clearEntries) {

  /** The kinds of changes. */
  public enum Mode {
    /** Replaces the declared settings, except for omitted scripts. Creates a missing queue. */
    DECLARE(1),
    /** Creates a missing queue with the settings. Changes nothing if the queue exists. */
    ENSURE(2),
    /** Declares a queue that must not exist, as Fila's {@code CreateQueue} does. */
    CREATE(3),
    /** Sets and removes overrides. The queue of the target must exist. */
    OVERRIDE(4),
    /** Sets and removes declared settings, and entries of maps. The queue must exist. */
    MERGE(5);

    private final int number;

    Mode(int number) {
      this.number = number;
    }

    /** Identifies the mode in logs. Never changes. */
    public int number() {
      return number;
    }
  }

  public SettingsChange {
    clear = List.copyOf(clear);
    clearEntries = List.copyOf(clearEntries);
  }

  /** Creates a change that removes no entries of maps. */
  public SettingsChange(
      Target target,
      Mode mode,
      Settings settings,
      List<Setting> clear,
      String rateText,
      String clientId) {
    this(target, mode, settings, clear, rateText, clientId, List.of());
  }

  /** Returns a change that removes no overrides, by an admin of all queues. */
  public static SettingsChange of(Target target, Mode mode, Settings settings) {
    return new SettingsChange(target, mode, settings, List.of(), "", "");
  }

  /** Returns a declaration by an admin of all queues. */
  public static SettingsChange declare(Target target, Settings settings) {
    return of(target, Mode.DECLARE, settings);
  }

  /** Returns a change of overrides by an admin of all queues. */
  public static SettingsChange override(Target target, Settings settings, Setting... clear) {
    return new SettingsChange(target, Mode.OVERRIDE, settings, List.of(clear), "", "");
  }

  /** Returns the same change by an admin of only some queues, who belongs to this client. */
  public SettingsChange restrictedTo(String client) {
    if (client.isEmpty()) {
      throw new IllegalArgumentException("Client ID is empty");
    }
    return new SettingsChange(target, mode, settings, clear, rateText, client, clearEntries);
  }

  /** Returns what remains of the change if its queue exists. */
  public SettingsChange ifQueueExists() {
    return mode == Mode.ENSURE
        ? new SettingsChange(target, mode, Settings.NONE, clear, rateText, clientId)
        : this;
  }

  /** Whether the caller administers only some queues. */
  public boolean isRestricted() {
    return !clientId.isEmpty();
  }

  /** Whether the change applies to the overrides rather than the declaration. */
  public boolean isOverride() {
    return mode == Mode.OVERRIDE;
  }

  /** Whether it sets or removes the override of a setting. */
  public boolean overrides(Setting setting) {
    return isOverride() && (settings.has(setting) || clear.contains(setting));
  }

  /** Whether the change creates its target queue if the queue is missing. */
  public boolean createsQueue() {
    return !isOverride() && mode != Mode.MERGE && target.kind() == Target.Kind.QUEUE;
  }

  /** Whether the change is rejected if the target's queue is missing. */
  public boolean requiresQueue() {
    return !createsQueue() && target.kind() != Target.Kind.LIMIT;
  }

  /** Whether it contains a script. */
  public boolean hasScript() {
    return settings.present().stream()
        .anyMatch(setting -> setting.isScript() && !settings.text(setting).isEmpty());
  }
}
