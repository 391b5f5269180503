package dev.vez.engine.catalogue;

import dev.vez.domain.record.ConfigRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.hooks.ScriptConfig;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The runtime configuration, readable by any thread. It contains only durable entries. It is
 * created outside the engine, because the script compiler, which is passed to the engine, reads it
 * too.
 */
public final class ConfigView implements ScriptConfig {

  /** Prefix of the keys of queue settings, before the queue's name. */
  public static final String QUEUE_PREFIX = "queue.";

  /** Suffix of the key that limits the messages in flight to one consumer. */
  public static final String MAX_PER_CONSUMER_SUFFIX = ".max_per_consumer";

  /** Valid values of this limit. */
  public static final Pattern MAX_PER_CONSUMER = Pattern.compile("[1-9][0-9]{0,5}");

  /**
   * Key of the time when the latest complete backup was created, in seconds since 1970. Set by the
   * program that has completed it.
   */
  public static final String LATEST_BACKUP = "backup.latest";

  /** Key of the name by which backups identify this broker or cluster. Set by the first backup. */
  public static final String BACKUP_BROKER = "backup.broker";

  /** Valid values of this name. */
  public static final Pattern BROKER_NAME = Pattern.compile("[A-Za-z0-9._-]{1,64}");

  private final ConcurrentNavigableMap<String, String> entries = new ConcurrentSkipListMap<>();

  public ConfigView() {}

  @Override
  public Optional<String> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** All entries from a key on, ordered by key. A live view that may change while it is read. */
  public ConcurrentNavigableMap<String, String> from(String key) {
    return entries.tailMap(key, true);
  }

  /**
   * Maximum number of messages in flight to one consumer of the queue, 0 for no limit. Does not
   * apply to consumers that grant their own credit.
   */
  public int maxPerConsumer(String queue) {
    String value = entries.get(QUEUE_PREFIX + queue + MAX_PER_CONSUMER_SUFFIX);
    return value != null && MAX_PER_CONSUMER.matcher(value.strip()).matches()
        ? Integer.parseInt(value.strip())
        : 0;
  }

  /** Applies the changes of a log entry. Must be called in log order, and not concurrently. */
  void publish(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(ConfigRecord(var name, var value), _) -> entries.put(name, value);
        case Mutation.Remove(RecordKey.OfConfig(var name)) -> entries.remove(name);
        case Mutation.Put _, Mutation.Remove _, Mutation.RemoveQueue _ -> {}
      }
    }
  }

  /** Replaces the whole content with the recovered entries. */
  void replace(Collection<ConfigRecord> recovered) {
    Set<String> names =
        recovered.stream().map(ConfigRecord::name).collect(Collectors.toUnmodifiableSet());
    entries.keySet().retainAll(names);
    recovered.forEach(record -> entries.put(record.name(), record.value()));
  }
}
