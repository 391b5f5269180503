package dev.vez.adapters.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.zip.CRC32;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads RocksDB's native library from a permanent folder, which takes a fifth of the time that
 * RocksDB needs to extract its 17 MB at each start. RocksDB would also leave the copy in the
 * temporary folder if the process is killed.
 */
final class NativeLibrary {

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

  private static boolean loaded;

  private NativeLibrary() {}

  /**
   * Loads the library into this process. Later calls do nothing.
   *
   * @param folder where the extracted library is kept; created if missing
   */
  static synchronized void load(Path folder) {
    if (loaded) {
      return;
    }
    try {
      extract(folder);
      RocksDB.loadLibrary(List.of(folder.toAbsolutePath().toString()));
    } catch (IOException | UnsatisfiedLinkError e) {
      // For example, the file system may be mounted with noexec.
      LOG.warn(
          "RocksDB's native library could not be loaded from {}; using a temporary file instead",
          folder,
          e);
      RocksDB.loadLibrary();
    }
    loaded = true;
  }

  /** Extracts the library unless the folder contains it already. Returns the file. */
  static Path extract(Path folder) throws IOException {
    String name = Environment.getJniLibraryFileName("rocksdb");
    URL resource = Objects.requireNonNull(RocksDB.class.getResource("/" + name));
    // RocksDB expects this file name, which differs from the name of the resource.
    Path library = folder.resolve(Environment.getJniLibraryFileName("rocksdbjni"));
    if (!Files.exists(library) || checksumOf(library.toUri().toURL()) != checksumOf(resource)) {
      Files.createDirectories(folder);
      // Another process may extract it at the same time.
      Path fresh = folder.resolve("new-" + ProcessHandle.current().pid());
      try (InputStream in = resource.openStream()) {
        Files.copy(in, fresh, StandardCopyOption.REPLACE_EXISTING);
      }
      Files.move(fresh, library, StandardCopyOption.REPLACE_EXISTING);
    }
    return library;
  }

  /** The CRC-32 of the content. A jar file stores it, so nothing has to be extracted. */
  private static long checksumOf(URL url) throws IOException {
    if (url.openConnection() instanceof JarURLConnection jar) {
      return jar.getJarEntry().getCrc();
    }
    CRC32 crc = new CRC32();
    try (InputStream in = url.openStream()) {
      crc.update(in.readAllBytes());
    }
    return crc.getValue();
  }
}
