package dev.vez.simulation.audit;

import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import java.util.Objects;

/** One setting of a queue, a tenant or a shared limit. A rate includes its burst. */
public record SettingOf(Target target, Setting setting) {

  /** Returns its value as text; empty if it is not set. */
  String valueIn(Settings values) {
    Setting burst = setting.burst();
    return Objects.toString(values.get(setting), "")
        + (burst != null && values.has(burst) ? "," + values.get(burst) : "");
  }

  @Override
  public String toString() {
    return setting.path() + " of " + target.name();
  }
}
