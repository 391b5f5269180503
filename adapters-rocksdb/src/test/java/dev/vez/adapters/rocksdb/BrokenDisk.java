package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Simulates a disk on which RocksDB can no longer write SST files. */
final class BrokenDisk {

  /** Number of SST files to block. RocksDB numbers its files consecutively. */
  private static final int FILES = 200;

  /** Far more than the memtables can hold. */
  private static final int WRITES_MAX = 2_000;

  private static final QueueId QUEUE = new QueueId(1_000, 0);

  private BrokenDisk() {}

  /** Prevents RocksDB from writing the next SST files, by creating folders with their names. */
  static void blockTables(Path database) {
    try (var files = Files.list(database)) {
      long last =
          files
              .map(each -> each.getFileName().toString().replaceAll("\\D", ""))
              .filter(digits -> !digits.isEmpty() && digits.length() < 10)
              .mapToLong(Long::parseLong)
              .max()
              .orElse(0);
      for (long number = last + 1; number <= last + FILES; number++) {
        Files.createDirectory(database.resolve(String.format(Locale.ROOT, "%06d.sst", number)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes until the store has detected that a flush or compaction failed. */
  static void writeUntilRefused(StateStore store) {
    var payload = Bytes.wrap(new byte[64 << 10]);
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < WRITES_MAX; i++) {
                long index = store.applied().index() + 1;
                var record = new PayloadRecord(QUEUE, new MessagePosition(index, 0), payload);
                store.write(
                    new StoreWrite(new AppliedPosition(index, 1), List.of(new Put(record))));
              }
            })
        .isInstanceOf(StoreException.class);
  }
}
