package dev.vez.domain.queue.limit;

import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.Setting;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.state.CachedMessage;
import dev.vez.domain.queue.state.GroupState;
import dev.vez.domain.queue.state.LimitMonitor;
import dev.vez.domain.queue.state.MessageQueue;
import dev.vez.domain.queue.state.SharedLimit;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The shared limits by name. A name without a limit of its own inherits the limit of its pattern
 * ({@code tenant:*}) as soon as a message needs it. Each queue has a quota of such limits.
 */
public final class LimitTable {

  /**
   * Ratio of the maximum number of messages in flight to that of the limits inherited from
   * patterns.
   */
  private static final int LEASES_PER_LIMIT = 2;

  /**
   * The same ratio for limits that exist only because they are paused. A pause does not end earlier
   * if the limit is unused, so there must be fewer of them.
   */
  private static final int LEASES_PER_PAUSE = 16;

  /** Lowest maximum number of limits of either kind, whatever the settings are. */
  private static final int LIMITS_MIN = 1_000;

  /** Length of a shared limit that counts as another limit. */
  private static final int NAME_LENGTH_PER_UNIT = 256;

  private final GroupState group;
  private final LimitMonitor monitor;

  /** All limits, ordered by name. */
  private final TreeMap<String, SharedLimit> ordered = new TreeMap<>();

  /** Pattern limits, by prefix. */
  private final TreeMap<String, SharedLimit> patterns = new TreeMap<>();

  /** Patterns whose last change has not been adopted by all limits. */
  private final TreeMap<String, SharedLimit> changedPatterns = new TreeMap<>();

  private final Usage inherited = new Usage();
  private final Usage paused = new Usage();

  /** Quota charged for each temporary limit, by name. Never iterated. */
  private final Map<String, Charge> charges = new HashMap<>();

  private record Charge(Usage usage, QueueId queue, long units) {}

  public LimitTable(GroupState group) {
    this.group = group;
    this.monitor = group.limitMonitor;
  }

  /** Sets a limit's rate. A new limit is full, and an existing one keeps its tokens. */
  public void set(String name, long rateMicros, long burstMicros) {
    SharedLimit limit = findOrCreate(name);
    limit.setRate(rateMicros, burstMicros, group);
    configured(limit);
  }

  /**
   * Removes the rate of a shared limit, if any, and ends its pause. Flows that wait for either may
   * continue.
   */
  public void remove(String name) {
    SharedLimit limit = group.limit(name);
    if (limit != null && limit.clearOwnRate()) {
      limit.endPause();
      inherit(limit);
      configured(limit);
    }
  }

  /**
   * Limits the number of messages in flight. Messages that are already in flight do not count.
   *
   * @param max the maximum, or {@link Setting#UNSET} to remove the limit and end a pause
   */
  public void setConcurrency(String name, long max) {
    SharedLimit limit = findOrCreate(name);
    if (max == Setting.UNSET) {
      limit.clearOwnConcurrency();
      limit.endPause();
      inherit(limit);
    } else {
      limit.setConcurrency(max, group);
    }
    configured(limit);
  }

  /**
   * Pauses a shared limit until the given log time. Never shortens a pause.
   *
   * @param queue the queue that needs the pause
   * @return false if the limit is new, and the queue has paused too many such limits
   */
  public boolean pause(MessageQueue queue, String name, long untilMicros) {
    if (group.limit(name) == null && !allows(paused, queue, maxOf(LEASES_PER_PAUSE))) {
      return false;
    }
    SharedLimit limit = findOrCreate(name);
    limit.pause(queue.id, untilMicros);
    return true;
  }

  /** Ends the pause of a limit, if any. */
  public void endPause(String name) {
    SharedLimit limit = group.limit(name);
    if (limit != null && limit.isPaused()) {
      limit.endPause();
      monitor.save(limit);
    }
  }

  /** Forgets the pause and the used tokens of a limit that has no settings of its own. */
  public void reset(String name) {
    SharedLimit limit = group.limit(name);
    if (limit != null && limit.isTemporary()) {
      limit.reset(group.logTimeMicros());
      monitor.save(limit);
    }
  }

  /**
   * Applies changed patterns to the limits that have inherited them, up to the entry's limit.
   *
   * @return whether limits are left
   */
  public boolean adoptPatterns() {
    int left = group.settings().movesPerEntryMax();
    while (!changedPatterns.isEmpty()) {
      SharedLimit pattern = changedPatterns.firstEntry().getValue();
      String prefix = prefixOf(pattern);
      String last = pattern.adoptedUpTo();
      if (left == 0) {
        return true;
      }
      left--;
      Map.Entry<String, SharedLimit> next =
          last == null || last.isEmpty() ? ordered.ceilingEntry(prefix) : ordered.higherEntry(last);
      if (next == null || !next.getKey().startsWith(prefix)) {
        pattern.setAdoptedUpTo(null);
        registerPattern(pattern);
      } else {
        pattern.setAdoptedUpTo(next.getKey());
        if (inherit(next.getValue())) {
          monitor.update(next.getValue());
        }
      }
      monitor.save(pattern);
    }
    return false;
  }

  /** Returns the levels of the first {@code max} rates at the current log time, by name. */
  public List<TokenBucketLevel> levels(int max) {
    return ordered.values().stream()
        .filter(limit -> limit.hasRate())
        .limit(max)
        .map(limit -> limit.level(group.logTimeMicros()))
        .toList();
  }

  /** Returns a limit's capacity at a log time, without creating it from its pattern. */
  public SharedLimit.Capacity capacity(String name, long nowMicros) {
    SharedLimit own = group.limit(name);
    SharedLimit limit = own == null ? patternOf(name) : own;
    return limit == null
        ? new SharedLimit.Capacity(Long.MAX_VALUE, Long.MAX_VALUE)
        : limit.capacity(nowMicros, /* isFresh= */ own == null);
  }

  public void restore(SharedLimitRecord record) {
    SharedLimit limit = new SharedLimit(monitor, record, group.changes.hashOf(record));
    add(limit);
    charge(limit, true);
    registerPattern(limit);
  }

  /** Finds the limits that have capacity for waiting flows or need a tick, without writing any. */
  public void refreshAll() {
    ordered.values().forEach(monitor::refresh);
    monitor.drainChanged(_ -> {});
  }

  /** Writes the limits that the entry has changed. */
  public void flush() {
    monitor.drainChanged(this::write);
  }

  private void write(SharedLimit limit) {
    limit.advance(group.logTimeMicros());
    boolean isDeleted = limit.isRedundant();
    limit.write(group.changes, group.rest(), isDeleted);
    charge(limit, !isDeleted);
    if (isDeleted) {
      group.removeLimit(limit);
      ordered.remove(limit.name, limit);
    }
  }

  /** Returns the limits that apply to a message, in the order of its shared limits. */
  List<SharedLimit> neededBy(CachedMessage message) {
    List<String> names = message.sharedLimits();
    List<SharedLimit> needed = new ArrayList<>(names.size());
    for (String name : names) {
      SharedLimit limit = find(name);
      if (limit != null && !needed.contains(limit)) {
        needed.add(limit);
      }
    }
    return needed;
  }

  /** Returns the limit with this name, or null. */
  @Nullable SharedLimit find(String name) {
    SharedLimit limit = group.limit(name);
    SharedLimit pattern = patternOf(name);
    if (pattern != null) {
      if (limit == null) {
        limit = findOrCreate(name);
      } else if (pattern.adoptedUpTo() != null && inherit(limit)) {
        monitor.update(limit);
      }
    }
    return limit != null && (limit.isConfigured() || limit.isPaused()) ? limit : null;
  }

  /**
   * Whether a message must wait because it needs a new limit of a pattern, although its queue
   * already uses too many. Such a limit exists until its tokens are back, so scripts that invent
   * shared limits could otherwise fill the memory.
   */
  boolean lacksRoomFor(CachedMessage message, MessageQueue queue) {
    int max = maxOf(LEASES_PER_LIMIT);
    return inherited.units >= max / 2
        && !allows(inherited, queue, max)
        && message.sharedLimits().stream().anyMatch(this::isNewNameOfPattern);
  }

  private int maxOf(int leasesPerLimit) {
    return Math.max(LIMITS_MIN, group.settings().leasesPerGroupMax() / leasesPerLimit);
  }

  /** Whether a queue may use another limit. */
  private boolean allows(Usage usage, MessageQueue queue, int max) {
    // Deleted queues still use theirs, so equal shares alone are no limit.
    return usage.units < 2L * max
        && group.quotas.allows(queue, usage.ofQueues.getOrDefault(queue.id, 0L), usage.units, max);
  }

  private boolean isNewNameOfPattern(String name) {
    SharedLimit limit = group.limit(name);
    return patternOf(name) != null && (limit == null || !limit.isStored());
  }

  private SharedLimit findOrCreate(String name) {
    SharedLimit limit = group.limit(name);
    if (limit == null) {
      limit = new SharedLimit(monitor, name, group.logTimeMicros());
      add(limit);
      inherit(limit);
      monitor.touch(limit);
    }
    return limit;
  }

  private void add(SharedLimit limit) {
    group.addLimit(limit);
    ordered.put(limit.name, limit);
  }

  /** Updates the quota that a limit uses. Limits that are configured for their name are free. */
  private void charge(SharedLimit limit, boolean isKept) {
    Charge earlier = charges.remove(limit.name);
    if (earlier != null) {
      earlier.usage().add(earlier.queue(), -earlier.units());
    }
    if (isKept && limit.isTemporary()) {
      long units = 1L + limit.name.length() / NAME_LENGTH_PER_UNIT;
      Charge next = new Charge(limit.isConfigured() ? inherited : paused, limit.turn(), units);
      next.usage().add(next.queue(), units);
      charges.put(limit.name, next);
    }
  }

  private @Nullable SharedLimit patternOf(String name) {
    if (patterns.isEmpty()) {
      return null;
    }
    int separator = name.indexOf(LimitName.PREFIX_END);
    SharedLimit pattern = separator < 0 ? null : patterns.get(name.substring(0, separator + 1));
    return pattern == null || pattern.name.equals(name) ? null : pattern;
  }

  private static String prefixOf(SharedLimit pattern) {
    return pattern.name.substring(0, pattern.name.length() - 1);
  }

  /** Registers a limit for all names with a prefix. */
  private void registerPattern(SharedLimit limit) {
    if (LimitName.isPattern(limit.name)) {
      // A pause concerns only messages that have the pattern itself as their shared limit.
      boolean isRemoved = !limit.isConfigured();
      if (isRemoved && limit.adoptedUpTo() == null) {
        patterns.remove(prefixOf(limit));
      } else {
        patterns.put(prefixOf(limit), limit);
      }
      if (limit.adoptedUpTo() == null) {
        changedPatterns.remove(limit.name);
      } else {
        changedPatterns.put(limit.name, limit);
      }
    }
  }

  private boolean inherit(SharedLimit limit) {
    return limit.inherit(patternOf(limit.name), group);
  }

  /** Writes a new configuration. That of a pattern is passed on by {@link #adoptPatterns}. */
  private void configured(SharedLimit limit) {
    if (LimitName.isPattern(limit.name)) {
      limit.setAdoptedUpTo("");
      registerPattern(limit);
    }
    monitor.save(limit);
  }

  /** Number of limits without explicit settings. */
  private static final class Usage {

    /** Sum of their charges. */
    private long units;

    /** The same for each queue. */
    private final Map<QueueId, Long> ofQueues = new HashMap<>();

    void add(QueueId user, long change) {
      if (change != 0) {
        units += change;
        ofQueues.merge(user, change, (a, b) -> a + b == 0 ? null : a + b);
      }
    }
  }
}
