package dev.vez.ports.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;

/** Causes the damage that {@link RocksDbLogFiles} looks for. */
public final class RocksDbDamage {

  private RocksDbDamage() {}

  /** Flips a bit in the type of the second record of each matching file that has one. */
  public static void flipRecordType(Path database, String glob) throws IOException {
    try (var files = Files.newDirectoryStream(database, glob)) {
      for (Path file : files) {
        byte[] bytes = Files.readAllBytes(file);
        if (bytes.length == 0) {
          continue;
        }
        int second = 7 + ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).getChar(4);
        if (second < bytes.length) {
          bytes[second + 6] ^= 4;
          Files.write(file, bytes);
        }
      }
    }
  }
}
