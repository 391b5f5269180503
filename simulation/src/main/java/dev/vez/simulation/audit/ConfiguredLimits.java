package dev.vez.simulation.audit;

import dev.vez.domain.config.KeySettings;
import dev.vez.domain.config.LimitName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Limits by name. A throttle key without a limit of its own has that of its pattern. */
final class ConfiguredLimits<L> {

  private final Map<String, L> byName = new HashMap<>();

  /** Sets the limit of a throttle key or pattern, null to remove it. */
  void set(String name, @Nullable L limit) {
    if (limit == null) {
      byName.remove(name);
    } else {
      byName.put(name, limit);
    }
  }

  /** Returns the limit that was set under exactly this name, or null. */
  @Nullable L named(String name) {
    return byName.get(name);
  }

  /** Returns the limit that applies to a throttle key, or null. */
  @Nullable L of(String throttleKey) {
    L own = byName.get(throttleKey);
    return own == null ? byName.get(patternOf(throttleKey)) : own;
  }

  /** Returns the only pattern that can apply to a throttle key. */
  static String patternOf(String throttleKey) {
    return throttleKey.substring(0, throttleKey.indexOf(LimitName.PREFIX_END) + 1)
        + KeySettings.EACH_KEY;
  }
}
