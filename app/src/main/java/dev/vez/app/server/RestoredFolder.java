package dev.vez.app.server;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.NamedGroup;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.standalone.RestoredState;
import dev.vez.ports.storage.ReplicaList;
import dev.vez.ports.storage.ReplicaList.Replica;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates the data folder of a standalone broker from a backup or a salvaged store. {@link
 * RestoredState} describes how the restored state differs from the original.
 *
 * <p>The store is built in {@link DataFolder#incomplete()}, and no broker starts while that folder
 * exists. A single rename turns it into the folder of the stores. A restore that fails or is
 * interrupted therefore never leaves a data folder from which an empty broker could start.
 */
public final class RestoredFolder implements AutoCloseable {

  /**
   * What the new broker contains.
   *
   * @param queues number of queues, including dead-letter queues
   * @param messages number of messages in any state
   * @param time the old broker's wall clock at its last entry; the earliest of all groups
   * @param groups number of named groups
   */
  public record Contents(long queues, long messages, Instant time, int groups) {

    private Contents plus(Contents more) {
      return new Contents(
          queues + more.queues,
          messages + more.messages,
          time.isBefore(more.time) ? time : more.time,
          groups);
    }

    /** Returns a line on what the new broker must configure; empty if it needs nothing. */
    public Optional<String> advice() {
      return groups == 0
          ? Optional.empty()
          : Optional.of("The broker needs groups.max = " + groups + " or more.");
    }
  }

  private final DataFolder folder;

  private RestoredFolder(DataFolder folder) {
    this.folder = folder;
  }

  /**
   * Locks a new data folder, and marks it as incomplete. Writes nothing outside of it.
   *
   * @param dataFolder must be missing, empty, or left over from an earlier attempt
   * @throws StartFailure if it contains anything else, is in use, or cannot be written
   */
  public static RestoredFolder begin(Path dataFolder) {
    return new RestoredFolder(DataFolder.openIncomplete(dataFolder));
  }

  /** The folder in which {@link #restore} expects a group's checkpoint. The caller creates it. */
  public Path checkpoint(int group) {
    return stores().resolve("download-" + group);
  }

  /** The parent of the group folders until the data folder is complete. */
  Path stores() {
    return folder.incomplete();
  }

  /**
   * Creates the stores from the checkpoints, and completes the data folder.
   *
   * @param digests checksum of the state in each checkpoint, by group number
   * @throws StoreException if the checkpoint is damaged, or the store cannot be written
   */
  public Contents restore(Map<Integer, String> digests) throws IOException {
    try (RocksDbStateStores stores = openStores()) {
      for (int group : digests.keySet()) {
        stores.restore(group, checkpoint(group));
        StoreFolders.deleteAll(checkpoint(group));
      }
    }
    return complete(digests);
  }

  /** Returns the named groups that the new store of {@code default} lists. */
  List<NamedGroup> namedGroups() {
    return read(GroupId.DEFAULT.number(), RecordKey.Type.DIRECTORY).stream()
        .flatMap(directory -> ((DirectoryRecord) directory).groups().stream())
        .toList();
  }

  /** Whether a group's new store contains no log entry. */
  boolean isEmpty(int group) {
    return read(group, RecordKey.Type.GROUP).isEmpty();
  }

  private List<StateRecord> read(int group, RecordKey.Type type) {
    List<StateRecord> records = new ArrayList<>();
    try (RocksDbStateStores stores = openStores();
        StateStore store = stores.open(group)) {
      store.scan(type, records::add);
    }
    return records;
  }

  /** Deletes a named group's new store. The broker then starts that group without queues. */
  void discard(int group) {
    try (RocksDbStateStores stores = openStores()) {
      stores.delete(group);
    }
  }

  /**
   * Prepares the stores in {@link #stores} for a new broker, and moves them into place.
   *
   * @param digests expected state checksums by group number; may omit groups
   * @throws StoreException if a store is damaged or empty, or cannot be written
   */
  Contents complete(Map<Integer, String> digests) throws IOException {
    Contents contents;
    try (RocksDbStateStores stores = openStores()) {
      contents =
          stores.groups().stream()
              .map(group -> prepare(stores, group, digests.get(group)))
              .reduce(Contents::plus)
              .orElseThrow();
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    listReplicas();
    Files.move(stores(), folder.groups(), StandardCopyOption.ATOMIC_MOVE);
    folder.markComplete();
    return contents;
  }

  /** Lets the broker detect a store that is lost before its first start. */
  private void listReplicas() {
    List<NamedGroup> groups = namedGroups();
    try (RocksDbStateStores stores = openStores()) {
      List<Replica> replicas =
          groups.stream()
              .filter(each -> stores.exists(each.number()))
              .map(
                  each ->
                      new Replica(
                          each.number(), each.placement().createdIndex(), ReplicaList.State.ACTIVE))
              .toList();
      if (!replicas.isEmpty()) {
        new DiskNodeFiles(folder.path(), stores())
            .saveReplicas(new ReplicaList(/* directoryIndex= */ 0, replicas));
      }
    }
  }

  private Contents prepare(RocksDbStateStores stores, int group, @Nullable String digest) {
    try (StateStore store = stores.open(group)) {
      QueueStateMachine machine =
          QueueStateMachine.recover(store, EngineOptions.DEFAULT.messageCacheBytesMax());
      if (digest != null && !digest.equals(machine.digest().toString())) {
        throw new StoreException(
            "the checksum of the state is " + machine.digest() + ", expected " + digest);
      }
      if (machine.queries().settings().isEmpty()) {
        throw new StoreException("the store contains no log entry");
      }
      Contents contents = contentsOf(machine);
      DiskNodeFiles files = new DiskNodeFiles(folder.path(), stores());
      files.recordMachineVersion(machine.machineVersion());
      RestoredState.apply(
          RestoredState.firstEntry(store, machine, machine.queries().settings().get()),
          machine,
          store,
          files.clockOffset(group));
      return contents;
    }
  }

  private static Contents contentsOf(QueueStateMachine machine) {
    return new Contents(
        machine.queries().counts().size(),
        machine.queries().counts().stream()
            .mapToLong(queue -> queue.pending() + queue.delayed() + queue.leased())
            .sum(),
        Instant.EPOCH
            .plus(machine.logTimeMicros(), ChronoUnit.MICROS)
            .plusMillis(machine.clockOffsetMillis()),
        machine.queries().catalogue().directory().groups().size());
  }

  private RocksDbStateStores openStores() {
    return new RocksDbStateStores(
        stores(), folder.nativeLibraries(), RocksDbOptions.withDefaults(Durability.WAL));
  }

  /** Releases the lock. A folder that was not completed remains marked as incomplete. */
  @Override
  public void close() {
    folder.close();
  }
}
