package dev.vez.simulation.world;

import dev.vez.domain.id.GroupId;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.ForwardingStores;
import dev.vez.ports.storage.InMemoryStateStore;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.RecordImage;
import dev.vez.ports.storage.StateStore;
import dev.vez.simulation.audit.Event;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The stores of one incarnation of a node, on a disk that survives it. They fail at random. */
final class FaultyStores extends ForwardingStores {

  private final World world;
  private final SimulatedNode node;
  private final InMemoryStateStores disk;
  private final int incarnation;
  private final boolean isReplicated;
  private final Map<Integer, InMemoryStateStore> opened = new TreeMap<>();

  FaultyStores(
      World world,
      SimulatedNode node,
      InMemoryStateStores disk,
      int incarnation,
      boolean isReplicated) {
    super(disk);
    this.isReplicated = isReplicated;
    this.world = world;
    this.node = node;
    this.disk = disk;
    this.incarnation = incarnation;
  }

  @Override
  public StateStore open(int group) {
    if (group != GroupId.DEFAULT.number()) {
      node.mayLosePower();
    }
    World ofGroup = world.of(group);
    InMemoryStateStore store = disk.open(group);
    opened.put(group, store);
    RecordImage image = store.image();
    KeptDigest digest = new KeptDigest(image);
    if (!isReplicated) {
      world.groups().reopened(group, image);
      ofGroup.logWatch().reopened(store.applied().index(), image);
    }
    ofGroup.happened(new Event.StoreOpened(node.id(), store.applied().index(), digest.total()));
    return new FaultyStore(
        ofGroup,
        node,
        incarnation,
        store,
        new EntryReading(ofGroup.logWatch(), image),
        digest,
        isReplicated);
  }

  long appliedIndex(int group) {
    InMemoryStateStore store = opened.get(group);
    return store == null ? 0 : store.applied().index();
  }

  /** Returns a copy of everything in a store. It must have been opened. */
  RecordImage image(int group) {
    return Objects.requireNonNull(opened.get(group)).image();
  }

  /** Verifies the open stores. */
  void recount() {
    opened.forEach(
        (group, store) ->
            world
                .of(group)
                .happened(
                    new Event.Recounted(
                        node.id(), store.applied().index(), Recount.of(store, List.of()))));
  }

  @Override
  public void delete(int group) {
    node.mayLosePower();
    disk.delete(group);
    opened.remove(group);
  }

  @Override
  public void setAside(int group) {
    disk.setAside(group);
    opened.remove(group);
  }

  @Override
  public AppliedPosition restore(int group, Path checkpoint) {
    AppliedPosition restored = disk.restore(group, checkpoint);
    try (InMemoryStateStore store = disk.open(group)) {
      world
          .of(group)
          .happened(
              new Event.SnapshotRestored(
                  node.id(), restored.index(), new KeptDigest(store.image()).total()));
    }
    return restored;
  }
}
