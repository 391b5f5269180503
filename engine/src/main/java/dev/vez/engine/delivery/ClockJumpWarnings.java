package dev.vez.engine.delivery;

import dev.vez.domain.effect.Effect;
import dev.vez.domain.effect.MessagesDropped;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.queue.stats.QueueCounts;
import dev.vez.ports.runtime.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * When this node becomes the leader, logs how far log time has jumped and how many messages expired
 * as a result. Only the operator can distinguish a long downtime from a clock that is ahead. Not
 * thread-safe.
 */
final class ClockJumpWarnings {

  private static final Logger LOG = LoggerFactory.getLogger(ClockJumpWarnings.class);

  /** Shorter jumps are ordinary restarts and elections. */
  private static final long JUMP_MICROS_MIN = TimeUnit.MINUTES.toMicros(1);

  /** A busy leader always has overdue work, so it counts expired messages only for this long. */
  private static final long COUNT_MICROS_MAX = TimeUnit.MINUTES.toMicros(1);

  private final Clock clock;

  /** Log time of the last entry; 0 if there is none. */
  private long lastMicros;

  /** Size of the jump that has yet to be logged; 0 if there is none. */
  private long jumpMicros;

  private long jumpedToMicros;
  private long expired;
  private boolean hadMessages;

  ClockJumpWarnings(Clock clock) {
    this.clock = clock;
  }

  /** Records the log time of a recovered store, or of another leader's entry. */
  void advance(long logMicros) {
    lastMicros = logMicros;
  }

  /**
   * Checks the log time of the first entry of this node's term, before {@link #count}.
   *
   * @param clockOffsetMillis the previous leader's wall clock minus log time
   */
  void tookOver(long logMicros, long clockOffsetMillis, List<QueueCounts> queues) {
    if (lastMicros > 0 && logMicros - lastMicros >= JUMP_MICROS_MIN) {
      jumpMicros = logMicros - lastMicros;
      jumpedToMicros = logMicros;
      expired = 0;
      hadMessages =
          queues.stream().anyMatch(each -> each.pending() + each.delayed() + each.leased() > 0);
    }
    long behindMicros =
        logMicros - TimeUnit.MILLISECONDS.toMicros(clock.wallMillis() - clockOffsetMillis);
    if (behindMicros >= JUMP_MICROS_MIN) {
      LOG.warn(
          "This machine's clock is {} behind the last log entry. Delays and leases are unaffected,"
              + " but cron schedules follow this clock. Check the clock, unless it was recently"
              + " corrected after running ahead",
          text(behindMicros));
    }
  }

  /** Counts the messages that expired in this leader's entry, and logs once nothing is overdue. */
  void count(List<Effect> effects, long logMicros) {
    lastMicros = logMicros;
    if (jumpMicros == 0) {
      return;
    }
    boolean isWorkLeft = false;
    for (Effect effect : effects) {
      if (effect instanceof MessagesDropped dropped
          && dropped.reason() == MessagesDropped.Reason.EXPIRED) {
        expired += dropped.messages();
      } else if (effect instanceof ScheduleTick(var micros)) {
        isWorkLeft = micros <= logMicros;
      }
    }
    if (!isWorkLeft || logMicros - jumpedToMicros >= COUNT_MICROS_MAX) {
      flush();
    }
  }

  /** Logs a jump whose expired messages are still being counted. */
  void flush() {
    if (jumpMicros > 0) {
      LOG.atLevel(expired > 0 || hadMessages ? Level.WARN : Level.INFO)
          .log(
              "The last log entry is {} old, and {} messages have expired so far; more may expire."
                  + " If the broker was not down or idle for that long, this machine's clock is"
                  + " wrong: it reads {}",
              text(jumpMicros),
              expired,
              Instant.ofEpochSecond(TimeUnit.MILLISECONDS.toSeconds(clock.wallMillis())));
      jumpMicros = 0;
    }
  }

  private static String text(long micros) {
    Duration time = Duration.ofSeconds(TimeUnit.MICROSECONDS.toSeconds(micros));
    return time.toHours() + " h " + time.toMinutesPart() + " min";
  }
}
