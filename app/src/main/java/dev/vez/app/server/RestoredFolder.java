package dev.vez.app.server;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.standalone.RestoredState;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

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
   * @param time the old broker's wall clock at its last entry
   */
  public record Contents(long queues, long messages, Instant time) {}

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

  /** The folder in which {@link #restore} expects the checkpoint. The caller creates it. */
  public Path checkpoint() {
    return stores().resolve("download");
  }

  /** The parent of the group folders until the data folder is complete. */
  Path stores() {
    return folder.incomplete();
  }

  /**
   * Creates the store from the checkpoint, and completes the data folder.
   *
   * @param digest checksum of the state in the checkpoint
   * @throws StoreException if the checkpoint is damaged, or the store cannot be written
   */
  public Contents restore(String digest) throws IOException {
    try (RocksDbStateStores stores = openStores()) {
      stores.restore(GroupId.DEFAULT.number(), checkpoint());
    }
    StoreFolders.deleteAll(checkpoint());
    return complete(Optional.of(digest));
  }

  /**
   * Prepares the store in {@link #stores} for a new broker, and moves it into place.
   *
   * @param digest expected checksum of the state, if it is known
   * @throws StoreException if the store is damaged or empty, or cannot be written
   */
  Contents complete(Optional<String> digest) throws IOException {
    Contents contents;
    try (RocksDbStateStores stores = openStores();
        StateStore store = stores.open(GroupId.DEFAULT.number())) {
      QueueStateMachine machine =
          QueueStateMachine.recover(store, EngineOptions.DEFAULT.messageCacheBytesMax());
      if (digest.isPresent() && !digest.get().equals(machine.digest().toString())) {
        throw new StoreException(
            "the checksum of the state is " + machine.digest() + ", expected " + digest.get());
      }
      if (machine.queries().settings().isEmpty()) {
        throw new StoreException("the store contains no log entry");
      }
      contents = contentsOf(machine);
      RestoredState.apply(
          RestoredState.firstEntry(store, machine, machine.queries().settings().get()),
          machine,
          store,
          new ClockOffsetFile(folder.path()));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    Files.move(stores(), folder.groups(), StandardCopyOption.ATOMIC_MOVE);
    folder.markComplete();
    return contents;
  }

  private static Contents contentsOf(QueueStateMachine machine) {
    return new Contents(
        machine.queries().counts().size(),
        machine.queries().counts().stream()
            .mapToLong(queue -> queue.pending() + queue.delayed() + queue.leased())
            .sum(),
        Instant.EPOCH
            .plus(machine.logTimeMicros(), ChronoUnit.MICROS)
            .plusMillis(machine.clockOffsetMillis()));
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
