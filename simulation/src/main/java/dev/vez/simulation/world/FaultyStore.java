package dev.vez.simulation.world;

import dev.vez.domain.record.StateReader;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.ForwardingStore;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import dev.vez.simulation.audit.Event;
import java.nio.file.Path;
import java.util.function.Function;

/** A store that reports all writes to the history, and randomly fails or loses power. */
final class FaultyStore extends ForwardingStore {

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
    super(store);
    this.digest = digest;
    this.flushesAlone = flushesAlone;
    this.world = world;
    this.node = node;
    this.incarnation = incarnation;
    this.store = store;
    this.reading = reading;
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
  protected <T> T read(Function<StateReader, T> query) {
    if (world.faults().strikesOneIn(world.faults().rates().readErrorOneIn())) {
      fail(FaultKind.READ_ERROR);
      store.failNextRead();
    }
    return query.apply(store);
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
