package dev.vez.ports.storage;

import dev.vez.domain.id.QueueId;
import java.nio.file.Path;

/** Opens the stores of this node, one for each group. Thread-safe. */
public interface StateStoreFactory extends AutoCloseable {

  /**
   * Opens the store, or creates it if it does not exist. It can be open only once.
   *
   * @param group number of the group
   * @throws StoreException if the store cannot be opened or is damaged; nothing is repaired or
   *     deleted
   */
  StateStore open(int group);

  /** Whether the store of a group exists. If not, {@link #open} would create it. */
  boolean exists(int group);

  /**
   * Deletes a store. Blocks. Idempotent. After a crash at any time, the store is either complete or
   * does not exist.
   *
   * @throws StoreException if the store is open or cannot be deleted
   */
  void delete(int group);

  /**
   * As {@link #delete}, but keeps the data where {@code vez store salvage} can read it.
   *
   * @throws StoreException if the store is open or cannot be moved
   */
  void setAside(int group);

  /**
   * Replaces the state with a checkpoint. The store must be closed. The checkpoint is verified
   * first and is not modified. After a crash at any time, the store contains either the old or the
   * new state.
   *
   * @return the position read from the checkpoint
   * @throws StoreException if the checkpoint is missing, damaged, or belongs to another group; the
   *     old state is kept
   */
  AppliedPosition restore(int group, Path checkpoint);

  /**
   * Returns the folder for temporary checkpoints, which is on the disk of the stores and empty
   * after a restart. The default is for stores in memory, which need no folder.
   */
  default Path checkpoints() {
    return Path.of("checkpoints");
  }

  /**
   * Verifies the checksums in one file of a checkpoint, which may read all of it. The default is
   * for stores in memory, which have no files.
   *
   * @throws StoreException if the file is damaged or cannot be read
   */
  default void verify(Path checkpointFile) {}

  /**
   * Frees disk space that deleted records still occupy in the open stores. Reads, writes, {@link
   * StateStore#sync} and {@link StateStore#close} may run concurrently. Stores that have failed are
   * skipped. May block for several seconds. Only one caller at a time is allowed.
   */
  default void reclaim() {}

  /**
   * Tries to write an open store's latest changes to disk, so that they survive a crash without a
   * replay of the Raft log. Blocks. Unlike {@link StateStore#sync}, it guarantees nothing, and may
   * run concurrently with all other calls.
   */
  default void flush(int group) {}

  /**
   * Rewrites the files of each open store in which an erasure has ended since the last time, so
   * that they contain no deleted record. May block for as long as it takes to copy the stores.
   * Otherwise like {@link #reclaim}, which must not run at the same time.
   *
   * @return whether a store was rewritten
   */
  default boolean scrub() {
    return false;
  }

  /**
   * Estimates the disk space that the messages of a queue occupy in an open store, including
   * deleted ones whose space was not reclaimed yet. Reads, writes, {@link StateStore#sync} and
   * {@link StateStore#close} may run concurrently.
   *
   * @param group number of the group that hosts the queue
   * @return number of bytes; 0 if it is unknown, for example because the store is closed
   */
  default long messageBytes(int group, QueueId queue) {
    return 0;
  }

  /**
   * Closes resources that the stores share.
   *
   * @throws StoreException if a store is still open; nothing is closed in this case
   */
  @Override
  void close();
}
