package dev.vez.domain.record;

import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TextMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Both layers of the settings of a queue, a tenant or a shared limit. Overrides may exist before
 * their queue is created and after it is deleted.
 *
 * @param declared what the application has declared
 * @param overridden what operators have overridden
 * @param texts the overrides that were made with {@code SetConfig}, as the caller wrote them
 * @param clientId the client against whose share of the runtime configuration the record counts;
 *     empty if only admins of all queues have changed it
 */
public record SettingsRecord(
    Target target, Layer declared, Layer overridden, List<ConfigRecord> texts, String clientId)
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

  public SettingsRecord {
    texts = List.copyOf(texts);
  }

  /** Returns the settings of a target for which nothing is set. */
  public static SettingsRecord empty(Target target) {
    return new SettingsRecord(target, Layer.EMPTY, Layer.EMPTY, List.of(), "");
  }

  /** Whether nothing is set. Such a record is not stored. */
  public boolean isEmpty() {
    return declared.values.isEmpty() && overridden.values.isEmpty();
  }

  /** Returns the record after a change. It is equal to this record if no value differs. */
  public SettingsRecord with(SettingsChange change) {
    Layer nextDeclared = declared;
    Layer nextOverridden = overridden;
    List<ConfigRecord> nextTexts = texts;
    if (change.isOverride()) {
      Settings kept = overridden.values.only(each -> !change.clear().contains(each));
      nextOverridden = overridden.with(kept.overriddenBy(change.settings()), change.isRestricted());
      nextTexts = textsAfter(change);
    } else if (change.mode() == SettingsChange.Mode.MERGE) {
      nextDeclared = declared.with(withoutEmptyScripts(merged(change)), change.isRestricted());
    } else if (change.mode() != SettingsChange.Mode.ENSURE || !change.settings().isEmpty()) {
      nextDeclared = declared.with(declaredAfter(change.settings()), change.isRestricted());
    }
    boolean isChanged = !nextDeclared.equals(declared) || !nextOverridden.equals(overridden);
    String client = isChanged && clientId.isEmpty() ? change.clientId() : clientId;
    return new SettingsRecord(target, nextDeclared, nextOverridden, nextTexts, client);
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

  private List<ConfigRecord> textsAfter(SettingsChange change) {
    List<String> keys =
        keysOf(Stream.concat(change.settings().present().stream(), change.clear().stream()));
    List<ConfigRecord> next = new ArrayList<>(texts);
    next.removeIf(text -> keys.contains(text.name()));
    if (!change.text().isEmpty()) {
      keys.forEach(key -> next.add(new ConfigRecord(key, change.text())));
    }
    next.sort(Comparator.comparing(ConfigRecord::name));
    return next;
  }

  /**
   * Returns what remains when its queue is deleted: the overrides that {@code SetConfig} can set,
   * and those that the queue's admin must not undo.
   *
   * @param isOfClient whether the queue belonged to a client. Then the overrides that the client
   *     can set are removed too, because the client could otherwise fill the configuration
   */
  public SettingsRecord afterDeletion(boolean isOfClient) {
    Settings kept =
        overridden.values.only(
            each -> each.requiresGlobalAdmin() || (each.configKey(target) != null && !isOfClient));
    List<String> keys = keysOf(kept.present().stream());
    return new SettingsRecord(
        target,
        Layer.EMPTY,
        new Layer(kept, List.of()),
        texts.stream().filter(text -> keys.contains(text.name())).toList(),
        isOfClient ? "" : clientId);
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
   * Returns its values as entries of the runtime configuration, for Fila's {@code GetConfig} and
   * for scripts: the text that was set, or else the value.
   */
  public List<ConfigRecord> configEntries() {
    List<ConfigRecord> entries = new ArrayList<>(texts);
    Settings own = own();
    for (Setting setting : own.present()) {
      String key = setting.configKey(target);
      String value = key == null ? "" : configValue(own, setting);
      if (key != null && !value.isEmpty() && text(key) == null) {
        entries.add(new ConfigRecord(key, value));
      }
    }
    return entries;
  }

  /** Returns the text that {@code SetConfig} has set for a key, or null. */
  public @Nullable String text(String key) {
    return texts.stream()
        .filter(text -> text.name().equals(key))
        .map(ConfigRecord::value)
        .findFirst()
        .orElse(null);
  }

  private static String configValue(Settings values, Setting setting) {
    Setting burst = setting.burst();
    if (burst != null) {
      return Objects.requireNonNull(RateLimit.of(values, setting, burst)).text();
    }
    boolean isBurst = setting.type().kind() == SettingType.Kind.DECIMAL;
    return isBurst || values.value(setting).equals(false) ? "" : values.value(setting).toString();
  }

  private List<String> keysOf(Stream<Setting> settings) {
    return settings
        .flatMap(setting -> Stream.ofNullable(setting.configKey(target)))
        .distinct()
        .toList();
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfSettings(target);
  }
}
