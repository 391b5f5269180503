package dev.vez.ports.storage;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;

/** The fake opens, copies, replaces and fails like real stores. */
class InMemoryStateStoresTest extends StateStoreFactoryContract {

  private final InMemoryCheckpoints checkpoints = new InMemoryCheckpoints();

  @Override
  protected StateStoreFactory openStores(Path dataFolder) {
    return new InMemoryStateStores(checkpoints);
  }

  @Override
  protected StateStoreFactory reopenStores(StateStoreFactory before, Path dataFolder) {
    return before;
  }

  @Override
  protected void makeFail(StateStore broken) {
    ((InMemoryStateStore) broken).failNextSync();
    assertThatThrownBy(broken::sync).isInstanceOf(StoreException.class);
  }
}
