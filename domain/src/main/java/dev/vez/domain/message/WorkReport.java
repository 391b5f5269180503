package dev.vez.domain.message;

import java.util.List;

/**
 * What a consumer reports about its work on a message. Time and amounts are claims of the client,
 * which affect only scheduling.
 *
 * @param workedMillis how long it worked on the message, in milliseconds, or {@link #UNKNOWN}
 * @param used the amounts that it has really used; shared limits that are not mentioned keep the
 *     amount that was taken at the delivery
 * @param result what a successful job returns, at most {@link #RESULT_BYTES_MAX} bytes
 */
public record WorkReport(long workedMillis, List<LimitAmount> used, Bytes result) {

  /** Maximum size of a result in bytes. */
  public static final int RESULT_BYTES_MAX = 64 << 10;

  /** The consumer has not reported its working time. */
  public static final long UNKNOWN = -1;

  /** Maximum number of shared limits in one report. */
  public static final int USED_MAX = 100;

  /** Nothing is reported. */
  public static final WorkReport NONE = new WorkReport(UNKNOWN, List.of());

  public WorkReport {
    if (workedMillis < UNKNOWN) {
      throw new IllegalArgumentException(
          "Expected a working time of 0 or more milliseconds, but got " + workedMillis);
    }
    used = List.copyOf(used);
  }

  /** Creates a report without a result. */
  public WorkReport(long workedMillis, List<LimitAmount> used) {
    this(workedMillis, used, Bytes.EMPTY);
  }
}
