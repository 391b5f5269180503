package dev.vez.engine.messaging;

import dev.vez.domain.id.MessageId;
import dev.vez.ports.runtime.Clock;
import dev.vez.ports.runtime.RandomSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Generates message ids: version 7 UUIDs (RFC 9562). Each is greater than the one before, even
 * within a millisecond or if the wall clock goes back. May be called by any thread.
 */
public final class MessageIdGenerator {

  private static final int COUNTER_BITS = 12;
  private static final long VERSION = 0x7000L;
  private static final long VARIANT = 0x8000_0000_0000_0000L;
  private static final long RANDOM_MASK = 0x3fff_ffff_ffff_ffffL;

  private final Clock clock;
  private final RandomSource random;

  /** Milliseconds and a counter. If the counter overflows, it increments the milliseconds. */
  private final AtomicLong last = new AtomicLong();

  public MessageIdGenerator(Clock clock, RandomSource random) {
    this.clock = clock;
    this.random = random;
  }

  /** Returns the next id. */
  public MessageId next() {
    long now = clock.wallMillis() << COUNTER_BITS;
    long moment = last.updateAndGet(previous -> Math.max(previous + 1, now));
    long millis = moment >>> COUNTER_BITS;
    long counter = moment & ((1 << COUNTER_BITS) - 1);
    return new MessageId(
        (millis << 16) | VERSION | counter, VARIANT | (random.nextLong() & RANDOM_MASK));
  }
}
