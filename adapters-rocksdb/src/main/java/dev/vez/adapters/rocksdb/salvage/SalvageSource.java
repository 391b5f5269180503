package dev.vez.adapters.rocksdb.salvage;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.rocksdb.CompressionType;
import org.rocksdb.EnvOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileWriter;

/**
 * A working copy of a damaged database, in which RocksDB can read everything that is left. RocksDB
 * cannot read a table with a missing file, so the copy replaces each missing file with a
 * placeholder of the same size. The damaged database is not changed; most files are hard links to
 * it.
 */
public final class SalvageSource {

  /** No record has this key. */
  private static final byte[] NO_KEY = {0, 0};

  private static final int SIZE_ATTEMPTS = 8;

  private SalvageSource() {}

  /**
   * Creates the working copy.
   *
   * @param folder where to create it; must not exist
   * @return names of the files whose whole content is lost
   * @throws DamagedStoreException if it is unknown which files belong to the database
   */
  public static List<String> prepare(
      Path damaged, Path folder, RocksDbOptions options, SharedMemory memory) throws IOException {
    StoreFolders.create(folder);
    try (var files = Files.newDirectoryStream(damaged)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        if (name.endsWith(".sst")) {
          StoreFolders.linkOrCopy(file, folder.resolve(name));
        } else if (name.endsWith(".log") || name.startsWith("MANIFEST-")) {
          Files.copy(file, folder.resolve(name));
        }
      }
    }
    Files.writeString(folder.resolve("CURRENT"), manifest(folder) + "\n");
    var lost = new ArrayList<String>();
    for (LiveFileMetaData file : liveFiles(folder, options, memory)) {
      String name = Path.of(file.fileName()).getFileName().toString();
      if (!isReadable(folder.resolve(name), file.size())) {
        lost.add(name);
        Files.deleteIfExists(folder.resolve(name));
        writeEmpty(folder.resolve(name), file.size());
      }
    }
    return lost;
  }

  private static String manifest(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      Optional<String> newest =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.startsWith("MANIFEST-"))
              .max(Comparator.naturalOrder());
      return newest.orElseThrow(
          () ->
              new DamagedStoreException(
                  "The file MANIFEST, which lists the database's files, is missing"));
    }
  }

  private static List<LiveFileMetaData> liveFiles(
      Path folder, RocksDbOptions options, SharedMemory memory) {
    try (var database = Database.openDamaged(folder, options, memory)) {
      return database.db().getLiveFilesMetaData();
    }
  }

  private static boolean isReadable(Path file, long size) throws IOException {
    if (!Files.exists(file) || Files.size(file) != size) {
      return false;
    }
    try (var options = new Options();
        var reader = new SstFileReader(options)) {
      reader.open(file.toString());
      return true;
    } catch (RocksDBException e) {
      return false;
    }
  }

  /** Writes a file with a single row that nobody reads. RocksDB requires the original size. */
  private static void writeEmpty(Path file, long size) throws IOException {
    long valueBytes = Math.max(0, size - 1_500);
    for (int attempt = 0; attempt < SIZE_ATTEMPTS; attempt++) {
      Files.deleteIfExists(file);
      try (var options = new Options().setCompressionType(CompressionType.NO_COMPRESSION);
          var environment = new EnvOptions();
          var writer = new SstFileWriter(environment, options)) {
        writer.open(file.toString());
        writer.put(NO_KEY, new byte[Math.toIntExact(valueBytes)]);
        writer.finish();
      } catch (RocksDBException e) {
        throw FailureClassifier.of("The working copy could not be written", e);
      }
      long difference = size - Files.size(file);
      if (difference == 0) {
        return;
      }
      valueBytes = Math.max(0, valueBytes + difference);
    }
    throw new DamagedStoreException(
        "The file " + file.getFileName() + " is damaged, and nothing can be read without it");
  }
}
