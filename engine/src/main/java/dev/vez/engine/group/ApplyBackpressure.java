package dev.vez.engine.group;

import java.util.concurrent.Semaphore;

/**
 * Limits the number and the bytes of committed entries that wait for the group thread. The
 * consensus thread blocks while there are too many. This matters mostly when the node starts: the
 * log is then replayed as fast as it can be read.
 */
final class ApplyBackpressure {

  /** More permits than are ever requested, without an overflow. */
  private static final int UNBOUNDED = 1 << 30;

  private final Semaphore entryRoom;
  private final Semaphore byteRoom;
  private final int bytesMax;

  /**
   * @param bytesMax at most {@link GroupOptions#UNAPPLIED_BYTES_LIMIT}
   */
  ApplyBackpressure(int entriesMax, int bytesMax) {
    entryRoom = new Semaphore(entriesMax);
    byteRoom = new Semaphore(bytesMax);
    this.bytesMax = bytesMax;
  }

  /**
   * Blocks until there is room. An entry larger than the limit waits until there are no others.
   *
   * @param bytes size of the entry
   */
  void enter(int bytes) {
    entryRoom.acquireUninterruptibly();
    byteRoom.acquireUninterruptibly(Math.min(bytes, bytesMax));
  }

  /** Called when an entry of this size has been applied. */
  void leave(int bytes) {
    byteRoom.release(Math.min(bytes, bytesMax));
    entryRoom.release();
  }

  /** Stops blocking for good, so that the consensus thread can be stopped. */
  void open() {
    entryRoom.release(UNBOUNDED);
    byteRoom.release(UNBOUNDED);
  }
}
