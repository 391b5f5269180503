package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.MutationWriter;
import dev.vez.adapters.rocksdb.database.RowReader;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.Mutation.Remove;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.ports.storage.SampleRecords;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** The cost of reading messages does not depend on deleted ones before, between or beside them. */
class PageCostTest {

  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final int REMOVED = 2_000;

  @TempDir private Path folder;

  private SharedMemory memory;
  private Database database;
  private RowReader rows;

  @BeforeEach
  void open() {
    NativeLibrary.load(TestStores.LIBRARY_FOLDER);
    var options = TestStores.options(Durability.WAL);
    memory = new SharedMemory(options);
    database = Database.create(folder.resolve("database"), options, memory);
    rows = new RowReader(database);
  }

  @AfterEach
  void close() {
    rows.close();
    database.close();
    memory.close();
  }

  @Test
  void shouldNotPassWhatWasRemoved() throws Exception {
    // given
    put("a", 1, REMOVED + 10);
    remove("a", 1, REMOVED);
    put("b", 1, REMOVED);
    remove("b", 1, REMOVED);

    // then
    assertThat(passed(new MessagePosition(REMOVED + 1, 0), 5)).isZero();
    assertThat(passed(new MessagePosition(REMOVED + 1, 0), 100)).isZero();
    assertThat(passed(MessagePosition.NONE, 5)).isEqualTo(REMOVED);
  }

  @Test
  void shouldSearchForThePayloadAfterManyDeletedOnes() throws Exception {
    // given
    write("a", 1, 902, message -> new Put(payloadOf(message)));
    write("a", 2, 901, message -> new Remove(payloadOf(message).key()));
    var wanted = new TreeSet<>(List.of(new MessagePosition(1, 0), new MessagePosition(902, 0)));

    // then
    long passed =
        passed(
            () -> assertThat(rows.payloadsInOrder(QUEUE, wanted, 1_000)).containsOnlyKeys(wanted));
    assertThat(passed).isBetween(1L, 100L);
  }

  private static PayloadRecord payloadOf(MessageRecord message) {
    return SampleRecords.payload(QUEUE, message.position(), "payload");
  }

  private long passed(MessagePosition from, int limit) throws Exception {
    return passed(
        () -> assertThat(rows.messages(QUEUE, "a", from, limit)).hasSize(Math.min(limit, 10)));
  }

  /** Returns the number of deleted rows that a read has passed. */
  private long passed(Callable<?> read) throws Exception {
    database.db().setPerfLevel(PerfLevel.ENABLE_COUNT);
    try (var counters = database.db().getPerfContext()) {
      counters.reset();
      read.call();
      return counters.getInternalDeleteSkippedCount();
    } finally {
      database.db().setPerfLevel(PerfLevel.DISABLE);
    }
  }

  private void put(String tenant, int from, int to) throws RocksDBException {
    write(tenant, from, to, Put::new);
  }

  private void remove(String tenant, int from, int to) throws RocksDBException {
    write(tenant, from, to, message -> new Remove(message.key()));
  }

  private void write(String tenant, int from, int to, Function<MessageRecord, Mutation> mutation)
      throws RocksDBException {
    var writer = new MutationWriter(database);
    try (var batch = new WriteBatch();
        var options = new WriteOptions()) {
      for (int index = from; index <= to; index++) {
        var message = SampleRecords.message(QUEUE, tenant, new MessagePosition(index, 0));
        writer.add(mutation.apply(message), batch);
      }
      database.db().write(options, batch);
    }
  }
}
