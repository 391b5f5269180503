package dev.vez.client;

import dev.vez.client.internal.Arguments;
import dev.vez.client.internal.RetryAfterHeader;
import dev.vez.protos.vez.v1.Nack;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Returns the message to its position, and pauses its lane, its tenant or one of its shared limits.
 */
public final class Pause extends Verdict {

  private static final long serialVersionUID = 1L;

  private final Duration duration;
  private final String limit;
  private final boolean isMinimum;

  /** Pauses the job's lane, or else its tenant, for one second to 7 days. The attempt counts. */
  public Pause(Duration duration) {
    this(duration, "");
  }

  /**
   * Pauses a shared limit for one second to ten minutes. The attempt does not count. If the limit
   * does not apply to the message, the attempt fails as without a verdict.
   */
  public Pause(Duration duration, String limit) {
    this(duration, limit, null);
  }

  /** Creates the verdict, with the exception that has caused it. The limit may be empty. */
  public Pause(Duration duration, String limit, @Nullable Throwable cause) {
    this(duration, limit, cause, false);
  }

  private Pause(Duration duration, String limit, @Nullable Throwable cause, boolean isMinimum) {
    super("pause " + ("".equals(limit) ? "the tenant" : limit) + " for " + duration, cause);
    this.duration = bounded("duration", duration);
    this.limit = Arguments.limitName("limit", limit);
    this.isMinimum = isMinimum;
  }

  /** Like {@link RetryAfter#fromHeader}, but pauses the job's lane, or else its tenant. */
  public static RuntimeException fromHeader(@Nullable String header) {
    return fromHeader(header, "");
  }

  /** Like {@link RetryAfter#fromHeader}, but pauses a shared limit for the header's delay. */
  public static RuntimeException fromHeader(@Nullable String header, String limit) {
    return RetryAfterHeader.toVerdict(header, duration -> new Pause(duration, limit, null, true));
  }

  /** Returns how long the pause lasts. */
  public Duration duration() {
    return duration;
  }

  /** Returns the shared limit to pause; empty to pause the tenant. */
  public String limit() {
    return limit;
  }

  @Override
  void addTo(Nack.Builder nack) {
    nack.getPauseBuilder()
        .setDurationMs(Arguments.millis(duration))
        .setLimit(limit)
        .setMinimum(isMinimum);
  }
}
