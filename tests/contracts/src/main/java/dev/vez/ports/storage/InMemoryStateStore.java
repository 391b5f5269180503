package dev.vez.ports.storage;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.DeclaredSchedulesRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A store that loses unsynced data at {@link #close} and in a crash, which is the minimum that the
 * contract guarantees. Tests can inject failures.
 */
public final class InMemoryStateStore implements StateStore {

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
  public synchronized List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    enter(Operation.READ);
    return current.messages(queue, tenant, from, limit);
  }

  @Override
  public synchronized Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    enter(Operation.READ);
    return current.payload(queue, published);
  }

  @Override
  public synchronized Optional<FailureHistory> readFailures(
      QueueId queue, MessagePosition published) {
    enter(Operation.READ);
    return current.failures(queue, published);
  }

  @Override
  public synchronized List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit) {
    enter(Operation.READ);
    return current.delayed(queue, tenant, fromMicros, from, untilMicros, limit);
  }

  @Override
  public synchronized Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    enter(Operation.READ);
    return current.lane(queue, tenant, lane);
  }

  @Override
  public synchronized List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    enter(Operation.READ);
    return current.laneRecords(from, limit);
  }

  @Override
  public synchronized Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    enter(Operation.READ);
    return current.name(queue, name);
  }

  @Override
  public synchronized Optional<DeclaredSchedulesRecord> readDeclaredSchedules(QueueId queue) {
    enter(Operation.READ);
    return current
        .find(new RecordKey.OfDeclaredSchedules(queue))
        .map(DeclaredSchedulesRecord.class::cast);
  }

  @Override
  public synchronized List<FlowRecord> readFlows(
      QueueId queue, @Nullable String afterTenant, int limit) {
    enter(Operation.READ);
    return current.flows(queue, afterTenant, limit);
  }

  @Override
  public synchronized Optional<IdempotencyKeyRecord> readIdempotencyKey(
      QueueId queue, String idempotencyKey) {
    enter(Operation.READ);
    return current.idempotencyKey(queue, idempotencyKey);
  }

  @Override
  public synchronized List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    enter(Operation.READ);
    return current.keyChecks(queue, fromMicros, untilMicros, limit);
  }

  @Override
  public synchronized void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    enter(Operation.READ);
    current.all(type).forEach(visitor);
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
