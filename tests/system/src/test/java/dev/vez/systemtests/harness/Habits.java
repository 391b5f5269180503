package dev.vez.systemtests.harness;

/**
 * How a consumer treats its messages. The rest of every thousand messages is acked immediately.
 *
 * @param window number of messages processed concurrently
 * @param nackPerMille nacked immediately
 * @param silentPerMille never settled, so that their leases expire
 * @param latePerMille acked after up to {@code lateMillis}, through the current connection at that
 *     time; the consumer continues in the meantime
 * @param slowPerMille acked after up to {@code lateMillis}, while they occupy the window of the
 *     stream
 * @param lateMillis maximum delay
 * @param streamMessages messages after which the consumer opens a new stream, 0 for never
 */
public record Habits(
    int window,
    int nackPerMille,
    int silentPerMille,
    int latePerMille,
    int slowPerMille,
    int lateMillis,
    int streamMessages) {

  /** Acks everything immediately, on one stream. */
  public static final Habits DILIGENT = new Habits(32, 0, 0, 0, 0, 0, 0);

  /** Acks most messages, with some of every other behaviour. */
  public static final Habits MIXED = new Habits(32, 100, 30, 150, 0, 2_000, 0);

  /** Opens many streams, and abandons messages that are still being delivered on the old ones. */
  public static final Habits RESTLESS = new Habits(16, 50, 10, 50, 0, 1_000, 40);

  /** Processes messages so slowly that others wait in the transport. */
  public static final Habits SLOW = new Habits(4, 0, 0, 0, 500, 300, 0);

  public Habits {
    if (nackPerMille + silentPerMille + latePerMille + slowPerMille > 1_000) {
      throw new IllegalArgumentException("More than a thousand of a thousand");
    }
  }
}
