package dev.vez.adapters.rocksdb.database;

import static dev.vez.adapters.rocksdb.database.DatabaseOptions.DELETIONS_RATIO;

import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import dev.vez.adapters.rocksdb.format.StoreHeader;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.RocksDbLogFiles;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.SstFileMetaData;

/**
 * An open RocksDB database with the column families of a store, and all native memory that belongs
 * to it.
 */
public final class Database implements AutoCloseable {

  /** Maximum size of a file that {@link #reclaim} writes. */
  private static final long FILE_BYTES = 32 << 20;

  private interface Opening {
    RocksDB open(
        DBOptions options, List<ColumnFamilyDescriptor> tables, List<ColumnFamilyHandle> families)
        throws RocksDBException;
  }

  private final RocksDB db;
  private final Map<ColumnFamily, ColumnFamilyHandle> families;
  private final NativeResources resources;

  private Database(
      RocksDB db, Map<ColumnFamily, ColumnFamilyHandle> families, NativeResources resources) {
    this.db = db;
    this.families = families;
    this.resources = resources;
  }

  /** Creates a database in a folder that must not exist. */
  public static Database create(Path folder, RocksDbOptions options, SharedMemory memory) {
    var resources = new NativeResources();
    var factory = new DatabaseOptions(options, memory, resources);
    var writable =
        factory
            .writable()
            .setCreateIfMissing(true)
            .setCreateMissingColumnFamilies(true)
            .setErrorIfExists(true);
    return open(folder, factory, writable, resources, writing(folder));
  }

  /** Opens an existing database. */
  public static Database open(Path folder, RocksDbOptions options, SharedMemory memory) {
    var resources = new NativeResources();
    var factory = new DatabaseOptions(options, memory, resources);
    // A sync takes a third less time if it does not extend the file of the log.
    int reusedLogs = options.durability() == Durability.WAL ? 1 : 0;
    var writable = factory.writable().setRecycleLogFileNum(reusedLogs);
    return open(folder, factory, writable, resources, writing(folder));
  }

  /**
   * Opens a database without changing anything in its folder. Checks that all files exist and are
   * complete: RocksDB checks only the 16 that it opens at once.
   */
  public static Database openReadOnly(Path folder, RocksDbOptions options, SharedMemory memory) {
    var resources = new NativeResources();
    var factory = new DatabaseOptions(options, memory, resources);
    var database = open(folder, factory, factory.readOnly(), resources, reading(folder));
    for (var file : database.db.getLiveFilesMetaData()) {
      var path = new File(file.path(), file.fileName());
      if (!path.exists() || path.length() != file.size()) {
        database.close();
        throw new DamagedStoreException("The file " + path + " is missing or truncated");
      }
    }
    return database;
  }

  /**
   * Opens a damaged database without changing anything in its folder. Fails only if RocksDB does
   * not know which files belong to it, or would hang ({@link RocksDbLogFiles}). Reads of damaged
   * data fail.
   */
  public static Database openDamaged(Path folder, RocksDbOptions options, SharedMemory memory) {
    var resources = new NativeResources();
    var factory = new DatabaseOptions(options, memory, resources);
    return open(folder, factory, factory.damaged(), resources, reading(folder));
  }

  private static Opening reading(Path folder) {
    return (dbOptions, tables, families) ->
        RocksDB.openReadOnly(dbOptions, folder.toString(), tables, families);
  }

  private static Opening writing(Path folder) {
    return (dbOptions, tables, families) ->
        RocksDB.open(dbOptions, folder.toString(), tables, families);
  }

  private static Database open(
      Path folder,
      DatabaseOptions factory,
      DBOptions dbOptions,
      NativeResources resources,
      Opening opening) {
    try {
      RocksDbLogFiles.check(folder);
      var tables = new ArrayList<ColumnFamilyDescriptor>();
      for (var table : ColumnFamily.values()) {
        tables.add(
            new ColumnFamilyDescriptor(
                table.familyName().getBytes(StandardCharsets.UTF_8), factory.of(table)));
      }
      var handles = new ArrayList<ColumnFamilyHandle>();
      var db = resources.add(opening.open(dbOptions, tables, handles));
      handles.forEach(resources::add);
      var families = new EnumMap<ColumnFamily, ColumnFamilyHandle>(ColumnFamily.class);
      var handle = handles.iterator();
      for (var table : ColumnFamily.values()) {
        families.put(table, handle.next());
      }
      return new Database(db, families, resources);
    } catch (RocksDBException | IOException | DamagedStoreException e) {
      resources.close();
      throw FailureClassifier.of("The database in " + folder + " could not be opened", e);
    }
  }

  public RocksDB db() {
    return db;
  }

  public ColumnFamilyHandle family(ColumnFamily table) {
    var family = families.get(table);
    if (family == null) {
      throw new IllegalStateException("Column family " + table + " is missing");
    }
    return family;
  }

  /** The column family that stores records of this type. */
  public ColumnFamilyHandle family(RecordKey.Type type) {
    return family(ColumnFamily.of(type));
  }

  public List<ColumnFamilyHandle> families() {
    return List.copyOf(families.values());
  }

  /**
   * Blocks until all earlier writes are in SST files, so that they no longer need a log. Writes may
   * continue meanwhile.
   *
   * <p>RocksDB's atomic flush alone does not guarantee this. {@code DBImpl::AtomicFlushMemTables}
   * pairs a list of column families with memtable IDs from an unordered map, so it may wait for the
   * wrong IDs. If an earlier flush is still running, it can then return as soon as that one ends.
   * Each call waits for at least the oldest pending flush, so the loop does not spin.
   */
  public void flush() throws RocksDBException {
    long sequence = db.getLatestSequenceNumber();
    try (var options = new FlushOptions().setWaitForFlush(true)) {
      do {
        db.flush(options, families());
      } while (isFlushPending() && !hasFileThatReaches(sequence));
    }
  }

  /** May always be true under load, because later writes start flushes too. */
  private boolean isFlushPending() throws RocksDBException {
    return db.getAggregatedLongProperty("rocksdb.num-immutable-mem-table") > 0;
  }

  /**
   * If true, all writes up to this sequence number are in SST files, because flushes are atomic.
   * False proves nothing, because compactions erase sequence numbers.
   */
  private boolean hasFileThatReaches(long sequence) {
    return db.getLiveFilesMetaData().stream().anyMatch(file -> file.largestSeqno() >= sequence);
  }

  /**
   * Frees the space of deleted payloads. Flushes all memtables, and merges files that consist
   * mostly of deletions into the next level with data, one level per call.
   */
  public void reclaim() throws RocksDBException {
    flush();
    var payloads = family(ColumnFamily.PAYLOADS);
    var levels = db.getColumnFamilyMetaData(payloads).levels();
    int last = levels.size() - 1;
    for (int level = 0; level < last; level++) {
      var deletions =
          levels.get(level).files().stream()
              .filter(file -> file.numDeletions() > DELETIONS_RATIO * file.numEntries())
              .map(SstFileMetaData::fileName)
              .toList();
      if (!deletions.isEmpty()) {
        int next = level + 1;
        while (next < last && levels.get(next).files().isEmpty()) {
          next++;
        }
        try (var options = new CompactionOptions().setOutputFileSizeLimit(FILE_BYTES)) {
          db.compactFiles(options, payloads, deletions, next, -1, null);
        }
        return;
      }
    }
  }

  /** Writes the header of a new database, and makes all of it durable. */
  public void complete(StoreHeader header) throws RocksDBException {
    var value = ByteBuffer.allocate(StoreHeader.VALUE_BYTES);
    header.put(value);
    db.put(family(ColumnFamily.STATE), StoreHeader.key(), value.array());
    flush();
  }

  /**
   * Estimates the disk space and memory of a queue's records of a type, including deleted ones that
   * no compaction has removed yet.
   */
  public long approximateBytes(RecordKey.Type type, QueueId queue) {
    byte[] prefix = KeyCodec.prefixOf(type, queue);
    try (var from = new Slice(prefix);
        var to = new Slice(KeyCodec.after(prefix))) {
      return db.getApproximateSizes(
              family(type),
              List.of(new Range(from, to)),
              SizeApproximationFlag.INCLUDE_FILES,
              SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
    }
  }

  public StoreHeader header() throws RocksDBException, DamagedRowException {
    byte[] value = db.get(family(ColumnFamily.STATE), StoreHeader.key());
    if (value == null) {
      throw new DamagedRowException("the header is missing");
    }
    return StoreHeader.read(value);
  }

  /** Frees all native memory. No thread may still use the database. */
  @Override
  public void close() {
    resources.close();
  }
}
