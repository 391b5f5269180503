package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongUnaryOperator;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.WALRecoveryMode;

/**
 * The RocksDB database with a group's log. JRaft's defaults use memtables of 128 MiB and
 * preallocate as much disk space. Here, all groups together use an eighth of that.
 */
final class LogDatabase extends RocksDBLogStorage {

  private static final long MIB = 1L << 20;
  private static final long TABLE_BYTES = 16 * MIB;
  private static final int TABLES_MAX = 4;

  /** The names under which options are registered, by the size of a memtable. */
  private static final Map<Long, String> PROFILES = new ConcurrentHashMap<>();

  private final long tableBytes;

  /**
   * @param share returns the group's share of a memory budget
   */
  LogDatabase(String path, RaftOptions options, LongUnaryOperator share) {
    super(path, options);
    tableBytes = Math.max(MIB, share.applyAsLong(TABLE_BYTES));
  }

  /** JRaft looks up options by group ID and keeps them forever, so logs of one size use one ID. */
  @Override
  public boolean init(LogStorageOptions options) {
    options.setGroupId(PROFILES.computeIfAbsent(tableBytes, _ -> register()));
    return super.init(options);
  }

  private String register() {
    String profile = "log:" + tableBytes;
    JraftProcess.use(profile);
    StorageOptionsFactory.registerRocksDBOptions(profile, RocksDBLogStorage.class, database());
    StorageOptionsFactory.registerRocksDBColumnFamilyOptions(
        profile, RocksDBLogStorage.class, columns());
    if (tableBytes < TABLE_BYTES) {
      // JRaft would give each log a block cache of 32 MiB, and cannot share one.
      StorageOptionsFactory.registerRocksDBTableFormatConfig(
          profile, RocksDBLogStorage.class, new BlockBasedTableConfig().setNoBlockCache(true));
    }
    return profile;
  }

  private DBOptions database() {
    return StorageOptionsFactory.getDefaultRocksDBOptions()
        // Entries in a torn tail were never acknowledged. Damage before the tail is an error; the
        // log must not be truncated there.
        .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
        // A write error stops the group. RocksDB must not resume by itself.
        .setMaxBgErrorResumeCount(0)
        .setMaxTotalWalSize(TABLES_MAX * tableBytes)
        .setMaxBackgroundJobs(2)
        .setManifestPreallocationSize(64 << 10)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(MIB)
        .setKeepLogFileNum(2);
  }

  private ColumnFamilyOptions columns() {
    return StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
        .setWriteBufferSize(tableBytes)
        .setMaxWriteBufferNumber(TABLES_MAX)
        .setMinWriteBufferNumberToMerge(1)
        .setLevel0FileNumCompactionTrigger(4)
        .setTargetFileSizeBase(TABLE_BYTES)
        .setMaxBytesForLevelBase(4 * TABLE_BYTES)
        .setCompressionType(CompressionType.NO_COMPRESSION);
  }
}
