package dev.vez.adapters.rocksdb.database;

import org.rocksdb.LRUCache;
import org.rocksdb.WriteBufferManager;

/** Native memory shared by all stores of a node: the block cache and the limit for memtables. */
public final class SharedMemory implements AutoCloseable {

  private final LRUCache cache;
  private final WriteBufferManager writeBuffers;

  public SharedMemory(RocksDbOptions options) {
    this.cache = new LRUCache(options.memoryBytes());
    // Memtables are charged to the cache, so that one limit covers both.
    this.writeBuffers = new WriteBufferManager(options.totalWriteBufferBytes(), cache);
  }

  public LRUCache cache() {
    return cache;
  }

  public WriteBufferManager writeBuffers() {
    return writeBuffers;
  }

  @Override
  public void close() {
    writeBuffers.close();
    cache.close();
  }
}
