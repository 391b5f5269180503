package dev.vez.adapters.ratis;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the snapshots as {@code sm/INDEX-TERM/}, each with a manifest. A snapshot is written to a
 * separate directory and renamed once it is complete and synced. The latest one is retained, and
 * older ones as long as they are being sent.
 *
 * <p>Ratis replaces the whole {@code sm} directory by a received snapshot in two renames. If a
 * crash interrupts this, {@link #init} completes or reverts it.
 */
final class SnapshotFolders implements StateMachineStorage {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotFolders.class);

  private static final Pattern NAME = Pattern.compile("(\\d+)-(\\d+)");

  /** A snapshot whose files were not accessed for this long is no longer being sent. */
  private static final long SENDING_SECONDS = 60;

  private final List<RetainedSnapshot> older = new ArrayList<>();
  private final Executor deletions;
  private boolean isClosed;
  private @Nullable Path root;
  private volatile @Nullable RetainedSnapshot latest;

  /**
   * @param deletions runs the deletion of snapshots, which can take long and must not block the
   *     thread that applies entries
   */
  SnapshotFolders(Executor deletions) {
    this.deletions = deletions;
  }

  @Override
  public void init(RaftStorage storage) throws IOException {
    init(storage.getStorageDir().getRoot().toPath().toAbsolutePath().normalize());
  }

  /** Reads the existing snapshots of a group and cleans up after a crash. */
  synchronized void init(Path group) throws IOException {
    root = group;
    recoverReplacement();
    SnapshotFiles.delete(making());
    SnapshotFiles.delete(receiving());
    Files.createDirectories(kept());
    rescan();
  }

  /** Returns the path for the next checkpoint and deletes the remains of an earlier attempt. */
  synchronized Path newCheckpoint() throws IOException {
    SnapshotFiles.delete(making());
    Files.createDirectories(making());
    return making().resolve(RetainedSnapshot.CHECKPOINT);
  }

  /** Publishes the checkpoint made at {@link #newCheckpoint} as the latest snapshot. */
  synchronized void keep(TermIndex position) throws IOException {
    SnapshotManifest manifest = SnapshotManifest.ofFolder(making());
    manifest.write(making());
    SnapshotFiles.sync(
        making().resolve(SnapshotManifest.NAME)); // The listener has already synced the checkpoint.
    SnapshotFiles.sync(making());
    Path folder = kept().resolve(position.getIndex() + "-" + position.getTerm());
    Files.createDirectories(kept());
    Files.move(making(), folder, StandardCopyOption.ATOMIC_MOVE);
    SnapshotFiles.sync(kept());
    RetainedSnapshot before = latest;
    latest = new RetainedSnapshot(position, folder, manifest.files(folder));
    if (before != null) {
      older.add(before);
    }
  }

  /** Syncs the files of a received snapshot. */
  void syncReceived() throws IOException {
    SnapshotFiles.syncAll(receiving());
  }

  /** Reads the snapshots again after Ratis has replaced them. */
  synchronized void rescan() throws IOException {
    older.clear();
    latest = null;
    for (Path folder : SnapshotFiles.list(kept())) {
      Matcher name = NAME.matcher(folder.getFileName().toString());
      if (!name.matches() || !Files.exists(folder.resolve(SnapshotManifest.NAME))) {
        LOG.warn("Deleting incomplete snapshot {}", folder);
        SnapshotFiles.delete(folder);
        continue;
      }
      SnapshotManifest manifest = SnapshotManifest.read(folder);
      manifest.restore(folder);
      TermIndex position =
          TermIndex.valueOf(Long.parseLong(name.group(2)), Long.parseLong(name.group(1)));
      older.add(new RetainedSnapshot(position, folder, manifest.files(folder)));
    }
    older.sort(Comparator.comparingLong(RetainedSnapshot::getIndex));
    if (!older.isEmpty()) {
      latest = older.removeLast();
    }
    deleteOlder();
  }

  @Override
  public @Nullable RetainedSnapshot getLatestSnapshot() {
    return latest;
  }

  @Override
  public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) {
    deletions.execute(this::deleteOlderLater);
  }

  @Override
  public void format() {}

  @Override
  public File getSnapshotDir() {
    return kept().toFile();
  }

  @Override
  public File getTmpDir() {
    return receiving().toFile();
  }

  /** Stops all deletions, as the directory may be opened again soon. Waits for a running one. */
  synchronized void close() {
    isClosed = true;
  }

  private synchronized void deleteOlder() throws IOException {
    if (isClosed) {
      return;
    }
    Iterator<RetainedSnapshot> each = older.iterator();
    boolean left = false;
    while (each.hasNext()) {
      RetainedSnapshot snapshot = each.next();
      if (snapshot.wasReadWithin(SENDING_SECONDS)) {
        left = true;
      } else {
        SnapshotFiles.delete(snapshot.folder());
        each.remove();
      }
    }
    if (left) {
      CompletableFuture.delayedExecutor(SENDING_SECONDS, TimeUnit.SECONDS)
          .execute(this::deleteOlderLater);
    }
  }

  private void deleteOlderLater() {
    try {
      deleteOlder();
    } catch (IOException | UncheckedIOException e) {
      LOG.warn("Could not delete an old snapshot, will retry after the next one", e);
    }
  }

  /**
   * Completes or reverts an interrupted replacement. Ratis renames {@code sm} to {@code sm.tmp...},
   * renames the received directory to {@code sm}, and then deletes {@code sm.tmp...}.
   */
  private void recoverReplacement() throws IOException {
    boolean replaced = !SnapshotFiles.list(kept()).isEmpty();
    for (Path sibling : SnapshotFiles.list(root()).reversed()) {
      if (!sibling.getFileName().toString().startsWith("sm.tmp")) {
        continue;
      }
      if (replaced) {
        SnapshotFiles.delete(sibling);
      } else {
        SnapshotFiles.delete(kept());
        Files.move(sibling, kept(), StandardCopyOption.ATOMIC_MOVE);
        replaced = true;
      }
    }
  }

  private Path root() {
    Path current = root;
    if (current == null) {
      throw new IllegalStateException("The snapshot directory is not initialized yet");
    }
    return current;
  }

  private Path kept() {
    return root().resolve("sm");
  }

  private Path making() {
    return root().resolve("making");
  }

  private Path receiving() {
    return root().resolve("receiving");
  }
}
