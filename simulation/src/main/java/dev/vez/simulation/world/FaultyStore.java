package dev.vez.simulation.world;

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
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.audit.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A store that reports all writes to the history, and randomly fails or loses power. */
final class FaultyStore implements StateStore {

  private static final int RECOUNT_ONE_IN_WRITES = 200;
  private static final int FLUSH_ONE_IN_WRITES = 50;

  private final World world;
  private final SimulatedNode node;
  private final int incarnation;
  private final InMemoryStateStore store;
  private final KeptDigest digest;
  private final boolean flushesAlone;
  private final EntryReading reading;

  /**
   * A store for one incarnation of a node.
   *
   * @param reading derives the effects of entries, starting from the contents of the store
   * @param digest of these contents
   * @param flushesAlone whether the store syncs at random times by itself, since in a cluster
   *     nothing else triggers a sync
   */
  FaultyStore(
      World world,
      SimulatedNode node,
      int incarnation,
      InMemoryStateStore store,
      EntryReading reading,
      KeptDigest digest,
      boolean flushesAlone) {
    this.digest = digest;
    this.flushesAlone = flushesAlone;
    this.world = world;
    this.node = node;
    this.incarnation = incarnation;
    this.store = store;
    this.reading = reading;
  }

  @Override
  public AppliedPosition applied() {
    return store.applied();
  }

  @Override
  public void write(StoreWrite write) {
    FaultRates rates = world.faults().rates();
    if (world.faults().strikesOneIn(rates.writeErrorOneIn())) {
      fail(FaultKind.WRITE_ERROR);
      store.failNextWrite();
    }
    boolean losesPower = world.faults().strikesOneIn(rates.powerLossInWriteOneIn());
    if (losesPower && world.chance().percent(50)) {
      losePower(FaultKind.POWER_LOSS_IN_WRITE);
    }
    store.write(write);
    digest.follow(write.mutations());
    if (world.logWatch().isNew(write.position().index())) {
      world.groups().follow(world.group(), write.mutations());
    }
    Event.Scheduled scheduled = reading.read(write, store::image);
    world.happened(
        new Event.EntryWritten(
            node.id(),
            write.position().index(),
            write.position().term(),
            reading.logTimeMicros(),
            digest.total()));
    if (scheduled != null) {
      world.happened(scheduled);
    }
    if (flushesAlone && world.chance().oneIn(FLUSH_ONE_IN_WRITES)) {
      store.sync();
    }
    if (losesPower) {
      losePower(FaultKind.POWER_LOSS_IN_WRITE);
    }
    if (world.chance().oneIn(RECOUNT_ONE_IN_WRITES)) {
      world.happened(
          new Event.Recounted(
              node.id(), write.position().index(), Recount.of(store, write.mutations())));
    }
  }

  @Override
  public void sync() {
    FaultRates rates = world.faults().rates();
    if (world.faults().strikesOneIn(rates.syncErrorOneIn())) {
      fail(FaultKind.SYNC_ERROR);
      store.failNextSync();
    }
    if (world.faults().strikesOneIn(rates.powerLossInSyncOneIn())) {
      losePower(FaultKind.POWER_LOSS_IN_SYNC);
    }
    store.sync();
  }

  @Override
  public AppliedPosition checkpoint(Path folder) {
    if (world.faults().strikesOneIn(world.faults().rates().checkpointErrorOneIn())) {
      // The store continues to work, so this is not reported as its failure.
      world.faults().count(FaultKind.CHECKPOINT_ERROR);
      throw new StoreException("Simulated failure of a checkpoint");
    }
    return store.checkpoint(folder);
  }

  @Override
  public List<MessageRecord> readMessages(
      QueueId queue, String tenant, MessagePosition from, int limit) {
    mayFailToRead();
    return store.readMessages(queue, tenant, from, limit);
  }

  @Override
  public Optional<Bytes> readPayload(QueueId queue, MessagePosition published) {
    mayFailToRead();
    return store.readPayload(queue, published);
  }

  @Override
  public Optional<FailureHistory> readFailures(QueueId queue, MessagePosition published) {
    mayFailToRead();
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
    mayFailToRead();
    return store.readDelayed(queue, tenant, fromMicros, from, untilMicros, limit);
  }

  @Override
  public Optional<LaneRecord> readLane(QueueId queue, String tenant, String lane) {
    mayFailToRead();
    return store.readLane(queue, tenant, lane);
  }

  @Override
  public List<StateRecord> readLaneRecords(RecordKey.OfLanes from, int limit) {
    mayFailToRead();
    return store.readLaneRecords(from, limit);
  }

  @Override
  public Optional<UniqueKeyRecord> readUniqueKey(QueueId queue, String name) {
    mayFailToRead();
    return store.readUniqueKey(queue, name);
  }

  @Override
  public Optional<DeclaredSchedulesRecord> readDeclaredSchedules(QueueId queue) {
    mayFailToRead();
    return store.readDeclaredSchedules(queue);
  }

  @Override
  public List<FlowRecord> readFlows(QueueId queue, @Nullable String afterTenant, int limit) {
    mayFailToRead();
    return store.readFlows(queue, afterTenant, limit);
  }

  @Override
  public Optional<IdempotencyKeyRecord> readIdempotencyKey(QueueId queue, String idempotencyKey) {
    mayFailToRead();
    return store.readIdempotencyKey(queue, idempotencyKey);
  }

  @Override
  public List<IdempotencyKeyCheckRecord> readKeyChecks(
      QueueId queue, long fromMicros, long untilMicros, int limit) {
    mayFailToRead();
    return store.readKeyChecks(queue, fromMicros, untilMicros, limit);
  }

  @Override
  public void scan(RecordKey.Type type, Consumer<? super StateRecord> visitor) {
    mayFailToRead();
    store.scan(type, visitor);
  }

  @Override
  public void close() {
    store.close();
  }

  private void mayFailToRead() {
    if (world.faults().strikesOneIn(world.faults().rates().readErrorOneIn())) {
      fail(FaultKind.READ_ERROR);
      store.failNextRead();
    }
  }

  private void fail(FaultKind kind) {
    world.faults().count(kind);
    world.happened(new Event.StoreFailed(node.id(), incarnation));
  }

  /**
   * Loses power. The current task continues to its end, but without any effect outside the node.
   */
  private void losePower(FaultKind kind) {
    world.faults().count(kind);
    node.losePower(unsynced -> unsynced == 0 ? 0 : world.chance().between(0, unsynced));
    throw new StoreException("Simulated power failure");
  }
}
