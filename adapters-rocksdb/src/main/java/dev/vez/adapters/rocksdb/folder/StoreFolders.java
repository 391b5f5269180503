package dev.vez.adapters.rocksdb.folder;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/** File operations of the store, apart from those of RocksDB. */
public final class StoreFolders {

  private StoreFolders() {}

  /** Makes the content of a file durable, or the file names in a folder. */
  public static void sync(Path path) throws IOException {
    try (var channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** Creates a folder and makes its name durable. Its parent must exist. */
  public static void create(Path folder) throws IOException {
    Files.createDirectory(folder);
    syncParent(folder);
  }

  /** Makes the name of a file or folder durable. */
  public static void syncParent(Path path) throws IOException {
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      sync(parent);
    }
  }

  /** Moves a folder into another one, which is created if missing. Atomic and durable. */
  public static void moveInto(Path folder, Path parent) throws IOException {
    Files.createDirectories(parent);
    syncParent(parent);
    Files.move(folder, parent.resolve(folder.getFileName()), StandardCopyOption.ATOMIC_MOVE);
    sync(parent);
    syncParent(folder);
  }

  /** Hard-links a file, or copies it if it is on another file system. */
  public static void linkOrCopy(Path from, Path to) throws IOException {
    try {
      Files.createLink(to, from);
    } catch (IOException | UnsupportedOperationException e) {
      Files.copy(from, to);
    }
  }

  /** Deletes a folder with its content. Does nothing if the folder does not exist. */
  public static void deleteAll(Path folder) throws IOException {
    try {
      Files.walkFileTree(folder, new Deleting());
    } catch (NoSuchFileException gone) {
      // Already deleted.
    }
  }

  private static final class Deleting extends SimpleFileVisitor<Path> {

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      Files.delete(file);
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
        throws IOException {
      if (failure != null) {
        throw failure;
      }
      Files.delete(folder);
      return FileVisitResult.CONTINUE;
    }
  }
}
