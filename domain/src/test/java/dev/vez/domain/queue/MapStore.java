package dev.vez.domain.queue;

import dev.vez.domain.codec.RecordCodec;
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
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A minimal store based on sorted maps. */
public final class MapStore implements StateReader {

  /** Defines the place of a key among those of its type. */
  private record SortKey(QueueId queue, String text, long high, long low)
      implements Comparable<SortKey> {

    static SortKey of(RecordKey key) {
      return switch (key) {
        case RecordKey.OfFlow k -> of(k, k.tenant());
        case RecordKey.OfMessage k -> of(k, k.tenant(), k.position());
        case RecordKey.OfPayload k -> of(k, "", k.published());
        case RecordKey.OfFailure k -> of(k, "", k.published());
        case RecordKey.OfLease(var queue, var lease) ->
            new SortKey(queue, "", lease.index(), lease.ordinal());
        case RecordKey.OfConsumer(var queue, var consumer) ->
            new SortKey(queue, "", consumer.term(), consumer.number());
        case RecordKey.OfDelayed(var queue, var tenant, long due, var position) ->
            new SortKey(queue, tenant, due, position.index() * 1_000_000L + position.ordinal());
        case RecordKey.OfLane k -> of(k, k.tenant() + "\0" + k.lane());
        case RecordKey.OfLaneMessage k -> of(k, k.tenant() + "\0" + k.lane(), k.position());
        case RecordKey.OfLaneTimer k ->
            of(k, k.tenant() + "\0" + (Long.MAX_VALUE / 2 + k.micros()) + k.lane());
        case RecordKey.OfJob k -> of(k, k.id().toString());
        case RecordKey.OfUniqueKey k -> of(k, k.uniqueKey());
        case RecordKey.OfIdempotencyKey k -> of(k, k.idempotencyKey());
        case RecordKey.OfKeyCheck k ->
            new SortKey(k.queue(), k.idempotencyKey(), k.checkMicros(), 0);
        case RecordKey.OfTenantSettings k -> of(k, k.tenant());
        case RecordKey.OfCatalogue k -> of(k, k.name());
        case RecordKey.OfSettings k -> of(k, k.target().queue() + "\0" + k.target().key());
        case RecordKey.OfConfig k -> of(k, k.name());
        case RecordKey.OfApiKey k -> of(k, k.id());
        case RecordKey.OfSharedLimit k -> of(k, k.sharedLimit());
        case RecordKey.OfMember k -> new SortKey(k.queue(), "", k.nodeId(), 0);
        case RecordKey.OfGroup _,
            RecordKey.OfQueue _,
            RecordKey.OfDigest _,
            RecordKey.OfKeyDeadline _,
            RecordKey.OfSchedules _,
            RecordKey.OfAuthentication _,
            RecordKey.OfDirectory _,
            RecordKey.OfFence _ ->
            of(key, "");
      };
    }

    private static SortKey of(RecordKey key, String text) {
      return new SortKey(key.queue(), text, 0, 0);
    }

    private static SortKey of(RecordKey key, String text, MessagePosition position) {
      return new SortKey(key.queue(), text, position.index(), position.ordinal());
    }

    @Override
    public int compareTo(SortKey other) {
      int order = queue.compareTo(other.queue);
      if (order == 0) {
        order = text.compareTo(other.text);
      }
      if (order == 0) {
        order = Long.compare(high, other.high);
      }
      return order == 0 ? Long.compare(low, other.low) : order;
    }
  }

  private final Map<RecordKey.Type, TreeMap<SortKey, StateRecord>> records =
      new EnumMap<>(RecordKey.Type.class);

  /** Number of records returned by {@link #readDelayed} and {@link #readKeyChecks}. */
  public int timedRecordsRead;

  /** Number of calls of {@link #readFlows}. */
  public int flowReads;

  /** Number of calls of {@link #readMessages}. */
  public int messageReads;

  /** Number of reads of lanes, their messages and their timers. */
  public int laneReads;

  public MapStore() {
    for (RecordKey.Type type : RecordKey.Type.values()) {
      records.put(type, new TreeMap<>());
    }
  }

  public void write(List<Mutation> mutations) {
    for (Mutation mutation : mutations) {
      switch (mutation) {
        case Mutation.Put(StateRecord record, Bytes body) -> {
          RecordKey key = record.key();
          StateRecord stored = RecordCodec.decode(key, Objects.requireNonNull(body));
          if (!stored.equals(record)) {
            throw new AssertionError("Expected the bytes of " + record + ", but got " + stored);
          }
          of(key.type()).put(SortKey.of(key), stored);
        }
        case Mutation.Remove(RecordKey key) -> {
          if (of(key.type()).remove(SortKey.of(key)) == null) {
            throw new AssertionError("Expected a record under " + key + " to remove");
          }
        }
        case Mutation.RemoveQueue(QueueId queue) ->
            records
                .values()
                .forEach(rows -> rows.keySet().removeIf(key -> key.queue().equals(queue)));
      }
    }
  }

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    messageReads++;
    List<MessageRecord> page = new ArrayList<>();
    RecordKey start = new RecordKey.OfMessage(queue, tenant, from);
    for (StateRecord record :
        of(RecordKey.Type.MESSAGE).tailMap(SortKey.of(start), true).values()) {
      if (page.size() == limit
          || !(record instanceof MessageRecord message)
          || !message.queue().equals(queue)
          || !message.tenant().equals(tenant)) {
        break;
      }
      page.add(message);
    }
    return page;
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    StateRecord record = find(new RecordKey.OfPayload(queue, published));
    return record instanceof PayloadRecord payload
        ? Optional.of(payload.payload())
        : Optional.empty();
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    StateRecord record = find(new RecordKey.OfFailure(queue, published));
    return record instanceof FailureHistoryRecord failure
        ? Optional.of(failure.history())
        : Optional.empty();
  }

  @Override
  public List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition position,
      long untilMicros,
      int limit) {
    RecordKey start = new RecordKey.OfDelayed(queue, tenant, fromMicros, position);
    List<DelayedMessageRecord> from =
        of(RecordKey.Type.DELAYED).tailMap(SortKey.of(start), true).values().stream()
            .map(DelayedMessageRecord.class::cast)
            .takeWhile(delayed -> delayed.queue().equals(queue) && delayed.tenant().equals(tenant))
            .toList();
    return until(untilMicros, DelayedMessageRecord::dueMicros, limit, from);
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    laneReads++;
    return Optional.ofNullable((LaneRecord) find(new RecordKey.OfLane(queue, tenant, lane)));
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    laneReads++;
    List<StateRecord> page = new ArrayList<>();
    for (StateRecord record : of(from.type()).tailMap(SortKey.of(from), true).values()) {
      if (page.size() == limit || !from.sharesRange(record.key())) {
        break;
      }
      page.add(record);
    }
    return page;
  }

  @Override
  public Optional<JobRecord> readJob(QueueId queue, MessageId id) {
    return Optional.ofNullable((JobRecord) find(new RecordKey.OfJob(queue, id)));
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    return Optional.ofNullable((UniqueKeyRecord) find(new RecordKey.OfUniqueKey(queue, name)));
  }

  @Override
  public Optional<SchedulesRecord> readSchedules(QueueId queue) {
    return Optional.ofNullable((SchedulesRecord) find(new RecordKey.OfSchedules(queue)));
  }

  private <R> List<R> until(long micros, ToLongFunction<R> time, int limit, List<R> from) {
    long notAfter = from.stream().filter(each -> time.applyAsLong(each) <= micros).count();
    List<R> page = from.stream().limit(Math.min(limit, notAfter + 1)).toList();
    timedRecordsRead += page.size();
    return page;
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    flowReads++;
    RecordKey start = new RecordKey.OfFlow(queue, afterTenant == null ? "" : afterTenant);
    return of(RecordKey.Type.FLOW).tailMap(SortKey.of(start), afterTenant == null).values().stream()
        .map(FlowRecord.class::cast)
        .takeWhile(flow -> flow.queue().equals(queue))
        .limit(limit)
        .toList();
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    return Optional.ofNullable(
        (IdempotencyKeyRecord) find(new RecordKey.OfIdempotencyKey(queue, idempotencyKey)));
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    List<IdempotencyKeyCheckRecord> from =
        of(RecordKey.Type.KEY_CHECK).values().stream()
            .map(IdempotencyKeyCheckRecord.class::cast)
            .filter(each -> each.used().queue().equals(queue))
            .filter(each -> each.used().checkMicros() >= fromMicros)
            .sorted(
                Comparator.<IdempotencyKeyCheckRecord>comparingLong(
                        each -> each.used().checkMicros())
                    .thenComparing(each -> each.used().idempotencyKey()))
            .toList();
    return until(untilMicros, each -> each.used().checkMicros(), limit, from);
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    List.copyOf(of(type).values()).forEach(visitor);
  }

  public <R extends StateRecord> List<R> all(Class<R> type) {
    return records.values().stream()
        .filter(rows -> !rows.isEmpty() && type.isInstance(rows.firstEntry().getValue()))
        .flatMap(rows -> rows.values().stream())
        .map(type::cast)
        .toList();
  }

  private @Nullable StateRecord find(RecordKey key) {
    return of(key.type()).get(SortKey.of(key));
  }

  private NavigableMap<SortKey, StateRecord> of(RecordKey.Type type) {
    NavigableMap<SortKey, StateRecord> rows = records.get(type);
    if (rows == null) {
      throw new AssertionError(type);
    }
    return rows;
  }
}
