package dev.vez.ports.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;

/**
 * Finds damage that would make RocksDB loop forever when it opens a database (<a
 * href="https://github.com/facebook/rocksdb/issues/13333">rocksdb#13333</a>): a header of the
 * recyclable format in a manifest or write-ahead log that began in the legacy format. One flipped
 * bit is enough. Both the store and SOFAJRaft's log are such databases.
 *
 * @see <a href="https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format">the
 *     format</a>
 */
public final class RocksDbLogFiles {

  private static final int BLOCK_BYTES = 32 << 10;

  // A legacy header has a checksum (4 bytes), the payload's length (2) and a type (1).
  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;
  private static final int HEADER_BYTES = 7;

  private static final Set<Integer> RECYCLABLE_TYPES = Set.of(5, 6, 7, 8, 11, 131);

  private RocksDbLogFiles() {}

  /**
   * Checks a database before it is opened. RocksDB itself reports all other damage.
   *
   * @throws DamagedStoreException if RocksDB would hang
   * @throws IOException if the directory cannot be listed
   */
  public static void check(Path database) throws IOException {
    try (var files = Files.newDirectoryStream(database, "{MANIFEST-*,*.log}")) {
      for (Path file : files) {
        try (InputStream in = Files.newInputStream(file)) {
          if (changesFormat(in)) {
            throw new DamagedStoreException("The file " + file + " has a damaged record header");
          }
        } catch (IOException unreadable) {
          // RocksDB meets the same error, and its report tells a bad sector from other causes.
        }
      }
    } catch (NoSuchFileException missing) {
      // RocksDB creates the database, or reports what is missing.
    }
  }

  /** Visits the same headers as RocksDB, which skips the rest of a block after a bad record. */
  private static boolean changesFormat(InputStream in) throws IOException {
    boolean isLegacy = false;
    byte[] bytes = new byte[BLOCK_BYTES];
    ByteBuffer block = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    for (int size; (size = in.readNBytes(bytes, 0, BLOCK_BYTES)) > 0; ) {
      int start = 0;
      while (start + HEADER_BYTES <= size) {
        if (RECYCLABLE_TYPES.contains(Byte.toUnsignedInt(bytes[start + TYPE_OFFSET]))) {
          return isLegacy;
        }
        int end = start + HEADER_BYTES + block.getChar(start + LENGTH_OFFSET);
        if (end > size || block.getInt(start) != maskedCrc(bytes, start + TYPE_OFFSET, end)) {
          break;
        }
        isLegacy = true;
        start = end;
      }
    }
    return false;
  }

  private static int maskedCrc(byte[] bytes, int from, int to) {
    var crc = new CRC32C();
    crc.update(bytes, from, to - from);
    return Integer.rotateRight((int) crc.getValue(), 15) + 0xa282ead8;
  }
}
