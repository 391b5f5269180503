package dev.vez.systemtests.damage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;

/** Damages a random part of a random file. */
enum FileDamage {
  FLIP,
  TRUNCATE,
  DELETE,
  SWAP;

  private static final int SWAPPED_BYTES_MAX = 4_096;

  /**
   * Damages a file of a data folder.
   *
   * @return what was done, for the report of a failure
   */
  static String strike(Path folder, Random random) {
    List<Path> files =
        DataFolders.files(folder).stream()
            .filter(DataFolders::isData)
            // Without these, a node does not start, because it would not know whose data it has, or
            // whether it can read them.
            .filter(file -> !file.endsWith("identity") && !file.endsWith("version"))
            .filter(file -> folder.resolve(file).toFile().length() > 0)
            .toList();
    Path file = files.get(random.nextInt(files.size()));
    FileDamage damage = values()[random.nextInt(values().length)];
    try {
      return damage + " " + file + " " + damage.apply(folder.resolve(file), random);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private String apply(Path path, Random random) throws IOException {
    if (this == DELETE) {
      Files.delete(path);
      return "";
    }
    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
      long at = random.nextLong(file.length());
      switch (this) {
        case FLIP -> {
          file.seek(at);
          int old = file.read();
          file.seek(at);
          file.write(old ^ (1 << random.nextInt(8)));
        }
        case TRUNCATE -> file.setLength(at);
        case SWAP -> {
          long other = random.nextLong(file.length());
          int length =
              (int)
                  Math.min(
                      1 + random.nextInt(SWAPPED_BYTES_MAX), file.length() - Math.max(at, other));
          byte[] first = read(file, at, length);
          byte[] second = read(file, other, length);
          write(file, at, second);
          write(file, other, first);
          return "at " + at + " and " + other + ", " + length + " bytes";
        }
        case DELETE -> throw new IllegalStateException("Expected DELETE to be handled above");
      }
      return "at " + at;
    }
  }

  private static byte[] read(RandomAccessFile file, long at, int length) throws IOException {
    byte[] bytes = new byte[length];
    file.seek(at);
    file.readFully(bytes);
    return bytes;
  }

  private static void write(RandomAccessFile file, long at, byte[] bytes) throws IOException {
    file.seek(at);
    file.write(bytes);
  }
}
