package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.storage.StateStoreFactoryContract;
import java.nio.file.Path;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Opening, syncing, checkpoints, restoring, closing and failures, with {@link Durability#WAL}. */
@Execution(ExecutionMode.CONCURRENT)
class RocksDbWalStateStoresTest extends StateStoreFactoryContract {

  @Override
  protected StateStoreFactory openStores(Path dataFolder) {
    return TestStores.open(dataFolder, Durability.WAL);
  }

  @Override
  protected void makeFail(StateStore broken) {
    BrokenDisk.blockTables(folder.resolve("data/group-" + GROUP + "/1"));
    BrokenDisk.writeUntilRefused(broken);
  }
}
