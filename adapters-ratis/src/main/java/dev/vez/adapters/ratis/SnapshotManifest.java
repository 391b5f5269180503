package dev.vez.adapters.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Lists the files of a snapshot. The manifest is written last, so a directory without one, or with
 * other files than listed, is not a complete snapshot.
 *
 * @param sizes size in bytes by relative path, or {@link #FOLDER} for a directory
 */
record SnapshotManifest(TreeMap<String, Long> sizes) {

  /** File name of the manifest. */
  static final String NAME = "manifest";

  /** Placeholder size for a directory. */
  static final long FOLDER = -1;

  private static final String HEADER = "vez snapshot 1";

  /** Ratis writes the digest of each received file to a file with this suffix. */
  private static final String DIGEST_SUFFIX = ".md5";

  /** Lists the contents of a directory, except for a manifest. */
  static SnapshotManifest ofFolder(Path folder) throws IOException {
    TreeMap<String, Long> sizes = new TreeMap<>();
    try (var paths = Files.walk(folder)) {
      for (Path path : (Iterable<Path>) paths::iterator) {
        String name = folder.relativize(path).toString();
        if (!name.isEmpty() && !name.equals(NAME)) {
          sizes.put(name, Files.isDirectory(path) ? FOLDER : Files.size(path));
        }
      }
    }
    return new SnapshotManifest(sizes);
  }

  static SnapshotManifest read(Path folder) throws IOException {
    List<String> lines = Files.readAllLines(folder.resolve(NAME));
    if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
      throw new IOException("Invalid snapshot manifest in " + folder);
    }
    TreeMap<String, Long> sizes = new TreeMap<>();
    for (String line : lines.subList(1, lines.size())) {
      int space = line.indexOf(' ');
      if (space < 0) {
        throw new IOException("Malformed line in the snapshot manifest in " + folder);
      }
      sizes.put(line.substring(space + 1), Long.parseLong(line.substring(0, space)));
    }
    return new SnapshotManifest(sizes);
  }

  void write(Path folder) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add(HEADER);
    sizes.forEach((name, size) -> lines.add(size + " " + name));
    Files.write(folder.resolve(NAME), lines);
  }

  /** Returns all files to send, with the manifest last. */
  List<Path> files(Path folder) {
    List<Path> files = new ArrayList<>();
    sizes.forEach(
        (name, size) -> {
          if (size != FOLDER) {
            files.add(folder.resolve(name));
          }
        });
    files.add(folder.resolve(NAME));
    return files;
  }

  /**
   * Restores a received snapshot to its original contents: creates the empty directories, which
   * Ratis does not transfer, and deletes the digest files.
   *
   * @throws IOException if a file is missing, has the wrong size or is not listed
   */
  void restore(Path folder) throws IOException {
    for (var each : sizes.entrySet()) {
      if (each.getValue() == FOLDER) {
        Files.createDirectories(folder.resolve(each.getKey()));
      }
    }
    Set<String> digests = new HashSet<>();
    digests.add(NAME + DIGEST_SUFFIX);
    sizes.keySet().forEach(name -> digests.add(name + DIGEST_SUFFIX));
    digests.removeAll(sizes.keySet());
    for (String digest : digests) {
      Files.deleteIfExists(folder.resolve(digest));
    }
    if (!ofFolder(folder).equals(this)) {
      throw new IOException("The snapshot's files do not match the manifest in " + folder);
    }
  }
}
