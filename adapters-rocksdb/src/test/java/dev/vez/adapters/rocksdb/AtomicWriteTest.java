package dev.vez.adapters.rocksdb;

import static dev.vez.ports.storage.StoreFixture.everythingIn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A crash leaves all of a write or nothing of it, whatever its size and content. */
class AtomicWriteTest {

  private static final int GROUP = 3;
  private static final QueueId OLD = new QueueId(1, 0);
  private static final QueueId NEW = new QueueId(2, 0);

  @TempDir private Path folder;

  static Stream<Named<List<Mutation>>> writes() {
    var mixed = new ArrayList<Mutation>(messages(NEW, 1, 10));
    mixed.add(new Mutation.Remove(new RecordKey.OfPayload(OLD, new MessagePosition(1, 0))));
    mixed.add(new Mutation.RemoveQueue(OLD));
    mixed.addAll(messages(new QueueId(3, 0), 1, 10));
    return Stream.of(
        Named.of("one message", messages(NEW, 1, 10)),
        Named.of("deletions between writes", mixed),
        Named.of("many small messages", messages(NEW, 40_000, 1)),
        Named.of("a few large messages", messages(NEW, 20, 1 << 20)));
  }

  /** If one entry were split into several writes, all but the last would survive. */
  @ParameterizedTest
  @MethodSource("writes")
  void shouldLoseAllOfAWriteWhoseLastByteIsLost(List<Mutation> mutations) throws IOException {
    Path data = folder.resolve("data");
    Path killed = folder.resolve("killed");
    List<StateRecord> before;
    try (var stores = withLargeMemtables(data);
        var store = stores.open(GROUP)) {
      write(store, messages(OLD, 3, 10));
      store.sync();
      before = everythingIn(store);
      write(store, mutations);
      StoreFiles.copyAsAfterAKill(data, killed);
    }

    Path log = StoreFiles.currentLog(killed.resolve("group-3/1"));
    StoreFiles.truncate(log, StoreFiles.size(log) - 1);

    try (var stores = withLargeMemtables(killed);
        var store = stores.open(GROUP)) {
      List<StateRecord> after = everythingIn(store);
      // The size first: a failure would print megabytes.
      assertThat(after.size()).as("number of records").isEqualTo(before.size());
      assertThat(after).isEqualTo(before);
      assertThat(store.applied().index()).isOne();
    }
  }

  /**
   * Without a write-ahead log, only flushes make writes durable. RocksDB starts one between two
   * writes when a memtable is full, and it must cover all column families.
   */
  @Test
  void shouldFlushOnlyWholeWrites() throws IOException {
    Path data = folder.resolve("data");
    Path killed = folder.resolve("killed");
    int count = 12;
    try (var stores = TestStores.open(data, Durability.LOG);
        var store = stores.open(GROUP)) {
      write(store, messages(NEW, count, 1 << 20));
      write(store, List.of());
      // Reads what is durable, as a restart would.
      var options = TestStores.options(Durability.LOG);
      try (var memory = new SharedMemory(options)) {
        var inspector = new StoreInspector(options, memory);
        Conditions.await(() -> inspector.position(data.resolve("group-3/1"), GROUP).index() > 0);
      }
      StoreFiles.copyAsAfterAKill(data, killed);
    }

    try (var stores = TestStores.open(killed, Durability.LOG);
        var store = stores.open(GROUP)) {
      assertThat(everythingIn(store).size()).as("number of records").isEqualTo(2 * count);
    }
  }

  /** No flush starts, so all writes remain in one file of the write-ahead log. */
  private static RocksDbStateStores withLargeMemtables(Path data) {
    return new RocksDbStateStores(
        data, TestStores.LIBRARY_FOLDER, new RocksDbOptions(Durability.WAL, 1L << 30));
  }

  private static List<Mutation> messages(QueueId queue, int count, int payloadBytes) {
    var mutations = new ArrayList<Mutation>();
    String payload = "x".repeat(payloadBytes);
    for (int i = 0; i < count; i++) {
      var position = new MessagePosition(1, i);
      mutations.add(new Put(SampleRecords.payload(queue, position, payload)));
      mutations.add(new Put(SampleRecords.message(queue, "tenant", position)));
    }
    return mutations;
  }

  private static void write(StateStore store, List<Mutation> mutations) {
    store.write(new StoreWrite(new AppliedPosition(store.applied().index() + 1, 1), mutations));
  }
}
