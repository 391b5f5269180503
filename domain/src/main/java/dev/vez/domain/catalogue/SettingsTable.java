package dev.vez.domain.catalogue;

import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.SettingsRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The settings of all targets, and the resulting changes to queues and limits. */
public final class SettingsTable {

  private final TreeMap<Target, SettingsRecord> records = new TreeMap<>();

  /** Returns the records that are not empty, ordered by target. This is a view. */
  public Collection<SettingsRecord> all() {
    return Collections.unmodifiableCollection(records.values());
  }

  /** Returns the record of a target, which is empty if nothing is set. */
  public SettingsRecord of(Target target) {
    SettingsRecord record = records.get(target);
    return record == null ? SettingsRecord.empty(target) : record;
  }

  /** Adds, replaces or removes a record, without any effect on queues and limits. */
  public void put(SettingsRecord record) {
    if (record.isEmpty()) {
      records.remove(record.target());
    } else {
      records.put(record.target(), record);
    }
  }

  /** Returns the records of a queue and its tenants. */
  public List<SettingsRecord> withTenants(String queue) {
    Target target = Target.ofQueue(queue);
    return Stream.concat(Stream.of(of(target)), childrenOf(target).stream()).toList();
  }

  /** Returns the records of the tenants of a queue, or of the shared limits with a prefix. */
  private List<SettingsRecord> childrenOf(Target target) {
    boolean isPrefix = target.kind() == Target.Kind.LIMIT && LimitName.isPattern(target.key());
    if (target.kind() != Target.Kind.QUEUE && !isPrefix) {
      return List.of();
    }
    Target first = isPrefix ? Target.ofLimit(target.key().replace("*", "")) : target;
    return records.tailMap(first, true).values().stream()
        .takeWhile(
            each ->
                each.target().queue().equals(first.queue())
                    && each.target().key().startsWith(first.key()))
        .filter(each -> !each.target().equals(target))
        .toList();
  }

  /** Returns the settings that the state of a queue contains. */
  public Settings ofQueue(String name) {
    return of(Target.ofQueue(name)).own().only(setting -> !setting.isScript() && !setting.isMap());
  }

  /** Returns the changes that give a new queue the limits of its tenants. */
  public List<CatalogueChange> ofNewQueue(String name, QueueId id) {
    SettingsRecord queue = of(Target.ofQueue(name));
    SettingsRecord none = of(queue.target().parent());
    Changes changes = new Changes(id);
    changes.compare(queue.target(), TenantSettings.NONE, enforced(queue, none), _ -> false);
    for (SettingsRecord tenant : childrenOf(queue.target())) {
      changes.compare(tenant.target(), TenantSettings.NONE, enforced(tenant, queue), _ -> false);
    }
    return changes.toList();
  }

  /**
   * Applies a change, and returns the resulting changes. These include the target's children only
   * if an inherited value changes.
   *
   * @param queue the queue of the target; {@link QueueId#NONE} if there is none
   */
  public List<CatalogueChange> apply(SettingsChange change, QueueId queue) {
    Target target = change.target();
    SettingsRecord before = of(target);
    SettingsRecord after = before.with(change);
    SettingsRecord parent = of(target.parent());
    put(after);
    Changes changes = new Changes(queue);
    if (target.kind() == Target.Kind.QUEUE
        && !queue.equals(QueueId.NONE)
        && !after.own().equals(before.own())) {
      changes.others.add(new CatalogueChange.SetQueueSettings(queue, ofQueue(target.queue())));
    }
    changes.compare(target, enforced(before, parent), enforced(after, parent), change::overrides);
    if (!inheritable(before).equals(inheritable(after))) {
      for (SettingsRecord child : childrenOf(target)) {
        changes.compare(
            child.target(), enforced(child, before), enforced(child, after), _ -> false);
      }
    }
    if (target.kind() == Target.Kind.LIMIT
        && change.overrides(Setting.PAUSED)
        && !after.own().flag(Setting.PAUSED)) {
      changes.others.add(new CatalogueChange.EndPause(target.key()));
    }
    return changes.toList();
  }

  /** Returns the values of both layers that can affect the children of a target. */
  private static List<Settings> inheritable(SettingsRecord record) {
    boolean isLimit = record.target().kind() == Target.Kind.LIMIT;
    return Stream.of(record.declared(), record.overridden())
        .map(layer -> layer.values().only(each -> isLimit || each.path().startsWith("per_tenant")))
        .toList();
  }

  /**
   * Returns what the scheduler stores for a target. The scheduler looks up the parent's values
   * itself, so this includes only settings from the target's own layers.
   */
  private static TenantSettings enforced(SettingsRecord record, SettingsRecord parent) {
    Settings own = record.own();
    Settings values = record.effective(parent);
    boolean isPaused = own.flag(Setting.PAUSED);
    if (record.target().kind() == Target.Kind.QUEUE) {
      return new TenantSettings(
          values.number(Setting.PER_TENANT_CONCURRENCY),
          values.number(Setting.PER_TENANT_BACKLOG),
          Setting.UNSET,
          isPaused,
          values.text(Setting.FAIR_BY).equals("time"),
          RateLimit.of(values, Setting.PER_TENANT_RATE, Setting.PER_TENANT_BURST));
    }
    Settings set = values.only(own::has);
    long concurrency = set.number(Setting.CONCURRENCY);
    if (record.target().kind() == Target.Kind.LIMIT) {
      // A paused shared limit has no slots.
      boolean isPrefixPaused = own.has(Setting.CONCURRENCY) && parent.own().flag(Setting.PAUSED);
      concurrency = isPaused || isPrefixPaused ? 0 : concurrency;
    }
    return new TenantSettings(
        concurrency,
        set.number(Setting.BACKLOG),
        set.number(Setting.WEIGHT),
        isPaused,
        /* isFairByTime= */ false,
        own.has(Setting.RATE) || own.has(Setting.BURST)
            ? RateLimit.of(values, Setting.RATE, Setting.BURST)
            : null);
  }

  /** Collects the changes of one command. */
  private static final class Changes {

    private final QueueId queue;
    private final List<CatalogueChange> others = new ArrayList<>();
    private final List<CatalogueChange.TenantValue> values = new ArrayList<>();

    Changes(QueueId queue) {
      this.queue = queue;
    }

    /**
     * Adds the values that differ.
     *
     * @param isNamed whether the operator has named a setting. It is then applied even if it is the
     *     same, because removing a limit or a pause also ends a pause that a worker began
     */
    void compare(
        Target target, TenantSettings before, TenantSettings after, Predicate<Setting> isNamed) {
      boolean isNewRate =
          !Objects.equals(before.rate(), after.rate()) || isNamed.test(Setting.RATE);
      if (target.kind() == Target.Kind.LIMIT) {
        if (isNewRate) {
          RateLimit rate = after.rate();
          others.add(
              rate == null
                  ? new CatalogueChange.RemoveRate(target.key())
                  : new CatalogueChange.SetRate(target.key(), rate));
        }
        if (before.concurrency() != after.concurrency() || isNamed.test(Setting.CONCURRENCY)) {
          others.add(new CatalogueChange.SetConcurrency(target.key(), after.concurrency()));
        }
        return;
      }
      String key = target.kind() == Target.Kind.QUEUE ? TenantSettings.EACH_TENANT : target.key();
      for (Setting setting : TenantSettings.SETTINGS) {
        boolean isOfRate = setting == Setting.RATE || setting == Setting.BURST;
        if (isOfRate
            ? isNewRate
            : before.get(setting) != after.get(setting) || isNamed.test(setting)) {
          values.add(new CatalogueChange.TenantValue(key, setting, after.get(setting)));
        }
      }
    }

    List<CatalogueChange> toList() {
      List<CatalogueChange> all = new ArrayList<>(others);
      if (!values.isEmpty() && !queue.equals(QueueId.NONE)) {
        all.add(new CatalogueChange.SetTenantSettings(queue, values));
      }
      return all;
    }
  }
}
