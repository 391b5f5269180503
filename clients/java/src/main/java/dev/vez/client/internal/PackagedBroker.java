package dev.vez.client.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import org.jspecify.annotations.Nullable;

/** The broker in the artifact {@code dev.vez:vez-server}, if that is on the class path. */
public final class PackagedBroker {

  private static final String LAUNCHER = "bin/vez";

  private static @Nullable Path unpacked;

  private PackagedBroker() {}

  /**
   * Returns the path of the program {@code vez}, or nothing if the class path has none for this
   * platform. The first call unpacks it into a temporary folder, which is deleted when the JVM
   * exits.
   */
  public static synchronized Optional<String> program() {
    if (unpacked == null) {
      String home = "dev/vez/server/" + platform() + "/";
      URL launcher = PackagedBroker.class.getClassLoader().getResource(home + LAUNCHER);
      if (launcher == null) {
        return Optional.empty();
      }
      try {
        JarURLConnection connection = (JarURLConnection) launcher.openConnection();
        connection.setUseCaches(false);
        try (JarFile jar = connection.getJarFile()) {
          unpacked = unpack(jar, home);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("Cannot unpack the broker into java.io.tmpdir", e);
      }
    }
    return Optional.of(unpacked.resolve(LAUNCHER).toString());
  }

  private static String platform() {
    String os = System.getProperty("os.name");
    String cpu = System.getProperty("os.arch");
    return os.replace("Linux", "linux").replace("Mac OS X", "darwin")
        + "-"
        + cpu.replace("amd64", "x64").replace("aarch64", "arm64");
  }

  private static Path unpack(JarFile jar, String home) throws IOException {
    Path folder = Files.createTempDirectory("vez-server");
    folder.toFile().deleteOnExit();
    // A folder precedes its files in the jar, and deleteOnExit deletes in reverse order.
    for (JarEntry entry : Collections.list(jar.entries())) {
      if (!entry.getName().startsWith(home)) {
        continue;
      }
      Path file = folder.resolve(entry.getName().substring(home.length())).normalize();
      if (!file.startsWith(folder)) {
        throw new IOException(jar.getName() + " has an invalid entry: " + entry.getName());
      }
      file.toFile().deleteOnExit();
      if (entry.isDirectory()) {
        Files.createDirectories(file);
        continue;
      }
      try (InputStream content = jar.getInputStream(entry)) {
        Files.copy(content, file);
      }
      // A jar does not record which files are programs.
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r-x------"));
    }
    return folder;
  }
}
