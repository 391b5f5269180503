package dev.vez.cli.backup;

import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.app.runtime.FilePermissions;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Backups in a local folder. Files are readable only by their owner. */
record FolderTarget(Path folder) implements BackupTarget {

  /** Suffix of files that are being written. */
  static final String PART = ".part";

  @Override
  public List<Item> list() throws IOException {
    if (Files.notExists(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(Path::toFile).map(FolderTarget::describe).toList();
    }
  }

  /** Unlike {@link Files}, this tolerates a file that another backup has just deleted. */
  private static Item describe(File file) {
    return new Item(file.getName(), file.length(), Instant.ofEpochMilli(file.lastModified()));
  }

  @Override
  public InputStream read(String name) throws IOException {
    Path file = folder.resolve(name);
    // Reading a pipe or a device may never end.
    if (!Files.readAttributes(file, BasicFileAttributes.class).isRegularFile()) {
      throw new IOException(file + " is not a regular file");
    }
    return Files.newInputStream(file);
  }

  @Override
  public void write(String name, long bytes, Content content) throws IOException {
    FilePermissions.createPrivateFolder(folder);
    Path part = folder.resolve(name + PART);
    // An existing file may be a link, or readable by others.
    Files.deleteIfExists(part);
    try (InputStream in = content.open();
        WritableByteChannel out =
            Files.newByteChannel(
                part,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                FilePermissions.of("rw-------"))) {
      in.transferTo(Channels.newOutputStream(out));
    }
    StoreFolders.sync(part);
    Files.move(part, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    StoreFolders.sync(folder);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(folder.resolve(name));
    // A manifest must not reappear after a power failure if its files are gone.
    StoreFolders.sync(folder);
  }

  @Override
  public String toString() {
    return folder.toString();
  }
}
