package dev.vez.adapters.rocksdb.database;

import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import dev.vez.adapters.rocksdb.format.RowEnvelope;
import dev.vez.adapters.rocksdb.format.StoreHeader;
import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.RecordKey;
import java.nio.ByteBuffer;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Translates mutations into RocksDB writes. Rows are built in native memory, so that a payload is
 * copied only twice: once here and once by RocksDB. Used only by the thread that applies the
 * group's entries.
 */
public final class MutationWriter {

  /** Record types with one record per queue. Their key is the queue ID. */
  private static final List<RecordKey.Type> ONE_PER_QUEUE =
      List.of(
          RecordKey.Type.QUEUE,
          RecordKey.Type.DIGEST,
          RecordKey.Type.KEY_DEADLINE,
          RecordKey.Type.SCHEDULES);

  /** Record types with many records per queue. Their keys begin with the queue ID. */
  private static final List<RecordKey.Type> MANY_PER_QUEUE =
      List.of(
          RecordKey.Type.CONSUMER,
          RecordKey.Type.FLOW,
          RecordKey.Type.MESSAGE,
          RecordKey.Type.DELAYED,
          RecordKey.Type.LANE,
          RecordKey.Type.LANE_MESSAGE,
          RecordKey.Type.LANE_TIMER,
          RecordKey.Type.UNIQUE_KEY,
          RecordKey.Type.JOB,
          RecordKey.Type.PAYLOAD,
          RecordKey.Type.FAILURE,
          RecordKey.Type.IDEMPOTENCY_KEY,
          RecordKey.Type.KEY_CHECK,
          RecordKey.Type.TENANT_SETTINGS,
          RecordKey.Type.LEASE);

  private static final int KEY_BYTES_AT_FIRST = 4 << 10;
  private static final int VALUE_BYTES_AT_FIRST = 64 << 10;

  private final RecordCodec codec = new RecordCodec();
  private final Database database;
  private ByteBuffer key = ByteBuffer.allocateDirect(KEY_BYTES_AT_FIRST);
  private ByteBuffer value = ByteBuffer.allocateDirect(VALUE_BYTES_AT_FIRST);

  public MutationWriter(Database database) {
    this.database = database;
  }

  public void put(StoreHeader header, WriteBatch target) throws RocksDBException {
    key.clear().put(StoreHeader.key()).flip();
    header.put(value.clear());
    target.put(database.family(ColumnFamily.STATE), key, value.flip());
  }

  public void add(Mutation mutation, WriteBatch target) throws RocksDBException {
    switch (mutation) {
      case Mutation.Put(var record, var body) ->
          put(record.key(), body == null ? codec.encode(record) : body, target);
      case Mutation.Remove(var removed) -> {
        setKey(removed);
        target.delete(database.family(removed.type()), key);
      }
      case Mutation.RemoveQueue(var queue) -> removeQueue(queue, target);
    }
  }

  private void put(RecordKey recordKey, Bytes body, WriteBatch target) throws RocksDBException {
    setKey(recordKey);
    int size = Math.addExact(body.size(), RowEnvelope.BYTES);
    if (value.capacity() < size) {
      value = ByteBuffer.allocateDirect(size);
    }
    RowEnvelope.begin(value.clear());
    value.put(body.array(), body.offset(), body.size());
    RowEnvelope.end(key, value);
    target.put(database.family(recordKey.type()), key, value.flip());
  }

  private void removeQueue(QueueId queue, WriteBatch target) throws RocksDBException {
    for (var type : ONE_PER_QUEUE) {
      target.delete(database.family(type), KeyCodec.prefixOf(type, queue));
    }
    for (var type : MANY_PER_QUEUE) {
      byte[] prefix = KeyCodec.prefixOf(type, queue);
      target.deleteRange(database.family(type), prefix, KeyCodec.after(prefix));
    }
  }

  private void setKey(RecordKey recordKey) {
    int sizeMax = KeyCodec.sizeMax(recordKey);
    if (key.capacity() < sizeMax) {
      key = ByteBuffer.allocateDirect(sizeMax);
    }
    KeyCodec.put(recordKey, key.clear());
    key.flip();
  }
}
