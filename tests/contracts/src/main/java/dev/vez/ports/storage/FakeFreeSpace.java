package dev.vez.ports.storage;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Free disk space as set by a test. */
public final class FakeFreeSpace implements FreeDiskSpace {

  private final AtomicInteger asked = new AtomicInteger();
  private volatile long bytes = Long.MAX_VALUE;
  private volatile @Nullable StoreException failure;

  /** Sets the free space. */
  public void leave(long newBytes) {
    bytes = newBytes;
    failure = null;
  }

  /** Makes all further measurements fail. */
  public void fail(StoreException newFailure) {
    failure = newFailure;
  }

  /** Returns the number of measurements. */
  public int asked() {
    return asked.get();
  }

  @Override
  public long bytes() {
    asked.incrementAndGet();
    StoreException told = failure;
    if (told != null) {
      throw told;
    }
    return bytes;
  }
}
