package dev.vez.adapters.rocksdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.format.ColumnFamily;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;

/**
 * Rewrites the files of a store after an erasure, so that they contain no deleted record. A file
 * names the last erasure that was scrubbed. Checkpoints lack it, so a copy is scrubbed again.
 */
final class Scrubber implements AutoCloseable {

  /** No record has this key. */
  private static final byte[] UNUSED_KEY = {(byte) 0xFF};

  /**
   * Held by all writes and checkpoints. They can make RocksDB reuse an obsolete log file, which
   * must not happen while that file is truncated.
   */
  final Object logFiles = new Object();

  private final Database database;
  private final Path folder;
  private final Path marker;
  private final CompactRangeOptions compaction =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          // Tombstones contain tenant names too, and may be in the bottommost level.
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
          .setCanceled(false);

  private boolean isCancelled;

  Scrubber(Database database, Path folder) {
    this.database = database;
    this.folder = folder;
    this.marker = folder.resolve("scrubbed");
  }

  /** Whether the erasure that ended at this log index, if any, has yet to be scrubbed. */
  boolean isDue(long erasedIndex) throws IOException {
    return erasedIndex > 0
        && !(Files.exists(marker) && Arrays.equals(Files.readAllBytes(marker), text(erasedIndex)));
  }

  /** Blocks until all files are rewritten. */
  void run(long erasedIndex) throws RocksDBException, IOException {
    // RocksDB alternates between two log files, and overwrites only their beginning.
    for (int i = 0; i < 2; i++) {
      database.db().delete(database.family(ColumnFamily.STATE), UNUSED_KEY); // Something to flush.
      database.flush();
      truncateObsoleteLogs();
    }
    for (var family : database.families()) {
      database.db().compactRange(family, null, null, compaction);
    }
    Files.write(marker, text(erasedIndex));
  }

  private void truncateObsoleteLogs() throws RocksDBException, IOException {
    synchronized (logFiles) {
      long firstNeeded = database.db().getLongProperty("rocksdb.min-log-number-to-keep");
      try (var logs = Files.newDirectoryStream(folder, "[0-9]*.log")) {
        for (Path log : logs) {
          if (Long.parseLong(log.getFileName().toString().replace(".log", "")) < firstNeeded) {
            try {
              Files.write(log, new byte[0], StandardOpenOption.TRUNCATE_EXISTING);
            } catch (NoSuchFileException _) {
              // RocksDB has deleted it meanwhile.
            }
          }
        }
      }
    }
  }

  private static byte[] text(long index) {
    return Long.toString(index).getBytes(US_ASCII);
  }

  /** Makes a run fail soon, so that the store can be closed. Idempotent. */
  synchronized void cancel() {
    if (!isCancelled) {
      isCancelled = true;
      compaction.setCanceled(true);
    }
  }

  /** Must follow {@link #cancel}, and the end of all runs. */
  @Override
  public void close() {
    compaction.close();
  }
}
