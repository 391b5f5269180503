package dev.vez.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Suppresses repeated log messages from libraries. While a node is down, the consensus libraries
 * log the same warnings many times per second. Of a logger's messages that differ only in their
 * values, only the first few per minute pass. Vez's own messages always pass; warnings about
 * routine events never do.
 */
final class DuplicateLogFilter extends TurboFilter {

  /** Similar messages that pass per period. */
  static final int ALLOWED = 3;

  static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Maximum number of counted kinds of messages. */
  private static final int KINDS_MAX = 1_000;

  /** Length of the prefix of a message that is compared. */
  private static final int PREFIX_CHARS = 80;

  /** Matches values in preformatted messages. */
  private static final Pattern VALUES = Pattern.compile("[0-9]+");

  /**
   * JRaft warns if a new node has no snapshot, while a leader probes a follower's log, and of votes
   * that arrive after an election is won.
   */
  private static final Pattern ROUTINE =
      Pattern.compile(
          "No data for snapshot reader|reject term_unmatched|received invalid RequestVoteResponse");

  private final LongSupplier nanoTime;
  private final Map<String, Integer> counts = new HashMap<>();
  private long periodStart;

  DuplicateLogFilter(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.periodStart = nanoTime.getAsLong();
  }

  @Override
  public FilterReply decide(
      @Nullable Marker marker,
      Logger logger,
      Level level,
      @Nullable String format,
      Object @Nullable [] params,
      @Nullable Throwable t) {
    if (format == null
        || logger.getName().startsWith("dev.vez")
        || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
      return FilterReply.NEUTRAL;
    }
    String prefix = format.substring(0, Math.min(PREFIX_CHARS, format.length()));
    if (ROUTINE.matcher(prefix).find()) {
      return FilterReply.DENY;
    }
    String kind = logger.getName() + " " + VALUES.matcher(prefix).replaceAll("0");
    return count(kind) > ALLOWED ? FilterReply.DENY : FilterReply.NEUTRAL;
  }

  private synchronized int count(String kind) {
    long now = nanoTime.getAsLong();
    if (now - periodStart >= PERIOD_NANOS || counts.size() > KINDS_MAX) {
      counts.clear();
      periodStart = now;
    }
    return counts.merge(kind, 1, Integer::sum);
  }
}
