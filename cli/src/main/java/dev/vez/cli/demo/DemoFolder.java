package dev.vez.cli.demo;

import dev.vez.adapters.rocksdb.folder.StoreFolders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A temporary folder, which is also deleted if the user presses Ctrl-C. */
public final class DemoFolder implements AutoCloseable {

  /** Includes the process ID, so that nobody mistakes the folder for a leftover. */
  public static final String PREFIX = "vez-demo-" + ProcessHandle.current().pid() + "-";

  private final Path path;
  private final Thread removal;

  private DemoFolder(Path path) {
    this.path = path;
    this.removal = new Thread(this::remove, "remove demo folder");
  }

  /**
   * Creates the folder.
   *
   * @throws IOException if it cannot be created
   */
  public static DemoFolder create() throws IOException {
    DemoFolder folder = new DemoFolder(Files.createTempDirectory(PREFIX));
    Runtime.getRuntime().addShutdownHook(folder.removal);
    return folder;
  }

  /** Path of the folder. */
  public Path path() {
    return path;
  }

  /** Deletes the folder. */
  @Override
  public void close() {
    remove();
    try {
      Runtime.getRuntime().removeShutdownHook(removal);
    } catch (IllegalStateException alreadyEnding) {
      // The shutdown hook is already running.
    }
  }

  private synchronized void remove() {
    try {
      StoreFolders.deleteAll(path);
    } catch (IOException e) {
      System.err.println("Error: cannot delete " + path + ": " + e);
    }
  }
}
