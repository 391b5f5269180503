package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.RocksDBException;

/** A damaged row is detected and never returned as a record. */
@Execution(ExecutionMode.CONCURRENT)
class DamagedRowTest {

  private static final int GROUP = 3;
  private static final QueueId QUEUE = new QueueId(5, 1);

  /**
   * Parts of the keys, payloads and scripts in {@link SampleRecords}. Error messages must not
   * contain them.
   */
  private static final List<String> SECRETS = List.of("tenant", "payload\"", "orders", "return");

  @TempDir private Path folder;

  @ParameterizedTest
  @EnumSource(RecordKey.Type.class)
  @Tag("ci")
  void shouldRefuseARecordInWhichABitFlipped(RecordKey.Type type) throws Exception {
    // given
    write(SampleRecords.ofEveryType(QUEUE));
    byte[] value = read(type);

    // when
    value[value.length / 2] ^= 4;
    overwrite(keyOf(type), value, type);

    // then
    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      assertRefused(() -> store.scan(type, _ -> {}), type.name());
    }
  }

  @Test
  void shouldNoticeARowUnderTheKeyOfAnother() throws Exception {
    // given
    var other = SampleRecords.payload(QUEUE, new MessagePosition(21, 1), "other");
    write(List.of(SampleRecords.payload(QUEUE, new MessagePosition(20, 1), "payload"), other));

    // when
    overwrite(bytesOf(other), read(RecordKey.Type.PAYLOAD), RecordKey.Type.PAYLOAD);

    // then
    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      assertRefused(() -> store.readPayload(QUEUE, new MessagePosition(21, 1)), "PAYLOAD");
    }
  }

  @Test
  void shouldTakeNoMoreWritesOnceItHasReadADamagedRow() throws Exception {
    // given
    write(SampleRecords.ofEveryType(QUEUE));
    overwrite(keyOf(RecordKey.Type.PAYLOAD), new byte[20], RecordKey.Type.PAYLOAD);

    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      // when
      assertRefused(() -> store.readPayload(QUEUE, new MessagePosition(20, 1)), "PAYLOAD");

      // then
      assertRefused(() -> store.write(storeWrite(2, List.of())), "until restart");
      assertRefused(store::sync, "until restart");
    }
  }

  @Test
  void shouldNoticeADamagedMessageInAPage() throws Exception {
    // given
    write(SampleRecords.ofEveryType(QUEUE));
    byte[] value = read(RecordKey.Type.MESSAGE);
    value[value.length / 2] ^= 1;
    overwrite(keyOf(RecordKey.Type.MESSAGE), value, RecordKey.Type.MESSAGE);

    // then
    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      assertRefused(
          () -> store.readMessages(QUEUE, "tenant-1", MessagePosition.NONE, 1), "MESSAGE");
    }
  }

  @Test
  void shouldNoticeAFlippedBitInATableFile() throws Exception {
    // given
    write(
        List.of(SampleRecords.payload(QUEUE, new MessagePosition(20, 1), incompressible(10_000))));
    for (Path table : StoreFiles.all(database(), ".sst")) {
      if (StoreFiles.size(table) > 7_000) {
        StoreFiles.flipBit(table, 3_000);
      }
    }

    // then
    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      assertRefused(() -> store.readPayload(QUEUE, new MessagePosition(20, 1)), "PAYLOAD");
    }
  }

  @ParameterizedTest
  @EnumSource
  void shouldNotOpenAgainOnceItHasReadADamagedRow(Durability durability) throws Exception {
    // given
    write(List.of(SampleRecords.payload(QUEUE, new MessagePosition(20, 1), "payload")));
    byte[] intact = read(RecordKey.Type.PAYLOAD);
    byte[] value = intact.clone();
    value[value.length / 2] ^= 4;
    overwrite(keyOf(RecordKey.Type.PAYLOAD), value, RecordKey.Type.PAYLOAD);
    try (var stores = TestStores.open(folder, durability);
        var store = stores.open(GROUP)) {
      assertRefused(() -> store.readPayload(QUEUE, new MessagePosition(20, 1)), "PAYLOAD");
    }

    // then
    try (var stores = TestStores.open(folder, durability)) {
      assertRefused(() -> stores.open(GROUP), "PAYLOAD");
    }

    // when
    overwrite(keyOf(RecordKey.Type.PAYLOAD), intact, RecordKey.Type.PAYLOAD);
    try (var maintenance = new StoreMaintenance(folder, TestStores.LIBRARY_FOLDER)) {
      maintenance.check(GROUP);
    }

    // then
    try (var stores = TestStores.open(folder, durability);
        var store = stores.open(GROUP)) {
      assertThat(store.readPayload(QUEUE, new MessagePosition(20, 1))).isPresent();
    }
  }

  /** Without its concurrency limits, a queue would start too many messages. */
  @Test
  void shouldNotSalvageAQueueWithoutTheSettingsOfItsTenants() throws Exception {
    // given
    write(SampleRecords.ofEveryType(QUEUE));
    overwrite(keyOf(RecordKey.Type.TENANT_SETTINGS), new byte[20], RecordKey.Type.TENANT_SETTINGS);

    // then
    try (var maintenance = new StoreMaintenance(folder, TestStores.LIBRARY_FOLDER)) {
      assertThatThrownBy(
              () ->
                  maintenance.salvage(
                      GROUP, folder.resolve("new"), GROUP, /* update= */ null, _ -> {}))
          .isInstanceOf(DamagedStoreException.class)
          .hasMessageContaining("TENANT_SETTINGS");
    }
  }

  private static String incompressible(int letters) {
    return new Random(1)
        .ints(letters, 'a', 'z' + 1)
        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
        .toString();
  }

  private static void assertRefused(ThrowingCallable call, String problem) {
    assertThatThrownBy(call)
        .isInstanceOf(StoreException.class)
        .hasMessageContaining("group " + GROUP)
        .hasMessageContaining(problem)
        .satisfies(
            thrown -> {
              for (Throwable each = thrown; each != null; each = each.getCause()) {
                assertThat(each.toString()).doesNotContain(SECRETS);
              }
            });
  }

  private void write(List<? extends StateRecord> records) {
    try (var stores = TestStores.open(folder, Durability.WAL);
        StateStore store = stores.open(GROUP)) {
      store.write(storeWrite(1, records.stream().<Mutation>map(Put::new).toList()));
    }
  }

  private static StoreWrite storeWrite(long index, List<Mutation> mutations) {
    return new StoreWrite(new AppliedPosition(index, 1), mutations);
  }

  private Path database() {
    return folder.resolve("group-" + GROUP + "/1");
  }

  private byte[] read(RecordKey.Type type) throws RocksDBException {
    try (var memory = new SharedMemory(TestStores.options(Durability.WAL));
        var raw = Database.openReadOnly(database(), TestStores.options(Durability.WAL), memory)) {
      byte[] value = raw.db().get(raw.family(type), keyOf(type));
      assertThat(value).isNotNull();
      return value;
    }
  }

  private void overwrite(byte[] key, byte[] value, RecordKey.Type type) throws RocksDBException {
    try (var memory = new SharedMemory(TestStores.options(Durability.WAL));
        var raw = Database.open(database(), TestStores.options(Durability.WAL), memory)) {
      raw.db().put(raw.family(type), key, value);
    }
  }

  private static byte[] keyOf(RecordKey.Type type) {
    return SampleRecords.ofEveryType(QUEUE).stream()
        .filter(each -> each.key().type() == type)
        .map(DamagedRowTest::bytesOf)
        .findFirst()
        .orElseThrow();
  }

  private static byte[] bytesOf(StateRecord record) {
    var key = ByteBuffer.allocate(KeyCodec.sizeMax(record.key()));
    KeyCodec.put(record.key(), key);
    return Arrays.copyOf(key.array(), key.position());
  }
}
