package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.database.RowReader;
import dev.vez.adapters.rocksdb.database.SharedMemory;
import dev.vez.adapters.rocksdb.folder.IndexFile;
import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import org.rocksdb.RocksDBException;

/** Reads and verifies databases without changing them. */
final class StoreInspector {

  private final RocksDbOptions options;
  private final SharedMemory memory;

  StoreInspector(RocksDbOptions options, SharedMemory memory) {
    this.options = options;
    this.memory = memory;
  }

  /**
   * Reads the applied position of a database, and checks that no file is missing.
   *
   * @throws StoreException if it cannot be read, or belongs to another group
   */
  AppliedPosition position(Path folder, int group) {
    try (var database = Database.openReadOnly(folder, options, memory)) {
      return position(database, folder, group);
    }
  }

  /**
   * Reads all files of a database to verify their checksums.
   *
   * @return its applied position
   * @throws StoreException if a file is damaged, or the database belongs to another group
   */
  AppliedPosition verify(Path folder, int group) {
    try (var database = Database.openReadOnly(folder, options, memory)) {
      database.db().verifyChecksum();
      return position(database, folder, group);
    } catch (RocksDBException e) {
      throw FailureClassifier.of("The database in " + folder + " is damaged", e);
    }
  }

  /**
   * Decodes all rows. A row can be damaged in an intact file, if the memory was faulty when it was
   * written.
   *
   * @throws StoreException if a row is damaged
   */
  void verifyRows(Path folder) {
    try (var database = Database.openReadOnly(folder, options, memory);
        var rows = new RowReader(database)) {
      for (var type : RecordKey.Type.values()) {
        rows.scan(type, _ -> {});
      }
    } catch (RocksDBException | DamagedRowException e) {
      throw FailureClassifier.of("The database in " + folder + " has a damaged row", e);
    }
  }

  /**
   * Checks that a store still has everything that was synced.
   *
   * @return its applied position
   * @throws DamagedStoreException if synced entries are lost
   */
  AppliedPosition requireSynced(Path store, int group) throws IOException {
    var readable = position(store, group);
    long synced = IndexFile.synced(store).index();
    if (readable.index() < synced) {
      throw new DamagedStoreException(
          "The log in %s is damaged: it was synced up to index %d, but is readable only up to %d"
              .formatted(store, synced, readable.index()));
    }
    return readable;
  }

  private static AppliedPosition position(Database database, Path folder, int group) {
    try {
      var header = database.header();
      if (header.group() != group) {
        throw new DamagedStoreException(
            "The database in %s belongs to group %d, expected group %d"
                .formatted(folder, header.group(), group));
      }
      return header.position();
    } catch (RocksDBException | DamagedRowException e) {
      throw FailureClassifier.of("The header of the database in " + folder + " is not readable", e);
    }
  }
}
