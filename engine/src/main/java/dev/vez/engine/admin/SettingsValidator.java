package dev.vez.engine.admin;

import dev.vez.domain.catalogue.Catalogue;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.SettingsChange;
import dev.vez.domain.config.Target;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.config.TextMap;
import dev.vez.engine.admission.RequestValidator;
import dev.vez.ports.hooks.EnqueueHookOutput;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Rejection.InvalidArgument;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Validates targets and settings against the table. Each check returns the problem, or null. */
final class SettingsValidator {

  private SettingsValidator() {}

  /** Returns the name of the field that contains a setting in the request of a change. */
  static String fieldOf(SettingsChange change, Setting setting) {
    return change.mode() == SettingsChange.Mode.CREATE
        ? "config." + setting.path() + (setting.isScript() ? "_script" : "")
        : "settings." + setting.path();
  }

  /** Checks everything that does not depend on the state, except for the syntax of scripts. */
  static @Nullable Rejection change(SettingsChange change, RequestValidator checks) {
    Target target = change.target();
    Rejection problem = target(target, change.createsQueue());
    for (Setting setting : change.settings().present()) {
      problem = problem == null ? value(change, setting, checks) : problem;
    }
    for (Setting setting : change.clear()) {
      if (problem == null && !setting.appliesTo(target.kind())) {
        problem = new InvalidArgument("clear", notApplicable(setting, target));
      } else if (problem == null && change.settings().has(setting)) {
        problem = new InvalidArgument("clear", setting.path() + " cannot be both set and cleared");
      }
    }
    return problem == null ? clearEntries(change) : problem;
  }

  private static @Nullable InvalidArgument clearEntries(SettingsChange change) {
    if (change.clearEntries().size() > TextMap.ENTRIES_MAX) {
      return new InvalidArgument(
          "clear", "at most " + TextMap.ENTRIES_MAX + " map entries are allowed");
    }
    for (String entry : change.clearEntries()) {
      String[] parts = entry.split("\\.", 2);
      Setting map = Objects.requireNonNull(Setting.find(parts[0]));
      if (!map.appliesTo(change.target().kind())) {
        return new InvalidArgument("clear", notApplicable(map, change.target()));
      }
      if (change.settings().map(map).containsKey(parts[1])) {
        return new InvalidArgument("clear", "a map entry cannot be both set and cleared");
      }
    }
    return RequestValidator.size(
        "clear", String.join("", change.clearEntries()), 2 * TextMap.BYTES_MAX);
  }

  private static @Nullable InvalidArgument value(
      SettingsChange change, Setting setting, RequestValidator checks) {
    String field = fieldOf(change, setting);
    String problem =
        setting.appliesTo(change.target().kind())
            ? setting.type().problem(change.settings().value(setting))
            : notApplicable(setting, change.target());
    if (problem != null) {
      return new InvalidArgument(field, problem);
    }
    if (setting == Setting.DEAD_LETTER_QUEUE) {
      return Catalogue.isDeadLetterName(change.target().queue())
          ? new InvalidArgument(field, "a NAME.dlq queue cannot have a dead-letter queue")
          : RequestValidator.queueName(field, change.settings().text(setting));
    }
    return setting.isScript() ? checks.script(field, change.settings().text(setting)) : null;
  }

  private static String notApplicable(Setting setting, Target target) {
    Setting perTenant = setting.perTenant();
    return "%s is a setting of a %s, not of a %s%s"
        .formatted(
            setting.path(),
            String.join(" or ", setting.targets().stream().map(SettingsValidator::noun).toList()),
            noun(target.kind()),
            perTenant != null && target.kind() == Target.Kind.QUEUE
                ? "; did you mean " + perTenant.path() + "?"
                : "");
  }

  private static String noun(Target.Kind kind) {
    return switch (kind) {
      case QUEUE -> "queue";
      case TENANT -> "tenant";
      case LIMIT -> "shared limit";
    };
  }

  /** Rejects a burst that would have no effect. */
  static @Nullable InvalidArgument burst(SettingsChange change, Settings effective) {
    for (Setting rate : Setting.all()) {
      Setting burst = rate.burst();
      if (burst != null && change.settings().has(burst) && !effective.has(rate)) {
        return new InvalidArgument(
            fieldOf(change, burst), "requires " + rate.path() + ", which is not set");
      }
    }
    return null;
  }

  /**
   * Checks a target.
   *
   * @param mayBeNew whether the call can create the queue
   */
  static @Nullable Rejection target(Target target, boolean mayBeNew) {
    if (target.kind() == Target.Kind.LIMIT) {
      if (target.key().contains(SettingType.TENANT_PLACEHOLDER)) {
        return new InvalidArgument(
            "target.limit",
            "must not contain {tenant}; use a prefix such as customer:* to cover all tenants");
      }
      return key("target.limit", target);
    }
    // A dead-letter queue's name may exceed the length limit for new queues.
    Rejection problem =
        mayBeNew
            ? RequestValidator.queueName("target.queue", target.queue())
            : RequestValidator.existingQueue("target.queue", target.queue());
    return problem == null && target.kind() == Target.Kind.TENANT
        ? key("target.tenant", target)
        : problem;
  }

  /** Checks the name of a tenant or a shared limit. */
  static @Nullable InvalidArgument key(String field, Target target) {
    String key = target.key();
    if (key.isEmpty()) {
      return new InvalidArgument(field, "the shared limit name is empty");
    }
    if (target.kind() == Target.Kind.TENANT && key.equals(TenantSettings.EACH_TENANT)) {
      return new InvalidArgument(
          field, "must be one tenant, not \"*\"; use per_tenant to limit every tenant");
    }
    return target.kind() == Target.Kind.TENANT || LimitName.isValid(key)
        ? RequestValidator.size(field, key, EnqueueHookOutput.NAME_BYTES_MAX)
        : new InvalidArgument(
            field, "\"*\" must stand alone after the first \":\", as in customer:*");
  }
}
