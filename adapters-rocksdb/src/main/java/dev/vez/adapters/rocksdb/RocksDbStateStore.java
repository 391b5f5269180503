package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.MutationWriter;
import dev.vez.adapters.rocksdb.database.RecordCache;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.RowReader;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.folder.DamageFile;
import dev.vez.adapters.rocksdb.folder.IndexFile;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.adapters.rocksdb.format.StoreHeader;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.FreeDiskSpace;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The replicated state in an open RocksDB database. */
final class RocksDbStateStore implements StateStore {

  private static final Logger LOG = LoggerFactory.getLogger(RocksDbStateStore.class);

  /**
   * RocksDB property that counts failed flushes and compactions. Listeners would report them
   * earlier, but RocksDB does not call Java listeners for every kind of failure.
   */
  private static final String BACKGROUND_ERRORS = "rocksdb.background-errors";

  private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";
  private static final String FILE_BYTES = "rocksdb.live-sst-files-size";

  /** Free disk space that a checkpoint leaves for everything else that is written meanwhile. */
  private static final long SPARE_BYTES = 1 << 20;

  /** The Raft log index is written for the first entry, and then for every Nth entry. */
  private static final int LOGGED_STEP = 64;

  /** Payloads are read in order if their log entries are at most this far apart. */
  private static final int NEARBY_ENTRIES = 1_000;

  /** The memory of a larger {@code WriteBatch} is freed after it has been written. */
  private static final long REUSED_BYTES_MAX = 4 << 20;

  private interface Reading<T> {
    T read() throws RocksDBException, DamagedRowException;
  }

  private final int group;
  private final String name;
  private final boolean reliesOnRaftLog;
  private final StoreInspector inspector;
  private final FreeDiskSpace space;
  private final Runnable onClosed;
  private final IndexFile synced;
  private final IndexFile logged;
  private final FailStop failStop;
  private final Database database;
  private final NativeAccessGuard gate;
  private final MutationWriter mutationWriter;
  private final RowReader rows;
  private final Scrubber scrubber;
  private final WriteOptions writeOptions;
  private final RecordCache cache;

  /** Used for the next write too, so that its buffer does not have to grow each time. */
  private WriteBatch target;

  private volatile AppliedPosition applied;

  /**
   * Opens the store of a group.
   *
   * @param folder contains the database
   * @param space of the disk with the store
   * @param onClosed called after the store has been closed
   * @throws StoreException if it is damaged, or belongs to another group; nothing is changed then
   */
  RocksDbStateStore(
      int group,
      Path folder,
      RocksDbOptions options,
      SharedMemory memory,
      FreeDiskSpace space,
      Runnable onClosed)
      throws IOException {
    this.group = group;
    this.name = "The store of group " + group;
    this.reliesOnRaftLog = options.durability() == Durability.LOG;
    this.inspector = new StoreInspector(options, memory);
    this.space = space;
    this.onClosed = onClosed;
    var damage = new DamageFile(folder);
    damage.requireNone();
    // Before the database is opened for writing, which deletes the unreadable part of its log.
    this.applied = inspector.requireSynced(folder, group);
    this.synced = IndexFile.synced(folder);
    this.logged = IndexFile.logged(folder);
    this.failStop = new FailStop(name, damage);
    this.database = Database.open(folder, options, memory);
    this.gate = new NativeAccessGuard(name);
    this.mutationWriter = new MutationWriter(database);
    this.rows = new RowReader(database);
    this.scrubber = new Scrubber(database, folder);
    this.writeOptions = new WriteOptions().setDisableWAL(reliesOnRaftLog);
    this.target = new WriteBatch();
    this.cache = new RecordCache(rows);
  }

  @Override
  public AppliedPosition applied() {
    return applied;
  }

  @Override
  public AppliedPosition logged() {
    AppliedPosition position = applied;
    return logged.index() <= position.index()
        ? position
        : new AppliedPosition(logged.index(), position.term());
  }

  @Override
  public void write(StoreWrite write) {
    gate.enter();
    try {
      requireHealthy();
      requireAboveApplied(write.position());
      target.clear();
      mutationWriter.put(new StoreHeader(group, write.position()), target);
      for (var mutation : write.mutations()) {
        mutationWriter.add(mutation, target);
      }
      synchronized (scrubber.logFiles) {
        database.db().write(writeOptions, target);
      }
      applied = write.position();
      write.mutations().forEach(cache::apply);
      if (target.getDataSize() > REUSED_BYTES_MAX) {
        target.close();
        target = new WriteBatch();
      }
      if (reliesOnRaftLog
          && (logged.index() == 0 || applied.index() >= logged.index() + LOGGED_STEP)) {
        logged.advance(applied.index());
      }
    } catch (RocksDBException | IOException e) {
      throw failStop.fail("a write failed", e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public void sync() {
    gate.enter();
    try {
      requireHealthy();
      long covered = applied.index();
      if (reliesOnRaftLog) {
        database.flush();
      } else {
        database.db().syncWal();
      }
      requireHealthy();
      synced.advance(covered);
    } catch (RocksDBException | IOException e) {
      throw failStop.fail("a sync failed", e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    return read(RecordKey.Type.MESSAGE, () -> rows.messages(queue, tenant, from, limit));
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    return read(RecordKey.Type.PAYLOAD, () -> rows.payload(queue, published));
  }

  @Override
  public Map<MessagePosition, Bytes> readPayloads(
      QueueId queue, SortedSet<MessagePosition> published, long bytesMax) {
    return published.last().index() - published.first().index() > NEARBY_ENTRIES
        ? StateStore.super.readPayloads(queue, published, bytesMax)
        : read(RecordKey.Type.PAYLOAD, () -> rows.payloadsInOrder(queue, published, bytesMax));
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    return read(RecordKey.Type.FAILURE, () -> rows.failures(queue, published));
  }

  @Override
  public boolean hasPayload(QueueId queue, MessagePosition published) {
    return read(RecordKey.Type.PAYLOAD, () -> rows.hasPayload(queue, published));
  }

  @Override
  public List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit) {
    return read(
        RecordKey.Type.DELAYED,
        () -> rows.delayed(queue, tenant, fromMicros, from, untilMicros, limit));
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    return read(RecordKey.Type.LANE, () -> cache.lane(new RecordKey.OfLane(queue, tenant, lane)));
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    return read(from.type(), () -> cache.laneRecords(from, limit));
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String uniqueKey) {
    return read(RecordKey.Type.UNIQUE_KEY, () -> rows.uniqueKey(queue, uniqueKey));
  }

  @Override
  public Optional<JobRecord> readJob(QueueId queue, MessageId id) {
    return read(RecordKey.Type.JOB, () -> cache.job(new RecordKey.OfJob(queue, id)));
  }

  @Override
  public Optional<SchedulesRecord> readSchedules(QueueId queue) {
    return read(RecordKey.Type.SCHEDULES, () -> rows.schedules(queue));
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    return read(RecordKey.Type.FLOW, () -> rows.flows(queue, afterTenant, limit));
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    return read(RecordKey.Type.IDEMPOTENCY_KEY, () -> rows.idempotencyKey(queue, idempotencyKey));
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    return read(
        RecordKey.Type.KEY_CHECK, () -> rows.keyChecks(queue, fromMicros, untilMicros, limit));
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    read(
        type,
        () -> {
          rows.scan(type, visitor);
          return true;
        });
  }

  private <T> T read(RecordKey.Type type, Reading<T> reading) {
    gate.enter();
    try {
      return reading.read();
    } catch (RocksDBException | DamagedRowException e) {
      throw failStop.fail("could not read a record of type " + type, e);
    } finally {
      gate.leave();
    }
  }

  @Override
  public AppliedPosition checkpoint(Path folder) {
    gate.enter();
    try {
      requireHealthy();
      if (Files.exists(folder)) {
        throw new StoreException("The checkpoint folder " + folder + " already exists");
      }
      requireSpaceForFlush();
      createCheckpoint(folder.toAbsolutePath());
      var position = inspector.position(folder, group);
      if (!position.equals(applied)) {
        throw new StoreException(
            "The checkpoint in " + folder + " has position " + position + ", expected " + applied);
      }
      return position;
    } finally {
      gate.leave();
    }
  }

  /**
   * Frees disk space that deleted records still occupy.
   *
   * @see dev.vez.ports.storage.StateStoreFactory#reclaim
   */
  void reclaim() {
    if (!gate.tryEnter()) {
      return;
    }
    try {
      if (!failStop.hasFailed()) {
        database.reclaim();
      }
    } catch (RocksDBException e) {
      // If RocksDB has failed, the next write detects it.
      LOG.warn("{}: could not free disk space; will retry", name, e);
    } finally {
      gate.leave();
    }
  }

  /**
   * Flushes the memtables of a store without a write-ahead log.
   *
   * @see dev.vez.ports.storage.StateStoreFactory#flush
   */
  void flush() {
    if (!reliesOnRaftLog || !gate.tryEnter()) {
      return;
    }
    try {
      if (!failStop.hasFailed()) {
        database.flush();
      }
    } catch (RocksDBException e) {
      // If RocksDB has failed, the next write detects it.
      LOG.warn("{} could not be flushed", name, e);
    } finally {
      gate.leave();
    }
  }

  /**
   * Rewrites all files if a tenant was erased since the last time. Returns whether it did.
   *
   * @see dev.vez.ports.storage.StateStoreFactory#scrub
   */
  boolean scrub() {
    if (!gate.tryEnter()) {
      return false;
    }
    try {
      long erasedIndex = failStop.hasFailed() ? 0 : rows.erasedIndex();
      if (!scrubber.isDue(erasedIndex)) {
        return false;
      }
      // A snapshot keeps the old files, and a compaction that fills the disk stops the store.
      long neededBytes =
          2 * database.db().getAggregatedLongProperty(FILE_BYTES)
              + database.db().getAggregatedLongProperty(MEMTABLE_BYTES);
      if (space.bytes() < neededBytes) {
        LOG.warn(
            "{} keeps the bytes of an erased tenant until the disk has {} bytes free",
            name,
            neededBytes);
        return false;
      }
      scrubber.run(erasedIndex);
      LOG.info("{} was rewritten without the records of erased tenants", name);
      return true;
    } catch (RocksDBException | DamagedRowException | IOException e) {
      // If RocksDB has failed, the next write detects it.
      LOG.warn("{} was not rewritten after an erasure; will retry", name, e);
      return false;
    } finally {
      gate.leave();
    }
  }

  /**
   * Estimates the disk space of a queue's messages; 0 if the store has failed or is closed.
   *
   * @see dev.vez.ports.storage.StateStoreFactory#messageBytes
   */
  long messageBytes(QueueId queue) {
    if (!gate.tryEnter()) {
      return 0;
    }
    try {
      return failStop.hasFailed()
          ? 0
          : database.approximateBytes(RecordKey.Type.PAYLOAD, queue)
              + database.approximateBytes(RecordKey.Type.MESSAGE, queue);
    } finally {
      gate.leave();
    }
  }

  /** Also flushes all memtables, so that the next start does not have to read a log. */
  @Override
  public void close() {
    scrubber.cancel();
    if (!gate.close()) {
      return;
    }
    try {
      if (!failStop.hasFailed()) {
        database.flush();
        synced.advance(applied.index());
      }
    } catch (RocksDBException | IOException e) {
      LOG.warn(
          "{} could not be flushed when it was closed; the next start recovers it from the log",
          name,
          e);
    } finally {
      target.close();
      writeOptions.close();
      rows.close();
      scrubber.close();
      database.close();
      onClosed.run();
    }
  }

  /**
   * A checkpoint flushes all memtables. If the disk became full, the flush would fail, and with it
   * the store. Without this flush, the store can continue until there is more space.
   */
  private void requireSpaceForFlush() {
    try {
      long neededBytes = database.db().getAggregatedLongProperty(MEMTABLE_BYTES) + SPARE_BYTES;
      long freeBytes = space.bytes();
      if (freeBytes < neededBytes) {
        throw new StoreException(
            "%s: a checkpoint needs %d bytes of free disk space, but there are only %d"
                .formatted(name, neededBytes, freeBytes));
      }
    } catch (RocksDBException e) {
      throw failStop.fail("could not read the size of the memtables", e);
    }
  }

  private void createCheckpoint(Path folder) {
    try (var checkpoint = Checkpoint.create(database.db())) {
      synchronized (scrubber.logFiles) {
        if (reliesOnRaftLog) {
          // Its own flush may return too early (see Database.flush), and there is no WAL to copy.
          database.flush();
        }
        checkpoint.createCheckpoint(folder.toString());
      }
      StoreFolders.syncParent(folder);
    } catch (RocksDBException | IOException e) {
      throw new StoreException(name + ": could not create a checkpoint in " + folder, e);
    }
  }

  private void requireHealthy() {
    failStop.check();
    try {
      if (database.db().getLongProperty(BACKGROUND_ERRORS) > 0) {
        throw failStop.fail("a flush or compaction of RocksDB failed", backgroundError());
      }
    } catch (RocksDBException e) {
      throw failStop.fail("could not read the number of failed flushes and compactions", e);
    }
  }

  /** RocksDB reports the cause of a failed flush or compaction only to the next write. */
  private Exception backgroundError() {
    try (var nothing = new WriteBatch()) {
      nothing.putLogData(new byte[0]);
      database.db().write(writeOptions, nothing);
      return new IllegalStateException("RocksDB reported no cause");
    } catch (RocksDBException cause) {
      return cause;
    }
  }

  private void requireAboveApplied(AppliedPosition position) {
    if (position.index() <= applied.index()) {
      throw new IllegalArgumentException(
          "Log index " + position.index() + " is not above the applied index " + applied.index());
    }
  }
}
