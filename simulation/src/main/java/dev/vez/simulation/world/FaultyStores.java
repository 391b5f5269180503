package dev.vez.simulation.world;

import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.RecordImage;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.simulation.audit.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The store of one incarnation of a node, on a disk that survives it. It fails at random. */
final class FaultyStores implements StateStoreFactory {

  private final World world;
  private final SimulatedNode node;
  private final InMemoryStateStores disk;
  private final int incarnation;
  private final boolean isReplicated;
  private @Nullable InMemoryStateStore opened;

  FaultyStores(
      World world,
      SimulatedNode node,
      InMemoryStateStores disk,
      int incarnation,
      boolean isReplicated) {
    this.isReplicated = isReplicated;
    this.world = world;
    this.node = node;
    this.disk = disk;
    this.incarnation = incarnation;
  }

  @Override
  public StateStore open(int group) {
    InMemoryStateStore store = disk.open(group);
    opened = store;
    RecordImage image = store.image();
    KeptDigest digest = new KeptDigest(image);
    if (!isReplicated) {
      world.logWatch().reopened(store.applied().index(), image);
    }
    world.happened(new Event.StoreOpened(node.id(), store.applied().index(), digest.total()));
    return new FaultyStore(
        world,
        node,
        incarnation,
        store,
        new EntryReading(world.logWatch(), image),
        digest,
        isReplicated);
  }

  long appliedIndex() {
    InMemoryStateStore store = opened;
    return store == null ? 0 : store.applied().index();
  }

  /** Returns a copy of everything in the store. It must have been opened. */
  RecordImage image() {
    return Objects.requireNonNull(opened).image();
  }

  /** Verifies the store if it is open. */
  void recount() {
    InMemoryStateStore store = opened;
    if (store != null) {
      world.happened(
          new Event.Recounted(node.id(), store.applied().index(), Recount.of(store, List.of())));
    }
  }

  @Override
  public boolean exists(int group) {
    return disk.exists(group);
  }

  @Override
  public void delete(int group) {
    disk.delete(group);
  }

  @Override
  public void setAside(int group) {
    disk.setAside(group);
  }

  @Override
  public AppliedPosition restore(int group, Path checkpoint) {
    AppliedPosition restored = disk.restore(group, checkpoint);
    try (InMemoryStateStore store = disk.open(group)) {
      world.happened(
          new Event.SnapshotRestored(
              node.id(), restored.index(), new KeptDigest(store.image()).total()));
    }
    return restored;
  }

  @Override
  public void close() {
    disk.close();
  }
}
