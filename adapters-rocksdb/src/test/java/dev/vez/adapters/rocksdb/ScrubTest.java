package dev.vez.adapters.rocksdb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.MessagePosition;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.record.GroupRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(120)
@Execution(ExecutionMode.CONCURRENT)
class ScrubTest {

  private static final QueueId QUEUE = new QueueId(1, 0);
  private static final String SECRET = "Zq7#secret-of-the-tenant";

  @TempDir private Path folder;

  private long index;

  @ParameterizedTest
  @EnumSource(Durability.class)
  void shouldRemoveDeletedPayloadsFromAllFilesOncePerErasure(Durability durability) {
    try (var stores = TestStores.open(folder, durability);
        var store = stores.open(0)) {
      write(store, new Mutation.Put(payload(0, "kept")));
      // Each round fills another log file, and ends with the secret, which later writes do not
      // reach.
      for (int round = 1; round <= 3; round++) {
        write(store, new Mutation.Put(payload(10 + round, "padding".repeat(20_000))));
        write(store, new Mutation.Put(payload(round, SECRET)));
        stores.reclaim();
      }
      for (int round = 1; round <= 3; round++) {
        write(store, new Mutation.Remove(payload(round, SECRET).key()));
      }
      assertThat(stores.scrub()).as("without an erasure").isFalse();
      assertThat(filesWithSecret()).isNotEmpty();

      write(store, erased());
      assertThat(stores.scrub()).isTrue();

      // RocksDB deletes obsolete files in the background.
      Conditions.await(() -> filesWithSecret().isEmpty());
      assertThat(stores.scrub()).isFalse();
      write(store, erased());
      store.sync();
    }
    try (var stores = TestStores.open(folder, durability);
        var store = stores.open(0)) {
      assertThat(store.applied().index()).isEqualTo(index);
      assertThat(stores.scrub()).as("for the erasure before the restart").isTrue();
      assertThat(store.readPayload(QUEUE, new MessagePosition(1, 0)))
          .contains(payload(0, "kept").payload());
    }
  }

  private Mutation erased() {
    return new Mutation.Put(
        new GroupRecord(1, 1, GroupSettings.DEFAULT, QueueId.NONE, 0, null, index + 1, 0));
  }

  private static PayloadRecord payload(int ordinal, String text) {
    return new PayloadRecord(
        QUEUE, new MessagePosition(1, ordinal), Bytes.wrap(text.getBytes(ISO_8859_1)));
  }

  private void write(StateStore store, Mutation mutation) {
    store.write(new StoreWrite(new AppliedPosition(++index, 1), List.of(mutation)));
  }

  private List<Path> filesWithSecret() {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> files =
        Files.list(RocksDbStateStores.folder(folder, 0).current().orElseThrow())) {
      for (Path file : files.toList()) {
        try {
          if (Files.readString(file, ISO_8859_1).contains(SECRET)) {
            found.add(file);
          }
        } catch (NoSuchFileException _) {
          // RocksDB has deleted it meanwhile.
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return found;
  }
}
