package dev.vez.systemtests.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A folder under {@code target} for the data and output of a test's processes. It is deleted if the
 * test passes, and kept for analysis if it fails.
 */
public final class WorkFolder implements AutoCloseable {

  private final Path path;
  private boolean passed;

  private WorkFolder(Path path) {
    this.path = path;
  }

  /** Returns an empty folder. Deletes what an earlier run has left in it. */
  public static WorkFolder named(String name) {
    WorkFolder folder = new WorkFolder(pathOf(name));
    folder.delete();
    try {
      Files.createDirectories(folder.path);
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot create " + folder.path, e);
    }
    return folder;
  }

  /** Path of the folder with this name. */
  public static Path pathOf(String name) {
    return Path.of("target", "processes", name).toAbsolutePath();
  }

  public Path path() {
    return path;
  }

  /** Deletes the folder after a successful test. */
  public void passed() {
    passed = true;
  }

  @Override
  public void close() {
    if (passed) {
      delete();
    }
  }

  private void delete() {
    if (!Files.exists(path)) {
      return;
    }
    try (Stream<Path> all = Files.walk(path)) {
      List<Path> deepestFirst = all.sorted(Comparator.reverseOrder()).toList();
      for (Path each : deepestFirst) {
        Files.delete(each);
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Cannot delete " + path, e);
    }
  }
}
