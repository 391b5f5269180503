package dev.vez.domain.queue.flow;

import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.Setting;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.queue.stats.TokenBucketLevel;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SharedLimitRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The limits of shared limits, as configured. A limit belongs to one key, or it is a pattern for
 * each key with a prefix ({@code tenant:*}). Keys without a limit of their own inherit that of
 * their pattern as soon as a message needs it.
 */
public final class LimitTable {

  /**
   * Ratio of the maximum number of messages in flight to that of the limits that keys have
   * inherited from patterns.
   */
  private static final int LEASES_PER_LIMIT = 2;

  /**
   * The same ratio for limits that exist only because their key is paused. A pause does not end
   * earlier if the key is not used, so there must be fewer of them.
   */
  private static final int LEASES_PER_PAUSE = 16;

  /** Lowest maximum number of limits of either kind, whatever the settings are. */
  private static final int LIMITS_MIN = 1_000;

  /** Length of a shared limit that counts as another limit. */
  private static final int KEY_LENGTH_PER_UNIT = 256;

  private final GroupState group;
  private final LimitMonitor monitor;

  /** The same limits as in {@link GroupState#limits}. */
  private final TreeMap<String, SharedLimit> ordered = new TreeMap<>();

  /** Limits for each key with a prefix, by that prefix. */
  private final TreeMap<String, SharedLimit> patterns = new TreeMap<>();

  /** Patterns whose last change has not been adopted by all limits. */
  private final TreeMap<String, SharedLimit> changedPatterns = new TreeMap<>();

  private final Usage inherited = new Usage();
  private final Usage paused = new Usage();

  public LimitTable(GroupState group) {
    this.group = group;
    this.monitor = group.limitMonitor;
  }

  /** Limits the rate of a key. A new limit is full, and an existing one keeps its tokens. */
  public void set(String name, long rateMicros, long burstMicros) {
    SharedLimit limit = findOrCreate(name);
    setRate(limit, rateMicros, burstMicros);
    limit.isRateInherited = false;
    configured(limit);
  }

  /**
   * Removes the rate limit of a key, if it has one, and ends its pause. Flows that wait for either
   * may continue.
   */
  public void remove(String name) {
    SharedLimit limit = group.limits.get(name);
    if (limit != null && !limit.hasNoRate) {
      limit.isRateInherited = true;
      limit.pausedUntilMicros = 0;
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
      limit.isConcurrencyInherited = true;
      limit.pausedUntilMicros = 0;
      inherit(limit);
    } else {
      setConcurrency(limit, max, group.entry.index());
      limit.isConcurrencyInherited = false;
    }
    configured(limit);
  }

  /**
   * Delivers nothing with this key until the given log time. Never shortens a pause.
   *
   * @param queue the queue that needs the pause
   * @return false if the key has no limit yet, and the queue has paused too many such keys
   */
  public boolean pause(MessageQueue queue, String name, long untilMicros) {
    if (!group.limits.containsKey(name) && !allows(paused, queue, maxOf(LEASES_PER_PAUSE))) {
      return false;
    }
    SharedLimit limit = findOrCreate(name);
    limit.pause(queue.id, untilMicros);
    return true;
  }

  /** Ends the pause of a key, if it has one. */
  public void endPause(String name) {
    SharedLimit limit = group.limits.get(name);
    if (limit != null && limit.pausedUntilMicros != 0) {
      limit.pausedUntilMicros = 0;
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
      String last = pattern.adoptedUpTo;
      if (left == 0) {
        return true;
      }
      left--;
      Map.Entry<String, SharedLimit> next =
          last == null || last.isEmpty() ? ordered.ceilingEntry(prefix) : ordered.higherEntry(last);
      if (next == null || !next.getKey().startsWith(prefix)) {
        pattern.adoptedUpTo = null;
        notePattern(pattern);
      } else {
        pattern.adoptedUpTo = next.getKey();
        if (inherit(next.getValue())) {
          monitor.update(next.getValue());
        }
      }
      monitor.save(pattern);
    }
    return false;
  }

  /** Returns the levels of the first {@code max} rates at the current log time, ordered by key. */
  public List<TokenBucketLevel> levels(int max) {
    return ordered.values().stream()
        .filter(limit -> !limit.hasNoRate)
        .limit(max)
        .map(limit -> limit.counts(group.logTimeMicros))
        .toList();
  }

  /** Returns what a key has left at a log time, without creating a limit from its pattern. */
  LoadEstimator.Capacity capacity(String name, long nowMicros) {
    SharedLimit own = group.limits.get(name);
    SharedLimit limit = own == null ? patternOf(name) : own;
    if (limit == null) {
      return new LoadEstimator.Capacity(Long.MAX_VALUE, Long.MAX_VALUE);
    } else if (own != null && own.pausedUntilMicros > nowMicros) {
      return new LoadEstimator.Capacity(0, 0);
    }
    long tokensMicros =
        own == null ? limit.bucket.burstMicros() : own.counts(nowMicros).tokensMicros();
    return new LoadEstimator.Capacity(
        limit.concurrency == Setting.UNSET
            ? Long.MAX_VALUE
            : limit.concurrency - (own == null ? 0 : own.occupied),
        limit.hasNoRate ? Long.MAX_VALUE : tokensMicros / SharedLimitRecord.MICROS);
  }

  void restore(SharedLimitRecord record) {
    SharedLimit limit = new SharedLimit(monitor, record, group.changes.hashOf(record));
    add(limit);
    count(limit, true);
    notePattern(limit);
  }

  /** Finds the limits that have capacity for waiting flows or need a tick, without writing any. */
  void refreshAll() {
    ordered.values().forEach(monitor::refresh);
    monitor.changed.forEach(limit -> limit.dirty = false);
    monitor.changed.clear();
  }

  /** Writes the limits that the entry has changed. */
  public void flush() {
    for (SharedLimit limit : monitor.changed) {
      limit.dirty = false;
      limit.advance(group.logTimeMicros);
      if (limit.isRedundant()) {
        group.limits.remove(limit.name, limit);
        ordered.remove(limit.name, limit);
        count(limit, false);
        monitor.forget(limit);
        RecordKey key = new RecordKey.OfSharedLimit(limit.name);
        group.changes.removeReplaced(group.rest, limit.written, key);
      } else {
        limit.written = group.changes.replace(group.rest, limit.written, limit.toRecord());
        count(limit, true);
      }
    }
    monitor.changed.clear();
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

  /** Returns the limit of a key, or null if it has none. */
  @Nullable SharedLimit find(String name) {
    SharedLimit limit = group.limits.get(name);
    SharedLimit pattern = patternOf(name);
    if (pattern != null) {
      if (limit == null) {
        limit = findOrCreate(name);
      } else if (pattern.adoptedUpTo != null && inherit(limit)) {
        monitor.update(limit);
      }
    }
    return limit == null || limit.limitsNothing() ? null : limit;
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
        && group.fairLimits.allows(
            queue, usage.ofQueues.getOrDefault(queue.id, 0L), usage.units, max);
  }

  private boolean isNewNameOfPattern(String name) {
    SharedLimit limit = group.limits.get(name);
    return patternOf(name) != null && (limit == null || limit.written.equals(Digest.ZERO));
  }

  private SharedLimit findOrCreate(String name) {
    SharedLimit limit = group.limits.get(name);
    if (limit == null) {
      limit = new SharedLimit(monitor, name, group.logTimeMicros);
      add(limit);
      inherit(limit);
      monitor.touch(limit);
    }
    return limit;
  }

  private void add(SharedLimit limit) {
    group.limits.put(limit.name, limit);
    ordered.put(limit.name, limit);
  }

  /** Updates how many limits each queue uses. Limits that are configured for their key are free. */
  private void count(SharedLimit limit, boolean isLeft) {
    // The memory for a long key counts, too.
    long next = isLeft && limit.isTemporary() ? 1 + limit.name.length() / KEY_LENGTH_PER_UNIT : 0;
    Usage usage = limit.hasNoRate && limit.concurrency == Setting.UNSET ? paused : inherited;
    Usage earlier = limit.isCountedAsPause ? paused : inherited;
    if (next != limit.units || !limit.turn().equals(limit.user) || usage != earlier) {
      earlier.add(limit.user, -limit.units);
      limit.units = next;
      limit.user = limit.turn();
      limit.isCountedAsPause = usage == paused;
      usage.add(limit.user, next);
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

  /** Registers a limit that applies to each key with a prefix. */
  private void notePattern(SharedLimit limit) {
    if (LimitName.isPattern(limit.name)) {
      // A pause concerns only messages that have the pattern itself as their shared limit.
      boolean isRemoved = limit.hasNoRate && limit.concurrency == Setting.UNSET;
      if (isRemoved && limit.adoptedUpTo == null) {
        patterns.remove(prefixOf(limit));
      } else {
        patterns.put(prefixOf(limit), limit);
      }
      if (limit.adoptedUpTo == null) {
        changedPatterns.remove(limit.name);
      } else {
        changedPatterns.put(limit.name, limit);
      }
    }
  }

  /**
   * Gives a limit what the pattern of its key says, unless it has limits of its own.
   *
   * @return whether that has changed anything
   */
  private boolean inherit(SharedLimit limit) {
    SharedLimit pattern = patternOf(limit.name);
    boolean isChanged = false;
    if (limit.hasNoRate || limit.isRateInherited) {
      if (pattern == null || pattern.hasNoRate) {
        isChanged = !limit.hasNoRate;
        limit.hasNoRate = true;
      } else if (limit.hasNoRate
          || limit.bucket.rateMicros() != pattern.bucket.rateMicros()
          || limit.bucket.burstMicros() != pattern.bucket.burstMicros()) {
        setRate(limit, pattern.bucket.rateMicros(), pattern.bucket.burstMicros());
        limit.rateSince = pattern.rateSince;
        isChanged = true;
      }
      limit.isRateInherited = !limit.hasNoRate;
    }
    if (limit.concurrency == Setting.UNSET || limit.isConcurrencyInherited) {
      long max = pattern == null ? Setting.UNSET : pattern.concurrency;
      if (limit.concurrency != max) {
        setConcurrency(limit, max, pattern == null ? 0 : pattern.slotsSince);
        isChanged = true;
      }
      limit.isConcurrencyInherited = max != Setting.UNSET;
    }
    if (isChanged) {
      monitor.touch(limit);
    }
    return isChanged;
  }

  private void setRate(SharedLimit limit, long rateMicros, long burstMicros) {
    if (limit.hasNoRate) {
      limit.hasNoRate = false;
      limit.bucket.renew(rateMicros, burstMicros, group.logTimeMicros);
      limit.rateSince = group.entry.index();
    } else {
      limit.bucket.change(rateMicros, burstMicros, group.logTimeMicros);
    }
  }

  private void setConcurrency(SharedLimit limit, long max, long since) {
    if (limit.concurrency == Setting.UNSET) {
      limit.slotsSince = since;
    } else if (max == Setting.UNSET && limit.occupied > 0) {
      limit.occupied = 0;
      group.occupying.removeIf(
          queue -> {
            queue.slots.remove(limit.name);
            return queue.slots.isEmpty();
          });
    }
    limit.concurrency = max;
  }

  /** Writes a new configuration. That of a pattern is passed on by {@link #adoptPatterns}. */
  private void configured(SharedLimit limit) {
    if (LimitName.isPattern(limit.name)) {
      limit.adoptedUpTo = "";
      notePattern(limit);
    }
    monitor.save(limit);
  }

  /** How many limits exist that are not configured for their key. */
  private static final class Usage {

    /** Sum of their {@link SharedLimit#units}. */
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
