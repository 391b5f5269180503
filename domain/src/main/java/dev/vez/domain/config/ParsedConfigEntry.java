package dev.vez.domain.config;

import dev.vez.domain.record.QueueRecord;

/**
 * A parsed entry of the runtime configuration. The leader parses it before it proposes the change.
 */
public sealed interface ParsedConfigEntry {

  /** An entry without a meaning to the broker. Scripts can read it. */
  record Text() implements ParsedConfigEntry {}

  /**
   * {@code throttle.<key>} with a value: limits a rate. {@link LimitName} explains to what the
   * limit applies.
   *
   * @param throttleKey the key, not empty
   * @param rateMicros micro-tokens per second, 0 or greater
   * @param burstMicros micro-tokens, 0 or greater
   */
  record Bucket(String throttleKey, long rateMicros, long burstMicros)
      implements ParsedConfigEntry {}

  /** {@code throttle.<key>} without a value: removes the rate limit. */
  record NoBucket(String throttleKey) implements ParsedConfigEntry {}

  /**
   * {@code concurrency.<key>} for a throttle key, or for each one with a prefix.
   *
   * @param throttleKey the key, not empty
   * @param max maximum number of messages in flight, {@link KeySetting#UNSET} if the entry was
   *     removed
   */
  record Concurrency(String throttleKey, long max) implements ParsedConfigEntry {}

  /**
   * {@code queue.<name>.max_attempts}: limits the attempts per message of a queue that exists or
   * will be created later.
   *
   * @param queue name of the queue
   * @param maxAttempts failed attempts after which a message becomes a dead letter, 0 for
   *     unlimited, {@link QueueRecord#MAX_ATTEMPTS_OF_GROUP} if the entry was removed
   */
  record MaxAttempts(String queue, int maxAttempts) implements ParsedConfigEntry {}

  /**
   * {@code concurrency.<queue>/<key>} and other settings of fairness keys, of a queue that exists
   * or will be created later.
   *
   * @param queue name of the queue
   * @param fairnessKey the key, or {@link KeySetting#EACH_KEY}
   * @param value a valid value; {@link KeySetting#UNSET} if the entry was removed
   */
  record OfKey(String queue, String fairnessKey, KeySetting setting, long value)
      implements ParsedConfigEntry {}

  /**
   * A setting of the group.
   *
   * @param value a valid value; the default if the entry was removed
   */
  record OfGroup(DynamicGroupSetting setting, long value) implements ParsedConfigEntry {}
}
