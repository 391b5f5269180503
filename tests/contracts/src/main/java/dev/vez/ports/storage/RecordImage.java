package dev.vez.ports.storage;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.Mutation.Remove;
import dev.vez.domain.record.Mutation.RemoveQueue;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.RecordKey.OfDelayed;
import dev.vez.domain.record.RecordKey.OfFailure;
import dev.vez.domain.record.RecordKey.OfFlow;
import dev.vez.domain.record.RecordKey.OfIdempotencyKey;
import dev.vez.domain.record.RecordKey.OfKeyCheck;
import dev.vez.domain.record.RecordKey.OfMessage;
import dev.vez.domain.record.RecordKey.OfPayload;
import dev.vez.domain.record.RecordKey.OfUniqueKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * All records of a group at one position, in a plain sorted map. This is the simplest
 * implementation of the mutations. The fake store uses two images, and tests compare real stores
 * with one.
 */
public final class RecordImage implements StateReader {

  /**
   * Grouped by type, which comes first in the order of keys, because many reads concern only one
   * type.
   */
  private final EnumMap<RecordKey.Type, NavigableMap<RecordKey, StateRecord>> records =
      new EnumMap<>(RecordKey.Type.class);

  private AppliedPosition position;

  public RecordImage() {
    for (RecordKey.Type type : RecordKey.Type.values()) {
      records.put(type, new TreeMap<>(RecordKeyOrder.INSTANCE));
    }
    this.position = AppliedPosition.NONE;
  }

  private RecordImage(RecordImage other) {
    other.records.forEach((type, ofType) -> records.put(type, new TreeMap<>(ofType)));
    this.position = other.position;
  }

  /** Returns an independent copy. */
  public RecordImage copy() {
    return new RecordImage(this);
  }

  /** Returns the position of the last write. */
  public AppliedPosition position() {
    return position;
  }

  /** Applies a write. */
  public void apply(StoreWrite write) {
    for (var mutation : write.mutations()) {
      switch (mutation) {
        case Put(var record, _) -> {
          RecordKey key = record.key();
          of(key.type()).put(key, record);
        }
        case Remove(var key) -> of(key.type()).remove(key);
        case RemoveQueue(var queue) ->
            records
                .values()
                .forEach(ofType -> ofType.keySet().removeIf(key -> key.queue().equals(queue)));
      }
    }
    position = write.position();
  }

  /** Returns the record with a key. */
  public Optional<StateRecord> find(RecordKey key) {
    return Optional.ofNullable(of(key.type()).get(key));
  }

  /** Returns all records, ordered by key. */
  public List<StateRecord> all() {
    return records.values().stream().flatMap(ofType -> ofType.values().stream()).toList();
  }

  /** Returns all records of a type, ordered by key. */
  public List<StateRecord> all(RecordKey.Type type) {
    return List.copyOf(of(type).values());
  }

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    var page = new ArrayList<MessageRecord>();
    for (var record :
        of(RecordKey.Type.MESSAGE).tailMap(new OfMessage(queue, tenant, from)).values()) {
      if (page.size() < limit
          && record instanceof MessageRecord message
          && message.queue().equals(queue)
          && message.tenant().equals(tenant)) {
        page.add(message);
      } else {
        break;
      }
    }
    return List.copyOf(page);
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    return find(new OfPayload(queue, published)).map(each -> ((PayloadRecord) each).payload());
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    return find(new OfFailure(queue, published))
        .map(each -> ((FailureHistoryRecord) each).history());
  }

  @Override
  public List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition position,
      long untilMicros,
      int limit) {
    List<DelayedMessageRecord> from =
        of(RecordKey.Type.DELAYED)
            .tailMap(new OfDelayed(queue, tenant, fromMicros, position))
            .values()
            .stream()
            .map(DelayedMessageRecord.class::cast)
            .takeWhile(each -> each.queue().equals(queue) && each.tenant().equals(tenant))
            .toList();
    return until(untilMicros, DelayedMessageRecord::dueMicros, limit, from);
  }

  @Override
  public Optional<JobRecord> readJob(QueueId queue, MessageId id) {
    return find(new RecordKey.OfJob(queue, id)).map(JobRecord.class::cast);
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    return find(new OfUniqueKey(queue, name)).map(UniqueKeyRecord.class::cast);
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    return find(new RecordKey.OfLane(queue, tenant, lane)).map(LaneRecord.class::cast);
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    var page = new ArrayList<StateRecord>();
    for (var record : of(from.type()).tailMap(from).values()) {
      if (page.size() == limit || !from.sharesRange(record.key())) {
        break;
      }
      page.add(record);
    }
    return page;
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    boolean isFromFirst = afterTenant == null;
    return of(RecordKey.Type.FLOW)
        .tailMap(new OfFlow(queue, afterTenant == null ? "" : afterTenant), isFromFirst)
        .values()
        .stream()
        .map(FlowRecord.class::cast)
        .takeWhile(each -> each.queue().equals(queue))
        .limit(limit)
        .toList();
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    return find(new OfIdempotencyKey(queue, idempotencyKey)).map(IdempotencyKeyRecord.class::cast);
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    List<IdempotencyKeyCheckRecord> from =
        of(RecordKey.Type.KEY_CHECK)
            .tailMap(new OfKeyCheck(queue, fromMicros, ""))
            .values()
            .stream()
            .map(IdempotencyKeyCheckRecord.class::cast)
            .takeWhile(each -> each.used().queue().equals(queue))
            .toList();
    return until(untilMicros, each -> each.used().checkMicros(), limit, from);
  }

  @Override
  public Optional<SchedulesRecord> readSchedules(QueueId queue) {
    return find(new RecordKey.OfSchedules(queue)).map(SchedulesRecord.class::cast);
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    all(type).forEach(visitor);
  }

  private static <R> List<R> until(long micros, ToLongFunction<R> time, int limit, List<R> from) {
    long notAfter = from.stream().filter(each -> time.applyAsLong(each) <= micros).count();
    return from.stream().limit(Math.min(limit, notAfter + 1)).toList();
  }

  private NavigableMap<RecordKey, StateRecord> of(RecordKey.Type type) {
    return Objects.requireNonNull(records.get(type));
  }
}
