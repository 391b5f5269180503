package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.ports.storage.StateStoreFactory;
import dev.vez.ports.storage.StateStoreLaws;
import java.nio.file.Path;
import net.jqwik.api.PropertyDefaults;

/** A store behaves like a sorted map, with {@link Durability#LOG}. */
@PropertyDefaults(tries = 3)
class RocksDbLogStateStoreLawsTest extends StateStoreLaws {

  @Override
  protected StateStoreFactory openStores(Path dataFolder) {
    return TestStores.open(dataFolder, Durability.LOG);
  }
}
