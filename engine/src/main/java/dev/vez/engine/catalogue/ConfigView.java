package dev.vez.engine.catalogue;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.ThrottleKey;
import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.ports.hooks.ScriptConfig;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;

/**
 * The settings and the runtime configuration, readable by any thread. It contains only durable
 * entries.
 */
public final class ConfigView implements ScriptConfig {

  /**
   * Key of the time when the latest complete backup was created, in seconds since 1970. Set by the
   * program that completed the backup.
   */
  public static final String LATEST_BACKUP = "backup.latest";

  /**
   * While this key is {@code true}, the machine version is not raised, so a rollback stays
   * possible.
   */
  public static final String UPGRADE_HOLD = "upgrade.hold";

  /** Key of the name by which backups identify this broker or cluster. Set by the first backup. */
  public static final String BACKUP_BROKER = "backup.broker";

  /** Valid values of this name. */
  public static final Pattern BROKER_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private final ConcurrentNavigableMap<String, String> entries = new ConcurrentSkipListMap<>();

  private final ConcurrentNavigableMap<Target, SettingsRecord> settings =
      new ConcurrentSkipListMap<>();

  ConfigView() {}

  /** Whether any target has settings. */
  public boolean hasSettings() {
    return !settings.isEmpty();
  }

  @Override
  public Optional<String> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  /**
   * All entries starting at a key, ordered by key. A live view that may change while it is read.
   */
  public ConcurrentNavigableMap<String, String> from(String key) {
    return entries.tailMap(key, true);
  }

  /**
   * Maximum number of leased messages per consumer of the queue, 0 for no limit. Does not apply to
   * consumers that grant their own credit.
   */
  public int maxPerConsumer(String queue) {
    return (int)
        Math.max(0, settings(Target.ofQueue(queue)).own().number(Setting.MAX_PER_CONSUMER));
  }

  /** Returns the settings of a target, which are empty if nothing is set. */
  public SettingsRecord settings(Target target) {
    SettingsRecord record = settings.get(target);
    return record == null ? SettingsRecord.empty(target) : record;
  }

  /** The targets that have settings, in order, starting at {@code first}. A live view. */
  public Collection<Target> targetsFrom(Target first) {
    return settings.tailMap(first, true).keySet();
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  void publish(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(ConfigRecord(var name, var value), _) -> entries.put(name, value);
        case Mutation.Remove(RecordKey.OfConfig(var name)) -> entries.remove(name);
        case Mutation.Put(SettingsRecord record, _) -> publish(record);
        case Mutation.Remove(RecordKey.OfSettings(var target)) ->
            publish(SettingsRecord.empty(target));
        case Mutation.Put _, Mutation.Remove _, Mutation.RemoveQueue _ -> {}
      }
    }
  }

  private void publish(SettingsRecord record) {
    throttleKeyOf(record).ifPresent(key -> entries.compute(key, (_, _) -> record.throttleValue()));
    if (record.isEmpty()) {
      settings.remove(record.target());
    } else {
      settings.put(record.target(), record);
    }
  }

  /** Only shared limits have a key, unless their name is very long. */
  private static Optional<String> throttleKeyOf(SettingsRecord record) {
    return Optional.of(record.target())
        .filter(target -> target.kind() == Target.Kind.LIMIT)
        .map(ThrottleKey::of)
        .filter(key -> key.getBytes(StandardCharsets.UTF_8).length <= KEY_BYTES_MAX);
  }

  /** Replaces all configuration entries and settings with the recovered records. */
  void replace(Collection<ConfigRecord> texts, Collection<SettingsRecord> records) {
    Map<String, String> nextEntries = new HashMap<>();
    Map<Target, SettingsRecord> nextSettings = new HashMap<>();
    texts.forEach(text -> nextEntries.put(text.name(), text.value()));
    for (SettingsRecord record : records) {
      throttleKeyOf(record)
          .ifPresent(key -> nextEntries.compute(key, (_, _) -> record.throttleValue()));
      nextSettings.put(record.target(), record);
    }
    entries.keySet().retainAll(nextEntries.keySet());
    entries.putAll(nextEntries);
    settings.keySet().retainAll(nextSettings.keySet());
    settings.putAll(nextSettings);
  }

  /** Returns when the latest backup was created, in seconds since 1970; empty if there is none. */
  public OptionalLong latestBackupSeconds() {
    return get(LATEST_BACKUP).stream().mapToLong(Long::parseLong).findAny();
  }

  /** Whether the operator has set {@link #UPGRADE_HOLD}. */
  public boolean isUpgradeHeld() {
    return get(UPGRADE_HOLD).filter("true"::equals).isPresent();
  }
}
