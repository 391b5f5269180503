package dev.vez.ports.storage;

import java.nio.file.Path;

/** The fake fulfils the contract of a real store. */
class InMemoryStateStoreTest extends StateStoreContract {

  @Override
  protected StateStoreFactory openStores(Path dataFolder) {
    return new InMemoryStateStores();
  }

  @Override
  protected StateStoreFactory reopenStores(StateStoreFactory before, Path dataFolder) {
    return before;
  }
}
