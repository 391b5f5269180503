package dev.vez.benchmarks;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.domain.id.MessageId;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.MessageRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures writing the rows of messages to RocksDB as a node without a cluster does, but without a
 * sync. Writes the payload of 1 KiB and the record of each message, and deletes them after the
 * messages of the backlog. With a backlog, RocksDB's compactions also slow down the writes.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 5)
@Measurement(iterations = 5, time = 5)
public class StoreBenchmark {

  private static final int BATCH = 64;
  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final String TENANT = "tenant";
  private static final AppliedPosition START = new AppliedPosition(1, 1);

  /** Number of pending messages. */
  @Param({"0", "200000"})
  int backlog;

  private final byte[] random = new byte[1 << 20];
  private final Random positions = new Random(2);
  private Path folder;
  private RocksDbStateStores stores;
  private StateStore store;
  private long index;

  /** Writes the backlog. */
  @Setup(Level.Trial)
  public void setUp() throws IOException {
    new Random(1).nextBytes(random);
    folder = Files.createTempDirectory("vez-store-benchmark");
    stores =
        new RocksDbStateStores(
            folder.resolve("data"),
            folder.resolve("native"),
            RocksDbOptions.withDefaults(Durability.WAL));
    store = stores.open(1);
    index = START.index();
    for (int i = 0; i < backlog; i += BATCH) {
      write(new ArrayList<>());
    }
  }

  /** Writes one batch with 64 new messages, and deletes the 64 oldest ones. */
  @Benchmark
  @OperationsPerInvocation(BATCH)
  public void live() {
    List<Mutation> mutations = new ArrayList<>(4 * BATCH);
    long leaving = index - backlog / BATCH;
    if (leaving > START.index()) {
      for (int i = 0; i < BATCH; i++) {
        MessagePosition place = new MessagePosition(leaving, i);
        mutations.add(new Mutation.Remove(new RecordKey.OfMessage(QUEUE, TENANT, place)));
        mutations.add(new Mutation.Remove(new RecordKey.OfPayload(QUEUE, place)));
      }
    }
    write(mutations);
  }

  private void write(List<Mutation> mutations) {
    index++;
    for (int i = 0; i < BATCH; i++) {
      mutations.add(new Mutation.Put(message(index, i)));
      mutations.add(new Mutation.Put(payload(index, i)));
    }
    store.write(new StoreWrite(new AppliedPosition(index, 1), mutations));
  }

  private static MessageRecord message(long index, int ordinal) {
    MessagePosition place = new MessagePosition(index, ordinal);
    return new MessageRecord(
        QUEUE,
        TENANT,
        place,
        new MessageMetadata(new MessageId(index, ordinal), place, 1, List.of(), 0, 0, 0, 0));
  }

  private PayloadRecord payload(long index, int ordinal) {
    int from = positions.nextInt(random.length - 1_024);
    return new PayloadRecord(
        QUEUE, new MessagePosition(index, ordinal), Bytes.wrap(random, from, 1_024));
  }

  /** Deletes the store. */
  @TearDown(Level.Trial)
  public void tearDown() throws IOException {
    store.close();
    stores.close();
    try (var files = Files.walk(folder)) {
      files.sorted(Comparator.reverseOrder()).forEach(StoreBenchmark::delete);
    }
  }

  private static void delete(Path file) {
    try {
      Files.delete(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
