package dev.vez.adapters.rocksdb.folder;

import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Records that a store is damaged, so that it is not opened again. */
public final class DamageFile {

  private final Path file;

  public DamageFile(Path store) {
    this.file = store.resolve("damage");
  }

  /**
   * Checks that no damage was found so far.
   *
   * @throws DamagedStoreException with the problem that was found
   */
  public void requireNone() throws IOException {
    if (Files.exists(file)) {
      throw new DamagedStoreException(Files.readString(file));
    }
  }

  /** Records the damage. */
  public void write(DamagedStoreException damage) throws IOException {
    Throwable cause = damage.getCause();
    Files.writeString(
        file, damage.getMessage() + (cause == null ? "" : " (" + cause.getMessage() + ")"));
  }

  /** Called after the store has turned out to be intact. */
  public void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
