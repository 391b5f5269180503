package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.format.ColumnFamily;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** A sync takes a third less time if the write-ahead log overwrites an old file. */
@Tag("extended")
class LogReuseTest {

  private static final RocksDbOptions OPTIONS = TestStores.options(Durability.WAL);

  /** Fill about twenty files of the log. */
  private static final int MESSAGES = 10_000;

  @TempDir private Path folder;

  @Test
  @Timeout(60)
  void shouldSeldomExtendAFile() throws Exception {
    NativeLibrary.load(TestStores.LIBRARY_FOLDER);
    Path path = folder.resolve("db");
    int extending = 0;
    try (var memory = new SharedMemory(OPTIONS)) {
      Database.create(path, OPTIONS, memory).close();
      try (var database = Database.open(path, OPTIONS, memory)) {
        write(database, 0);
        for (int i = 1; i < MESSAGES; i++) {
          Path log = StoreFiles.currentLog(path);
          long before = StoreFiles.sizeIfAny(log);
          write(database, i);
          extending += StoreFiles.sizeIfAny(log) > before ? 1 : 0;
        }
      }
    }

    assertThat(extending).isPositive().isLessThan(MESSAGES / 5);
  }

  /** Writes rows that fill the memtables at different speeds, and waits until they have room. */
  private static void write(Database database, int number)
      throws RocksDBException, InterruptedException {
    byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    database.db().put(database.family(ColumnFamily.PAYLOADS), key, new byte[4_000]);
    database.db().put(database.family(ColumnFamily.MESSAGES), key, new byte[700]);
    database.db().put(database.family(ColumnFamily.LEASES), key, new byte[600]);
    database.db().put(database.family(ColumnFamily.STATE), key, new byte[100]);
    while (database.db().getAggregatedLongProperty("rocksdb.num-immutable-mem-table") > 0) {
      Thread.sleep(1);
    }
  }
}
