package dev.vez.adapters.rocksdb.database;

import dev.vez.ports.limit.GroupShares;

/**
 * Options for the stores of a node.
 *
 * @param durability which log restores the latest writes after a crash
 * @param memoryBytes native memory of all stores together, for cached blocks, indexes, filters and
 *     memtables; 16 MiB or more. RocksDB may exceed it briefly by a few memtables
 * @param shares how the groups divide the memtables. They share the cache
 * @param group number of the group whose share applies
 */
public record RocksDbOptions(
    Durability durability, long memoryBytes, GroupShares shares, int group) {

  private static final long MIB = 1L << 20;

  public RocksDbOptions {
    if (memoryBytes < 16 * MIB) {
      throw new IllegalArgumentException(
          "Expected memoryBytes of " + 16 * MIB + " or more, but got " + memoryBytes);
    }
  }

  /** For a node with a single group. */
  public RocksDbOptions(Durability durability, long memoryBytes) {
    this(durability, memoryBytes, GroupShares.UNDIVIDED, 0);
  }

  /** Uses 160 MiB of memory. */
  public static RocksDbOptions withDefaults(Durability durability) {
    return new RocksDbOptions(durability, 160 * MIB);
  }

  /** Returns the options for the store of a group. */
  public RocksDbOptions forGroup(int number) {
    return new RocksDbOptions(durability, memoryBytes, shares, number);
  }

  /** Memory for the memtables of all stores. */
  long totalWriteBufferBytes() {
    return memoryBytes * 2 / 5;
  }

  /** Memory for the memtables of one store. */
  public long writeBufferBytes() {
    return shares.of(group, totalWriteBufferBytes());
  }

  /**
   * Maximum size of a store's write-ahead log. RocksDB flushes the oldest writes if the log is
   * larger. Limits how much a restart after a crash has to read.
   */
  public long logBytesMax() {
    return shares.of(group, memoryBytes * 3 / 10);
  }
}
