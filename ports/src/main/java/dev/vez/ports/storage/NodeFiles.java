package dev.vez.ports.storage;

import dev.vez.ports.runtime.ClockOffsetStore;

/**
 * What a node keeps across restarts besides its stores and logs. None of it is replicated. All
 * methods may block.
 */
public interface NodeFiles {

  /** Returns the clock offset of a group. Each group has its own log time. */
  ClockOffsetStore clockOffset(int group);

  /** Deletes the clock offset of a group, if there is one. */
  void deleteClockOffset(int group);

  /**
   * Returns the last saved list; {@link ReplicaList#EMPTY} if there is none.
   *
   * @throws StoreException if it is unreadable or damaged
   */
  ReplicaList loadReplicas();

  /**
   * Saves the list atomically, and blocks until it is durable.
   *
   * @throws StoreException if it cannot be written
   */
  void saveReplicas(ReplicaList list);

  /**
   * Durably notes that a store has, or is about to get, data of a machine version, so that releases
   * without that version refuse to start. Never lowers the noted version.
   *
   * @throws StoreException if it cannot be written
   */
  void recordMachineVersion(int version);
}
