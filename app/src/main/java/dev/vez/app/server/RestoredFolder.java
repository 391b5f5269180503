package dev.vez.app.server;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.domain.queue.QueueStateMachine;
import dev.vez.domain.statemachine.LogEntry;
import dev.vez.engine.EngineOptions;
import dev.vez.engine.delivery.QueueGroup;
import dev.vez.engine.standalone.RestoredState;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Creates the data folder of a standalone broker from a checkpoint of another broker. */
public final class RestoredFolder {

  private RestoredFolder() {}

  /**
   * Creates the data folder. {@link RestoredState} describes how its state differs from the
   * checkpoint.
   *
   * @param dataFolder must not exist or be empty
   * @param digest checksum of the state in the checkpoint
   * @throws StartFailure if the checkpoint is damaged, or the folder cannot be written
   */
  public static void create(Path dataFolder, Path checkpoint, String digest) {
    OfflineStores.requireEmpty(dataFolder);
    try (DataFolder folder = DataFolder.open(dataFolder)) {
      // No broker finds the stores before they are complete.
      Path incomplete = folder.path().resolve("restoring");
      try {
        restore(incomplete, folder.nativeLibraries(), checkpoint, digest);
        Files.move(incomplete, folder.groups(), StandardCopyOption.ATOMIC_MOVE);
        folder.markComplete();
      } finally {
        StoreFolders.deleteAll(incomplete);
      }
    } catch (IOException | StoreException e) {
      throw new StartFailure("the backup cannot be restored: " + VezServer.textOf(e), e);
    }
  }

  private static void restore(Path target, Path libraries, Path checkpoint, String digest) {
    try (RocksDbStateStores stores =
        new RocksDbStateStores(target, libraries, RocksDbOptions.withDefaults(Durability.WAL))) {
      stores.restore(QueueGroup.NUMBER, checkpoint);
      try (StateStore store = stores.open(QueueGroup.NUMBER)) {
        beginAnew(store, digest);
      }
    }
  }

  private static void beginAnew(StateStore store, String digest) {
    QueueStateMachine machine =
        QueueStateMachine.recover(store, EngineOptions.DEFAULT.messageCacheBytesMax());
    if (!machine.digest().toString().equals(digest)) {
      throw new StartFailure(
          "the backup is damaged: the checksum of its state is "
              + machine.digest()
              + ", but it was "
              + digest);
    }
    if (machine.settings().isEmpty()) {
      return; // The broker had just been created.
    }
    LogEntry first = RestoredState.firstEntry(store, machine, machine.settings().get());
    RestoredState.apply(first, machine, store);
  }
}
