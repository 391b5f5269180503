package dev.vez.domain.catalogue;

import dev.vez.domain.config.DynamicGroupSetting;
import dev.vez.domain.config.KeySetting;
import dev.vez.domain.config.LimitName;
import dev.vez.domain.config.RateLimit;
import dev.vez.domain.config.Settings;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.QueueRecord;
import java.util.List;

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
   * @param fairnessKey the key, or {@link KeySetting#EACH_KEY}
   * @param value a valid value, or {@link KeySetting#UNSET}
   */
  record KeyValue(String fairnessKey, KeySetting setting, long value) {
    public KeyValue {
      setting.checked(value);
    }
  }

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

  /** Removes a token bucket, if it exists. */
  record RemoveBucket(String throttleKey) implements CatalogueChange {}

  /**
   * Limits the number of messages in flight with a throttle key.
   *
   * @param throttleKey the key, not empty
   * @param max 0 to 1,000,000, or {@link KeySetting#UNSET} to remove the limit
   */
  record SetConcurrency(String throttleKey, long max) implements CatalogueChange {
    public SetConcurrency {
      if (throttleKey.isEmpty()) {
        throw new IllegalArgumentException("Expected a throttle key, but got an empty one");
      }
      KeySetting.CONCURRENCY.checked(max);
    }
  }
}
