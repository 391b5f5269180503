package dev.vez.client.internal.worker;

/**
 * Both clocks, as the state machine sees them.
 *
 * @param micros monotonic, and never negative
 * @param wallMillis unlike the monotonic clock, it advances while the machine is suspended
 */
public record Now(long micros, long wallMillis) {

  static final long MILLISECOND = 1_000;
  static final long SECOND = 1_000_000;
  static final long NEVER = 1L << 52;

  private static final long ORIGIN_NANOS = System.nanoTime();

  /** Reads the real clocks. */
  public static Now read() {
    return new Now((System.nanoTime() - ORIGIN_NANOS) / 1_000, System.currentTimeMillis());
  }
}
