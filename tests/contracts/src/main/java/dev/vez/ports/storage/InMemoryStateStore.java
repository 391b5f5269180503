package dev.vez.ports.storage;

import dev.vez.domain.record.StateReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A store that loses unsynced data at {@link #close} and in a crash, which is the minimum that the
 * contract guarantees. Tests can inject failures.
 */
public final class InMemoryStateStore extends ForwardingReader implements StateStore {

  private enum Operation {
    READ,
    WRITE,
    SYNC
  }

  private final int group;
  private final RecordImage synced;
  private final RecordImage current;
  private final List<StoreWrite> unsynced = new ArrayList<>();
  private final InMemoryCheckpoints checkpoints;
  private final Runnable onClosed;
  private @Nullable Operation failNext;
  private @Nullable Runnable duringNextSync;
  private boolean failed;
  private boolean closed;

  InMemoryStateStore(
      int group, RecordImage synced, InMemoryCheckpoints checkpoints, Runnable onClosed) {
    this.group = group;
    this.synced = synced;
    this.current = synced.copy();
    this.checkpoints = checkpoints;
    this.onClosed = onClosed;
  }

  /** Makes the next write fail. None of its mutations is kept. */
  public synchronized void failNextWrite() {
    failNext = Operation.WRITE;
  }

  /** Makes the next sync fail. The data remains unsynced. */
  public synchronized void failNextSync() {
    failNext = Operation.SYNC;
  }

  /** Runs a task during the next sync, which does not cover what the task writes. */
  public synchronized void duringNextSync(Runnable task) {
    duringNextSync = task;
  }

  /** Makes the next read fail. */
  public synchronized void failNextRead() {
    failNext = Operation.READ;
  }

  /** Returns the number of writes since the last sync. */
  public synchronized int unsyncedWrites() {
    return unsynced.size();
  }

  /** Returns a copy of everything written so far. Also works for a closed store. */
  public synchronized RecordImage image() {
    return current.copy();
  }

  @Override
  public synchronized AppliedPosition applied() {
    return current.position();
  }

  @Override
  public synchronized void write(StoreWrite write) {
    enter(Operation.WRITE);
    if (write.position().index() <= current.position().index()) {
      throw new IllegalArgumentException(
          "Expected an index above "
              + current.position().index()
              + ", but got "
              + write.position().index());
    }
    var own = new StoreWrite(write.position(), List.copyOf(write.mutations()));
    current.apply(own);
    unsynced.add(own);
  }

  @Override
  public synchronized void sync() {
    enter(Operation.SYNC);
    unsynced.forEach(synced::apply);
    unsynced.clear();
    Runnable task = duringNextSync;
    duringNextSync = null;
    if (task != null) {
      task.run();
    }
  }

  @Override
  public synchronized AppliedPosition checkpoint(Path folder) {
    enter(Operation.READ);
    checkpoints.put(folder, group, current.copy());
    return current.position();
  }

  @Override
  protected synchronized <T> T read(Function<StateReader, T> query) {
    enter(Operation.READ);
    return query.apply(current);
  }

  @Override
  public void close() {
    end(_ -> 0);
  }

  void crash(IntUnaryOperator survivors) {
    end(survivors);
  }

  // Must not hold the lock of this store when calling back: the stores' lock is always taken first.
  private void end(IntUnaryOperator survivors) {
    synchronized (this) {
      if (closed) {
        return;
      }
      closed = true;
      unsynced.subList(0, survivors.applyAsInt(unsynced.size())).forEach(synced::apply);
      unsynced.clear();
    }
    onClosed.run();
  }

  private void enter(Operation operation) {
    if (closed) {
      throw new StoreException(
          "Expected the store of group " + group + " to be open, but it is closed");
    }
    if (failNext == operation) {
      failNext = null;
      failed = true;
      throw new StoreException("The store of group " + group + " was told to fail");
    }
    if (failed && operation != Operation.READ) {
      throw new StoreException("The store of group " + group + " has failed before");
    }
  }
}
