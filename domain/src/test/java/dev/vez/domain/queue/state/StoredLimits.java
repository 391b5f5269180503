package dev.vez.domain.queue.state;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.queue.MapStore;
import dev.vez.domain.record.SharedLimitRecord;

/** Evaluates the records of limits, for tests of other packages. */
public final class StoredLimits {

  private StoredLimits() {}

  /**
   * Whether a limit allows another delivery at a log time, if its leases occupy that many slots.
   */
  public static boolean hasCapacity(SharedLimitRecord record, long nowMicros, long occupied) {
    SharedLimit limit =
        new SharedLimit(new GroupState(new MapStore()).limitMonitor, record, Digest.ZERO);
    limit.advance(nowMicros);
    return limit.hasCapacity()
        && limit.capacity(nowMicros, /* isFresh= */ false).slots() > occupied;
  }
}
