package dev.vez.ports.delivery;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;

/**
 * Counts the bytes buffered for a transport, for {@link DeliverySink#hasRoom}. A message that is
 * larger than the buffer fits if the buffer is empty. Thread-safe.
 */
public final class SendBuffer {

  private final int bytesMax;
  private final IntPredicate isReady;
  private final AtomicLong bytes = new AtomicLong();

  /** Size of the message for which there was no room, 0 if there was none. */
  private final AtomicInteger awaited = new AtomicInteger();

  /**
   * @param isReady whether the transport accepts a message of this size; false if it has no room
   */
  public SendBuffer(int bytesMax, IntPredicate isReady) {
    this.bytesMax = bytesMax;
    this.isReady = isReady;
  }

  /** Returns the number of buffered bytes. */
  public long bytes() {
    return bytes.get();
  }

  /** Whether there is room for a message of this size. If not, {@link #isAwaited} reports it. */
  public boolean hasRoom(int size) {
    if (fits(size, bytesMax)) {
      return true;
    }
    awaited.set(Math.max(1, size));
    // Room that was made in the meantime is not reported.
    if (fits(size, bytesMax)) {
      awaited.set(0);
      return true;
    }
    return false;
  }

  /** Adds the size of a buffered message. */
  public void add(int size) {
    bytes.addAndGet(size);
  }

  /** Removes the size of a message that was sent. */
  public void remove(int size) {
    bytes.addAndGet(-size);
  }

  /**
   * Returns true once if there is room again for a message that had none. Call this after messages
   * were sent, and when the transport becomes ready. Waits until half of the buffer is empty, so
   * that messages are read in batches.
   */
  public boolean isAwaited() {
    int size = awaited.get();
    return size > 0 && fits(size, bytesMax / 2) && awaited.compareAndSet(size, 0);
  }

  private boolean fits(int size, int limit) {
    long waiting = bytes.get();
    return (waiting == 0 || waiting + size <= limit) && isReady.test(size);
  }
}
