package dev.vez.app.server;

import dev.vez.adapters.rocksdb.StoreMaintenance;
import dev.vez.domain.id.GroupId;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks and salvages the stores of a node that is not running. */
public final class OfflineStores implements AutoCloseable {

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
   * Reads the store completely. If it is damaged, the node does not start with it.
   *
   * @throws StartFailure with the first problem
   */
  public void check() {
    try {
      maintenance.check(GroupId.DEFAULT.number());
    } catch (StoreException e) {
      throw new StartFailure(VezServer.textOf(e), e);
    }
  }

  /** Whether the data folder belongs to a cluster node. */
  public boolean isOfCluster() {
    return new IdentityFile(folder.path()).exists() || Files.exists(folder.consensus());
  }

  /**
   * Copies everything that is readable in the store into the data folder of a new standalone
   * broker. Does not read the Raft log.
   *
   * @param newFolder must be missing, empty, or left over from an earlier attempt
   * @param losses receives a line for each loss
   * @throws StartFailure if the store cannot be salvaged; no broker starts with the new folder then
   */
  public RestoredFolder.Contents salvage(Path newFolder, Consumer<String> losses) {
    try (RestoredFolder target = RestoredFolder.begin(newFolder)) {
      maintenance.salvage(GroupId.DEFAULT.number(), target.stores(), losses);
      return target.complete(Optional.empty());
    } catch (StoreException e) {
      throw new StartFailure("nothing could be salvaged: " + VezServer.textOf(e), e);
    } catch (IOException e) {
      throw new StartFailure("cannot write to " + newFolder + ": " + e, e);
    }
  }

  @Override
  public void close() {
    maintenance.close();
    folder.close();
  }
}
