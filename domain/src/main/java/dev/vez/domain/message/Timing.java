package dev.vez.domain.message;

/**
 * When a producer wants a message to be delivered, and which earlier message it replaces.
 *
 * @param delayMillis how long it waits before it can be delivered, 0 to {@link #MILLIS_MAX}
 * @param ttlMillis for how long it can be delivered once its delay has ended, 0 to {@link
 *     #MILLIS_MAX}; 0 for ever
 * @param name a name for replacing and cancelling it, unique in its queue; empty for none
 * @param maxDelayMillis with a name: how long after the first of the messages that have replaced
 *     each other the delay ends at the latest, {@code delayMillis} to {@link #MILLIS_MAX}; 0 for no
 *     limit
 */
public record Timing(long delayMillis, long ttlMillis, String name, long maxDelayMillis) {

  /** Maximum of all durations in milliseconds: ten years. */
  public static final long MILLIS_MAX = 315_360_000_000L;

  /** The message can be delivered at once and for ever, and has no name. */
  public static final Timing NONE = new Timing(0, 0, "", 0);
}
