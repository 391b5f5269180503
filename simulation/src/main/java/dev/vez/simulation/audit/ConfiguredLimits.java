package dev.vez.simulation.audit;

import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.TenantSettings;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Limits by name. A shared limit without its own settings inherits them from its pattern. */
final class ConfiguredLimits<L> {

  private final Map<String, L> byName = new HashMap<>();

  /** Sets the limit of a shared limit or pattern, null to remove it. */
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

  /** Returns the limit that applies to a shared limit, or null. */
  @Nullable L of(String sharedLimit) {
    L own = byName.get(sharedLimit);
    return own == null ? byName.get(patternOf(sharedLimit)) : own;
  }

  /** Returns the only pattern that can apply to a shared limit. */
  static String patternOf(String sharedLimit) {
    return sharedLimit.substring(0, sharedLimit.indexOf(LimitName.PREFIX_END) + 1)
        + TenantSettings.EACH_TENANT;
  }
}
