package dev.vez.adapters.rocksdb;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads the files of a store, and damages them like a faulty disk. */
final class StoreFiles {

  private StoreFiles() {}

  /**
   * Copies a folder in its current state, which is what remains if the process is killed now. Omits
   * RocksDB's lock files, because opening one would release the lock of a store in this process.
   */
  static void copyAsAfterAKill(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    // Files.walk would fail if RocksDB deleted an obsolete file meanwhile.
    try (var paths = Files.list(from)) {
      for (Path path : paths.toList()) {
        Path copy = to.resolve(from.relativize(path).toString());
        if (Files.isDirectory(path)) {
          copyAsAfterAKill(path, copy);
        } else if (!path.endsWith("LOCK")) {
          copyUnlessGone(path, copy);
        }
      }
    }
  }

  /** The content of all files in a folder, except RocksDB's log of events. */
  static Map<String, String> contentOf(Path folder) throws IOException {
    var content = new TreeMap<String, String>();
    try (var paths = Files.walk(folder)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        String name = path.getFileName().toString();
        if (!name.startsWith("LOG") && !name.equals("LOCK")) {
          byte[] bytes = Files.readAllBytes(path);
          content.put(folder.relativize(path).toString(), HexFormat.of().formatHex(bytes));
        }
      }
    }
    return content;
  }

  /** The log that the store writes to. It may keep an older one to reuse the file. */
  static Path currentLog(Path folder) throws IOException {
    return all(folder, ".log").stream().max(Comparator.naturalOrder()).orElseThrow();
  }

  /** All non-empty files in a folder with this suffix. */
  static List<Path> all(Path folder, String suffix) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(each -> each.getFileName().toString().endsWith(suffix) && sizeIfAny(each) > 0)
          .sorted()
          .toList();
    }
  }

  static void flipBit(Path file, long at) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    bytes[Math.toIntExact(at)] ^= 0x10;
    Files.write(file, bytes);
  }

  static void truncate(Path file, long size) throws IOException {
    try (var channel = Files.newByteChannel(file, StandardOpenOption.WRITE)) {
      channel.truncate(size);
    }
  }

  static long size(Path file) throws IOException {
    return Files.size(file);
  }

  /** The size of a file, or 0 if RocksDB has deleted it. */
  static long sizeIfAny(Path file) {
    try {
      return Files.size(file);
    } catch (NoSuchFileException removedByRocksDb) {
      return 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void copyUnlessGone(Path from, Path to) throws IOException {
    try {
      Files.copy(from, to);
    } catch (NoSuchFileException removedByRocksDb) {
      // RocksDB may delete obsolete files at any time.
    }
  }
}
