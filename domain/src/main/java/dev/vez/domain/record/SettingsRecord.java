package dev.vez.domain.record;

import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import dev.vez.domain.config.ThrottleKey;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Both layers of the settings of a queue, a tenant or a shared limit. Some overrides remain after
 * their queue is deleted.
 *
 * @param declared what the application has declared
 * @param overridden what operators have overridden
 * @param rateText the overridden rate and burst of a shared limit as the caller wrote them, if they
 *     were set with a {@link ThrottleKey}; otherwise empty
 * @param clientId the client against whose share of the runtime configuration the record counts;
 *     empty if only admins of all queues have changed it
 */
public record SettingsRecord(
    Target target, Layer declared, Layer overridden, String rateText, String clientId)
    implements StateRecord {

  /**
   * The values of one layer.
   *
   * @param restricted the scripts and shared limits that an admin of only some queues has set
   */
  public record Layer(Settings values, List<Setting> restricted) {

    /** Nothing is set. */
    public static final Layer EMPTY = new Layer(Settings.NONE, List.of());

    public Layer {
      restricted = List.copyOf(restricted);
    }

    /** Returns the layer with other values. A value that remains keeps its restriction. */
    private Layer with(Settings next, boolean isRestricted) {
      return new Layer(
          next,
          next.present().stream()
              .filter(each -> each.isScript() || each == Setting.SHARED_LIMITS)
              .filter(each -> !next.value(each).equals(""))
              .filter(
                  each ->
                      next.value(each).equals(values.get(each))
                          ? restricted.contains(each)
                          : isRestricted)
              .toList());
    }
  }

  /** Returns the settings of a target for which nothing is set. */
  public static SettingsRecord empty(Target target) {
    return new SettingsRecord(target, Layer.EMPTY, Layer.EMPTY, "", "");
  }

  /** Whether nothing is set. Such a record is not stored. */
  public boolean isEmpty() {
    return declared.values.isEmpty() && overridden.values.isEmpty();
  }

  /** Returns the record after a change. It is equal to this record if no value differs. */
  public SettingsRecord with(SettingsChange change) {
    Layer nextDeclared = declared;
    Layer nextOverridden = overridden;
    if (change.isOverride()) {
      Settings kept = overridden.values.only(each -> !change.clear().contains(each));
      nextOverridden = overridden.with(kept.overriddenBy(change.settings()), change.isRestricted());
    } else if (change.mode() == SettingsChange.Mode.MERGE) {
      nextDeclared = declared.with(withoutEmptyScripts(merged(change)), change.isRestricted());
    } else if (change.mode() != SettingsChange.Mode.ENSURE || !change.settings().isEmpty()) {
      nextDeclared = declared.with(declaredAfter(change.settings()), change.isRestricted());
    }
    boolean isChanged = !nextDeclared.equals(declared) || !nextOverridden.equals(overridden);
    String client = isChanged && clientId.isEmpty() ? change.clientId() : clientId;
    boolean isNewRate = change.overrides(Setting.RATE) || change.overrides(Setting.BURST);
    return new SettingsRecord(
        target, nextDeclared, nextOverridden, isNewRate ? change.rateText() : rateText, client);
  }

  /** A declaration replaces its layer, but keeps an omitted script and removes an empty one. */
  private Settings declaredAfter(Settings declaration) {
    return withoutEmptyScripts(declared.values.only(Setting::isScript).withAll(declaration));
  }

  private static Settings withoutEmptyScripts(Settings all) {
    return all.only(each -> !each.isScript() || !all.text(each).isEmpty());
  }

  private Settings merged(SettingsChange change) {
    Settings kept = declared.values.only(each -> !change.clear().contains(each));
    Settings all = kept.overriddenBy(change.settings());
    Settings result = all.only(each -> !each.isMap());
    for (Setting map : all.only(Setting::isMap).present()) {
      SortedMap<String, String> entries = new TreeMap<>(kept.map(map));
      entries.keySet().removeIf(key -> change.clearEntries().contains(map.path() + "." + key));
      entries.putAll(change.settings().map(map));
      result = entries.isEmpty() ? result : result.with(map, new TextMap(entries));
    }
    return result;
  }

  /**
   * Returns what remains when its queue is deleted: the overrides that the queue's admin must not
   * undo by creating the queue again.
   */
  public SettingsRecord afterDeletion() {
    Settings kept = overridden.values.only(Setting::requiresGlobalAdmin);
    return new SettingsRecord(target, Layer.EMPTY, new Layer(kept, List.of()), "", "");
  }

  /** Returns the values of both layers, without defaults and inherited values. Overrides win. */
  public Settings own() {
    return declared.values.overriddenBy(overridden.values);
  }

  /**
   * Returns the values that apply, without defaults. The order of precedence is: its override, the
   * override of its parent, its declaration, the declaration of its parent. A rate always has a
   * burst, which never comes from a layer with lower precedence than the rate.
   *
   * @param parent the record of {@link Target#parent}
   */
  public Settings effective(SettingsRecord parent) {
    Settings values =
        inherited(parent.declared)
            .overriddenBy(declared.values)
            .overriddenBy(inherited(parent.overridden))
            .overriddenBy(overridden.values);
    return withBurst(
        withBurst(values, Setting.RATE, Setting.BURST),
        Setting.PER_TENANT_RATE,
        Setting.PER_TENANT_BURST);
  }

  private Settings inherited(Layer ofParent) {
    Settings values = Settings.NONE;
    for (Setting setting : Setting.all()) {
      Setting perTenant = setting.perTenant();
      if (perTenant != null && setting.appliesTo(target.kind())) {
        Object value =
            ofParent.values.get(target.kind() == Target.Kind.TENANT ? perTenant : setting);
        values = value == null ? values : values.with(setting, value);
      }
    }
    return values;
  }

  private static Settings withBurst(Settings values, Setting rate, Setting burst) {
    RateLimit limit = RateLimit.of(values, rate, burst);
    return limit == null ? values : values.with(burst, limit.burstMicros());
  }

  /** Whether an admin of only some queues has set the script or the shared limits that apply. */
  public boolean isRestricted(Setting setting) {
    return (overridden.values.has(setting) ? overridden : declared).restricted.contains(setting);
  }

  /**
   * Returns the value of its {@link ThrottleKey}: the text that was set, or else the rate and the
   * burst. Null unless this is a shared limit with its own rate.
   */
  public @Nullable String throttleValue() {
    if (!rateText.isEmpty()) {
      return rateText;
    }
    RateLimit rate =
        target.kind() == Target.Kind.LIMIT
            ? RateLimit.of(own(), Setting.RATE, Setting.BURST)
            : null;
    return rate == null ? null : rate.text();
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfSettings(target);
  }
}
