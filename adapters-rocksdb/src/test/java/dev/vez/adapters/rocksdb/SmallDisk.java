package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;

/**
 * A store that sees a disk of only {@link #BYTES}. It uses the file sizes of a broker, because
 * compactions depend on them.
 */
final class SmallDisk implements AutoCloseable {

  private static final long MIB = 1L << 20;

  static final long BYTES = 64 * MIB;

  private static final int GROUP = 1;

  private final Path data;
  private final RocksDbStateStores stores;
  private final StateStore store;
  private final Random random = new Random(1);

  SmallDisk(Path data, Durability durability) {
    this.data = data;
    this.stores =
        new RocksDbStateStores(
            data, TestStores.LIBRARY_FOLDER, RocksDbOptions.withDefaults(durability));
    this.store = stores.open(GROUP);
  }

  RocksDbStateStores stores() {
    return stores;
  }

  StateStore store() {
    return store;
  }

  /** The folder with the SST files. */
  Path database() {
    return data.resolve("group-" + GROUP + "/1");
  }

  /** Does not count the write-ahead log, whose files are reused. {@link BoundedLogTest} does. */
  long usedBytes() {
    try (var files = Files.walk(data)) {
      return files
          .filter(file -> Files.isRegularFile(file) && !file.toString().endsWith(".log"))
          .mapToLong(StoreFiles::sizeIfAny)
          .sum();
    } catch (IOException | UncheckedIOException e) {
      return usedBytes(); // RocksDB has deleted a file in the meantime.
    }
  }

  long messageBytes(QueueId queue) {
    return stores.messageBytes(GROUP, queue);
  }

  /** Frees space until less than this is used. */
  void reclaimUntilBelow(long bytes) {
    Conditions.await(
        () -> {
          stores.reclaim();
          return usedBytes() < bytes;
        });
  }

  /**
   * Writes messages with this size in total.
   *
   * @return number of messages; they are numbered from 0
   */
  int fill(QueueId queue, int payloadBytes, long bytes) {
    int perEntry = Math.toIntExact(Math.clamp(MIB / 4 / payloadBytes, 1, 1_000));
    int messages = 0;
    while (messages * (payloadBytes + 100L) < bytes) {
      var mutations = new ArrayList<Mutation>();
      for (int i = 0; i < perEntry; i++) {
        mutations.addAll(message(queue, messages++, payloadBytes));
      }
      write(mutations);
    }
    store.sync();
    return messages;
  }

  /** The mutations of a publish. */
  List<Mutation> message(QueueId queue, int number, int payloadBytes) {
    byte[] payload = new byte[payloadBytes];
    random.nextBytes(payload);
    var place = new MessagePosition(number, 0);
    return List.of(
        new Mutation.Put(record(queue, place)),
        new Mutation.Put(new PayloadRecord(queue, place, Bytes.wrap(payload))));
  }

  /** The mutations of an ack. */
  List<Mutation> deletion(QueueId queue, int number) {
    var place = new MessagePosition(number, 0);
    return List.of(
        new Mutation.Remove(record(queue, place).key()),
        new Mutation.Remove(new PayloadRecord(queue, place, Bytes.EMPTY).key()));
  }

  /** Deletes the matching ones among the first {@code messages} messages. */
  void delete(QueueId queue, int messages, IntPredicate which) {
    var mutations = new ArrayList<Mutation>();
    for (int number = 0; number < messages; number++) {
      if (which.test(number)) {
        mutations.addAll(deletion(queue, number));
      }
      if (mutations.size() >= 1_000 || number == messages - 1) {
        write(mutations);
        mutations.clear();
      }
    }
    store.sync();
  }

  void write(List<Mutation> mutations) {
    long index = store.applied().index() + 1;
    store.write(new StoreWrite(new AppliedPosition(index, 1), mutations));
  }

  private static MessageRecord record(QueueId queue, MessagePosition place) {
    return SampleRecords.message(queue, "tenant-" + place.index() % 10, place);
  }

  @Override
  public void close() {
    store.close();
    stores.close();
  }
}
