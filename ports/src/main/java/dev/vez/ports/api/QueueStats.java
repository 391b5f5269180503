package dev.vez.ports.api;

import java.util.List;

/**
 * Statistics of one queue at one moment.
 *
 * @param summary the queue as it appears in the list of queues
 * @param activeFairnessKeys number of keys with pending messages that are not throttled, paused or
 *     at their concurrency limit
 * @param quantum what a flow's deficit gains per visit and unit of weight
 * @param replicas nodes that have a replica
 * @param keys in scheduling order, at most {@link #KEYS_MAX}
 * @param throttles the token buckets of the broker, whichever queues use them, ordered by key, at
 *     most {@link #THROTTLES_MAX}
 */
public record QueueStats(
    QueueSummary summary,
    long activeFairnessKeys,
    int quantum,
    int replicas,
    List<KeyStats> keys,
    List<ThrottleStats> throttles) {

  /** Returns the same without the token buckets, which belong to all queues. */
  public QueueStats withoutThrottles() {
    return new QueueStats(summary, activeFairnessKeys, quantum, replicas, keys, List.of());
  }

  /** Maximum number of fairness keys in one response. */
  public static final int KEYS_MAX = 1_000;

  /** Maximum number of token buckets in one response. */
  public static final int THROTTLES_MAX = 1_000;

  /**
   * Statistics of one fairness key.
   *
   * @param fairnessKey the key
   * @param pending number of pending messages
   * @param deficit unused deficit of its visits so far
   * @param weight its weight
   */
  public record KeyStats(String fairnessKey, long pending, long deficit, int weight) {}

  /**
   * Contents and limits of a token bucket. A token is 1,000,000 micro-tokens.
   *
   * @param throttleKey the bucket's key
   * @param tokensMicros contents in micro-tokens
   * @param rateMicros tokens gained, in micro-tokens per second
   * @param burstMicros capacity in micro-tokens
   */
  public record ThrottleStats(
      String throttleKey, long tokensMicros, long rateMicros, long burstMicros) {}
}
