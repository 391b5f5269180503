package dev.vez.adapters.rocksdb.database;

import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;

/** The RocksDB options of a store, with the reasons for them. */
public final class DatabaseOptions {

  private static final long MIB = 1L << 20;

  /**
   * RocksDB compacts a file soon if more than this fraction of its entries are deletions. If a
   * queue delivers as fast as it receives, half of the entries are deletions, next to rows that
   * span the whole queue. Compacting those files at once would rewrite the whole backlog each time.
   */
  static final double DELETIONS_RATIO = 0.7;

  /**
   * RocksDB can also look for deletions within a sliding window. Zero disables that: only the ratio
   * of the whole file counts.
   */
  private static final long NO_WINDOW = 0;

  /**
   * Maximum age of a file before RocksDB compacts it into the next level, in seconds. Files with
   * fewer deletions than {@link #DELETIONS_RATIO} thus reach the deleted records after about this
   * time per level, as long as there are writes.
   */
  private static final long DELETION_SECONDS = 3_600;

  /**
   * Maximum age of a file of payloads on the last level, in seconds. While a single queue is in use
   * and its workers keep up, files with nothing but deletions are moved there, and no other
   * compaction would ever remove them.
   */
  private static final long PAYLOAD_FILE_SECONDS = 7 * 24 * 3_600;

  /**
   * Number of files on level 0 at which RocksDB slows down writes. Far above the number at which it
   * compacts them.
   */
  private static final int FILES_WHERE_WRITES_SLOW_DOWN = 32;

  private static final int FILES_WHERE_WRITES_WAIT = 48;

  /** Maximum number of files that a store keeps open. */
  private static final int OPEN_FILES_MAX = 512;

  /**
   * Size of a block of payloads, which RocksDB reads and caches as a whole. The messages of a
   * backlog are delivered in about the order in which they were written, so they share blocks.
   */
  private static final long PAYLOAD_BLOCK_BYTES = 32 << 10;

  /** Gives a false-positive rate of about 1 %. */
  private static final double BLOOM_BITS_PER_KEY = 10;

  /** Size of a memtable's Bloom filter, as a fraction of the memtable. */
  private static final double MEMTABLE_BLOOM_RATIO = 0.02;

  private final RocksDbOptions options;
  private final SharedMemory memory;
  private final NativeResources resources;

  /**
   * @param resources closes the native objects created here
   */
  public DatabaseOptions(RocksDbOptions options, SharedMemory memory, NativeResources resources) {
    this.options = options;
    this.memory = memory;
    this.resources = resources;
  }

  /** Options for a database that is opened for writing. */
  public DBOptions writable() {
    return common(new DBOptions())
        .setWriteBufferManager(memory.writeBuffers())
        // A failure stops the store, see FailStop. RocksDB must not resume on its own.
        .setMaxBgErrorResumeCount(0)
        .setMaxTotalWalSize(options.logBytesMax())
        // Without a write-ahead log, all column families must be flushed up to the same write. With
        // one, this gives its files about the same size, so that each can overwrite an old one.
        .setAtomicFlush(true)
        // Lets the kernel read ahead: a backlog is read in order.
        .setAdviseRandomOnOpen(false)
        .setMaxBackgroundJobs(2)
        .setBytesPerSync(MIB)
        .setAvoidUnnecessaryBlockingIO(true)
        .setMaxManifestFileSize(4 * MIB)
        .setManifestPreallocationSize(64 << 10)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(MIB)
        .setKeepLogFileNum(2)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /** Options for a database that is only read. RocksDB writes nothing to its folder. */
  public DBOptions readOnly() {
    return common(new DBOptions()).setLogger(resources.add(new RocksDbLog()));
  }

  /** Options of a column family. */
  public ColumnFamilyOptions of(ColumnFamily table) {
    var collected =
        resources.add(
            table.isInOrder()
                ? new Options(resources.add(new DBOptions()), enableInsertHints())
                : new Options());
    if (table == ColumnFamily.FLOWS
        || table == ColumnFamily.MESSAGES
        || table == ColumnFamily.LEASES) {
      // Otherwise ordered reads would meet many deleted rows. For payloads, this would rewrite the
      // whole backlog several times per minute while it is consumed.
      collected.setTablePropertiesCollectorFactory(
          List.of(
              resources.add(
                  TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                      NO_WINDOW, NO_WINDOW, DELETIONS_RATIO))));
    }
    long writeBufferBytes = options.writeBufferBytes() / table.writeBufferShare();
    ColumnFamilyOptions made =
        resources
            .add(new ColumnFamilyOptions(collected))
            .setTableFormatConfig(blocks(table))
            .setWriteBufferSize(writeBufferBytes)
            .setMaxWriteBufferNumber(3)
            .setLevel0FileNumCompactionTrigger(table.filesToMerge())
            .setLevel0SlowdownWritesTrigger(FILES_WHERE_WRITES_SLOW_DOWN)
            .setLevel0StopWritesTrigger(FILES_WHERE_WRITES_WAIT)
            .setTtl(DELETION_SECONDS)
            .setTargetFileSizeBase(2 * (options.totalWriteBufferBytes() / table.writeBufferShare()))
            .setMaxBytesForLevelBase(table.baseLevelBuffers() * writeBufferBytes)
            .setLevelCompactionDynamicLevelBytes(true);
    if (table == ColumnFamily.KEYS) {
      // Nearly every new key is absent, which this filter shows without a search of the memtable.
      made.setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO).setMemtableWholeKeyFiltering(true);
    }
    // Payloads are written in key order. RocksDB can move such a file to the next level without
    // rewriting it, but only if all levels use the same compression.
    return table == ColumnFamily.PAYLOADS
        ? made.setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setPeriodicCompactionSeconds(PAYLOAD_FILE_SECONDS)
        // Most rows are deleted before they reach the third level, so compression pays only from
        // there on. The last level is always compressed, so that RocksDB cannot move a new file
        // there: files with nothing but deletions would pile up, one for each flush.
        : made.setCompressionPerLevel(
                List.of(
                    CompressionType.NO_COMPRESSION,
                    CompressionType.NO_COMPRESSION,
                    CompressionType.LZ4_COMPRESSION))
            .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
  }

  /**
   * Makes RocksDB search for the position of a row in the memtable from the last row of the same
   * queue that was written or deleted. By default it searches from the top, which takes half of the
   * time of a write to these column families.
   */
  private ColumnFamilyOptions enableInsertHints() {
    var properties = new Properties();
    properties.setProperty(
        "memtable_insert_with_hint_prefix_extractor",
        "rocksdb.FixedPrefix." + KeyCodec.QUEUE_PREFIX_BYTES);
    var made = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties);
    if (made == null) {
      throw new IllegalStateException("RocksDB rejected the options " + properties);
    }
    return resources.add(made);
  }

  /** Options for a damaged database, which is only read. */
  DBOptions damaged() {
    var properties = new Properties();
    // Files that replace missing ones have another ID.
    properties.setProperty("verify_sst_unique_id_in_manifest", "false");
    var made = DBOptions.getDBOptionsFromProps(properties);
    if (made == null) {
      throw new IllegalStateException("RocksDB rejected the options " + properties);
    }
    return common(made).setParanoidChecks(false).setLogger(resources.add(new RocksDbLog()));
  }

  private DBOptions common(DBOptions base) {
    return resources
        .add(base)
        // Recovery stops at the first unreadable record, because unsynced records may be torn
        // anywhere. IndexFile detects whether synced records were lost.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setParanoidChecks(true)
        .setMaxOpenFiles(OPEN_FILES_MAX);
  }

  private BlockBasedTableConfig blocks(ColumnFamily table) {
    var blocks =
        new BlockBasedTableConfig()
            .setBlockCache(memory.cache())
            // Otherwise their memory would grow with the number of files, beyond the configured
            // limit.
            .setCacheIndexAndFilterBlocks(true)
            .setCacheIndexAndFilterBlocksWithHighPriority(true)
            .setPinL0FilterAndIndexBlocksInCache(true);
    if (table == ColumnFamily.PAYLOADS) {
      blocks.setBlockSize(PAYLOAD_BLOCK_BYTES);
    }
    if (table == ColumnFamily.PAYLOADS
        || table == ColumnFamily.KEYS
        || table == ColumnFamily.FLOWS) {
      // Only these column families are read by single keys.
      blocks.setFilterPolicy(resources.add(new BloomFilter(BLOOM_BITS_PER_KEY)));
    }
    if (table == ColumnFamily.KEYS) {
      // Only the disk limits the number of keys, and lookups are random. Once their filters exceed
      // the cache, a lookup must read a few KiB, and not the filter of a whole file.
      blocks.setIndexType(IndexType.kTwoLevelIndexSearch).setPartitionFilters(true);
    }
    return blocks;
  }
}
