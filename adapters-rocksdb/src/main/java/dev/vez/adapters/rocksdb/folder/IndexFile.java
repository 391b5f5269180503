package dev.vez.adapters.rocksdb.folder;

import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A small file with a log index. A store has two of them, which show after a crash whether a log
 * has lost entries that it must still have.
 *
 * <p>The file is overwritten in place, within one disk sector. It is not synced, so its index may
 * be too low after a power failure. Then less damage is detected, but an intact store is never
 * rejected. The file is mapped into memory, because system calls would slow down each sync. If the
 * process is killed while it writes one of the two slots, the other one is intact.
 */
public final class IndexFile {

  private static final String SYNCED = "synced";
  private static final String LOGGED = "logged";

  /** The file has two slots with an index and its checksum. The higher index is valid. */
  private static final int SLOT_BYTES = 2 * Long.BYTES;

  private final Path path;

  /** Null until the first write. */
  private @Nullable MappedByteBuffer file;

  private long index;

  private IndexFile(Path path, long index) {
    this.path = path;
    this.index = index;
  }

  /** Creates both files of a new store, and makes their content durable. */
  public static void createAll(Path store, long index) throws IOException {
    for (String name : new String[] {SYNCED, LOGGED}) {
      var content = ByteBuffer.allocate(2 * SLOT_BYTES);
      put(content, 0, index);
      Files.write(store.resolve(name), content.array());
      StoreFolders.sync(store.resolve(name));
    }
  }

  /**
   * The index up to which a store was synced. RocksDB cannot distinguish a write-ahead log that was
   * torn by a crash from one that was damaged later. In both cases it stops at the first unreadable
   * record. That is correct for unsynced records, which may be torn anywhere. But if the store then
   * ends below this index, synced records are lost.
   *
   * @throws DamagedStoreException if the file is missing or damaged
   */
  public static IndexFile synced(Path store) throws IOException {
    return open(store.resolve(SYNCED));
  }

  /**
   * An index that the Raft log has reached. After a crash, a store that relies on this log lacks
   * its latest writes, and cannot tell from its own contents that the log ever had them.
   *
   * @throws DamagedStoreException if the file is missing or damaged
   */
  public static IndexFile logged(Path store) throws IOException {
    return open(store.resolve(LOGGED));
  }

  private static IndexFile open(Path path) throws IOException {
    if (!Files.isRegularFile(path)) {
      throw new DamagedStoreException("The file " + path + " is missing");
    }
    var content = ByteBuffer.wrap(Arrays.copyOf(Files.readAllBytes(path), 2 * SLOT_BYTES));
    long index = Math.max(get(content, 0), get(content, SLOT_BYTES));
    if (index < 0) {
      throw new DamagedStoreException("The file " + path + " is damaged");
    }
    return new IndexFile(path, index);
  }

  /** The log index. */
  public long index() {
    return index;
  }

  /** Raises the index. Ignores lower values. */
  public void advance(long next) throws IOException {
    if (next > index) {
      if (file == null) {
        try (var opened = new RandomAccessFile(path.toFile(), "rw")) {
          file = opened.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 2 * SLOT_BYTES);
        }
      }
      // The slot with the current index remains valid until the other one is written.
      put(file, get(file, 0) == index ? SLOT_BYTES : 0, next);
      index = next;
    }
  }

  private static void put(ByteBuffer content, int slot, long index) {
    content.putLong(slot, index).putLong(slot + Long.BYTES, checksum(index));
  }

  /** Returns the index in a slot, -1 if the slot is damaged. */
  private static long get(ByteBuffer content, int slot) {
    long index = content.getLong(slot);
    return content.getLong(slot + Long.BYTES) == checksum(index) ? index : -1;
  }

  private static long checksum(long index) {
    var crc = new CRC32C();
    crc.update(ByteBuffer.allocate(Long.BYTES).putLong(0, index));
    return crc.getValue();
  }
}
