package dev.vez.engine.standalone;

import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.consensus.StoredLog;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Applies the rest of a Raft log to a copy of a store, for salvage. In a cluster, a store has no
 * write-ahead log, so after a crash it lacks everything since its last flush.
 *
 * <p>Without a majority, nobody knows which entries were committed, so all are applied. No caller
 * was told that such an entry had failed. The store must never be a replica of its group again.
 */
public final class LogReplay {

  private static final long MESSAGE_CACHE_BYTES = 16L << 20;

  private final StateStore store;
  private final QueueStateMachine machine;
  private AppliedPosition last;

  private LogReplay(StateStore store) {
    this.store = store;
    machine = QueueStateMachine.recover(store, MESSAGE_CACHE_BYTES);
    last = store.applied();
  }

  /**
   * Applies entries up to the first one that is missing, unreadable or fails. Does not sync the
   * store.
   *
   * @param losses receives a line if there is such an entry
   * @throws StoreException if the store is damaged, or cannot be written
   */
  public static void run(StoredLog log, StateStore store, Consumer<String> losses) {
    try {
      log.read(store.applied().index(), new LogReplay(store)::apply);
      if (store.applied().index() < store.logged().index()) {
        throw new IOException("the end of the log is missing");
      }
    } catch (StoreException e) {
      throw e;
    } catch (IOException | RuntimeException | StackOverflowError | AssertionError e) {
      losses.accept("Lost any log entries after index " + store.applied().index() + ": " + e);
    }
  }

  private void apply(long index, long term, byte[] entry) {
    AppliedPosition position = new AppliedPosition(index, term);
    // Ratis begins with an entry of its own at index 0.
    if (index == 0 || position.equals(last)) {
      return;
    }
    if (index != last.index() + 1 || term < last.term()) {
      throw new IllegalStateException(
          "the log continues at " + position + " instead of after " + last);
    }
    if (entry.length > 0) {
      LogEntry decoded = new LogEntry(index, term, LogEntryCodec.decode(entry));
      store.write(new StoreWrite(position, machine.apply(decoded).mutations()));
    }
    last = position;
  }
}
