package dev.vez.app.runtime;

import dev.vez.adapters.rocksdb.folder.StoreFolders;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Permissions of new files and folders. */
public final class FilePermissions {

  private FilePermissions() {}

  /**
   * Returns the attributes for a new file or folder; none on Windows, which has no such
   * permissions.
   *
   * @param permissions of the owner, the group and others, such as {@code rw-r-----}
   */
  public static FileAttribute<?>[] of(String permissions) {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
        }
        : new FileAttribute<?>[0];
  }

  /**
   * Durably creates a folder that only the user of this process can access, and any missing
   * parents. Leaves an existing folder as it is.
   */
  public static void createPrivateFolder(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      Files.createDirectories(folder.toAbsolutePath().getParent());
      Files.createDirectories(folder, of("rwx------"));
      StoreFolders.syncParent(folder);
    }
  }
}
