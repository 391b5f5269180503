package dev.vez.domain.catalogue;

import dev.vez.domain.command.ChangeSettings;
import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.SettingType;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.Target;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.SettingsRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which Raft group owns a queue or a shared limit: the one whose pattern matches, otherwise
 * {@code default}.
 */
public record GroupOwnership(List<NamedGroup> groups) {

  /** Returns the group of a queue, whether or not the queue exists. */
  public GroupId ofQueue(String queue) {
    String name = baseName(queue);
    for (NamedGroup group : groups) {
      if (NamePatterns.covers(group.patterns().queues(), name)) {
        return group.id();
      }
    }
    return GroupId.DEFAULT;
  }

  /** Returns the group of a shared limit, or of a prefix that lies wholly in one group. */
  public GroupId ofLimit(String limit) {

    for (NamedGroup group : groups) {
      if (NamePatterns.covers(group.patterns().limits(), limit)) {
        return group.id();
      }
    }
    return GroupId.DEFAULT;
  }

  /** Returns the group that stores the settings of a target. */
  public GroupId of(Target target) {
    return target.kind() == Target.Kind.LIMIT ? ofLimit(target.key()) : ofQueue(target.queue());
  }

  /** Returns the first name in the settings that does not wholly belong to a group, or null. */
  public ChangeSettings.@Nullable CrossGroup foreignName(SettingsRecord settings, GroupId own) {
    NamePatterns names = namesIn(settings);
    for (String queue : names.queues()) {
      if (!ofQueue(queue).equals(own)) {
        return new ChangeSettings.CrossGroup(Target.ofQueue(queue), ofQueue(queue), own);
      }
    }
    for (String limit : names.limits()) {
      NamePatterns named = new NamePatterns(List.of(), List.of(limit));
      GroupId owner =
          groups.stream()
              .filter(each -> !each.id().equals(own) && each.patterns().overlaps(named))
              .map(NamedGroup::id)
              .findFirst()
              .orElse(ofLimit(limit));
      if (!owner.equals(own)) {
        return new ChangeSettings.CrossGroup(Target.ofLimit(limit), owner, own);
      }
    }
    return null;
  }

  /** Returns the target of settings, and the queues and limits that either layer names. */
  static NamePatterns namesIn(SettingsRecord record) {
    Target target = record.target();
    if (target.kind() == Target.Kind.LIMIT) {
      return new NamePatterns(List.of(), List.of(target.key()));
    }
    List<Settings> layers = List.of(record.declared().values(), record.overridden().values());
    return new NamePatterns(
        Stream.concat(
                Stream.of(target.queue()),
                layers.stream().map(each -> each.text(Setting.DEAD_LETTER_QUEUE)))
            .filter(queue -> !queue.isEmpty())
            .map(GroupOwnership::baseName)
            .toList(),
        layers.stream()
            .flatMap(each -> each.list(Setting.SHARED_LIMITS).stream())
            .map(GroupOwnership::asPattern)
            .toList());
  }

  private static String asPattern(String limit) {
    int placeholder = limit.indexOf(SettingType.TENANT_PLACEHOLDER);
    return placeholder < 0 ? limit : limit.substring(0, placeholder) + "*";
  }

  /** Returns a queue's name without any {@code .dlq}. */
  public static String baseName(String queue) {
    int end = queue.length();
    while (queue.startsWith(
        Catalogue.DEAD_LETTER_SUFFIX, end - Catalogue.DEAD_LETTER_SUFFIX.length())) {
      end -= Catalogue.DEAD_LETTER_SUFFIX.length();
    }
    return queue.substring(0, end);
  }
}
