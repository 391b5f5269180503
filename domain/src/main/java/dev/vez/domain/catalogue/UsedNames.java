package dev.vez.domain.catalogue;

import dev.vez.domain.config.NamePatterns;
import dev.vez.domain.record.CatalogueRecord;
import dev.vez.domain.record.SettingsRecord;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * The queues and shared limits that a group has, or that its settings name. Queries scan them all.
 *
 * @param queues a live view
 * @param settings a live view
 */
record UsedNames(Collection<CatalogueRecord> queues, Collection<SettingsRecord> settings) {

  private static final int LISTED_MAX = 5;

  /** Whether a queue name without {@code .dlq} is in use. */
  boolean hasQueue(String name) {
    return !describe(NamePatterns.ofQueues(name)).isEmpty();
  }

  /** Lists the first users of names that match, for an error message. Empty if there are none. */
  String describe(NamePatterns patterns) {
    List<String> found =
        Stream.concat(
                queues.stream()
                    .map(CatalogueRecord::name)
                    .filter(
                        name ->
                            NamePatterns.covers(patterns.queues(), GroupOwnership.baseName(name)))
                    .map(name -> "queue " + name),
                settings.stream()
                    .filter(each -> matches(each, patterns))
                    .map(each -> "settings of " + each.target().name()))
            .limit(LISTED_MAX + 1)
            .toList();
    return found.size() > LISTED_MAX
        ? String.join(", ", found.subList(0, LISTED_MAX)) + " and more"
        : String.join(", ", found);
  }

  /** Tenants and limits can be numerous, and their settings name nothing else. */
  private static boolean matches(SettingsRecord record, NamePatterns patterns) {
    return switch (record.target().kind()) {
      case TENANT ->
          NamePatterns.covers(patterns.queues(), GroupOwnership.baseName(record.target().queue()));
      case LIMIT ->
          !patterns.limits().isEmpty() && patterns.overlaps(GroupOwnership.namesIn(record));
      case QUEUE -> patterns.overlaps(GroupOwnership.namesIn(record));
    };
  }
}
