package dev.vez.domain.record;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a state machine reads from its store. Reads include every write so far. If a read fails, the
 * unchecked exception stops the group.
 */
public interface StateReader {

  /**
   * Returns at most {@code limit} pending messages of a flow in order of position, starting at
   * {@code from} (inclusive). The cost depends on the limit, not on the number of messages.
   */
  List<MessageRecord> readMessages(QueueId queue, String tenant, MessagePosition from, int limit);

  /** Returns the payload of a message, by the position at which it was published. */
  Optional<Bytes> readPayload(QueueId queue, MessagePosition published);

  /** Returns the failed attempts of a message, by the position at which it was published. */
  Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published);

  /** Whether {@link #readPayload} would find a payload. May cost less. */
  default boolean hasPayload(QueueId queue, MessagePosition published) {
    return readPayload(queue, published).isPresent();
  }

  /**
   * Returns at most {@code limit} delayed messages of a flow, ordered by due time and position. The
   * result starts with messages due at {@code fromMicros}, without those at positions before {@code
   * from}, and ends with the first message that is due after {@code untilMicros}. The cost depends
   * on the number of returned messages, not on the total.
   */
  List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit);

  /** Returns the record of a tracked job, if it is unfinished or its outcome is kept. */
  Optional<JobRecord> readJob(QueueId queue, MessageId id);

  /** Returns the record of a unique key, if a message has it. */
  Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String uniqueKey);

  /** Returns the record of the job to which a unique key leads, if any. */
  default Optional<JobRecord> readNewestJob(QueueId queue, String uniqueKey) {
    return readUniqueKey(queue, uniqueKey).flatMap(key -> readJob(queue, key.newest()));
  }

  /** Returns what a queue remembers about its schedules, if anything. */
  Optional<SchedulesRecord> readSchedules(QueueId queue);

  /**
   * Returns at most {@code limit} flows of a queue, ordered by tenant. If {@code afterTenant} is
   * not null, only later flows are returned. The cost depends on the limit.
   */
  List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit);

  /** Returns the record of a lane, if it exists. */
  Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane);

  /**
   * Returns at most {@code limit} records in order of keys, starting at {@code from} (inclusive):
   * the lanes of its flow, their timers, or the messages of its lane.
   */
  List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit);

  /** Returns lanes of a flow, ordered by name and starting at {@code from} (inclusive). */
  default List<LaneRecord> readLanes(QueueId queue, String tenant, String from, int limit) {
    return as(LaneRecord.class, readLaneRecords(new RecordKey.OfLane(queue, tenant, from), limit));
  }

  /** Returns messages of a lane, ordered by position and starting at {@code from} (inclusive). */
  default List<LaneMessageRecord> readLaneMessages(
      QueueId queue, String tenant, String lane, MessagePosition from, int limit) {
    return as(
        LaneMessageRecord.class,
        readLaneRecords(new RecordKey.OfLaneMessage(queue, tenant, lane, from), limit));
  }

  /** Returns timers of a flow's lanes, ordered by time and starting at {@code fromMicros}. */
  default List<LaneTimerRecord> readLaneTimers(
      QueueId queue, String tenant, long fromMicros, int limit) {
    return as(
        LaneTimerRecord.class,
        readLaneRecords(new RecordKey.OfLaneTimer(queue, tenant, fromMicros, ""), limit));
  }

  private static <R> List<R> as(Class<R> type, List<StateRecord> records) {
    List<R> typed = new ArrayList<>(records.size());
    records.forEach(record -> typed.add(type.cast(record)));
    return typed;
  }

  /** Returns the record of an idempotency key, if the queue still has it. */
  Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey);

  /**
   * Returns at most {@code limit} check records of a queue's idempotency keys, ordered by time. The
   * result starts with keys that are checked at {@code fromMicros} and ends with the first key that
   * is checked after {@code untilMicros}, both inclusive. The cost depends on the number of
   * returned records, not on the total.
   */
  List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit);

  /** Calls {@code visitor} for each record of a type, in order of keys. */
  void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor);
}
