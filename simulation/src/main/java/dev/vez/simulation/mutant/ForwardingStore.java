package dev.vez.simulation.mutant;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.record.DeclaredSchedulesRecord;
import dev.vez.domain.record.DelayedMessageRecord;
import dev.vez.domain.record.FlowRecord;
import dev.vez.domain.record.IdempotencyKeyCheckRecord;
import dev.vez.domain.record.IdempotencyKeyRecord;
import dev.vez.domain.record.LaneRecord;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.record.UniqueKeyRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Delegates to another store. Mutants override single methods. */
abstract class ForwardingStore implements StateStore {

  private final StateStore store;

  ForwardingStore(StateStore store) {
    this.store = store;
  }

  @Override
  public AppliedPosition applied() {
    return store.applied();
  }

  @Override
  public void write(StoreWrite write) {
    store.write(write);
  }

  @Override
  public void sync() {
    store.sync();
  }

  @Override
  public AppliedPosition checkpoint(Path folder) {
    return store.checkpoint(folder);
  }

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    return store.readMessages(queue, tenant, from, limit);
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    return store.readPayload(queue, published);
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    return store.readFailures(queue, published);
  }

  @Override
  public List<DelayedMessageRecord> readDelayed(
      QueueId queue,
      String tenant,
      long fromMicros,
      MessagePosition from,
      long untilMicros,
      int limit) {
    return store.readDelayed(queue, tenant, fromMicros, from, untilMicros, limit);
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    return store.readLane(queue, tenant, lane);
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    return store.readLaneRecords(from, limit);
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    return store.readUniqueKey(queue, name);
  }

  @Override
  public Optional<DeclaredSchedulesRecord> readDeclaredSchedules(QueueId queue) {
    return store.readDeclaredSchedules(queue);
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    return store.readFlows(queue, afterTenant, limit);
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    return store.readIdempotencyKey(queue, idempotencyKey);
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    return store.readKeyChecks(queue, fromMicros, untilMicros, limit);
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    store.scan(type, visitor);
  }

  @Override
  public void close() {
    store.close();
  }
}
