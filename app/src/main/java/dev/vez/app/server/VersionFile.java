package dev.vez.app.server;

import dev.vez.app.runtime.CurrentVersion;
import dev.vez.domain.statemachine.MachineVersion;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The file {@code version} of a data folder, with the highest machine version of its stores. It
 * lets an older release reject the folder before it opens, and so modifies, a store or a Raft log.
 */
final class VersionFile {

  static final String NAME = "version";

  private VersionFile() {}

  /** Creates the file in a folder without stores. */
  static void create(Path folder) throws IOException {
    write(folder, MachineVersion.FIRST);
  }

  /**
   * Durably records a machine version, unless the file has a higher one. All groups share the file.
   */
  static synchronized void raise(Path folder, int machineVersion) throws IOException {
    if (machineVersionIn(read(folder)) < machineVersion) {
      write(folder, machineVersion);
    }
  }

  /**
   * Checks that this program can use a folder with stores.
   *
   * @throws StartFailure if it cannot
   */
  static void requireSupported(Path folder) throws IOException {
    Properties written = read(folder);
    int machineVersion = machineVersionIn(written);
    if (CurrentVersion.VERSION.supports(machineVersion)) {
      return;
    }
    String release =
        written.getProperty(
            "version", "an older version (or its \"version\" file is missing or damaged)");
    throw new StartFailure(
        """
        the data in %s was written by %s%s; this is %s, which cannot read it
        Nothing was changed. Either continue with the version that wrote it, or start this version
        with a new data folder (--data-dir). The steps are in docs/operations/recovery.md."""
            .formatted(
                folder,
                release,
                machineVersion == 0 ? "" : " with machine version " + machineVersion,
                CurrentVersion.VERSION.describe()));
  }

  private static Properties read(Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    Properties written = new Properties();
    if (Files.exists(file)) {
      written.load(new StringReader(Files.readString(file, StandardCharsets.ISO_8859_1)));
    }
    return written;
  }

  /** Returns 0 if the version is missing or invalid. */
  private static int machineVersionIn(Properties written) {
    String text = written.getProperty("machine_version", "");
    return text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
  }

  private static void write(Path folder, int machineVersion) throws IOException {
    IdentityFile.replace(
        folder.resolve(NAME),
        """
        # Only a release that supports this machine version can use this folder. Do not edit.
        machine_version=%s
        version=%s
        """
            .formatted(machineVersion, CurrentVersion.VERSION.release()));
  }
}
