package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The size of the log that a start must read does not depend on the size of the store. */
@Tag("ci")
class BoundedLogTest {

  private static final int GROUP = 3;
  private static final int ENTRIES = 1_000;
  private static final int PAYLOAD_BYTES = 64 << 10;

  @TempDir private Path data;
  private Path database = Path.of("");

  @BeforeEach
  void findDatabase() {
    database = data.resolve("group-" + GROUP + "/1");
  }

  @Test
  void shouldKeepTheLogShort() throws IOException {
    try (var stores = TestStores.open(data, Durability.WAL);
        var store = stores.open(GROUP)) {
      // when
      write(store);

      // then
      assertThat(logBytes()).isLessThan(2 * TestStores.options(Durability.WAL).logBytesMax());
    }
  }

  @Test
  void shouldNeedNoLogAfterItWasClosed() throws IOException {
    // given
    try (var stores = TestStores.open(data, Durability.WAL);
        var store = stores.open(GROUP)) {
      write(store);
    }

    // when
    for (Path log : StoreFiles.all(database, ".log")) {
      Files.delete(log);
    }

    // then
    try (var stores = TestStores.open(data, Durability.WAL);
        var store = stores.open(GROUP)) {
      assertThat(store.applied().index()).isEqualTo(ENTRIES);
    }
  }

  @Test
  void shouldWriteNoLogWhereAnotherIsTheLog() throws IOException {
    try (var stores = TestStores.open(data, Durability.LOG);
        var store = stores.open(GROUP)) {
      // when
      write(store);

      // then
      assertThat(logBytes()).isZero();
    }
  }

  /** The store may delete a file in the meantime. */
  private long logBytes() throws IOException {
    long bytes = 0;
    for (Path log : StoreFiles.all(database, ".log")) {
      bytes += log.toFile().length();
    }
    return bytes;
  }

  private static void write(StateStore store) {
    var payload = Bytes.wrap(new byte[PAYLOAD_BYTES]);
    for (int index = 1; index <= ENTRIES; index++) {
      var record = new PayloadRecord(new QueueId(1, 0), new MessagePosition(index, 0), payload);
      store.write(new StoreWrite(new AppliedPosition(index, 1), List.of(new Put(record))));
    }
  }
}
