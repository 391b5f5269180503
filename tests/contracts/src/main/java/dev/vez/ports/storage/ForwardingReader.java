package dev.vez.ports.storage;

import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.JobRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.SchedulesRecord;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes every read through one method, where a subclass can add locks or failures. */
public abstract class ForwardingReader implements StateReader {

  /** Executes a read on the underlying reader. */
  protected abstract <T> T read(Function<StateReader, T> query);

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    return read(reader -> reader.readMessages(queue, tenant, from, limit));
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    return read(reader -> reader.readPayload(queue, published));
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    return read(reader -> reader.readFailures(queue, published));
  }

  @Override
  public List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit) {
    return read(reader -> reader.readDelayed(queue, tenant, fromMicros, from, untilMicros, limit));
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    return read(reader -> reader.readLane(queue, tenant, lane));
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    return read(reader -> reader.readLaneRecords(from, limit));
  }

  @Override
  public Optional<JobRecord> readJob(QueueId queue, MessageId id) {
    return read(reader -> reader.readJob(queue, id));
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    return read(reader -> reader.readUniqueKey(queue, name));
  }

  @Override
  public Optional<SchedulesRecord> readSchedules(QueueId queue) {
    return read(reader -> reader.readSchedules(queue));
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    return read(reader -> reader.readFlows(queue, afterTenant, limit));
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    return read(reader -> reader.readIdempotencyKey(queue, idempotencyKey));
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    return read(reader -> reader.readKeyChecks(queue, fromMicros, untilMicros, limit));
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    Boolean _ =
        read(
            reader -> {
              reader.scan(type, visitor);
              return true;
            });
  }
}
