package dev.vez.ports.storage;

import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;

/**
 * The in-memory stores of one node. This object survives its stores as a disk survives a process:
 * {@link #crash()} discards unsynced data, and {@link #open} returns the rest.
 */
public final class InMemoryStateStores implements StateStoreFactory {

  private final InMemoryCheckpoints checkpoints;
  private final Map<Integer, RecordImage> disk = new HashMap<>();
  private final Map<Integer, RecordImage> aside = new HashMap<>();
  private final Map<Integer, InMemoryStateStore> open = new HashMap<>();

  public InMemoryStateStores() {
    this(new InMemoryCheckpoints());
  }

  /**
   * @param checkpoints where checkpoints are stored
   */
  public InMemoryStateStores(InMemoryCheckpoints checkpoints) {
    this.checkpoints = checkpoints;
  }

  @Override
  public synchronized InMemoryStateStore open(int group) {
    requireClosed(group);
    var synced = disk.computeIfAbsent(group, _ -> new RecordImage());
    var store = new InMemoryStateStore(group, synced, checkpoints, () -> onClosed(group));
    open.put(group, store);
    return store;
  }

  @Override
  public synchronized AppliedPosition restore(int group, Path checkpoint) {
    requireClosed(group);
    var image = checkpoints.get(checkpoint, group).copy();
    disk.put(group, image);
    return image.position();
  }

  /** Returns a copy of the records of a store that is open. */
  public synchronized RecordImage imageOf(int group) {
    return Objects.requireNonNull(open.get(group)).image();
  }

  @Override
  public synchronized long messageBytes(int group, QueueId queue) {
    InMemoryStateStore store = open.get(group);
    return store == null
        ? 0
        : store.image().all(RecordKey.Type.PAYLOAD).stream()
            .map(PayloadRecord.class::cast)
            .filter(record -> record.queue().equals(queue))
            .mapToLong(record -> record.payload().size())
            .sum();
  }

  @Override
  public synchronized boolean exists(int group) {
    return disk.containsKey(group);
  }

  @Override
  public synchronized void delete(int group) {
    requireClosed(group);
    disk.remove(group);
  }

  @Override
  public synchronized void setAside(int group) {
    requireClosed(group);
    RecordImage image = disk.remove(group);
    if (image != null) {
      aside.put(group, image);
    }
  }

  /** Returns the content of a store that was {@linkplain #setAside set aside}. */
  public synchronized Optional<RecordImage> salvageable(int group) {
    return Optional.ofNullable(aside.get(group));
  }

  /** Simulates a power failure: all stores are closed, and unsynced data is lost. */
  public void crash() {
    crash(_ -> 0);
  }

  /**
   * Simulates a crash after which some unsynced data survives. A write survives only together with
   * all earlier ones of its store.
   *
   * @param survivors returns the number of surviving writes for each open store, given the number
   *     of unsynced ones; the oldest survive. All survive if only the process crashes
   */
  public synchronized void crash(IntUnaryOperator survivors) {
    for (var store : new ArrayList<>(open.values())) {
      store.crash(survivors);
    }
  }

  @Override
  public synchronized void close() {
    if (!open.isEmpty()) {
      throw new StoreException(
          "Expected every store to be closed, but " + open.size() + " are open");
    }
  }

  private synchronized void onClosed(int group) {
    open.remove(group);
  }

  private void requireClosed(int group) {
    if (open.containsKey(group)) {
      throw new StoreException("The store of group " + group + " is open");
    }
  }
}
