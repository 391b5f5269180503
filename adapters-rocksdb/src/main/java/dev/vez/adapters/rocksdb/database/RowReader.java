package dev.vez.adapters.rocksdb.database;

import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import dev.vez.adapters.rocksdb.format.RowEnvelope;
import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.codec.RecordFormatException;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * Reads records. Any thread may call {@link #payload}, {@link #payloadsInOrder} and {@link
 * #failures}. All other methods are only for the thread that applies the group's entries.
 */
public final class RowReader implements AutoCloseable {

  /** Deleted rows that an ordered read of payloads passes before it searches for the next one. */
  private static final int DELETED_ROWS_MAX = 64;

  private final Database database;
  private final ReadOptions payloadOptions = new ReadOptions();
  private final ReadOptions scanOptions =
      new ReadOptions().setMaxSkippableInternalKeys(DELETED_ROWS_MAX);

  public RowReader(Database database) {
    this.database = database;
  }

  /** The payload of a message. Thread-safe. */
  public Optional<Bytes> payload(QueueId queue, MessagePosition published)
      throws RocksDBException, DamagedRowException {
    byte[] key = KeyCodec.ofPayload(queue, published);
    byte[] value = database.db().get(database.family(ColumnFamily.PAYLOADS), payloadOptions, key);
    return value == null ? Optional.empty() : Optional.of(RowEnvelope.open(key, value));
  }

  /**
   * The payloads of messages that were published one after another. Stops when their size reaches
   * {@code bytesMax}. Thread-safe. Moves from row to row, which costs a fraction of a search. May
   * omit rows that RocksDB could not read; {@link #payload} then reports the error.
   */
  public Map<MessagePosition, Bytes> payloadsInOrder(
      QueueId queue, SortedSet<MessagePosition> published, long bytesMax)
      throws DamagedRowException {
    var found = new HashMap<MessagePosition, Bytes>();
    long bytesLeft = bytesMax;
    try (var rows =
        database.db().newIterator(database.family(ColumnFamily.PAYLOADS), scanOptions)) {
      for (var positions = published.iterator(); bytesLeft > 0 && positions.hasNext(); ) {
        var position = positions.next();
        byte[] key = KeyCodec.ofPayload(queue, position);
        if (rows.isValid() && !isAt(rows, key)) {
          rows.next();
        }
        if (!isAt(rows, key)) {
          rows.seek(key);
        }
        if (isAt(rows, key)) {
          var payload = RowEnvelope.open(key, rows.value());
          found.put(position, payload);
          bytesLeft -= payload.size();
        }
      }
    }
    return found;
  }

  private static boolean isAt(RocksIterator rows, byte[] key) {
    return rows.isValid() && Arrays.equals(rows.key(), key);
  }

  /** The failed attempts of a message. Thread-safe. */
  public Optional<FailureHistory> failures(QueueId queue, MessagePosition published)
      throws RocksDBException, DamagedRowException {
    byte[] key = KeyCodec.ofFailure(queue, published);
    byte[] value = database.db().get(database.family(RecordKey.Type.FAILURE), payloadOptions, key);
    return value == null
        ? Optional.empty()
        : Optional.of(
            ((FailureHistoryRecord) decode(RecordKey.Type.FAILURE, key, value)).history());
  }

  /** Whether the payload of a message exists. Does not copy it. */
  public boolean hasPayload(QueueId queue, MessagePosition published) {
    return database
        .db()
        .keyExists(
            database.family(ColumnFamily.PAYLOADS),
            payloadOptions,
            KeyCodec.ofPayload(queue, published));
  }

  /**
   * Reads delayed messages of a flow in the order of their due times and positions, starting at
   * {@code fromMicros} and {@code from}. Stops at {@code limit} records, or after the first one
   * that is due after {@code untilMicros}.
   */
  public List<DelayedMessageRecord> delayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit)
      throws RocksDBException, DamagedRowException {
    byte[] flow = KeyCodec.ofText(RecordKey.Type.DELAYED, queue, tenant);
    return page(
        DelayedMessageRecord.class,
        RecordKey.Type.DELAYED,
        flow,
        KeyCodec.ofDelayed(flow, fromMicros, from),
        endsAfter(flow.length, untilMicros),
        limit);
  }

  /** The record of a unique key; empty if no message has it. */
  public Optional<UniqueKeyRecord> uniqueKey(QueueId queue, String uniqueKey)
      throws RocksDBException, DamagedRowException {
    return find(
        UniqueKeyRecord.class,
        RecordKey.Type.UNIQUE_KEY,
        KeyCodec.ofText(RecordKey.Type.UNIQUE_KEY, queue, uniqueKey));
  }

  /** The record of a tracked job; empty if there is none. */
  public Optional<JobRecord> job(RecordKey.OfJob key) throws RocksDBException, DamagedRowException {
    return find(JobRecord.class, key.type(), KeyCodec.of(key));
  }

  /** What a queue remembers about its schedules; empty for nothing. */
  public Optional<SchedulesRecord> schedules(QueueId queue)
      throws RocksDBException, DamagedRowException {
    var key = new RecordKey.OfSchedules(queue);
    return find(SchedulesRecord.class, key.type(), KeyCodec.of(key));
  }

  /** The log index at which the last erasure ended, 0 if there was none. Thread-safe. */
  public long erasedIndex() throws RocksDBException, DamagedRowException {
    var key = new RecordKey.OfGroup();
    return find(GroupRecord.class, key.type(), KeyCodec.of(key))
        .map(GroupRecord::erasedIndex)
        .orElse(0L);
  }

  /** The record of a lane; empty if it does not exist. */
  public Optional<LaneRecord> lane(RecordKey.OfLane lane)
      throws RocksDBException, DamagedRowException {
    return find(LaneRecord.class, lane.type(), KeyCodec.of(lane));
  }

  /** Reads lanes of a flow, their timers, or messages of a lane, starting at {@code from}. */
  public List<StateRecord> laneRecords(RecordKey.OfLanes from, int limit)
      throws RocksDBException, DamagedRowException {
    byte[] start = KeyCodec.of(from);
    byte[] prefix =
        from instanceof RecordKey.OfLaneMessage
            ? KeyCodec.withoutPosition(start)
            : KeyCodec.ofText(from.type(), from.queue(), from.tenant());
    return page(StateRecord.class, from.type(), prefix, start, _ -> false, limit);
  }

  /** The record of an idempotency key; empty if the key is unknown. */
  public Optional<IdempotencyKeyRecord> idempotencyKey(QueueId queue, String idempotencyKey)
      throws RocksDBException, DamagedRowException {
    return find(
        IdempotencyKeyRecord.class,
        RecordKey.Type.IDEMPOTENCY_KEY,
        KeyCodec.ofText(RecordKey.Type.IDEMPOTENCY_KEY, queue, idempotencyKey));
  }

  private <R extends StateRecord> Optional<R> find(
      Class<R> recordClass, RecordKey.Type type, byte[] key)
      throws RocksDBException, DamagedRowException {
    byte[] value = database.db().get(database.family(type), payloadOptions, key);
    return value == null
        ? Optional.empty()
        : Optional.of(recordClass.cast(decode(type, key, value)));
  }

  /**
   * Reads check records of a queue's idempotency keys in the order of their times, starting at
   * {@code fromMicros}. Stops at {@code limit} records, or after the first one that is checked
   * after {@code untilMicros}.
   */
  public List<IdempotencyKeyCheckRecord> keyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit)
      throws RocksDBException, DamagedRowException {
    byte[] start = KeyCodec.ofTime(RecordKey.Type.KEY_CHECK, queue, fromMicros);
    return page(
        IdempotencyKeyCheckRecord.class,
        RecordKey.Type.KEY_CHECK,
        KeyCodec.prefixOf(RecordKey.Type.KEY_CHECK, queue),
        start,
        endsAfter(KeyCodec.QUEUE_PREFIX_BYTES, untilMicros),
        limit);
  }

  /**
   * Reads up to {@code limit} flows of a queue, starting after {@code afterTenant}, or with the
   * first flow if it is null.
   */
  public List<FlowRecord> flows(QueueId queue, @Nullable String afterTenant, int limit)
      throws RocksDBException, DamagedRowException {
    byte[] prefix = KeyCodec.prefixOf(RecordKey.Type.FLOW, queue);
    byte[] start =
        afterTenant == null
            ? prefix
            : KeyCodec.next(KeyCodec.ofText(RecordKey.Type.FLOW, queue, afterTenant));
    return page(FlowRecord.class, RecordKey.Type.FLOW, prefix, start, _ -> false, limit);
  }

  /**
   * Matches the last key to read: the first one whose time is after {@code untilMicros}.
   *
   * @param offset of the time in the key
   */
  private static Predicate<byte[]> endsAfter(int offset, long untilMicros) {
    return key -> ByteBuffer.wrap(key).getLong(offset) > untilMicros;
  }

  private <R extends StateRecord> List<R> page(
      Class<R> recordClass,
      RecordKey.Type type,
      byte[] prefix,
      byte[] start,
      Predicate<byte[]> isLast,
      int limit)
      throws RocksDBException, DamagedRowException {
    var records = new ArrayList<R>();
    try (var end = new Slice(KeyCodec.after(prefix));
        var options = new ReadOptions().setIterateUpperBound(end);
        var rows = database.db().newIterator(database.family(type), options)) {
      boolean isRead = false;
      for (rows.seek(start); !isRead && records.size() < limit && rows.isValid(); rows.next()) {
        byte[] key = rows.key();
        records.add(recordClass.cast(decode(type, key, rows.value())));
        isRead = isLast.test(key);
      }
      rows.status();
    }
    return records;
  }

  /**
   * Reads pending messages of a flow. Starts at {@code from}, and so skips the tombstones of
   * earlier messages. Stops at the end of the flow, and so does not read the tombstones of the next
   * flow.
   */
  public List<MessageRecord> messages(QueueId queue, String tenant, MessagePosition from, int limit)
      throws RocksDBException, DamagedRowException {
    byte[] flow = KeyCodec.ofText(RecordKey.Type.MESSAGE, queue, tenant);
    return page(
        MessageRecord.class,
        RecordKey.Type.MESSAGE,
        flow,
        KeyCodec.inFlow(flow, from),
        _ -> false,
        limit);
  }

  /** Calls the visitor for all records of a type. */
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor)
      throws RocksDBException, DamagedRowException {
    byte[] prefix = KeyCodec.prefixOf(type);
    // A scan reads each block once. Caching those blocks would evict frequently used ones.
    try (var end = new Slice(KeyCodec.after(prefix));
        var options = new ReadOptions().setFillCache(false).setIterateUpperBound(end);
        var rows = database.db().newIterator(database.family(type), options)) {
      for (rows.seek(prefix); rows.isValid(); rows.next()) {
        visitor.accept(decode(type, rows.key(), rows.value()));
      }
      rows.status();
    }
  }

  @Override
  public void close() {
    payloadOptions.close();
    scanOptions.close();
  }

  /**
   * Decodes a row.
   *
   * @throws DamagedRowException if it does not match its checksum, or cannot be decoded
   */
  public static StateRecord decode(RecordKey.Type type, byte[] key, byte[] value)
      throws DamagedRowException {
    Bytes body = RowEnvelope.open(key, value);
    try {
      return RecordCodec.decode(KeyCodec.read(type, key), body);
    } catch (RecordFormatException | BufferUnderflowException | IllegalArgumentException e) {
      throw new DamagedRowException("the row cannot be decoded", e);
    }
  }
}
