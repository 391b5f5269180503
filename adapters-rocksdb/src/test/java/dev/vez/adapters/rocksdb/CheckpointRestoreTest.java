package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.SampleRecords;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.storage.StoreWrite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A restore leaves either the complete old state or the complete new one. */
@Execution(ExecutionMode.CONCURRENT)
class CheckpointRestoreTest {

  private static final int GROUP = 3;
  private static final StateRecord OLD = SampleRecords.catalogue("old");
  private static final StateRecord NEW = SampleRecords.catalogue("new");

  @TempDir private Path folder;
  private Path data = Path.of("");
  private Path checkpoint = Path.of("");

  @BeforeEach
  void writeOldStateAndNewCheckpoint() {
    data = folder.resolve("data");
    checkpoint = folder.resolve("checkpoint");
    write(data, 90, OLD);
    try (var other = TestStores.open(folder.resolve("other"), Durability.WAL);
        var store = other.open(GROUP)) {
      store.write(new StoreWrite(new AppliedPosition(50, 2), List.of(new Put(NEW))));
      store.checkpoint(checkpoint);
    }
  }

  @Test
  void shouldDeleteTheOldState() throws IOException {
    assertThat(restore()).isEqualTo(new AppliedPosition(50, 2));

    assertThat(records()).containsExactly(NEW);
    assertThat(names(data.resolve("group-3"))).containsExactly("2");
  }

  @Test
  void shouldNotChangeTheCheckpoint() throws IOException {
    // given
    var before = StoreFiles.contentOf(checkpoint);
    var names = names(checkpoint);

    // when
    restore();
    write(data, 51, OLD);

    // then
    assertThat(names(checkpoint)).containsExactlyInAnyOrderElementsOf(names);
    assertThat(StoreFiles.contentOf(checkpoint)).isEqualTo(before);
  }

  @Test
  void shouldKeepTheOldStateWhereAFileOfTheCheckpointIsDamaged() throws IOException {
    for (Path table : StoreFiles.all(checkpoint, ".sst")) {
      // given
      StoreFiles.flipBit(table, 20);

      // when
      assertThatThrownBy(this::restore).isInstanceOf(StoreException.class);

      // then
      assertThat(records()).containsExactly(OLD);
      StoreFiles.flipBit(table, 20);
    }
    assertThat(restore()).isEqualTo(new AppliedPosition(50, 2));
  }

  @Test
  void shouldKeepTheOldStateWhereAFileOfTheCheckpointIsMissing() throws IOException {
    for (var name : names(checkpoint)) {
      Path file = checkpoint.resolve(name);
      if (name.startsWith("OPTIONS") || name.endsWith(".log")) {
        continue;
      }
      // given
      Path away = folder.resolve("away");
      Files.move(file, away);

      // when
      assertThatThrownBy(this::restore).isInstanceOf(StoreException.class);

      // then
      assertThat(records()).containsExactly(OLD);
      Files.move(away, file);
    }
    assertThat(restore()).isEqualTo(new AppliedPosition(50, 2));
  }

  @Test
  void shouldOpenAtAnIndexBelowThatOfTheOldState() {
    // when
    restore();

    // then
    write(data, 51, OLD);
    assertThat(records()).containsExactly(NEW, OLD);
  }

  private AppliedPosition restore() {
    try (var stores = TestStores.open(data, Durability.WAL)) {
      return stores.restore(GROUP, checkpoint);
    }
  }

  private static void write(Path data, long index, StateRecord record) {
    try (var stores = TestStores.open(data, Durability.WAL);
        var store = stores.open(GROUP)) {
      store.write(new StoreWrite(new AppliedPosition(index, 2), List.of(new Put(record))));
      store.sync();
    }
  }

  private List<StateRecord> records() {
    try (var stores = TestStores.open(data, Durability.WAL);
        var store = stores.open(GROUP)) {
      var records = new ArrayList<StateRecord>();
      store.scan(RecordKey.Type.CATALOGUE, records::add);
      return records;
    }
  }

  private static List<String> names(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files.map(each -> each.getFileName().toString()).toList();
    }
  }
}
