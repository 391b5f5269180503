package dev.vez.domain.catalogue;

import dev.vez.domain.command.SetConfig;
import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.KeySettings;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Setting;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.QueueRecord;
import java.util.List;
import java.util.Optional;

/** A change that a command for the catalogue causes in the queues and limits of the group. */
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
   * Changes settings of fairness keys.
   *
   * @param queue a queue of the group
   */
  record SetKeySettings(QueueId queue, List<KeyValue> values) implements CatalogueChange {
    public SetKeySettings {
      values = List.copyOf(values);
    }
  }

  /**
   * A setting of a fairness key.
   *
   * @param fairnessKey the key, or {@link KeySettings#EACH_KEY}
   * @param value see {@link KeySettings#get}. Removing {@link Setting#PAUSED} also ends a pause
   *     that a worker or script began
   */
  record KeyValue(String fairnessKey, Setting setting, long value) {}

  /** Deletes a queue with all its messages. */
  record DeleteQueue(QueueId queue) implements CatalogueChange {}

  /**
   * Creates a token bucket or changes its limits. A new bucket is full. An existing bucket keeps
   * its tokens, up to the new burst.
   *
   * @param throttleKey the key, not empty; or a pattern for a bucket of each key with a prefix, see
   *     {@link LimitName}
   * @param limit its rate and burst; if the burst is less than one token, messages with this key
   *     are not delivered
   */
  record SetBucket(String throttleKey, RateLimit limit) implements CatalogueChange {
    public SetBucket {
      if (throttleKey.isEmpty()) {
        throw new IllegalArgumentException("Expected a throttle key, but got an empty one");
      }
    }
  }

  /** Ends the pause of a throttle key that a worker or script began, if there is one. */
  record EndPause(String throttleKey) implements CatalogueChange {}

  /** Removes a token bucket, if it exists. */
  record RemoveBucket(String throttleKey) implements CatalogueChange {}

  /**
   * Limits the number of messages in flight with a throttle key.
   *
   * @param throttleKey the key, not empty
   * @param max 0 to 1,000,000, or {@link Setting#UNSET} to remove the limit
   */
  record SetConcurrency(String throttleKey, long max) implements CatalogueChange {
    public SetConcurrency {
      if (throttleKey.isEmpty()) {
        throw new IllegalArgumentException("Expected a throttle key, but got an empty one");
      }
      Setting.CONCURRENCY.checked(max);
    }
  }
}
