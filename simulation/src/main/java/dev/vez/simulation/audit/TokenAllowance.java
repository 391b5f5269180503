package dev.vez.simulation.audit;

import org.jspecify.annotations.Nullable;

/**
 * Tracks how much may be taken from one shared limit: in any period of log time, no more than its
 * rate allows plus its burst. One whole token is enough to take any amount. The rest is a debt,
 * which is limited to the burst or to what the rate allows in a minute.
 *
 * <p>Counts in units of 10⁻¹² tokens, which is what a rate of one micro-token per second adds in a
 * microsecond, so there are no rounding errors.
 */
final class TokenAllowance {

  private static final long UNITS_PER_MICRO = 1_000_000;
  private static final long UNITS_PER_TOKEN = 1_000_000 * UNITS_PER_MICRO;
  private static final int DEBT_SECONDS = 60;

  private @Nullable RateLimit limits;
  private long units;
  private long atMicros;

  /**
   * The highest rate and the lowest burst since {@link #atMicros}. The broker applies a changed
   * pattern to each matching shared limit later, but before that limit is used again.
   */
  private long rateMicrosMax;

  private long burstMicrosMin;

  /** Log index since which there is a limit. */
  private long limitedSince;

  /** Log index since which the shared limit's own rate, or its pattern's rate, has applied. */
  private long sourceSince;

  private boolean isInherited;

  /** Creates the allowance of a shared limit that has taken nothing yet. */
  static TokenAllowance full(RateLimit limits, long nowMicros) {
    TokenAllowance created = new TokenAllowance();
    created.set(limits, 0, nowMicros);
    return created;
  }

  /**
   * Changes the shared limit's own rate. A new bucket starts full; an existing one keeps its
   * tokens.
   */
  void set(@Nullable RateLimit newLimits, long index, long nowMicros) {
    refill(nowMicros);
    RateLimit pattern = isInherited ? limits : null;
    // The broker has no bucket for a shared limit that inherits its rate and lacks no tokens.
    boolean isNew = pattern != null && units >= pattern.burstMicros() * UNITS_PER_MICRO;
    change(newLimits, index, false);
    if (newLimits != null && isNew) {
      units = newLimits.burstMicros() * UNITS_PER_MICRO;
    } else if (newLimits != null) {
      units = Math.min(units, newLimits.burstMicros() * UNITS_PER_MICRO);
    }
    startRefill(nowMicros);
  }

  /** Changes the rate inherited from the pattern. */
  void inherit(@Nullable RateLimit newLimits, long index, long nowMicros) {
    boolean isNew = limits == null;
    change(newLimits, index, true);
    if (isNew) {
      startRefill(nowMicros);
    } else if (newLimits != null) {
      rateMicrosMax = Math.max(rateMicrosMax, newLimits.rateMicros());
      burstMicrosMin = Math.min(burstMicrosMin, newLimits.burstMicros());
    }
  }

  /** Takes an amount. Returns false if there was not even one token. */
  boolean take(long amount, long nowMicros) {
    if (limits == null) {
      return true;
    }
    refill(nowMicros);
    boolean hasToken = units >= UNITS_PER_TOKEN;
    give(-amount);
    return hasToken;
  }

  /** Corrects what a lease has taken. */
  void correct(long returned, long leaseIndex, long nowMicros) {
    if (limits != null && leaseIndex >= (returned > 0 ? limitedSince : sourceSince)) {
      refill(nowMicros);
      give(returned);
    }
  }

  private void change(@Nullable RateLimit newLimits, long index, boolean isNowInherited) {
    if (limits == null) {
      limitedSince = index;
      sourceSince = index;
      units = newLimits == null ? 0 : newLimits.burstMicros() * UNITS_PER_MICRO;
    } else if (isInherited != isNowInherited) {
      sourceSince = index;
    }
    isInherited = isNowInherited;
    limits = newLimits;
  }

  private void give(long tokens) {
    RateLimit current = limits;
    if (current != null) {
      long debtMicrosMax = Math.max(current.burstMicros(), DEBT_SECONDS * current.rateMicros());
      units =
          Math.clamp(
              units + tokens * UNITS_PER_TOKEN,
              -debtMicrosMax * UNITS_PER_MICRO,
              current.burstMicros() * UNITS_PER_MICRO);
    }
  }

  private void refill(long nowMicros) {
    RateLimit current = limits;
    if (current != null) {
      long elapsed = nowMicros - atMicros;
      long missing = burstMicrosMin * UNITS_PER_MICRO - units;
      // A bucket that was full may have been replaced by a new one.
      units =
          missing <= 0 || (rateMicrosMax > 0 && elapsed > missing / rateMicrosMax)
              ? current.burstMicros() * UNITS_PER_MICRO
              : units + elapsed * rateMicrosMax;
    }
    startRefill(nowMicros);
  }

  private void startRefill(long nowMicros) {
    atMicros = nowMicros;
    RateLimit current = limits;
    rateMicrosMax = current == null ? 0 : current.rateMicros();
    burstMicrosMin = current == null ? 0 : current.burstMicros();
  }
}
