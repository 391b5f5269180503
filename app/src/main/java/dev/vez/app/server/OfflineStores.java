package dev.vez.app.server;

import dev.vez.adapters.rocksdb.StoreMaintenance;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.NamedGroup;
import dev.vez.engine.standalone.LogReplay;
import dev.vez.ports.consensus.StoredLog;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.ReplicaList;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Checks and salvages the stores of a node that is not running. */
public final class OfflineStores implements AutoCloseable {

  private static final int DEFAULT = GroupId.DEFAULT.number();

  private final DataFolder folder;
  private final StoreMaintenance maintenance;

  private OfflineStores(DataFolder folder) {
    this.folder = folder;
    this.maintenance = new StoreMaintenance(folder.groups(), folder.nativeLibraries());
  }

  /**
   * Locks a data folder.
   *
   * @throws StartFailure if it does not exist or a node uses it
   */
  public static OfflineStores open(Path dataFolder) {
    if (!Files.isDirectory(dataFolder)) {
      throw new StartFailure("the data folder " + dataFolder.toAbsolutePath() + " does not exist");
    }
    DataFolder folder = DataFolder.open(dataFolder);
    try {
      return new OfflineStores(folder);
    } catch (RuntimeException e) {
      folder.close();
      throw e;
    }
  }

  /**
   * Reads all stores completely. If one is damaged, the node does not start with it.
   *
   * @return the number of stores
   * @throws StartFailure with the first problem
   */
  public int check() {
    try {
      Set<Integer> groups = new TreeSet<>(maintenance.groups());
      groups.add(DEFAULT);
      new DiskNodeFiles(folder.path(), folder.groups())
          .loadReplicas().replicas().stream()
              .filter(replica -> replica.state() == ReplicaList.State.ACTIVE)
              .forEach(replica -> groups.add(replica.group()));
      groups.forEach(maintenance::check);
      return groups.size();
    } catch (StoreException e) {
      throw new StartFailure(VezServer.textOf(e), e);
    }
  }

  /** Returns the numbers of the groups that were deleted by force, and whose stores remain. */
  public List<Integer> groupsSetAside() {
    return maintenance.groupsSetAside();
  }

  /** Returns the folders that remain of a group that was deleted by force. */
  public List<Path> foldersSetAside(int group) {
    return Stream.concat(
            Stream.of(maintenance.folderSetAside(group)),
            logOf(group).map(StoredLog::folder).stream())
        .filter(Files::exists)
        .toList();
  }

  /** Whether the data folder belongs to a cluster node. */
  public boolean isOfCluster() {
    return new IdentityFile(folder.path()).exists() || Files.exists(folder.consensus());
  }

  /**
   * Copies everything that is readable in the stores and Raft logs into the data folder of a new
   * standalone broker.
   *
   * @param group 0 for all groups, or the number of the only group to copy. Its queues then belong
   *     to {@code default}
   * @param newFolder must be missing, empty, or left over from an earlier attempt
   * @param losses receives a line for each loss
   * @throws StartFailure if the store cannot be salvaged; no broker starts with the new folder then
   */
  public RestoredFolder.Contents salvage(int group, Path newFolder, Consumer<String> losses) {
    try (RestoredFolder target = RestoredFolder.begin(newFolder)) {
      salvageGroup(group, target, DEFAULT, losses);
      if (group == DEFAULT) {
        salvageNamedGroups(target, losses);
      }
      return target.complete(Map.of());
    } catch (StoreException e) {
      throw new StartFailure("nothing could be salvaged: " + VezServer.textOf(e), e);
    } catch (IOException e) {
      throw new StartFailure("cannot write to " + newFolder + ": " + e, e);
    }
  }

  private void salvageGroup(
      int group, RestoredFolder target, int newGroup, Consumer<String> losses) {
    StoredLog log = logOf(group).orElse(null);
    if (log == null && isOfCluster()) {
      losses.accept("Lost file identity, without which the Raft log cannot be found");
    }
    maintenance.salvage(
        group,
        target.stores(),
        newGroup,
        log == null ? null : store -> LogReplay.run(log, store, losses),
        losses);
  }

  /** Empty for a standalone broker, or if the node's identity is unreadable. */
  private Optional<StoredLog> logOf(int group) {
    try {
      return new IdentityFile(folder.path())
          .read()
          .map(node -> ConsensusLibraries.storedLog(node, folder.consensus(), group));
    } catch (StartFailure damaged) {
      return Optional.empty();
    }
  }

  private void salvageNamedGroups(RestoredFolder target, Consumer<String> losses) {
    Set<Integer> unlisted = new TreeSet<>(maintenance.groups());
    unlisted.addAll(groupsSetAside());
    unlisted.remove(DEFAULT);
    for (NamedGroup group : target.namedGroups()) {
      int number = group.number();
      unlisted.remove(number);
      try {
        salvageGroup(number, target, number, loss -> losses.accept(group.id().logPrefix() + loss));
        if (target.isEmpty(number)) {
          throw new DamagedStoreException("Its store contains no log entry");
        }
      } catch (DamagedStoreException e) {
        target.discard(number);
        losses.accept(
            "Lost all queues of group %s (number %d): %s"
                .formatted(group.name(), number, VezServer.textOf(e)));
      }
    }
    unlisted.forEach(
        number ->
            losses.accept(
                "Skipped the store of a deleted or unknown group; salvage it with --group "
                    + number));
  }

  @Override
  public void close() {
    maintenance.close();
    folder.close();
  }
}
