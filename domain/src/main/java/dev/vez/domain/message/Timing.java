package dev.vez.domain.message;

/**
 * When a producer wants a message to be delivered, and which earlier message it replaces.
 *
 * @param delayMillis how long it waits before it can be delivered, 0 to {@link #MILLIS_MAX}
 * @param ttlMillis for how long it can be delivered once its delay has ended, 0 to {@link
 *     #MILLIS_MAX}; 0 for ever
 * @param name a name for replacing and cancelling it, unique in its queue, at most {@link
 *     #NAME_BYTES_MAX} bytes; empty for none
 * @param maxDelayMillis with a name: how long after the first of the messages that have replaced
 *     each other the delay ends at the latest, {@code delayMillis} to {@link #MILLIS_MAX}; 0 for no
 *     limit
 */
public record Timing(long delayMillis, long ttlMillis, String name, long maxDelayMillis) {

  /** Maximum of all durations in milliseconds: ten years. */
  public static final long MILLIS_MAX = 315_360_000_000L;

  /** Maximum length of a name in bytes of UTF-8. */
  public static final int NAME_BYTES_MAX = 128;

  /** The message can be delivered at once and for ever, and has no name. */
  public static final Timing NONE = new Timing(0, 0, "", 0);

  /**
   * Returns a copy that takes what is not set from another timing. The maximum delay is at least
   * the delay, and only exists with a name.
   */
  public Timing orElse(Timing other) {
    if (other.equals(NONE)) {
      return this;
    }
    long delay = delayMillis == 0 ? other.delayMillis : delayMillis;
    String chosenName = name.isEmpty() ? other.name : name;
    long maxDelay = maxDelayMillis == 0 ? other.maxDelayMillis : maxDelayMillis;
    return new Timing(
        delay,
        ttlMillis == 0 ? other.ttlMillis : ttlMillis,
        chosenName,
        chosenName.isEmpty() || maxDelay == 0 ? 0 : Math.max(delay, maxDelay));
  }
}
