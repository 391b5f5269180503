package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.folder.DamageFile;
import dev.vez.adapters.rocksdb.folder.GroupFolder;
import dev.vez.adapters.rocksdb.folder.IndexFile;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.adapters.rocksdb.salvage.SalvageSource;
import dev.vez.adapters.rocksdb.salvage.StoreSalvage;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks and salvages the stores of a node that is not running. */
public final class StoreMaintenance implements AutoCloseable {

  private final Path dataFolder;
  private final RocksDbOptions options = RocksDbOptions.withDefaults(Durability.WAL);
  private final SharedMemory memory;

  /**
   * @param dataFolder parent of the group folders
   * @param libraryFolder where RocksDB's native library is kept
   */
  public StoreMaintenance(Path dataFolder, Path libraryFolder) {
    this.dataFolder = dataFolder.toAbsolutePath();
    NativeLibrary.load(libraryFolder);
    this.memory = new SharedMemory(options);
  }

  /** Returns the numbers of the groups that have a store, in ascending order. */
  public List<Integer> groups() {
    return groupsIn(dataFolder);
  }

  /**
   * As {@link #groups}, for the stores that were set aside. They can be checked and salvaged too.
   */
  public List<Integer> groupsSetAside() {
    return groupsIn(dataFolder.resolve(RocksDbStateStores.SET_ASIDE));
  }

  /** Returns the folder of a store that was set aside. */
  public Path folderSetAside(int group) {
    return dataFolder.resolve(
        RocksDbStateStores.SET_ASIDE, RocksDbStateStores.GROUP_FOLDER_PREFIX + group);
  }

  static List<Integer> groupsIn(Path folder) {
    String prefix = RocksDbStateStores.GROUP_FOLDER_PREFIX;
    try (var entries = Files.list(folder)) {
      return entries
          .map(entry -> entry.getFileName().toString())
          .filter(name -> name.matches(prefix + "[0-9]+"))
          .map(name -> Integer.valueOf(name.substring(prefix.length())))
          .sorted()
          .toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw new StoreException("The stores in " + folder + " cannot be listed", e);
    }
  }

  /**
   * Reads a store completely. If it is damaged, the node will not open it again.
   *
   * @throws DamagedStoreException with the first problem
   */
  public void check(int group) {
    try {
      Path store = store(group);
      var damage = new DamageFile(store);
      var inspector = new StoreInspector(options, memory);
      try {
        inspector.verify(store, group);
        inspector.verifyRows(store);
        inspector.requireSynced(store, group);
        damage.delete();
      } catch (DamagedStoreException e) {
        damage.write(e);
        throw e;
      }
    } catch (IOException e) {
      throw new StoreException("The store of group " + group + " could not be checked", e);
    }
  }

  /**
   * Copies everything readable of a store into a new data folder.
   *
   * @param newDataFolder parent of the new group folders
   * @param newGroup number of the group in the new data folder
   * @param update first applies the Raft log to a copy of the store; null if there is no log
   * @param losses receives a line for each lost file and message, and for lost log entries
   * @throws DamagedStoreException if too much is damaged
   */
  public void salvage(
      int group,
      Path newDataFolder,
      int newGroup,
      @Nullable Consumer<StateStore> update,
      Consumer<String> losses) {
    Path to = newDataFolder.toAbsolutePath();
    Path work = to.resolve("working-copy");
    Path updated = to.resolve("updated-copy");
    try (Closeable _ = () -> StoreFolders.deleteAll(work);
        Closeable _ = () -> StoreFolders.deleteAll(updated)) {
      Files.createDirectories(to);
      StoreFolders.deleteAll(work);
      Path store =
          update != null && updateCopy(group, updated, update, losses) ? updated : store(group);
      List<String> files = SalvageSource.prepare(store, work, options, memory);
      files.forEach(file -> losses.accept("Lost file " + file));
      GroupFolder folder = RocksDbStateStores.folder(to, newGroup);
      Path path = folder.begin();
      AppliedPosition position;
      try (var source = Database.openDamaged(work, options, memory);
          var target = Database.create(path, options, memory)) {
        position = new StoreSalvage(source, target, !files.isEmpty(), losses).run(newGroup);
      }
      // The new store is one entry ahead of what was readable.
      reportLostEntries(store, position.index() - 1, losses);
      IndexFile.createAll(path, position.index());
      folder.complete();
    } catch (IOException e) {
      throw new StoreException("The store of group " + group + " could not be salvaged", e);
    }
  }

  /** Returns false if that fails, for example because the store is too damaged. */
  private boolean updateCopy(
      int group, Path copy, Consumer<StateStore> update, Consumer<String> losses)
      throws IOException {
    Path original = store(group);
    StoreFolders.deleteAll(copy);
    try {
      RocksDbStateStores.copy(original, copy);
      new DamageFile(copy).delete(); // The update may not need the damaged rows.
      try (var store =
          new RocksDbStateStore(
              group,
              copy,
              RocksDbOptions.withDefaults(Durability.LOG),
              memory,
              copy.toFile()::getUsableSpace,
              () -> {})) {
        update.accept(store);
        store.sync();
      }
      return true;
    } catch (StoreException | IOException e) {
      StoreFolders.deleteAll(copy);
      losses.accept("Lost any entries that are only in the Raft log: " + e.getMessage());
      return false;
    }
  }

  /** RocksDB silently stops at the first unreadable record of its write-ahead log. */
  private static void reportLostEntries(Path store, long readable, Consumer<String> losses)
      throws IOException {
    try {
      long synced = IndexFile.synced(store).index();
      if (readable < synced) {
        losses.accept(
            "Lost the last %d log entries, including their messages and acks"
                .formatted(synced - readable));
      }
    } catch (DamagedStoreException e) {
      losses.accept("Lost file synced, so it is unknown whether the last log entries are missing");
    }
  }

  private Path store(int group) throws IOException {
    Optional<Path> aside =
        RocksDbStateStores.folder(dataFolder.resolve(RocksDbStateStores.SET_ASIDE), group)
            .current();
    return RocksDbStateStores.folder(dataFolder, group)
        .current()
        .or(() -> aside)
        .orElseThrow(
            () ->
                new DamagedStoreException(
                    "The store of group " + group + " is missing in " + dataFolder));
  }

  @Override
  public void close() {
    memory.close();
  }
}
