package dev.vez.app.server;

import dev.vez.app.config.ConsensusLibrary;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;

/** The file in a data folder that identifies the cluster and node to which the folder belongs. */
final class IdentityFile {

  private static final String NAME = "identity";

  private final Path folder;

  IdentityFile(Path folder) {
    this.folder = folder;
  }

  /** Whether the file exists, even if it is damaged. */
  boolean exists() {
    return Files.exists(folder.resolve(NAME));
  }

  /**
   * Reads the file. Returns empty if it does not exist.
   *
   * @throws StartFailure if it cannot be read or is invalid
   */
  Optional<NodeIdentity> read() {
    Path file = folder.resolve(NAME);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    try {
      Properties properties = new Properties();
      properties.load(new StringReader(Files.readString(file, StandardCharsets.UTF_8)));
      return Optional.of(
          new NodeIdentity(
              value(properties, "cluster", file),
              Long.parseLong(value(properties, "node", file)),
              value(properties, "folder", file),
              Boolean.parseBoolean(value(properties, "founder", file)),
              ConsensusLibrary.named(value(properties, "consensus", file))));
    } catch (IOException | IllegalArgumentException e) {
      throw new StartFailure("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static String value(Properties properties, String name, Path file) {
    String value = properties.getProperty(name);
    if (value == null) {
      throw new StartFailure(file + " is damaged: `" + name + "` is missing");
    }
    return value;
  }

  /**
   * Writes the file atomically. It is durable when this method returns.
   *
   * @throws StartFailure if it cannot be written
   */
  void write(NodeIdentity identity) {
    String text =
        """
        # Identifies the cluster and node that this folder belongs to. Do not change or copy it.
        cluster=%s
        node=%d
        folder=%s
        founder=%s
        consensus=%s
        """
            .formatted(
                identity.clusterId(),
                identity.nodeId(),
                identity.folderId(),
                identity.founder(),
                identity.consensus().configName());
    Path file = folder.resolve(NAME);
    try {
      replace(file, text);
    } catch (IOException e) {
      throw new StartFailure("cannot write " + file + ": " + e, e);
    }
  }

  /** Replaces a file atomically. It is durable when this method returns. */
  static void replace(Path file, String text) throws IOException {
    Path fresh = file.resolveSibling(file.getFileName() + ".new");
    try (FileChannel channel =
        FileChannel.open(
            fresh,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel directory = FileChannel.open(file.getParent(), StandardOpenOption.READ)) {
      directory.force(true);
    }
  }
}
