package dev.vez.domain.record;

import dev.vez.domain.config.Setting;
import dev.vez.domain.id.QueueId;
import org.jspecify.annotations.Nullable;

/**
 * A shared limit, or a pattern for all names with a prefix ({@code tenant:*}), shared by all queues
 * of the group: a token bucket, a concurrency limit, or both. Each message takes one token, which
 * is 1,000,000 micro-tokens, unless it names another amount.
 *
 * @param sharedLimit its name, not empty
 * @param rateMicros tokens gained, in micro-tokens per second, 0 to {@link #RATE_MICROS_MAX}
 * @param burstMicros capacity in micro-tokens, 0 to {@link #BURST_MICROS_MAX}
 * @param tokensMicros contents at {@code refilledAtMicros}, in micro-tokens, at most {@code
 *     burstMicros}; negative if a message has taken more than there was
 * @param remainder remainder of the last refill, in millionths of a micro-token, 0 to 999,999;
 *     makes refills exact, however often they happen
 * @param refilledAtMicros log time of the last refill, in microseconds
 * @param turn the queue that was served last, or {@link QueueId#NONE}
 * @param hasNoRate whether it grants any number of tokens; such a record exists for another part of
 *     the limit, or because flows still wait
 * @param isRateInherited whether the rate is inherited from a pattern
 * @param rateSince index of the log entry since which the rate applies
 * @param concurrency maximum number of leased messages, 0 to 1,000,000, or {@link Setting#UNSET}
 * @param isConcurrencyInherited whether the concurrency limit is inherited from a pattern
 * @param slotsSince index of the log entry from which leases count towards the concurrency limit
 * @param pausedUntilMicros log time until which nothing is delivered, 0 if it is not paused
 * @param adoptedUpTo for a pattern that has changed: the last name that has adopted the change,
 *     empty if none has; null if all have
 */
public record SharedLimitRecord(
    String sharedLimit,
    long rateMicros,
    long burstMicros,
    long tokensMicros,
    int remainder,
    long refilledAtMicros,
    QueueId turn,
    boolean hasNoRate,
    boolean isRateInherited,
    long rateSince,
    long concurrency,
    boolean isConcurrencyInherited,
    long slotsSince,
    long pausedUntilMicros,
    @Nullable String adoptedUpTo)
    implements StateRecord {

  /** Micro-tokens per token. */
  public static final int MICROS = 1_000_000;

  /** Maximum rate: 1,000,000,000 tokens per second. */
  public static final long RATE_MICROS_MAX = 1_000_000_000L * MICROS;

  /** Maximum burst: 1,000,000,000 tokens. */
  public static final long BURST_MICROS_MAX = 1_000_000_000L * MICROS;

  /** Maximum debt: 1,000,000,000 tokens. */
  public static final long DEBT_MICROS_MAX = 1_000_000_000L * MICROS;

  /** Creates the record of a rate limit that is not inherited. */
  public SharedLimitRecord(
      String sharedLimit,
      long rateMicros,
      long burstMicros,
      long tokensMicros,
      int remainder,
      long refilledAtMicros,
      QueueId turn,
      boolean hasNoRate) {
    this(
        sharedLimit,
        rateMicros,
        burstMicros,
        tokensMicros,
        remainder,
        refilledAtMicros,
        turn,
        hasNoRate,
        /* isRateInherited= */ false,
        /* rateSince= */ 0,
        Setting.UNSET,
        /* isConcurrencyInherited= */ false,
        /* slotsSince= */ 0,
        /* pausedUntilMicros= */ 0,
        null);
  }

  public SharedLimitRecord {
    if (sharedLimit.isEmpty()) {
      throw new IllegalArgumentException("Shared limit name is empty");
    }
    require("rateMicros", rateMicros, 0, RATE_MICROS_MAX);
    require("burstMicros", burstMicros, 0, BURST_MICROS_MAX);
    require("tokensMicros", tokensMicros, -DEBT_MICROS_MAX, burstMicros);
    require("remainder", remainder, 0, MICROS - 1);
    Setting.CONCURRENCY.checked(concurrency);
  }

  @Override
  public RecordKey key() {
    return new RecordKey.OfSharedLimit(sharedLimit);
  }

  private static void require(String name, long value, long min, long max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "Expected " + name + " from " + min + " to " + max + ", but got " + value);
    }
  }
}
