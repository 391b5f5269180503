package dev.vez.app.server;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.app.config.HostAndPort;
import dev.vez.app.runtime.DiskSpace;
import dev.vez.app.runtime.FilePermissions;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folder with all durable data, locked by one server at a time. The operating system releases
 * the lock when the process ends for any reason. The lock file itself remains.
 */
final class DataFolder implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DataFolder.class);

  private static final String LOCK_FILE = "lock";
  private static final String MEMBERS_FILE = "members";
  private static final String INCOMPLETE = "incomplete";
  private static final String NATIVE_LIBRARIES = "native";

  /** What a new volume or a failed restore may contain, apart from hidden files. */
  private static final Set<String> WITHOUT_DATA =
      Set.of(
          "lost+found",
          LOCK_FILE,
          VersionFile.NAME,
          VersionFile.NAME + ".new",
          ClockOffsetFile.NAME,
          ClockOffsetFile.NAME + ".new",
          INCOMPLETE,
          NATIVE_LIBRARIES,
          DiskSpace.START_RESERVE);

  private final Path path;
  private final FileChannel lock;

  private DataFolder(Path path, FileChannel lock) {
    this.path = path;
    this.lock = lock;
  }

  /**
   * Locks the folder. If it does not exist, creates it such that only the user of this process can
   * read the messages in it.
   *
   * @throws StartFailure if it cannot be created, another server uses it, or it contains data of
   *     another program, of an unsupported machine version, or of a restore that did not finish
   */
  static DataFolder open(Path folder) {
    return open(folder, /* isIncomplete= */ false);
  }

  /**
   * Locks a folder without data, and creates {@link #incomplete} in it, or empties that.
   *
   * @throws StartFailure if it contains data, cannot be created, or is in use
   */
  static DataFolder openIncomplete(Path folder) {
    return open(folder, /* isIncomplete= */ true);
  }

  private static DataFolder open(Path folder, boolean isIncomplete) {
    Path path = folder.toAbsolutePath().normalize();
    // A RocksDB file name. Vez keeps its stores in subfolders; Fila uses the top-level folder.
    if (Files.exists(path.resolve("CURRENT"))) {
      throw new StartFailure(
          "the data folder "
              + path
              + " contains another program's database (Fila's, for example), which Vez cannot"
              + " read; choose a new folder with --data-dir or VEZ_DATA_DIR (see"
              + " docs/guides/migrating-from-fila.md)");
    }
    try {
      FilePermissions.createPrivateFolder(path);
      if (isIncomplete) {
        requireNoData(path);
      }
      FileChannel channel =
          FileChannel.open(
              path.resolve(LOCK_FILE),
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE);
      if (tryLock(channel) == null) {
        String owner = owner(channel);
        channel.close();
        throw new StartFailure("the data folder " + path + " is in use by another server" + owner);
      }
      DataFolder opened = new DataFolder(path, channel);
      try {
        if (isIncomplete) {
          opened.markIncomplete();
        } else {
          opened.requireComplete();
        }
        opened.checkVersion();
        StartupDiskReserve.use(path);
        channel.truncate(0);
        channel.write(
            ByteBuffer.wrap(
                Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)));
      } catch (IOException | RuntimeException e) {
        channel.close();
        throw e;
      }
      return opened;
    } catch (AccessDeniedException e) {
      throw new StartFailure(
          "the data folder %s cannot be used: permission denied for %s; the folder and its files must"
                  .formatted(path, e.getFile())
              + " belong to the user that runs Vez",
          e);
    } catch (IOException e) {
      throw new StartFailure("the data folder " + path + " cannot be used: " + e, e);
    }
  }

  private static void requireNoData(Path path) throws IOException {
    for (Path each : entriesOf(path)) {
      String name = each.getFileName().toString();
      if (!WITHOUT_DATA.contains(name) && !name.startsWith(".")) {
        throw new StartFailure(
            "the new data folder %s is not empty: it contains \"%s\". Nothing was changed"
                .formatted(path, name));
      }
    }
  }

  private static List<Path> entriesOf(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.sorted().toList();
    }
  }

  private void markIncomplete() throws IOException {
    // Again, because a broker may have used the folder before this process got the lock.
    requireNoData(path);
    FilePermissions.createPrivateFolder(incomplete());
    for (Path left : entriesOf(incomplete())) {
      StoreFolders.deleteAll(left);
    }
  }

  private void requireComplete() {
    if (Files.exists(incomplete())) {
      throw new StartFailure(
          """
          the data folder %s is incomplete: "vez backup restore" or "vez store salvage" failed or was interrupted
          Run that command again. To start without any queues and messages instead, delete %s"""
              .formatted(path, incomplete()));
    }
  }

  private void checkVersion() throws IOException {
    if (hasStores()) {
      VersionFile.requireSupported(path);
    } else {
      VersionFile.create(path);
    }
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException heldByThisProcess) {
      return null;
    }
  }

  private static String owner(FileChannel channel) throws IOException {
    ByteBuffer pid = ByteBuffer.allocate(20);
    channel.read(pid, 0);
    pid.flip();
    String text = StandardCharsets.US_ASCII.decode(pid).toString();
    return text.isEmpty() ? "" : " (process " + text + ")";
  }

  /** The absolute path of the folder. */
  Path path() {
    return path;
  }

  /** Folder for the store. */
  Path groups() {
    return path.resolve("groups");
  }

  /** Folder in which {@link RestoredFolder} builds the stores. No broker starts while it exists. */
  Path incomplete() {
    return path.resolve(INCOMPLETE);
  }

  /**
   * Opens the stores of this node, or creates them in a new folder.
   *
   * @throws DamagedStoreException if the store is missing
   */
  RocksDbStateStores openStores(RocksDbOptions options) {
    RocksDbStateStores stores =
        new RocksDbStateStores(createPrivate(groups()), nativeLibraries(), options);
    try {
      if (!stores.exists(GroupId.DEFAULT.number())) {
        if (Files.exists(marker())) {
          throw new DamagedStoreException("The store is missing in " + groups());
        }
        stores.open(GroupId.DEFAULT.number()).close();
      }
      markComplete();
      return stores;
    } catch (IOException e) {
      stores.close();
      throw new StartFailure("the data folder " + path + " cannot be used: " + e, e);
    } catch (RuntimeException e) {
      stores.close();
      throw e;
    }
  }

  /**
   * Creates a subfolder for messages unless it exists, and returns it. The data folder itself may
   * be readable by everyone if Vez has not created it.
   */
  Path createPrivate(Path subfolder) {
    try {
      FilePermissions.createPrivateFolder(subfolder);
      return subfolder;
    } catch (IOException e) {
      throw new StartFailure("the data folder " + path + " cannot be used: " + e, e);
    }
  }

  /** Exists once the store was created, so that a missing store does not look like a new node. */
  private Path marker() {
    return path.resolve("stores");
  }

  /** Records that this folder has a store. */
  void markComplete() throws IOException {
    if (!Files.exists(marker())) {
      IdentityFile.replace(marker(), "This node does not start if its store is missing.\n");
    }
  }

  /** Folder for the Raft log, on a node in a cluster. */
  Path consensus() {
    return path.resolve("consensus");
  }

  /**
   * Folder in which a standalone node's Raft log is built when the node becomes part of a cluster.
   */
  Path newConsensus() {
    return path.resolve("consensus.new");
  }

  /** Whether the folder contains stores or Raft logs, or their marker file. */
  boolean hasStores() {
    return Files.exists(marker()) || Files.exists(groups()) || Files.exists(consensus());
  }

  /**
   * Checks that there is enough disk space for a second copy of all stores and Raft logs.
   *
   * @throws StartFailure if there is not
   */
  void requireSpaceForCopy(StartFailure damage) {
    try {
      long needed = DiskSpace.bytesOf(groups()) + DiskSpace.bytesOf(consensus());
      long free = Files.getFileStore(path).getUsableSpace();
      if (free < needed) {
        throw new StartFailure(
            damage.getMessage()
                + ("\nRebuilding this node needs %d MiB of free disk space, but only %d MiB are"
                        + " available")
                    .formatted(needed >> 20, free >> 20),
            damage);
      }
    } catch (IOException e) {
      throw new StartFailure("cannot determine the free disk space of " + path + ": " + e, e);
    }
  }

  /**
   * Moves all stores and Raft logs into a new folder beside them.
   *
   * @return that folder
   * @throws StartFailure if they cannot be moved
   */
  Path setAside() {
    try {
      int number = 1;
      while (Files.exists(path.resolve("damaged-" + number))) {
        number++;
      }
      Path aside = Files.createDirectory(path.resolve("damaged-" + number));
      // The marker first: with it, an interrupted move would look like missing stores.
      for (Path each : List.of(marker(), groups(), consensus())) {
        if (Files.exists(each)) {
          Files.move(each, aside.resolve(each.getFileName()));
        }
      }
      return aside;
    } catch (IOException e) {
      throw new StartFailure("the damaged data in " + path + " cannot be moved: " + e, e);
    }
  }

  /** Returns the addresses that {@link #saveMembers} has written, as far as they are readable. */
  List<String> addressesOfMembers() {
    Path saved = path.resolve(MEMBERS_FILE);
    try {
      return Files.exists(saved)
          ? Files.readAllLines(saved, StandardCharsets.ISO_8859_1).stream()
              .filter(line -> HostAndPort.parse(line).isPresent())
              .toList()
          : List.of();
    } catch (IOException e) {
      LOG.warn("Cannot read the peer addresses from {}", saved, e);
      return List.of();
    }
  }

  /**
   * Saves the peer addresses of all members outside the stores, so that this node can find its
   * peers even if the stores are damaged. A failure is only logged.
   */
  void saveMembers(List<String> addresses) {
    try {
      IdentityFile.replace(path.resolve(MEMBERS_FILE), String.join("\n", addresses));
    } catch (IOException e) {
      LOG.warn("Cannot save the peer addresses to {}", path, e);
    }
  }

  /** Folder for extracted native libraries, which are reused by later starts. */
  Path nativeLibraries() {
    return path.resolve(NATIVE_LIBRARIES);
  }

  /** Releases the lock. Call this after the stores were closed, which frees disk space. */
  @Override
  public void close() {
    StartupDiskReserve.restore(path);
    try {
      lock.close();
    } catch (IOException e) {
      throw new IllegalStateException("Cannot release the lock on the data folder " + path, e);
    }
  }
}
