package dev.vez.ports.storage;

import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.Mutation.Put;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateReader;
import dev.vez.domain.record.StateRecord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A node with one open store, for contract tests. */
public abstract class StoreFixture {

  /** The group whose store is open. */
  protected static final int GROUP = 3;

  /** The term of every write. */
  protected static final long TERM = 7;

  /** Contains the node's data directory, and checkpoints next to it. */
  @TempDir protected Path folder;

  protected StateStoreFactory stores;
  protected StateStore store;

  /** Opens the stores of a node. */
  protected abstract StateStoreFactory openStores(Path dataFolder);

  /** Opens the stores of a node again. All of them are closed. */
  protected StateStoreFactory reopenStores(StateStoreFactory before, Path dataFolder) {
    before.close();
    return openStores(dataFolder);
  }

  @BeforeEach
  void openStore() {
    stores = openStores(folder.resolve("data"));
    store = stores.open(GROUP);
  }

  @AfterEach
  void closeStore() {
    store.close();
    stores.close();
  }

  /** Closes the store and opens it again, as a restart of the node would. */
  protected final void reopen() {
    store.close();
    stores = reopenStores(stores, folder.resolve("data"));
    store = stores.open(GROUP);
  }

  /** Writes an entry with the next index. */
  protected final void write(Mutation... mutations) {
    long index = store.applied().index() + 1;
    store.write(new StoreWrite(new AppliedPosition(index, TERM), List.of(mutations)));
  }

  /** Writes records in an entry with the next index. */
  protected final void put(StateRecord... records) {
    write(Arrays.stream(records).map(Put::new).toArray(Mutation[]::new));
  }

  /** Returns everything in the open store, in the order of {@link RecordImage#all()}. */
  protected final List<StateRecord> everything() {
    return everythingIn(store);
  }

  /** Returns everything in a store, in the order of {@link RecordImage#all()}. */
  public static List<StateRecord> everythingIn(StateReader reader) {
    var records = new ArrayList<StateRecord>();
    for (var type : RecordKey.Type.values()) {
      reader.scan(type, records::add);
    }
    return records;
  }

  /** Returns all records of a type in the open store. */
  protected final List<StateRecord> scan(RecordKey.Type type) {
    var records = new ArrayList<StateRecord>();
    store.scan(type, records::add);
    return records;
  }
}
