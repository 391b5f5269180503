package dev.vez.domain.catalogue;

import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.KeySetting;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.ParsedConfigEntry;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.id.QueueId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What an entry of the runtime configuration changes in the queues and limits of the group. */
public final class ConfigChanges {

  private ConfigChanges() {}

  /**
   * Returns the changes that follow from a configuration entry.
   *
   * @param queues finds the ID of a queue by name
   */
  public static List<CatalogueChange> of(
      SetConfig command, Function<String, Optional<QueueId>> queues) {
    return switch (command.meaning()) {
      case ParsedConfigEntry.Text() -> List.of();
      case ParsedConfigEntry.Bucket(var key, var rateMicros, var burstMicros) ->
          ofRate(LimitName.parse(key), new RateLimit(rateMicros, burstMicros), queues);
      case ParsedConfigEntry.NoBucket(var key) -> ofRate(LimitName.parse(key), null, queues);
      case ParsedConfigEntry.Concurrency(var key, var max) ->
          List.of(new CatalogueChange.SetConcurrency(key, max));
      case ParsedConfigEntry.OfGroup(var setting, var value) ->
          List.of(new CatalogueChange.SetGroupSetting(setting, value));
      case ParsedConfigEntry.OfKey(var name, var fairnessKey, var setting, var value) ->
          ofKey(
              queues.apply(name),
              List.of(new CatalogueChange.KeyValue(fairnessKey, setting, value)));
      case ParsedConfigEntry.MaxAttempts _ -> List.of();
    };
  }

  /**
   * Limits a rate, or removes the limit if {@code limit} is null. A limit of a fairness key also
   * applies to the throttle key with the same name, as it did before fairness keys had rate limits.
   */
  private static List<CatalogueChange> ofRate(
      LimitName name, @Nullable RateLimit limit, Function<String, Optional<QueueId>> queues) {
    List<CatalogueChange> changes = new ArrayList<>();
    if (limit == null) {
      changes.add(new CatalogueChange.RemoveBucket(name.text()));
    } else if (!name.isOfEachFairnessKey()) {
      changes.add(new CatalogueChange.SetBucket(name.text(), limit));
    }
    if (name.queue() != null && KeySetting.RATE.canBeOf(name.key())) {
      long rateMicros = limit == null ? KeySetting.UNSET : limit.rateMicros();
      long burstMicros = limit == null ? KeySetting.UNSET : limit.burstMicros();
      changes.addAll(
          ofKey(
              queues.apply(name.queue()),
              List.of(
                  new CatalogueChange.KeyValue(name.key(), KeySetting.RATE, rateMicros),
                  new CatalogueChange.KeyValue(name.key(), KeySetting.BURST, burstMicros))));
    }
    return changes;
  }

  private static List<CatalogueChange> ofKey(
      Optional<QueueId> queue, List<CatalogueChange.KeyValue> values) {
    return queue.stream()
        .<CatalogueChange>map(id -> new CatalogueChange.SetKeySettings(id, values))
        .toList();
  }
}
