package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * A flush covers all earlier writes even if it starts during a background flush. RocksDB's own
 * flush returns too early if the latest write is to a column family that was flushed more often
 * than the other one in the background flush. The tests are repeated because they depend on timing.
 */
@Timeout(60)
class OverlappingFlushTest {

  /** Exceeds the memtable of payloads, so the next write starts a background flush. */
  private static final int LARGE_BYTES = 4 << 20;

  @TempDir private Path folder;

  @RepeatedTest(3)
  void shouldFlushTheLatestWrite() throws RocksDBException {
    NativeLibrary.load(TestStores.LIBRARY_FOLDER);
    var options = TestStores.options(Durability.LOG);
    try (var memory = new SharedMemory(options);
        var database = Database.create(folder.resolve("database"), options, memory);
        var withoutWal = new WriteOptions().setDisableWAL(true);
        var onlyFiles = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
      // given
      var db = database.db();
      var state = database.family(ColumnFamily.STATE);
      byte[] key = {1};
      db.put(state, withoutWal, key, new byte[] {1});
      database.flush();
      db.put(state, withoutWal, key, new byte[] {2});
      db.put(database.family(ColumnFamily.PAYLOADS), withoutWal, key, new byte[LARGE_BYTES]);
      db.put(state, withoutWal, key, new byte[] {3});

      // when
      database.flush();

      // then
      assertThat(db.get(state, onlyFiles, key)).containsExactly(3);
    }
  }

  @RepeatedTest(3)
  void shouldIncludeTheLatestWriteInACheckpoint() {
    try (var stores = TestStores.open(folder.resolve("data"), Durability.LOG);
        var store = stores.open(0)) {
      // given
      var payload =
          SampleRecords.payload(
              new QueueId(1, 0), new MessagePosition(2, 0), "x".repeat(LARGE_BYTES));
      write(store, 1);
      store.sync();
      write(store, 2, new Put(payload));
      write(store, 3);

      // when
      var position = store.checkpoint(folder.resolve("checkpoint"));

      // then
      assertThat(position.index()).isEqualTo(3);
    }
  }

  private static void write(StateStore store, long index, Mutation... mutations) {
    store.write(new StoreWrite(new AppliedPosition(index, 1), List.of(mutations)));
  }
}
