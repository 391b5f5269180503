package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A checkpoint does not fit on the disk. */
@Execution(ExecutionMode.CONCURRENT)
class FullDiskTest {

  private static final int GROUP = 1;

  @TempDir private Path folder;

  /** Snapshots are taken on all nodes, so otherwise a group could lose its majority. */
  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldContinueWithoutTheCheckpoint(Durability durability) {
    Path data = folder.resolve("data");
    try (var stores =
            new RocksDbStateStores(
                data, TestStores.LIBRARY_FOLDER, TestStores.options(durability), () -> 0);
        var store = stores.open(GROUP)) {
      write(store, 1);
      BrokenDisk.blockTables(data.resolve("group-" + GROUP + "/1"));

      assertThatThrownBy(() -> store.checkpoint(folder.resolve("checkpoint")))
          .isInstanceOf(StoreException.class)
          .hasMessageContaining("free disk space");

      write(store, 2);
      assertThat(store.applied().index()).isEqualTo(2);
    }
  }

  private static void write(StateStore store, long index) {
    store.write(
        new StoreWrite(
            new AppliedPosition(index, 1),
            List.of(new Put(SampleRecords.catalogue("entry " + index)))));
  }
}
