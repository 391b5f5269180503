package dev.vez.ports.storage;

import java.nio.file.Path;

/** Delegates to another factory, except for opening a store and for the default methods. */
public abstract class ForwardingStores implements StateStoreFactory {

  private final StateStoreFactory stores;

  protected ForwardingStores(StateStoreFactory stores) {
    this.stores = stores;
  }

  @Override
  public boolean exists(int group) {
    return stores.exists(group);
  }

  @Override
  public void delete(int group) {
    stores.delete(group);
  }

  @Override
  public void setAside(int group) {
    stores.setAside(group);
  }

  @Override
  public AppliedPosition restore(int group, Path checkpoint) {
    return stores.restore(group, checkpoint);
  }

  @Override
  public void close() {
    stores.close();
  }
}
