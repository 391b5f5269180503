package dev.vez.systemtests.damage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/** Copies and damages data folders. */
final class DataFolders {

  private DataFolders() {}

  /**
   * Copies a data folder in its current state. If a node uses it, the copy is what remains when the
   * node is killed now.
   */
  static void copy(Path from, Path to) {
    try (var paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        if (isData(from.relativize(path))) {
          copyUnlessGone(path, to.resolve(from.relativize(path).toString()));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** All files with data, relative to the folder. */
  static List<Path> files(Path folder) {
    try (var paths = Files.walk(folder)) {
      return paths.filter(Files::isRegularFile).map(folder::relativize).sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The SST files of the store, the largest first. */
  static List<Path> tables(Path data) {
    return files(data).stream()
        .filter(file -> file.startsWith("groups/group-0") && file.toString().endsWith(".sst"))
        .map(data::resolve)
        .sorted(Comparator.comparingLong((Path file) -> file.toFile().length()).reversed())
        .toList();
  }

  /** Flips a bit of a file. */
  static void flipBit(Path path, long position) {
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      file.seek(position);
      int old = file.read();
      file.seek(position);
      file.write(old ^ 4);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Excludes lock files, native libraries, logs for people, and data that a node has set aside.
   *
   * @param path relative to the data folder
   */
  static boolean isData(Path path) {
    String name = path.getFileName().toString();
    return !name.equalsIgnoreCase("lock")
        && !name.equals("in_use.lock")
        && !name.startsWith("LOG")
        && !path.startsWith("native")
        && !path.toString().contains("damaged-");
  }

  private static void copyUnlessGone(Path from, Path to) throws IOException {
    try {
      Files.copy(from, to);
    } catch (NoSuchFileException removed) {
      // RocksDB may delete obsolete files at any time.
    }
  }
}
