package dev.vez.benchmarks;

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
import org.jspecify.annotations.Nullable;

/**
 * An empty store. The benchmarks need all messages in the cache, so reading messages from the store
 * is an error.
 */
final class NoStore implements StateReader {

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    throw new IllegalStateException("The benchmark read a message that is not cached");
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    return Optional.empty();
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    return Optional.empty();
  }

  @Override
  public List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit) {
    return List.of();
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    return Optional.empty();
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    return List.of();
  }

  @Override
  public Optional<JobRecord> readJob(QueueId queue, MessageId id) {
    return Optional.empty();
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    return Optional.empty();
  }

  @Override
  public Optional<SchedulesRecord> readSchedules(QueueId queue) {
    return Optional.empty();
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    return List.of();
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    return Optional.empty();
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    return List.of();
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {}
}
