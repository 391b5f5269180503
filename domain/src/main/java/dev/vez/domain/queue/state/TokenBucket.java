package dev.vez.domain.queue.state;

import dev.vez.domain.record.SharedLimitRecord;
import java.math.BigInteger;

/**
 * A token bucket: gains tokens at a rate, up to its burst. It is refilled when it is accessed. The
 * calculation uses exact integers, so the contents do not depend on how often that happens.
 *
 * <p>One whole token is enough to take any amount. The contents then become negative, and the
 * bucket has no token until this debt is paid.
 */
public final class TokenBucket {

  private static final int MICROS = SharedLimitRecord.MICROS;
  private static final int DEBT_SECONDS = 60;

  /** The rate per second: whole tokens here, the remaining micro-tokens in {@link #ratePart}. */
  private long rateTokens;

  private int ratePart;
  private long burstMicros;
  private long tokensMicros;
  private int remainder;
  private long refilledAtMicros;

  /** Creates a full bucket. */
  public TokenBucket(long rateMicros, long burstMicros, long nowMicros) {
    this(rateMicros, burstMicros, burstMicros, 0, nowMicros);
  }

  public TokenBucket(
      long rateMicros, long burstMicros, long tokensMicros, int remainder, long refilledAtMicros) {
    setRate(rateMicros);
    this.burstMicros = burstMicros;
    this.tokensMicros = tokensMicros;
    this.remainder = remainder;
    this.refilledAtMicros = refilledAtMicros;
  }

  /** Returns a copy that has been refilled until a log time, with the given rate and burst. */
  public TokenBucket copyAt(long nowMicros, long rateMicros, long newBurstMicros) {
    TokenBucket copy =
        new TokenBucket(
            rateMicros,
            newBurstMicros,
            Math.min(tokensMicros, newBurstMicros),
            remainder,
            refilledAtMicros);
    copy.refill(nowMicros);
    return copy;
  }

  /** Changes the limits from now on. The bucket keeps its tokens, up to the new burst. */
  void change(long rateMicros, long newBurstMicros, long nowMicros) {
    refill(nowMicros);
    setRate(rateMicros);
    burstMicros = newBurstMicros;
    if (tokensMicros >= burstMicros) {
      fill();
    }
  }

  /** Sets the limits and fills the bucket. */
  void renew(long rateMicros, long newBurstMicros, long nowMicros) {
    setRate(rateMicros);
    burstMicros = newBurstMicros;
    refilledAtMicros = nowMicros;
    fill();
  }

  /** Whether the last refill left a whole token. */
  boolean hasToken() {
    return hasTokens(1);
  }

  boolean hasTokens(int count) {
    return tokensMicros >= (long) count * MICROS;
  }

  boolean isFull() {
    return tokensMicros == burstMicros;
  }

  /** Takes tokens, even if that causes a debt. */
  public void take(long tokens) {
    give(-tokens);
  }

  /**
   * Returns tokens, up to the burst, or takes more if the number is negative. The debt is limited
   * to the burst, or to what the bucket gains in a minute if that is more. Otherwise one message
   * with a wrong amount could stop all tenants that share the bucket for years.
   */
  void give(long tokens) {
    long debtMicrosMax =
        Math.min(
            SharedLimitRecord.DEBT_MICROS_MAX, Math.max(burstMicros, DEBT_SECONDS * rateMicros()));
    tokensMicros = Math.max(-debtMicrosMax, tokensMicros + tokens * (long) MICROS);
    if (tokensMicros >= burstMicros) {
      fill();
    }
  }

  /** Returns when the bucket has this many tokens, {@link Long#MAX_VALUE} for never. */
  public long nextTokensMicros(int count) {
    long wantedMicros = (long) count * MICROS;
    return burstMicros < wantedMicros ? Long.MAX_VALUE : timeOf(wantedMicros);
  }

  /** Returns when the bucket fills, {@link Long#MAX_VALUE} for never. */
  public long fullMicros() {
    return timeOf(burstMicros);
  }

  private long timeOf(long wantedMicros) {
    long missing = wantedMicros - tokensMicros;
    if (missing <= 0) {
      return refilledAtMicros;
    }
    long rateMicros = rateMicros();
    if (rateMicros == 0) {
      return Long.MAX_VALUE;
    }
    long micros = refilledAtMicros + ceilOfTime(missing, rateMicros);
    return micros < 0 ? Long.MAX_VALUE : micros;
  }

  private long ceilOfTime(long missing, long rateMicros) {
    if (missing <= Long.MAX_VALUE / MICROS) {
      return Math.ceilDiv(missing * MICROS - remainder, rateMicros);
    }
    BigInteger rate = BigInteger.valueOf(rateMicros);
    return BigInteger.valueOf(missing)
        .multiply(BigInteger.valueOf(MICROS))
        .subtract(BigInteger.valueOf(remainder))
        .add(rate)
        .subtract(BigInteger.ONE)
        .divide(rate)
        .min(BigInteger.valueOf(Long.MAX_VALUE))
        .longValueExact();
  }

  /** Adds the tokens gained since the last refill. Log time never decreases. */
  void refill(long nowMicros) {
    long elapsed = nowMicros - refilledAtMicros;
    refilledAtMicros = nowMicros;
    long missing = burstMicros - tokensMicros;
    if (elapsed == 0 || missing == 0) {
      return;
    }
    // Each product is compared with the missing amount before it can overflow.
    if (rateTokens > 0 && elapsed > missing / rateTokens) {
      fill();
      return;
    }
    long ofSeconds = ratePart * (elapsed / MICROS);
    if (ofSeconds >= missing) {
      fill();
      return;
    }
    long rest = ratePart * (elapsed % MICROS) + remainder;
    long gained = rateTokens * elapsed + ofSeconds + rest / MICROS;
    if (gained >= missing) {
      fill();
    } else {
      tokensMicros += gained;
      remainder = (int) (rest % MICROS);
    }
  }

  long rateMicros() {
    return rateTokens * MICROS + ratePart;
  }

  long burstMicros() {
    return burstMicros;
  }

  /** Returns the level at the last refill. */
  public long tokensMicros() {
    return tokensMicros;
  }

  public int remainder() {
    return remainder;
  }

  public long refilledAtMicros() {
    return refilledAtMicros;
  }

  private void fill() {
    tokensMicros = burstMicros;
    remainder = 0;
  }

  private void setRate(long rateMicros) {
    rateTokens = rateMicros / MICROS;
    ratePart = (int) (rateMicros % MICROS);
  }
}
