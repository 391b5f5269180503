package dev.vez.app.server;

import dev.vez.ports.storage.DamagedStoreException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds recovery instructions for missing or damaged data. */
final class RecoveryAdvice {

  private RecoveryAdvice() {}

  /**
   * The start failure for missing or damaged data, with all ways to recover. Empty if the failure
   * has another cause.
   *
   * @param folder data folder of the node
   * @param nodeId number of the node in its cluster, null for a standalone node
   */
  static Optional<StartFailure> forDamage(Throwable failure, Path folder, @Nullable Long nodeId) {
    return damageIn(failure).map(damage -> new StartFailure(text(damage, folder, nodeId), failure));
  }

  /**
   * Returns the missing or damaged data that has caused a failure; empty if it has another cause.
   */
  static Optional<DamagedStoreException> damageIn(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof DamagedStoreException damage) {
        return Optional.of(damage);
      }
    }
    return Optional.empty();
  }

  private static String text(DamagedStoreException damage, Path folder, @Nullable Long nodeId) {
    String problem =
        """
        stored data is missing or damaged, so this node has stopped: %s
        Nothing was changed in %s. Choose one way to recover:
          * If files were moved or a disk is not mounted, put them back and start again.
        """
            .formatted(VezServer.textOf(damage), folder);
    return nodeId == null
        ? problem
            + """
              * Restore the latest backup with "vez backup restore". Newer messages are lost.
              * Salvage the readable data into a new data folder, and start with that folder:
                vez store salvage --data-dir %s --to NEW_FOLDER
              * Start with a new, empty data folder. All queues and messages are lost.
            The steps are in docs/operations/recovery.md."""
                .formatted(folder)
        : problem
            + """
              * Start the other nodes, then restart this node: it rebuilds itself from them.
              * If that fails and "vez cluster status" on another node shows a leader and a majority of
                voters, run "vez cluster remove %d" there. Then start this node with an empty data
                folder and cluster.peers.
            Otherwise keep this data folder: it may contain the only copy. Do not restore a backup of
            it, which lacks votes and acknowledged entries. The steps are in docs/operations/recovery.md."""
                .formatted(nodeId);
  }
}
