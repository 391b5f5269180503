package dev.vez.domain.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.record.SharedLimitRecord;
import java.math.BigInteger;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.LongRange;
import org.junit.jupiter.api.Test;

class TokenBucketTest {

  private static final long SECOND = 1_000_000;
  private static final long TOKEN = SharedLimitRecord.MICROS;

  @Test
  void shouldBeFullAtFirst() {
    assertThat(new TokenBucket(TOKEN, 5 * TOKEN, 7).tokensMicros()).isEqualTo(5 * TOKEN);
  }

  @Test
  void shouldKeepItsTokensWhenItsLimitsChange() {
    TokenBucket bucket = new TokenBucket(0, 3 * TOKEN, 0);

    bucket.change(2 * TOKEN, 10 * TOKEN, SECOND);
    assertThat(bucket.tokensMicros()).isEqualTo(3 * TOKEN);

    bucket.change(0, 4 * TOKEN, 2 * SECOND);
    assertThat(bucket.tokensMicros()).as("gained 2, limited to 4").isEqualTo(4 * TOKEN);

    bucket.change(0, 0, 3 * SECOND);
    assertThat(bucket.tokensMicros()).isZero();
  }

  @Test
  void shouldLimitItsDebtToAMinuteOrItsBurst() {
    TokenBucket fast = new TokenBucket(2 * TOKEN, 5 * TOKEN, 0);
    fast.take(1_000_000_000);
    assertThat(fast.tokensMicros()).isEqualTo(-120 * TOKEN);

    TokenBucket slow = new TokenBucket(0, 500 * TOKEN, 0);
    slow.take(1);
    slow.give(-1_000_000_000);
    assertThat(slow.tokensMicros()).isEqualTo(-500 * TOKEN);
  }

  /** The contents are exactly floor(rate * time), up to the burst. */
  @Property
  void shouldGainWhatTheRateSays(
      @ForAll @LongRange(max = SharedLimitRecord.RATE_MICROS_MAX) long rate,
      @ForAll @LongRange(max = SharedLimitRecord.BURST_MICROS_MAX) long burst,
      @ForAll @LongRange(min = 0) long elapsed) {
    TokenBucket bucket = empty(rate, burst);

    bucket.refill(elapsed);

    BigInteger gained =
        BigInteger.valueOf(rate)
            .multiply(BigInteger.valueOf(elapsed))
            .divide(BigInteger.valueOf(SECOND));
    assertThat(BigInteger.valueOf(bucket.tokensMicros()))
        .isEqualTo(gained.min(BigInteger.valueOf(burst)));
  }

  @Property
  void shouldGainTheSameHoweverOftenItIsRefilled(
      @ForAll @LongRange(max = 3_000_000_000L) long rate,
      @ForAll @LongRange(max = 5_000_000L) long burst,
      @ForAll @LongRange(max = 2_000_000) long first,
      @ForAll @LongRange(max = 2_000_000) long second,
      @ForAll @LongRange(max = 2_000_000) long third) {
    TokenBucket once = empty(rate, burst);
    TokenBucket often = empty(rate, burst);

    once.refill(first + second + third);
    often.refill(first);
    often.refill(first + second);
    often.refill(first + second + third);

    assertThat(often.tokensMicros()).isEqualTo(once.tokensMicros());
    assertThat(often.remainder()).isEqualTo(once.remainder());
  }

  private static TokenBucket empty(long rate, long burst) {
    TokenBucket bucket = new TokenBucket(rate, 0, 0);
    bucket.change(rate, burst, 0);
    return bucket;
  }
}
