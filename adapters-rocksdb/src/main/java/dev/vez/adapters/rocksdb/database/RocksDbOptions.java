package dev.vez.adapters.rocksdb.database;

/**
 * Options for the stores of a node.
 *
 * @param durability which log restores the latest writes after a crash
 * @param memoryBytes native memory of all stores together, for cached blocks, indexes, filters and
 *     memtables; 16 MiB or more. RocksDB may exceed it briefly by a few memtables
 */
public record RocksDbOptions(Durability durability, long memoryBytes) {

  private static final long MIB = 1L << 20;

  public RocksDbOptions {
    if (memoryBytes < 16 * MIB) {
      throw new IllegalArgumentException(
          "Expected memoryBytes of " + 16 * MIB + " or more, but got " + memoryBytes);
    }
  }

  /** Uses 160 MiB of memory. */
  public static RocksDbOptions withDefaults(Durability durability) {
    return new RocksDbOptions(durability, 160 * MIB);
  }

  /** The share of the memory that memtables may use. */
  long writeBufferBytes() {
    return memoryBytes * 2 / 5;
  }

  /**
   * Maximum size of a store's write-ahead log. RocksDB flushes the oldest writes if the log is
   * larger. Limits how much a restart after a crash has to read.
   */
  public long logBytesMax() {
    return memoryBytes * 3 / 10;
  }
}
