package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.folder.GroupFolder;
import dev.vez.adapters.rocksdb.folder.IndexFile;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.adapters.rocksdb.format.StoreHeader;
import dev.vez.domain.id.QueueId;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.FreeDiskSpace;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.rocksdb.Env;
import org.rocksdb.Options;
import org.rocksdb.Priority;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/** Opens the stores of a node: a RocksDB database for each group. Thread-safe. */
public final class RocksDbStateStores implements StateStoreFactory {

  static final String GROUP_FOLDER_PREFIX = "group-";

  /** Subfolder for the stores that were {@linkplain #setAside set aside}. */
  static final String SET_ASIDE = "set-aside";

  /** Subfolder for the stores that are being deleted. Emptied at startup. */
  private static final String DELETED = "deleted";

  /** Maximum number of stores that flush at the same time, and of those that compact. */
  private static final int BACKGROUND_THREADS_MAX = 8;

  private final Path dataFolder;
  private final RocksDbOptions options;
  private final FreeDiskSpace space;
  private final SharedMemory memory;
  private final Set<Integer> inUse = new HashSet<>();
  private final Map<Integer, RocksDbStateStore> open = new ConcurrentSkipListMap<>();
  private boolean closed;

  /**
   * Prepares the folders and loads RocksDB's native library. Opens no store yet.
   *
   * @param dataFolder parent of the group folders; created if missing. The caller must keep other
   *     processes from using it
   * @param libraryFolder where RocksDB's native library is kept between starts; created if missing.
   *     Only the first instance in a process loads the library
   * @param options memory and disk usage
   * @throws StoreException if the folder cannot be created
   */
  public RocksDbStateStores(Path dataFolder, Path libraryFolder, RocksDbOptions options) {
    this(dataFolder, libraryFolder, options, () -> usableBytes(dataFolder));
  }

  RocksDbStateStores(
      Path dataFolder, Path libraryFolder, RocksDbOptions options, FreeDiskSpace space) {
    this.dataFolder = dataFolder.toAbsolutePath();
    this.options = options;
    this.space = space;
    try {
      Files.createDirectories(this.dataFolder);
      StoreFolders.deleteAll(checkpoints());
      StoreFolders.deleteAll(this.dataFolder.resolve(DELETED));
    } catch (IOException e) {
      throw new StoreException("The folder " + this.dataFolder + " could not be prepared", e);
    }
    NativeLibrary.load(libraryFolder);
    this.memory = new SharedMemory(options);
    // All databases of a process share these pools. With RocksDB's single thread, a long compaction
    // in one group would stall the writes of the others.
    int threads = Math.min(BACKGROUND_THREADS_MAX, 1 + options.shares().groupsMax());
    Env.getDefault()
        .incBackgroundThreadsIfNeeded(threads, Priority.LOW)
        .incBackgroundThreadsIfNeeded(threads, Priority.HIGH);
  }

  @Override
  public boolean exists(int group) {
    try {
      return folder(group).current().isPresent();
    } catch (IOException e) {
      throw new StoreException("The stores in " + dataFolder + " cannot be listed", e);
    }
  }

  /** Returns the numbers of the groups that have a store, in ascending order. */
  public List<Integer> groups() {
    return StoreMaintenance.groupsIn(dataFolder).stream().filter(this::exists).toList();
  }

  @Override
  public StateStore open(int group) {
    reserve(group);
    try {
      GroupFolder folder = folder(group);
      if (folder.current().isEmpty()) {
        create(group, folder);
      }
      folder.deleteOthers();
      var store =
          new RocksDbStateStore(
              group,
              folder.current().orElseThrow(),
              options.forGroup(group),
              memory,
              space,
              () -> release(group));
      open.put(group, store);
      return store;
    } catch (IOException e) {
      release(group);
      throw new StoreException("The store of group " + group + " could not be opened", e);
    } catch (RuntimeException | Error e) {
      release(group);
      throw e;
    }
  }

  private void create(int group, GroupFolder folder) throws IOException {
    Path path = folder.begin();
    try (var database = Database.create(path, options.forGroup(group), memory)) {
      database.complete(new StoreHeader(group, AppliedPosition.NONE));
    } catch (RocksDBException e) {
      throw new StoreException("The store of group " + group + " could not be created", e);
    }
    IndexFile.createAll(path, 0);
    folder.complete();
  }

  @Override
  public void delete(int group) {
    reserve(group);
    try {
      Path moved = dataFolder.resolve(DELETED).resolve(GROUP_FOLDER_PREFIX + group);
      StoreFolders.deleteAll(moved); // Left over if an earlier call has failed.
      moveInto(DELETED, group);
      StoreFolders.deleteAll(moved);
    } catch (IOException e) {
      throw new StoreException("The store of group " + group + " could not be deleted", e);
    } finally {
      release(group);
    }
  }

  @Override
  public void setAside(int group) {
    reserve(group);
    try {
      moveInto(SET_ASIDE, group);
    } catch (IOException e) {
      throw new StoreException("The store of group " + group + " could not be set aside", e);
    } finally {
      release(group);
    }
  }

  private void moveInto(String subfolder, int group) throws IOException {
    Path folder = dataFolder.resolve(GROUP_FOLDER_PREFIX + group);
    if (Files.exists(folder)) {
      StoreFolders.moveInto(folder, dataFolder.resolve(subfolder));
    }
  }

  @Override
  public AppliedPosition restore(int group, Path checkpoint) {
    reserve(group);
    try {
      var position = new StoreInspector(options, memory).verify(checkpoint, group);
      GroupFolder folder = folder(group);
      Path path = folder.begin();
      copy(checkpoint, path);
      IndexFile.createAll(path, position.index());
      folder.complete();
      return position;
    } catch (IOException e) {
      throw new StoreException(
          "The store of group " + group + " could not be replaced by a checkpoint", e);
    } finally {
      release(group);
    }
  }

  static void copy(Path checkpoint, Path path) throws IOException {
    StoreFolders.create(path);
    try (var files = Files.newDirectoryStream(checkpoint)) {
      for (Path file : files) {
        Path copy = path.resolve(file.getFileName());
        if (file.toString().endsWith(".sst")) {
          StoreFolders.linkOrCopy(file, copy); // RocksDB never changes these files.
        } else {
          Files.copy(file, copy);
        }
        // A checkpoint received over the network may not be durable yet.
        StoreFolders.sync(copy);
      }
    }
  }

  @Override
  public Path checkpoints() {
    return dataFolder.resolve("checkpoints");
  }

  /** Reads only SST files. The others were read when the checkpoint was created. */
  @Override
  public void verify(Path checkpointFile) {
    if (checkpointFile.toString().endsWith(".sst")) {
      try (var defaults = new Options();
          var reader = new SstFileReader(defaults)) {
        reader.open(checkpointFile.toString());
        reader.verifyChecksum();
      } catch (RocksDBException e) {
        throw FailureClassifier.of(
            "The file " + checkpointFile.getFileName() + " is unreadable", e);
      }
    }
  }

  @Override
  public void reclaim() {
    open.values().forEach(RocksDbStateStore::reclaim);
  }

  @Override
  public void flush(int group) {
    RocksDbStateStore store = open.get(group);
    if (store != null) {
      store.flush();
    }
  }

  @Override
  public boolean scrub() {
    boolean isAny = false;
    for (RocksDbStateStore store : open.values()) {
      isAny |= store.scrub();
    }
    return isAny;
  }

  @Override
  public long messageBytes(int group, QueueId queue) {
    RocksDbStateStore store = open.get(group);
    return store == null ? 0 : store.messageBytes(queue);
  }

  @Override
  public synchronized void close() {
    if (!inUse.isEmpty()) {
      throw new StoreException("The stores of groups " + inUse + " must be closed first");
    }
    if (!closed) {
      closed = true;
      memory.close();
    }
  }

  private static long usableBytes(Path folder) {
    try {
      return Files.getFileStore(folder).getUsableSpace();
    } catch (IOException e) {
      throw new StoreException("Cannot determine the free disk space of " + folder, e);
    }
  }

  private GroupFolder folder(int group) {
    return folder(dataFolder, group);
  }

  static GroupFolder folder(Path dataFolder, int group) {
    return new GroupFolder(dataFolder.resolve(GROUP_FOLDER_PREFIX + group));
  }

  private synchronized void reserve(int group) {
    if (closed) {
      throw new StoreException("The stores in " + dataFolder + " are closed");
    }
    if (!inUse.add(group)) {
      throw new StoreException("The store of group " + group + " is already open");
    }
  }

  private synchronized void release(int group) {
    open.remove(group);
    inUse.remove(group);
  }
}
