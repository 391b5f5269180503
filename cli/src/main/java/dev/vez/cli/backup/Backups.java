package dev.vez.cli.backup;

import static java.io.OutputStream.nullOutputStream;

import dev.vez.app.server.RestoredFolder;
import dev.vez.cli.backup.Backup.StoredFile;
import dev.vez.cli.backup.BackupTarget.Content;
import dev.vez.cli.backup.BackupTarget.Item;
import dev.vez.cli.support.CommandFailure;
import dev.vez.cli.support.TerminalText;
import dev.vez.protos.vez.v1.CheckpointFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A snapshot of the backups in a folder or bucket. Each backup is a manifest that lists its files,
 * and unchanged files are shared between backups. The manifest is written last, so a backup exists
 * only once its manifest does.
 */
final class Backups {

  private static final String MANIFEST = ".manifest";
  private static final String NOT_READ_BACK = "cannot read back the data just written: ";

  /** Longer than any backup takes. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(7);

  /**
   * Matches the leftovers of an interrupted backup. Revisions are times in milliseconds or
   * nanoseconds, so this does not match other files in the target, such as {@code 2026-12.log}.
   */
  private static final Pattern LEFTOVER =
      Pattern.compile(
          "(?=\\d{13}-|\\d{19}-)"
              + Backup.STORED_NAME
              + "("
              + Pattern.quote(FolderTarget.PART)
              + ")?");

  private final BackupTarget target;
  private final Map<String, Item> items = new HashMap<>();
  private final NavigableMap<String, Backup> readable = new TreeMap<>();
  private final SortedMap<String, String> unreadable = new TreeMap<>();

  /** The files of all readable backups, by their stored names. */
  private final Map<String, StoredFile> files = new HashMap<>();

  /** Reads all manifests. */
  Backups(BackupTarget target) throws IOException {
    this.target = target;
    target.list().forEach(item -> items.put(item.name(), item));
    for (String name : items.keySet()) {
      if (name.endsWith(MANIFEST)) {
        String id = name.substring(0, name.length() - MANIFEST.length());
        try {
          readable.put(id, read(id));
        } catch (IOException e) {
          unreadable.put(id, reason(e));
        }
      }
    }
    for (Backup backup : readable.values()) {
      backup.files().forEach(file -> files.put(file.stored(), file));
    }
  }

  private Backup read(String id) throws IOException {
    try (InputStream in = target.read(id + MANIFEST)) {
      return Backup.read(id, in);
    }
  }

  /** The backups whose manifests are valid, the oldest first. */
  Collection<Backup> readable() {
    return readable.values();
  }

  /** The names of the backups with invalid manifests, each with its problem. */
  SortedMap<String, String> unreadable() {
    return unreadable;
  }

  /**
   * Returns the names of all backups, the oldest first.
   *
   * @throws CommandFailure if there is none, which usually means that the address is wrong
   */
  NavigableSet<String> requireAny() {
    NavigableSet<String> ids = new TreeSet<>(readable.keySet());
    ids.addAll(unreadable.keySet());
    if (ids.isEmpty()) {
      throw new CommandFailure(
          "there is no backup in " + target + "; check the location, and that the disk is mounted");
    }
    return ids;
  }

  /**
   * Returns the name of the latest backup.
   *
   * @throws CommandFailure if there is none, or if a wrong clock has put the names out of order
   */
  String latest() {
    String id = requireAny().last();
    Backup last = readable.get(id);
    for (Backup other : readable.reversed().values()) {
      if (last != null
          && other.broker().equals(last.broker())
          && other.logIndex() > last.logIndex()) {
        throw new CommandFailure(
            "backup %s has the latest date, but %s has newer data. The broker's clock was wrong; choose one with --backup"
                .formatted(id, other.id()));
      }
    }
    return id;
  }

  /**
   * Returns a backup.
   *
   * @throws CommandFailure if it does not exist
   * @throws IOException if its manifest is unreadable
   */
  Backup find(String id) throws IOException {
    requireExists(id);
    Backup backup = readable.get(id);
    if (backup == null) {
      throw new IOException(unreadable.get(id));
    }
    return backup;
  }

  private void requireExists(String id) {
    if (!requireAny().contains(id)) {
      throw new CommandFailure("there is no backup " + id + " in " + target);
    }
  }

  /**
   * Returns a newline-terminated warning if the target contains backups of a different broker. A
   * broker that has lost its data folder restarts under a new name.
   */
  Optional<String> warningOfAnother(String broker) {
    return readable.reversed().values().stream()
        .filter(each -> !each.broker().equals(broker))
        .findFirst()
        .map(
            other ->
                """
                Warning: this is broker %s, but %s also contains backups of another broker, %s.
                The latest one is %s (queues: %d, messages: %d).
                """
                    .formatted(
                        broker,
                        target,
                        other.broker(),
                        other.id(),
                        other.queues(),
                        other.messages()));
  }

  /** Returns the file if an earlier backup lists it and it still exists. It may be damaged. */
  Optional<StoredFile> shared(CheckpointFile file) {
    return Optional.ofNullable(files.get(nameOf(file))).filter(_ -> isPresent(file));
  }

  private boolean isPresent(CheckpointFile file) {
    Item item = items.get(nameOf(file));
    return item != null && item.bytes() == file.getBytes();
  }

  /**
   * Stores a file durably, and reads it back. Reuses an intact copy left by an interrupted backup.
   */
  StoredFile store(CheckpointFile file, Content content) throws IOException {
    String name = nameOf(file);
    MessageDigest digest = Checksums.begin();
    Content digested =
        () -> {
          digest.reset();
          return new DigestInputStream(content.open(), digest);
        };
    if (isPresent(file) && !files.containsKey(name)) {
      try (InputStream in = digested.open()) {
        in.transferTo(nullOutputStream());
      }
      StoredFile left = new StoredFile(name, file.getBytes(), Checksums.end(digest));
      if (problem(left).isEmpty()) {
        return left;
      }
    }
    target.write(name, file.getBytes(), digested);
    StoredFile stored = new StoredFile(name, file.getBytes(), Checksums.end(digest));
    Optional<String> problem = problem(stored);
    if (problem.isPresent()) {
      throw new IOException(NOT_READ_BACK + problem.get());
    }
    return stored;
  }

  private static String nameOf(CheckpointFile file) {
    String name = file.getRevision() + "-" + file.getName();
    if (!Backup.STORED_NAME.matcher(name).matches()) {
      throw new CommandFailure(
          ("the broker sent an unknown file name, \"%s\"; use a CLI of the same version as"
                  + " the broker")
              .formatted(TerminalText.of(name)));
    }
    return name;
  }

  /** Writes the manifest, and reads it back. The backup exists from now on. */
  void complete(Backup backup) throws IOException {
    Set<String> present = target.list().stream().map(Item::name).collect(Collectors.toSet());
    if (!backup.files().stream().map(StoredFile::stored).allMatch(present::contains)) {
      throw new IOException(
          "an earlier backup was deleted while this backup was running; run the command again");
    }
    byte[] manifest = backup.manifest();
    target.write(backup.id() + MANIFEST, manifest.length, () -> new ByteArrayInputStream(manifest));
    try {
      read(backup.id());
    } catch (IOException e) {
      target.delete(backup.id() + MANIFEST);
      throw new IOException(NOT_READ_BACK + reason(e), e);
    }
  }

  /**
   * Deletes a backup, and files that no other backup needs. Deletes no files while another manifest
   * is unreadable, because that backup may need any of them.
   *
   * @return the names of the backups with unreadable manifests
   * @throws CommandFailure if the backup does not exist
   */
  Set<String> delete(String id) throws IOException {
    requireExists(id);
    target.delete(id + MANIFEST);
    Backups rest = new Backups(target);
    if (rest.unreadable.isEmpty()) {
      Instant abandoned = Instant.now().minus(ABANDONED_AFTER);
      for (Item each : rest.items.values()) {
        String name = each.name();
        boolean isAbandoned =
            LEFTOVER.matcher(name).matches() && each.written().isBefore(abandoned);
        if (!rest.files.containsKey(name) && (files.containsKey(name) || isAbandoned)) {
          target.delete(name);
        }
      }
    }
    return rest.unreadable.keySet();
  }

  /** Reads a file. Returns what is wrong with it; empty if it is intact. */
  Optional<String> problem(StoredFile file) {
    try {
      copy(file, nullOutputStream());
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(reason(e));
    }
  }

  /** Copies the files of a backup to the folders for checkpoints, and verifies them. */
  void extract(Backup backup, RestoredFolder folder, CopyProgress progress) throws IOException {

    for (StoredFile file : backup.files()) {
      Path checkpoint = Files.createDirectories(folder.checkpoint(file.group()));
      try (OutputStream out = Files.newOutputStream(checkpoint.resolve(file.name()))) {
        copy(file, out);
      }
      progress.add(file.bytes());
    }
  }

  private void copy(StoredFile file, OutputStream out) throws IOException {
    MessageDigest digest = Checksums.begin();
    long bytes;
    try (InputStream in = target.read(file.stored())) {
      bytes = in.transferTo(new DigestOutputStream(out, digest));
    }
    if (bytes != file.bytes() || !Checksums.end(digest).equals(file.sha256())) {
      throw new IOException(file.stored() + " is damaged");
    }
  }

  /** Describes a failure in one line. Java's exceptions for files often contain only the path. */
  static String reason(Exception failure) {
    return TerminalText.of(
        switch (failure) {
          case NoSuchFileException e -> e.getFile() + " is missing";
          case AccessDeniedException e -> "permission denied for " + e.getFile();
          case NotDirectoryException e -> e.getFile() + " is not a folder";
          default -> String.valueOf(failure.getMessage());
        });
  }

  @Override
  public String toString() {
    return target.toString();
  }
}
