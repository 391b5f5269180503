package dev.vez.ports.storage;

import java.nio.file.Path;

/** The fake fulfils the laws of a real store. */
class InMemoryStateStoreLawsTest extends StateStoreLaws {

  @Override
  protected StateStoreFactory openStores(Path dataFolder) {
    return new InMemoryStateStores();
  }
}
