package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.storage.impl.RocksDBLogStorage;
import com.alipay.sofa.jraft.util.StorageOptionsFactory;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB options for the logs. JRaft's defaults use memtables of 128 MiB and preallocate as much
 * disk space. These options use an eighth of that.
 */
final class LogDatabase {

  private static final long MIB = 1L << 20;
  private static final long TABLE_BYTES = 16 * MIB;
  private static final long WAL_BYTES_MAX = 64 * MIB;

  private LogDatabase() {}

  /** Registers the options, once per process. */
  static void register() {
    StorageOptionsFactory.registerRocksDBOptions(RocksDBLogStorage.class, database());
    StorageOptionsFactory.registerRocksDBColumnFamilyOptions(RocksDBLogStorage.class, columns());
  }

  private static DBOptions database() {
    return StorageOptionsFactory.getDefaultRocksDBOptions()
        // Entries in a torn tail were never acknowledged. Damage before the tail is an error; the
        // log must not be truncated there.
        .setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords)
        // A write error stops the group. RocksDB must not resume by itself.
        .setMaxBgErrorResumeCount(0)
        .setMaxTotalWalSize(WAL_BYTES_MAX)
        .setMaxBackgroundJobs(2)
        .setManifestPreallocationSize(64 << 10)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(MIB)
        .setKeepLogFileNum(2);
  }

  private static ColumnFamilyOptions columns() {
    return StorageOptionsFactory.getDefaultRocksDBColumnFamilyOptions()
        .setWriteBufferSize(TABLE_BYTES)
        .setMaxWriteBufferNumber(4)
        .setMinWriteBufferNumberToMerge(1)
        .setLevel0FileNumCompactionTrigger(4)
        .setTargetFileSizeBase(TABLE_BYTES)
        .setMaxBytesForLevelBase(4 * TABLE_BYTES)
        .setCompressionType(CompressionType.NO_COMPRESSION);
  }
}
