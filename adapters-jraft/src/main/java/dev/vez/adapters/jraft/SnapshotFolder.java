package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.vez.ports.storage.AppliedPosition;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Contents of a JRaft snapshot: the store's checkpoint in a subdirectory, and the position of that
 * checkpoint. The position is stored because JRaft labels a snapshot with an index that may be
 * higher.
 */
final class SnapshotFolder {

  private static final String STORE = "store";
  private static final String POSITION = "position";
  private static final int FORMAT = 0x565a4a31;

  private SnapshotFolder() {}

  /** Returns the path of the checkpoint within a snapshot. */
  static Path store(String snapshot) {
    return Path.of(snapshot, STORE);
  }

  /**
   * Adds a checkpoint, which must already be synced, and its position to a snapshot.
   *
   * @param position as read from the checkpoint
   * @param previous the latest snapshot so far, null if there is none
   */
  static void finish(
      SnapshotWriter writer, AppliedPosition position, @Nullable SnapshotReader previous)
      throws IOException {
    Path root = Path.of(writer.getPath());
    try (var out = new DataOutputStream(Files.newOutputStream(root.resolve(POSITION)))) {
      out.writeInt(FORMAT);
      out.writeLong(position.index());
      out.writeLong(position.term());
    }
    sync(root.resolve(POSITION));
    sync(root);
    List<Path> all;
    try (Stream<Path> found = Files.walk(root)) {
      all = found.filter(Files::isRegularFile).toList();
    }
    for (Path each : all) {
      SnapshotFile file = SnapshotFile.of(each, nameOf(root, each), previous);
      if (!writer.addFile(file.name(), file.meta())) {
        throw new IOException("JRaft did not accept " + each + " for its snapshot");
      }
    }
  }

  /** Reads the position of the checkpoint in a snapshot. */
  static AppliedPosition position(String snapshot) throws IOException {
    Path file = Path.of(snapshot, POSITION);
    try (var in = new DataInputStream(Files.newInputStream(file))) {
      int format = in.readInt();
      if (format != FORMAT) {
        throw new IOException(
            "The snapshot position in " + file + " has the unknown format " + format);
      }
      return new AppliedPosition(in.readLong(), in.readLong());
    }
  }

  /**
   * Returns the name for JRaft, which uses {@code /} on all systems and rejects names that leave
   * the directory.
   */
  private static String nameOf(Path root, Path file) {
    Path relative = root.relativize(file);
    StringBuilder name = new StringBuilder();
    for (Path part : relative) {
      name.append(name.isEmpty() ? "" : "/").append(part);
    }
    return name.toString();
  }

  /** Syncs a directory and all directories below it. */
  static void syncFolders(Path root) throws IOException {
    try (Stream<Path> found = Files.walk(root)) {
      for (Path folder : found.filter(Files::isDirectory).toList()) {
        sync(folder);
      }
    }
  }

  /** Syncs a file or directory to disk. */
  static void sync(Path fileOrFolder) throws IOException {
    try (FileChannel channel = FileChannel.open(fileOrFolder, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
