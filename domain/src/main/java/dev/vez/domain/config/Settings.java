package dev.vez.domain.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Values of some settings: one layer of a target, or both layers merged. Immutable. The typed
 * accessors return the default of a setting that is not set, and take constant time.
 */
public final class Settings {

  /** Nothing is set. */
  public static final Settings NONE = new Settings(0, new Object[0]);

  /** One bit for each setting that is set, at its number. */
  private final long present;

  /** The values, in the order of their bits. */
  private final Object[] values;

  private Settings(long present, Object[] values) {
    this.present = present;
    this.values = values;
  }

  /** Returns settings with one value; see {@link #with}. */
  public static Settings of(Setting setting, Object value) {
    return NONE.with(setting, value);
  }

  /**
   * Returns a copy with a value, whose range is not checked.
   *
   * @param value of the class that {@link SettingType.Kind} names; an integer counts as a long
   * @throws IllegalArgumentException if the value has another class
   */
  public Settings with(Setting setting, Object value) {
    Object stored =
        switch (value) {
          case Integer number -> Long.valueOf(number.longValue());
          case List<?> list -> List.copyOf(list);
          default -> value;
        };
    if (!setting.type().holds(stored)) {
      throw new IllegalArgumentException(
          "Expected " + setting.type().expected() + " for " + setting.path());
    }
    List<Object> changed = new ArrayList<>(Arrays.asList(values));
    if (has(setting)) {
      changed.set(indexOf(setting), stored);
    } else {
      changed.add(indexOf(setting), stored);
    }
    return new Settings(present | bit(setting), changed.toArray());
  }

  /** Returns a copy in which the values of {@code other} replace or add to these values. */
  public Settings withAll(Settings other) {
    Settings result = isEmpty() ? other : this;
    for (Setting setting : isEmpty() ? List.<Setting>of() : other.present()) {
      result = result.with(setting, other.values[other.indexOf(setting)]);
    }
    return result;
  }

  /**
   * Like {@link #withAll}, but a rate in {@code other} also discards the burst of the rate that it
   * replaces. A burst that was chosen for a high rate would otherwise defeat a lower one.
   */
  public Settings overriddenBy(Settings other) {
    Settings kept = this;
    for (Setting setting : other.present()) {
      Setting burst = setting.burst();
      if (burst != null && kept.has(burst)) {
        kept = kept.only(each -> each != burst);
      }
    }
    return kept.withAll(other);
  }

  /** Returns a copy with only the settings that match. */
  public Settings only(Predicate<Setting> filter) {
    Settings result = NONE;
    for (Setting setting : present()) {
      result = filter.test(setting) ? result.with(setting, values[indexOf(setting)]) : result;
    }
    return result;
  }

  /** Whether a setting is set. */
  public boolean has(Setting setting) {
    return (present & bit(setting)) != 0;
  }

  public boolean isEmpty() {
    return present == 0;
  }

  /** Returns the settings that are set, ordered by number. */
  public List<Setting> present() {
    List<Setting> settings = new ArrayList<>(values.length);
    for (long rest = present; rest != 0; rest &= rest - 1) {
      settings.add(Setting.of(Long.numberOfTrailingZeros(rest)));
    }
    return settings;
  }

  /** Returns the value of a setting, or null if it is not set. */
  public @Nullable Object get(Setting setting) {
    return has(setting) ? values[indexOf(setting)] : null;
  }

  /**
   * Returns the value of a setting, or else its default.
   *
   * @throws NullPointerException if it has neither
   */
  public Object value(Setting setting) {
    return Objects.requireNonNull(has(setting) ? get(setting) : setting.defaultValue());
  }

  /** Returns a duration, integer or decimal; {@link Setting#UNSET} without value and default. */
  public long number(Setting setting) {
    return has(setting) || setting.defaultValue() != null ? (Long) value(setting) : Setting.UNSET;
  }

  /** Returns a boolean. */
  public boolean flag(Setting setting) {
    return (Boolean) value(setting);
  }

  /** Returns a choice, a queue or a script; empty without value and default. */
  public String text(Setting setting) {
    return has(setting) || setting.defaultValue() != null ? (String) value(setting) : "";
  }

  /** Returns a list of durations in milliseconds, or else its default. */
  @SuppressWarnings("unchecked") // Checked when the value is set.
  public List<Long> durations(Setting setting) {
    return (List<Long>) value(setting);
  }

  /** Returns a list of names; empty if it is not set. */
  @SuppressWarnings("unchecked") // Lists contain only strings.
  public List<String> list(Setting setting) {
    return has(setting) ? (List<String>) value(setting) : List.of();
  }

  /** Returns the entries of a map, ordered by key; empty if it is not set. */
  public SortedMap<String, String> map(Setting setting) {
    return has(setting) ? ((TextMap) value(setting)).entries() : Collections.emptySortedMap();
  }

  private int indexOf(Setting setting) {
    return Long.bitCount(present & (bit(setting) - 1));
  }

  private static long bit(Setting setting) {
    return 1L << setting.number();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Settings that
        && present == that.present
        && Arrays.equals(values, that.values);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(present) + Arrays.hashCode(values);
  }

  @Override
  public String toString() {
    return present().stream().map(each -> each.path() + "=" + get(each)).toList().toString();
  }
}
