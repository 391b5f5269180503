package dev.vez.simulation.world;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SettingsRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.TenantSettingsRecord;
import dev.vez.ports.storage.RecordImage;
import dev.vez.simulation.audit.Event.Misstep;
import dev.vez.simulation.audit.Invariant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks both layers of the settings of queues and tenants against an independent model: the stored
 * layers must follow from the commands in the log, and the limits that the scheduler stores must
 * follow from the layers.
 */
final class LayerRules {

  private static final long TOKEN = 1_000_000;

  private record Layers(Settings declared, Settings overridden) {
    static final Layers NONE = new Layers(Settings.NONE, Settings.NONE);

    static Layers of(SettingsRecord record) {
      return new Layers(record.declared().values(), record.overridden().values());
    }
  }

  private final Map<Target, Layers> expected = new TreeMap<>();
  private final Map<Target, Layers> stored = new HashMap<>();
  private final Map<RecordKey, TenantSettings> enforced = new HashMap<>();
  private boolean isChanged;

  /** Starts from the contents of a store. */
  LayerRules(RecordImage image) {
    Stream.of(RecordKey.Type.SETTINGS, RecordKey.Type.TENANT_SETTINGS)
        .flatMap(type -> image.all(type).stream())
        .forEach(this::put);
    expected.putAll(stored);
  }

  /** Follows a change that the broker must accept. */
  void changed(SettingsChange change) {
    isChanged = true;
    Layers before = expected.getOrDefault(change.target(), Layers.NONE);
    Settings declared = before.declared();
    Settings overridden = before.overridden();
    if (change.isOverride()) {
      overridden =
          overridden.only(each -> !change.clear().contains(each)).withAll(change.settings());
    } else {
      Settings all = declared.only(Setting::isScript).withAll(change.settings());
      declared = all.only(each -> !all.value(each).equals(""));
    }
    expected.put(change.target(), new Layers(declared, overridden));
  }

  void deleted(String queue) {
    isChanged = true;
    expected.replaceAll(
        (target, layers) ->
            target.queue().equals(queue)
                ? new Layers(Settings.NONE, layers.overridden().only(Setting::requiresGlobalAdmin))
                : layers);
  }

  /** Follows the mutations of an entry, and returns what contradicts the model after it. */
  List<Misstep> check(long index, List<Mutation> mutations, Map<String, QueueId> queues) {
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(var record, _) -> put(record);
        case Mutation.Remove(RecordKey.OfSettings(var target)) -> stored.remove(target);
        case Mutation.Remove(RecordKey.OfTenantSettings key) -> enforced.remove(key);
        case Mutation.Remove _, Mutation.RemoveQueue _ -> {}
      }
    }
    if (!isChanged) {
      return List.of();
    }
    isChanged = false;
    List<Misstep> missteps = new ArrayList<>();
    expected.forEach(
        (target, layers) -> {
          QueueId queue = queues.get(target.queue());
          List<Object> wanted = List.of(layers, queue == null ? "" : wantedLimits(target));
          List<Object> actual =
              List.of(
                  stored.getOrDefault(target, Layers.NONE),
                  queue == null ? "" : enforcedLimits(queue, target));
          if (!actual.equals(wanted)) {
            missteps.add(
                new Misstep(
                    index,
                    Invariant.OVERRIDES_WIN,
                    "%s has %s, but must have %s".formatted(target.name(), actual, wanted)));
          }
        });
    return missteps;
  }

  private void put(StateRecord record) {
    if (record instanceof SettingsRecord settings) {
      stored.put(settings.target(), Layers.of(settings));
    } else if (record instanceof TenantSettingsRecord limits) {
      enforced.put(limits.key(), limits.settings());
    }
  }

  /** Returns concurrency, rate and burst of a tenant, or of each tenant of a queue. */
  private List<Long> wantedLimits(Target target) {
    long rate = first(target, Setting.RATE, Setting.PER_TENANT_RATE);
    long burst = first(target, Setting.BURST, Setting.PER_TENANT_BURST);
    return List.of(
        first(target, Setting.CONCURRENCY, Setting.PER_TENANT_CONCURRENCY),
        rate,
        rate == Setting.UNSET || burst != Setting.UNSET ? burst : Math.max(rate, TOKEN));
  }

  private long first(Target target, Setting own, Setting ofEach) {
    Layers tenant = expected.getOrDefault(target, Layers.NONE);
    Layers queue = expected.getOrDefault(Target.ofQueue(target.queue()), Layers.NONE);
    return Stream.of(
            tenant.overridden().number(own),
            queue.overridden().number(ofEach),
            tenant.declared().number(own),
            queue.declared().number(ofEach))
        .filter(value -> value != Setting.UNSET)
        .findFirst()
        .orElse(Setting.UNSET);
  }

  private List<Long> enforcedLimits(QueueId queue, Target target) {
    TenantSettings own =
        enforced.getOrDefault(
            new RecordKey.OfTenantSettings(queue, target.key()), TenantSettings.NONE);
    TenantSettings each =
        enforced.getOrDefault(
            new RecordKey.OfTenantSettings(queue, TenantSettings.EACH_TENANT), TenantSettings.NONE);
    return Stream.of(Setting.CONCURRENCY, Setting.RATE, Setting.BURST)
        .map(setting -> (own.get(setting) == Setting.UNSET ? each : own).get(setting))
        .toList();
  }
}
