package dev.vez.domain.catalogue;

import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.config.TenantSettings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.QueueRecord;
import java.util.List;
import java.util.Optional;

/** A change that a catalogue command makes to the group's queues and limits. */
public sealed interface CatalogueChange {

  /** Creates a queue. */
  record CreateQueue(QueueRecord queue) implements CatalogueChange {}

  /**
   * Sets the dead-letter queue of a queue.
   *
   * @param queue a queue of the group
   * @param deadLetters its dead-letter queue
   */
  record LinkDeadLetters(QueueId queue, QueueId deadLetters) implements CatalogueChange {}

  /**
   * Replaces the effective settings of a queue.
   *
   * @param queue a queue of the group
   * @param settings valid values, without scripts
   */
  record SetQueueSettings(QueueId queue, Settings settings) implements CatalogueChange {}

  /**
   * Changes a setting of the group.
   *
   * @param value a valid value of the setting
   */
  record SetGroupSetting(DynamicGroupSetting setting, long value) implements CatalogueChange {
    public SetGroupSetting {
      setting.checked(value);
    }

    /** Returns the change that an entry of the runtime configuration causes, if any. */
    public static Optional<CatalogueChange> of(SetConfig entry) {
      String text = entry.value().strip();
      return Optional.ofNullable(DynamicGroupSetting.find(entry.key()))
          .map(
              it ->
                  new SetGroupSetting(
                      it, text.isEmpty() ? it.defaultValue() : Long.parseLong(text)));
    }
  }

  /**
   * Changes settings of tenants.
   *
   * @param queue a queue of the group
   */
  record SetTenantSettings(QueueId queue, List<TenantValue> values) implements CatalogueChange {
    public SetTenantSettings {
      values = List.copyOf(values);
    }
  }

  /**
   * A setting of a tenant.
   *
   * @param tenant the tenant, or {@link TenantSettings#EACH_TENANT}
   * @param value see {@link TenantSettings#get}. Removing {@link Setting#PAUSED} also ends a pause
   *     that a worker or script began
   */
  record TenantValue(String tenant, Setting setting, long value) {}

  /** Deletes a queue with all its messages. */
  record DeleteQueue(QueueId queue) implements CatalogueChange {}

  /**
   * Creates a token bucket or changes its limits. A new bucket is full. An existing bucket keeps
   * its tokens, up to the new burst.
   *
   * @param sharedLimit its name, not empty; or a pattern that gives each matching name a bucket,
   *     see {@link LimitName}
   * @param limit its rate and burst; if the burst is less than one token, messages with this limit
   *     are not delivered
   */
  record SetRate(String sharedLimit, RateLimit limit) implements CatalogueChange {
    public SetRate {
      if (sharedLimit.isEmpty()) {
        throw new IllegalArgumentException("Shared limit name is empty");
      }
    }
  }

  /** Ends the pause of a shared limit that a worker or script began, if there is one. */
  record EndPause(String sharedLimit) implements CatalogueChange {}

  /** Removes a token bucket, if it exists. */
  record RemoveRate(String sharedLimit) implements CatalogueChange {}

  /**
   * Sets the concurrency of a shared limit.
   *
   * @param sharedLimit its name, not empty
   * @param max 0 to 1,000,000, or {@link Setting#UNSET} to remove the limit
   */
  record SetConcurrency(String sharedLimit, long max) implements CatalogueChange {
    public SetConcurrency {
      if (sharedLimit.isEmpty()) {
        throw new IllegalArgumentException("Shared limit name is empty");
      }
      Setting.CONCURRENCY.checked(max);
    }
  }
}
