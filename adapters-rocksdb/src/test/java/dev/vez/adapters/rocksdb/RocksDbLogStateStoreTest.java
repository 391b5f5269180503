package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.ports.storage.StateStoreContract;
import dev.vez.ports.storage.StateStoreFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Reading returns what was written, with {@link Durability#LOG}. */
@Execution(ExecutionMode.CONCURRENT)
class RocksDbLogStateStoreTest extends StateStoreContract {

  @Override
  protected StateStoreFactory openStores(Path dataFolder) {
    return TestStores.open(dataFolder, Durability.LOG);
  }
}
