package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.format.ColumnFamily;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;

@Tag("extended")
final class PayloadFilesTest {

  /** The options of a broker, because compactions depend on the file sizes. */
  private static final RocksDbOptions OPTIONS = RocksDbOptions.withDefaults(Durability.WAL);

  private static final int PAYLOAD_BYTES = 1_024;
  private static final int PAYLOADS = 100_000;

  /** Too few messages to trigger a compaction by the size of files. */
  private static final int CONSUMED = 20_000;

  private final Random random = new Random(1);
  @TempDir private Path folder;

  @BeforeAll
  static void loadLibrary() throws Exception {
    NativeLibrary.load(TestStores.LIBRARY_FOLDER);
  }

  /** Otherwise a backlog would be rewritten on each level, which would slow down publishing. */
  @Test
  @Timeout(60)
  void shouldWriteThePayloadsOfAGrowingQueueOnce() throws Exception {
    RocksDbOptions options = TestStores.options(Durability.WAL);
    try (var memory = new SharedMemory(options);
        var database = Database.create(folder.resolve("db"), options, memory)) {
      put(database, 0, PAYLOADS);

      assertThat(figure(database, "compaction.Sum.MovedGB")).isPositive();
      assertThat(figure(database, "compaction.Sum.WriteAmp")).isLessThan(1.1);
    }
  }

  /** Files with new payloads and old deletions overlap the whole backlog. */
  @Test
  @Timeout(60)
  void shouldSeldomRewriteTheBacklogOfAQueueThatIsConsumed() throws Exception {
    try (var memory = new SharedMemory(OPTIONS);
        var database = Database.create(folder.resolve("db"), OPTIONS, memory)) {
      put(database, 0, PAYLOADS);
      for (int i = 0; i < PAYLOADS; i++) {
        put(database, PAYLOADS + i);
        delete(database, i);
      }
      awaitCompactions(database);

      assertThat(figure(database, "compaction.Sum.WriteAmp")).isLessThan(2);
    }
  }

  /** Files with nothing but deletions also overlap the whole backlog. */
  @Test
  @Timeout(60)
  void shouldSeldomRewriteABacklogWhileItIsDrained() throws Exception {
    try (var memory = new SharedMemory(OPTIONS);
        var database = Database.create(folder.resolve("db"), OPTIONS, memory)) {
      put(database, 0, PAYLOADS);
      database.db().compactRange(database.family(ColumnFamily.PAYLOADS));
      double gigabytes = figure(database, "compaction.Sum.WriteGB");
      for (int i = 0; i < PAYLOADS / 2; i++) {
        delete(database, i);
        if (i % (PAYLOADS / 10) == 0) {
          flush(database);
        }
      }

      assertThat(figure(database, "compaction.Sum.WriteGB")).isLessThan(gigabytes + 0.01);
    }
  }

  @Test
  @Timeout(60)
  void shouldGiveBackTheRoomOfWhatIsConsumed() throws Exception {
    try (var memory = new SharedMemory(OPTIONS);
        var database = Database.create(folder.resolve("db"), OPTIONS, memory)) {
      put(database, 0, CONSUMED);
      flush(database);
      assertThat(fileBytes(database)).isGreaterThan((long) CONSUMED * PAYLOAD_BYTES);

      int files = ColumnFamily.PAYLOADS.filesToMerge();
      for (int i = 0; i < CONSUMED; i++) {
        delete(database, i);
        if ((i + 1) % (CONSUMED / files) == 0) {
          flush(database);
        }
      }

      // The last files wait for the next compaction, or until the space is needed.
      assertThat(fileBytes(database)).isLessThan((long) CONSUMED * PAYLOAD_BYTES / 3);
      database.reclaim();
      assertThat(fileBytes(database)).isLessThan((long) CONSUMED * PAYLOAD_BYTES / 10);
    }
  }

  /**
   * If workers keep up, each file of the other tables has only deletions, and overlaps no other.
   */
  @ParameterizedTest
  @EnumSource(value = ColumnFamily.class, mode = EnumSource.Mode.EXCLUDE, names = "PAYLOADS")
  @Timeout(60)
  void shouldNotCollectFilesOfDeletionsInOtherTables(ColumnFamily table) throws Exception {
    try (var memory = new SharedMemory(OPTIONS);
        var database = Database.create(folder.resolve("db"), OPTIONS, memory)) {
      ColumnFamilyHandle family = database.family(table);
      for (int i = 0; i < 100; i++) {
        database.db().put(family, key(i), new byte[1]);
        database.db().delete(family, key(i));
        flush(database);
      }

      assertThat(database.db().getColumnFamilyMetaData(family).fileCount())
          .isLessThanOrEqualTo(table.filesToMerge());
    }
  }

  private void put(Database database, int from, int count) throws Exception {
    for (int i = from; i < from + count; i++) {
      put(database, i);
    }
    awaitCompactions(database);
  }

  private void put(Database database, int number) throws RocksDBException {
    byte[] payload = new byte[PAYLOAD_BYTES];
    random.nextBytes(payload);
    database.db().put(database.family(ColumnFamily.PAYLOADS), key(number), payload);
  }

  private static void delete(Database database, int number) throws RocksDBException {
    database.db().delete(database.family(ColumnFamily.PAYLOADS), key(number));
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
  }

  private static void flush(Database database) throws Exception {
    try (var options = new FlushOptions().setWaitForFlush(true)) {
      database.db().flush(options, database.families());
    }
    awaitCompactions(database);
  }

  private static long fileBytes(Database database) throws RocksDBException {
    return database
        .db()
        .getLongProperty(database.family(ColumnFamily.PAYLOADS), "rocksdb.live-sst-files-size");
  }

  private static double figure(Database database, String name) throws RocksDBException {
    Map<String, String> figures =
        database.db().getMapProperty(database.family(ColumnFamily.PAYLOADS), "rocksdb.cfstats");
    return Double.parseDouble(figures.get(name));
  }

  private static void awaitCompactions(Database database) throws Exception {
    for (ColumnFamilyHandle family : database.families()) {
      while (isCompacting(database, family)) {
        Thread.sleep(10);
      }
    }
  }

  private static boolean isCompacting(Database database, ColumnFamilyHandle family)
      throws RocksDBException {
    return database.db().getLongProperty(family, "rocksdb.mem-table-flush-pending") > 0
        || database.db().getLongProperty(family, "rocksdb.num-running-flushes") > 0
        || database.db().getLongProperty(family, "rocksdb.compaction-pending") > 0
        || database.db().getLongProperty(family, "rocksdb.num-running-compactions") > 0;
  }
}
