package dev.vez.adapters.rocksdb.format;

import dev.vez.domain.config.Target;
import dev.vez.domain.id.ConsumerId;
import dev.vez.domain.id.LeaseId;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfApiKey;
import dev.vez.domain.record.RecordKey.OfAuthentication;
import dev.vez.domain.record.RecordKey.OfCatalogue;
import dev.vez.domain.record.RecordKey.OfConfig;
import dev.vez.domain.record.RecordKey.OfConsumer;
import dev.vez.domain.record.RecordKey.OfDelayed;
import dev.vez.domain.record.RecordKey.OfDigest;
import dev.vez.domain.record.RecordKey.OfFailure;
import dev.vez.domain.record.RecordKey.OfFlow;
import dev.vez.domain.record.RecordKey.OfGroup;
import dev.vez.domain.record.RecordKey.OfIdempotencyKey;
import dev.vez.domain.record.RecordKey.OfKeyCheck;
import dev.vez.domain.record.RecordKey.OfKeyDeadline;
import dev.vez.domain.record.RecordKey.OfLane;
import dev.vez.domain.record.RecordKey.OfLaneMessage;
import dev.vez.domain.record.RecordKey.OfLaneTimer;
import dev.vez.domain.record.RecordKey.OfLanes;
import dev.vez.domain.record.RecordKey.OfLease;
import dev.vez.domain.record.RecordKey.OfMember;
import dev.vez.domain.record.RecordKey.OfMessage;
import dev.vez.domain.record.RecordKey.OfPayload;
import dev.vez.domain.record.RecordKey.OfQueue;
import dev.vez.domain.record.RecordKey.OfSettings;
import dev.vez.domain.record.RecordKey.OfSharedLimit;
import dev.vez.domain.record.RecordKey.OfTenantSettings;
import dev.vez.domain.record.RecordKey.OfUniqueKey;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of records on disk. Their unsigned byte order is the order of the records. A key begins
 * with the tag of its record type. Numbers are never negative and are stored in big-endian order. A
 * log position takes twelve bytes.
 */
public final class KeyCodec {

  /** Size of a log position: eight bytes for the index and four for the ordinal. */
  static final int POSITION_BYTES = Long.BYTES + Integer.BYTES;

  /** Size of the common prefix of a queue's records of one type. */
  public static final int QUEUE_PREFIX_BYTES = 1 + POSITION_BYTES;

  /** Maximum size of a key without its text. */
  private static final int NUMBERS_BYTES_MAX = 1 + 3 * POSITION_BYTES;

  private KeyCodec() {}

  /** Maximum size of a record's key. */
  public static int sizeMax(RecordKey key) {
    return switch (key) {
      case OfFlow(var _, var tenant) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(tenant);
      case OfMessage(var _, var tenant, var _) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(tenant);
      case OfDelayed(var _, var tenant, var _, var _) ->
          NUMBERS_BYTES_MAX + OrderedText.sizeMax(tenant);
      case OfLanes lane ->
          NUMBERS_BYTES_MAX + OrderedText.sizeMax(lane.tenant()) + OrderedText.sizeMax(lane.lane());
      case OfUniqueKey(var _, var name) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(name);
      case OfCatalogue(var name) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(name);
      case OfTenantSettings(var _, var tenant) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(tenant);
      case OfIdempotencyKey(var _, var used) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(used);
      case OfKeyCheck(var _, var _, var used) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(used);
      case OfSettings(var of) ->
          NUMBERS_BYTES_MAX + OrderedText.sizeMax(of.queue()) + OrderedText.sizeMax(of.key());
      case OfConfig(var name) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(name);
      case OfSharedLimit(var sharedLimit) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(sharedLimit);
      case OfApiKey(var id) -> NUMBERS_BYTES_MAX + OrderedText.sizeMax(id);
      case OfGroup(),
          OfAuthentication(),
          RecordKey.OfDirectory(),
          RecordKey.OfFence(),
          OfQueue(_),
          OfPayload(_, _),
          OfLease(_, _),
          OfConsumer(_, _),
          OfDigest(_),
          OfFailure(_, _),
          RecordKey.OfJob(_, _),
          OfKeyDeadline(_),
          RecordKey.OfSchedules(_),
          OfMember(_) ->
          NUMBERS_BYTES_MAX;
    };
  }

  /** Writes the key of a record. */
  public static void put(RecordKey key, ByteBuffer target) {
    target.put(key.type().tag());
    switch (key) {
      case OfGroup() -> {}
      case OfQueue(var queue) -> put(queue, target);
      case OfFlow(var queue, var tenant) -> putFlow(queue, tenant, target);
      case OfMessage(var queue, var tenant, var place) -> {
        putFlow(queue, tenant, target);
        put(place, target);
      }
      case OfPayload(var queue, var published) -> {
        put(queue, target);
        put(published, target);
      }
      case OfLease(var queue, var lease) -> {
        put(queue, target);
        target.putLong(lease.index()).putInt(lease.ordinal());
      }
      case OfConsumer(var queue, var consumer) -> {
        put(queue, target);
        target.putLong(consumer.term()).putLong(consumer.number());
      }
      case OfDigest(var queue) -> put(queue, target);
      case OfDelayed(var queue, var tenant, var dueMicros, var place) -> {
        putFlow(queue, tenant, target);
        target.putLong(dueMicros);
        put(place, target);
      }
      case OfLane(var queue, var tenant, var lane) -> {
        putFlow(queue, tenant, target);
        OrderedText.put(lane, target);
      }
      case OfLaneMessage(var queue, var tenant, var lane, var place) -> {
        putFlow(queue, tenant, target);
        OrderedText.put(lane, target);
        put(place, target);
      }
      case OfLaneTimer(var queue, var tenant, var micros, var lane) -> {
        putFlow(queue, tenant, target);
        OrderedText.put(lane, target.putLong(micros));
      }
      case RecordKey.OfJob(var queue, var id) -> {
        put(queue, target);
        target.putLong(id.high()).putLong(id.low());
      }
      case OfUniqueKey(var queue, var name) -> {
        put(queue, target);
        OrderedText.put(name, target);
      }
      case OfFailure(var queue, var published) -> {
        put(queue, target);
        put(published, target);
      }
      case OfIdempotencyKey(var queue, var used) -> {
        put(queue, target);
        OrderedText.put(used, target);
      }
      case OfKeyCheck(var queue, var expiresMicros, var used) -> {
        put(queue, target);
        target.putLong(expiresMicros);
        OrderedText.put(used, target);
      }
      case OfKeyDeadline(var queue) -> put(queue, target);
      case RecordKey.OfSchedules(var queue) -> put(queue, target);
      case OfTenantSettings(var queue, var tenant) -> putFlow(queue, tenant, target);
      case OfCatalogue(var name) -> OrderedText.put(name, target);
      case OfSettings(var of) -> {
        OrderedText.put(of.queue(), target);
        OrderedText.put(of.key(), target);
      }
      case OfConfig(var name) -> OrderedText.put(name, target);
      case OfSharedLimit(var sharedLimit) -> OrderedText.put(sharedLimit, target);
      case OfMember(var nodeId) -> target.putLong(nodeId);
      case OfApiKey(var id) -> OrderedText.put(id, target);
      case OfAuthentication(), RecordKey.OfDirectory(), RecordKey.OfFence() -> {}
    }
  }

  /**
   * Reads the key of a record that {@link #put} wrote.
   *
   * @throws BufferUnderflowException if the key is truncated
   * @throws IllegalArgumentException if the key contains an invalid value
   */
  public static RecordKey read(RecordKey.Type type, byte[] key) {
    var source = ByteBuffer.wrap(key).position(1);
    return switch (type) {
      case GROUP -> new OfGroup();
      case QUEUE -> new OfQueue(queueId(source));
      case FLOW -> new OfFlow(queueId(source), OrderedText.get(source));
      case MESSAGE -> new OfMessage(queueId(source), OrderedText.get(source), place(source));
      case PAYLOAD -> new OfPayload(queueId(source), place(source));
      case LEASE -> new OfLease(queueId(source), new LeaseId(source.getLong(), source.getInt()));
      case CONSUMER ->
          new OfConsumer(queueId(source), new ConsumerId(source.getLong(), source.getLong()));
      case DIGEST -> new OfDigest(queueId(source));
      case DELAYED ->
          new OfDelayed(queueId(source), OrderedText.get(source), source.getLong(), place(source));
      case LANE -> new OfLane(queueId(source), OrderedText.get(source), OrderedText.get(source));
      case LANE_MESSAGE ->
          new OfLaneMessage(
              queueId(source), OrderedText.get(source), OrderedText.get(source), place(source));
      case LANE_TIMER ->
          new OfLaneTimer(
              queueId(source), OrderedText.get(source), source.getLong(), OrderedText.get(source));
      case JOB ->
          new RecordKey.OfJob(queueId(source), new MessageId(source.getLong(), source.getLong()));
      case UNIQUE_KEY -> new OfUniqueKey(queueId(source), OrderedText.get(source));
      case FAILURE -> new OfFailure(queueId(source), place(source));
      case IDEMPOTENCY_KEY -> new OfIdempotencyKey(queueId(source), OrderedText.get(source));
      case KEY_CHECK -> new OfKeyCheck(queueId(source), source.getLong(), OrderedText.get(source));
      case KEY_DEADLINE -> new OfKeyDeadline(queueId(source));
      case SCHEDULES -> new RecordKey.OfSchedules(queueId(source));
      case TENANT_SETTINGS -> new OfTenantSettings(queueId(source), OrderedText.get(source));
      case CATALOGUE -> new OfCatalogue(OrderedText.get(source));
      case SETTINGS -> new OfSettings(new Target(OrderedText.get(source), OrderedText.get(source)));
      case CONFIG -> new OfConfig(OrderedText.get(source));
      case SHARED_LIMIT -> new OfSharedLimit(OrderedText.get(source));
      case MEMBER -> new OfMember(source.getLong());
      case API_KEY -> new OfApiKey(OrderedText.get(source));
      case AUTHENTICATION -> new OfAuthentication();
      case DIRECTORY -> new RecordKey.OfDirectory();
      case FENCE -> new RecordKey.OfFence();
    };
  }

  private static void putFlow(QueueId queue, String tenant, ByteBuffer target) {
    put(queue, target);
    OrderedText.put(tenant, target);
  }

  /** The key of a record. */
  public static byte[] of(RecordKey key) {
    var encoded = ByteBuffer.allocate(sizeMax(key));
    put(key, encoded);
    return Arrays.copyOf(encoded.array(), encoded.position());
  }

  /** The common prefix of the keys of a lane's messages, given one of them. */
  public static byte[] withoutPosition(byte[] key) {
    return Arrays.copyOf(key, key.length - POSITION_BYTES);
  }

  /** The key of a payload. */
  public static byte[] ofPayload(QueueId queue, MessagePosition published) {
    return ofPublish(RecordKey.Type.PAYLOAD, queue, published);
  }

  /** The key of a message's failed attempts. */
  public static byte[] ofFailure(QueueId queue, MessagePosition published) {
    return ofPublish(RecordKey.Type.FAILURE, queue, published);
  }

  private static byte[] ofPublish(RecordKey.Type type, QueueId queue, MessagePosition published) {
    var key = ByteBuffer.allocate(1 + 2 * POSITION_BYTES).put(type.tag());
    put(queue, key);
    put(published, key);
    return key.array();
  }

  /** The lower bound for keys of a queue's records that are due at {@code fromMicros} or later. */
  public static byte[] ofTime(RecordKey.Type type, QueueId queue, long fromMicros) {
    var key = ByteBuffer.allocate(1 + POSITION_BYTES + Long.BYTES);
    put(queue, key.put(type.tag()));
    return key.putLong(fromMicros).array();
  }

  /**
   * The key of a queue's record that is keyed by a string, or the common prefix of a tenant's
   * records.
   */
  public static byte[] ofText(RecordKey.Type type, QueueId queue, String text) {
    var key = ByteBuffer.allocate(QUEUE_PREFIX_BYTES + OrderedText.sizeMax(text));
    put(queue, key.put(type.tag()));
    OrderedText.put(text, key);
    return Arrays.copyOf(key.array(), key.position());
  }

  /** The key of a delayed message of a flow. */
  public static byte[] ofDelayed(byte[] flow, long dueMicros, MessagePosition place) {
    var key = ByteBuffer.allocate(flow.length + Long.BYTES + POSITION_BYTES).put(flow);
    put(place, key.putLong(dueMicros));
    return key.array();
  }

  /** The key of a message in a flow. */
  public static byte[] inFlow(byte[] flow, MessagePosition place) {
    var key = ByteBuffer.allocate(flow.length + POSITION_BYTES).put(flow);
    put(place, key);
    return key.array();
  }

  /** The common prefix of the keys of all records of a type. */
  public static byte[] prefixOf(RecordKey.Type type) {
    return new byte[] {type.tag()};
  }

  /** The common prefix of the keys of a queue's records of a type. */
  public static byte[] prefixOf(RecordKey.Type type, QueueId queue) {
    var key = ByteBuffer.allocate(QUEUE_PREFIX_BYTES).put(type.tag());
    put(queue, key);
    return key.array();
  }

  /**
   * The smallest key that is greater than every key with this prefix.
   *
   * @param prefix at least one of its bytes must not be 255
   */
  public static byte[] after(byte[] prefix) {
    byte[] next = prefix.clone();
    int i = next.length - 1;
    while (++next[i] == 0) {
      i--;
    }
    return next;
  }

  /** The smallest key that is greater than this one. */
  public static byte[] next(byte[] key) {
    return Arrays.copyOf(key, key.length + 1);
  }

  private static QueueId queueId(ByteBuffer source) {
    return new QueueId(source.getLong(), source.getInt());
  }

  static MessagePosition place(ByteBuffer source) {
    return new MessagePosition(source.getLong(), source.getInt());
  }

  private static void put(QueueId queue, ByteBuffer target) {
    target.putLong(queue.index()).putInt(queue.ordinal());
  }

  private static void put(MessagePosition place, ByteBuffer target) {
    target.putLong(place.index()).putInt(place.ordinal());
  }
}
