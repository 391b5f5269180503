package dev.vez.domain.catalogue;

import dev.vez.domain.command.ChangeSettings.Invalid;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.record.SettingsRecord;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Rules that two individually valid changes can violate together. The state machine checks them,
 * because the leader validates each change on its own.
 */
public final class SettingsRules {

  private SettingsRules() {}

  /**
   * Returns the rule that the result of a change breaks, or null.
   *
   * @param others returns the current settings of another target
   */
  public static @Nullable Invalid check(
      SettingsRecord next, Function<Target, SettingsRecord> others) {
    Settings declared = next.declared().values();
    for (Setting map : declared.only(Setting::isMap).present()) {
      String problem = map.type().problem(declared.value(map));
      if (problem != null) {
        return new Invalid(map, problem);
      }
    }
    // A NAME.dlq cannot have the setting, so only queues with the setting can form a cycle.
    Set<String> passed = new TreeSet<>();
    passed.add(next.target().queue());
    String first = next.own().text(Setting.DEAD_LETTER_QUEUE);
    for (String queue = first;
        !queue.isEmpty();
        queue = others.apply(Target.ofQueue(queue)).own().text(Setting.DEAD_LETTER_QUEUE)) {
      if (!passed.add(queue)) {
        return new Invalid(
            Setting.DEAD_LETTER_QUEUE,
            "Sending dead letters to \"" + first + "\" would create a cycle");
      }
    }
    return null;
  }
}
