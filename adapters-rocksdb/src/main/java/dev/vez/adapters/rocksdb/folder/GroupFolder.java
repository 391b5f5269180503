package dev.vez.adapters.rocksdb.folder;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The folder of the group. The store is in a numbered subfolder. To replace the store, a new one is
 * written completely to the subfolder {@code new}, which then gets the next number. So the store
 * with the highest number is complete at any time.
 */
public final class GroupFolder {

  private static final String NEW = "new";
  private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,17}");

  private final Path folder;

  public GroupFolder(Path folder) {
    this.folder = folder;
  }

  /** The folder of the current store; empty if the group has none. */
  public Optional<Path> current() throws IOException {
    return stores().stream().max(Comparator.comparingLong(GroupFolder::numberOf));
  }

  /** Returns the folder for a new store, which does not exist yet. */
  public Path begin() throws IOException {
    if (!Files.isDirectory(folder)) {
      StoreFolders.create(folder);
    }
    Path created = folder.resolve(NEW);
    StoreFolders.deleteAll(created);
    return created;
  }

  /**
   * Makes the new store the current one, and deletes the old one. The files of the new store must
   * be durable. After a crash, the group has either the old store or the new one.
   */
  public void complete() throws IOException {
    Path created = folder.resolve(NEW);
    StoreFolders.sync(created);
    long number = current().map(GroupFolder::numberOf).orElse(0L) + 1;
    Files.move(created, folder.resolve(Long.toString(number)), StandardCopyOption.ATOMIC_MOVE);
    StoreFolders.sync(folder);
    deleteOthers();
  }

  /** Deletes the leftovers of an interrupted replacement. */
  public void deleteOthers() throws IOException {
    StoreFolders.deleteAll(folder.resolve(NEW));
    Optional<Path> current = current();
    for (Path store : stores()) {
      if (!store.equals(current.orElseThrow())) {
        StoreFolders.deleteAll(store);
      }
    }
  }

  private List<Path> stores() throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (var entries = Files.list(folder)) {
      return entries
          .filter(entry -> NUMBER.matcher(entry.getFileName().toString()).matches())
          .toList();
    }
  }

  private static long numberOf(Path store) {
    return Long.parseLong(store.getFileName().toString());
  }
}
