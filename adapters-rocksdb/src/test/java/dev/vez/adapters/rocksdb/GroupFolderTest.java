package dev.vez.adapters.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A damaged group folder is never mistaken for a new group. */
@Execution(ExecutionMode.CONCURRENT)
class GroupFolderTest {

  private static final int GROUP = 3;

  @TempDir private Path folder;

  @Test
  void shouldRefuseAStoreWithoutFiles() throws IOException {
    // given
    writeOneRecord();

    // when
    StoreFolders.deleteAll(group().resolve("1"));
    Files.createDirectory(group().resolve("1"));

    // then
    assertThatThrownBy(this::records).isInstanceOf(StoreException.class);
  }

  @Test
  void shouldRefuseTheStoreOfAnotherGroup() throws IOException {
    // given
    writeOneRecord();

    // when
    Files.move(group(), folder.resolve("group-4"));

    // then
    try (var stores = TestStores.open(folder, Durability.WAL)) {
      assertThatThrownBy(() -> stores.open(4)).isInstanceOf(StoreException.class);
    }
  }

  @Test
  void shouldBeginAnewIfItsCreationWasInterrupted() throws IOException {
    // given
    Files.createDirectories(group().resolve("new"));
    Files.writeString(group().resolve("new/CURRENT"), "MANIFEST-000001\n");

    // then
    assertThat(records()).isEmpty();
    writeOneRecord();
    assertThat(records()).hasSize(1);
  }

  @Test
  void shouldKeepTheOldStoreIfItsReplacementWasInterrupted() throws IOException {
    // given
    writeOneRecord();
    Files.createDirectory(group().resolve("new"));
    Files.writeString(group().resolve("new/000009.sst"), "half");
    Files.writeString(group().resolve("notes.txt"), "not ours");

    // when
    assertThat(records()).hasSize(1);

    // then
    assertThat(names()).containsExactlyInAnyOrder("1", "notes.txt");
  }

  /** The number 10 is higher than 9, although its text is not. */
  @Test
  void shouldOpenTheNewStoreIfTheOldOneWasNotDeletedCompletely() throws IOException {
    // given
    writeOneRecord();
    Files.move(group().resolve("1"), group().resolve("10"));
    Files.createDirectory(group().resolve("9"));
    Files.writeString(group().resolve("9/CURRENT"), "MANIFEST-000001\n");

    // when
    assertThat(records()).hasSize(1);

    // then
    assertThat(names()).containsExactly("10");
  }

  private List<String> names() throws IOException {
    try (var names = Files.list(group())) {
      return names.map(each -> each.getFileName().toString()).toList();
    }
  }

  private Path group() {
    return folder.resolve("group-" + GROUP);
  }

  private void writeOneRecord() {
    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      store.write(
          new StoreWrite(new AppliedPosition(1, 1), List.of(new Put(SampleRecords.group()))));
    }
  }

  private List<StateRecord> records() {
    try (var stores = TestStores.open(folder, Durability.WAL);
        var store = stores.open(GROUP)) {
      var records = new ArrayList<StateRecord>();
      store.scan(RecordKey.Type.GROUP, records::add);
      return records;
    }
  }
}
