package dev.vez.cli.backup;

import dev.vez.cli.support.CommandFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Where backups are stored: a folder or a bucket. The namespace is flat. */
interface BackupTarget {

  /** A complete file. */
  record Item(String name, long bytes, Instant written) {}

  /** Content of a file. May be read again from the beginning if a write is repeated. */
  interface Content {
    InputStream open() throws IOException;
  }

  /**
   * Returns the target with this address.
   *
   * @param environment environment variables, for the settings of AWS
   * @throws CommandFailure if it is neither a folder nor a bucket, or if credentials are missing
   */
  static BackupTarget of(String address, Map<String, String> environment) {
    // An unset variable or a misspelt bucket must not silently become a folder.
    boolean isFolder = !address.isBlank() && !address.matches("(?is)s3(:|//).*|.*://.*");
    return isFolder ? new FolderTarget(Path.of(address)) : S3Target.of(address, environment);
  }

  /** Returns all files. Empty if the folder does not exist. */
  List<Item> list() throws IOException;

  /**
   * Reads a file.
   *
   * @throws NoSuchFileException if it does not exist
   */
  InputStream read(String name) throws IOException;

  /**
   * Writes or replaces a file atomically and durably.
   *
   * @param bytes length of the content
   */
  void write(String name, long bytes, Content content) throws IOException;

  /** Deletes a file durably if it exists. */
  void delete(String name) throws IOException;
}
