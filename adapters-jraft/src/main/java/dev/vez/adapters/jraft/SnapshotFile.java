package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.LocalStorageOutter.LocalSnapshotPbMeta;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A file of a snapshot, as JRaft's list of files describes it.
 *
 * @param name path within the snapshot
 * @param id a random UUID. Files with the same ID have the same content, because snapshots never
 *     change, and only copies and hard links inherit an ID. Names prove nothing, since each node
 *     numbers its files itself; and checksums would have to read the whole store for each snapshot
 * @param size in bytes
 */
record SnapshotFile(String name, String id, long size) {

  SnapshotFile {
    Path path = Path.of(name);
    if (path.isAbsolute() || path.normalize().startsWith("..")) {
      throw new IllegalArgumentException("File name is outside the snapshot: " + name);
    }
    id = UUID.fromString(id).toString();
  }

  /**
   * Reads an entry of the leader's list.
   *
   * @throws IllegalArgumentException if the entry is invalid
   */
  static SnapshotFile of(LocalSnapshotPbMeta.File listed) {
    LocalFileMeta meta = listed.getMeta();
    return new SnapshotFile(
        listed.getName(), meta.getChecksum(), Long.parseLong(meta.getUserMeta().toStringUtf8()));
  }

  /** Describes a file of a new snapshot. A hard link to a file of the previous one keeps its ID. */
  static SnapshotFile of(Path file, String name, @Nullable SnapshotReader previous)
      throws IOException {
    String id =
        previous != null
                && previous.getFileMeta(name) instanceof LocalFileMeta known
                && known.hasChecksum()
                && isLink(file, Path.of(previous.getPath(), name))
            ? known.getChecksum()
            : UUID.randomUUID().toString();
    return new SnapshotFile(name, id, Files.size(file));
  }

  private static boolean isLink(Path file, Path other) throws IOException {
    return Files.exists(other) && Files.isSameFile(file, other);
  }

  LocalFileMeta meta() {
    return LocalFileMeta.newBuilder()
        .setChecksum(id)
        .setUserMeta(ByteString.copyFromUtf8(Long.toString(size)))
        .build();
  }

  /** Whether a file of the right size exists at this path. */
  boolean isCompleteAt(Path file) {
    return Files.isRegularFile(file) && file.toFile().length() == size;
  }
}
