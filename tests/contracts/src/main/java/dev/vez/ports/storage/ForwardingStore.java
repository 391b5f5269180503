package dev.vez.ports.storage;

import dev.vez.domain.record.StateReader;
import java.nio.file.Path;
import java.util.function.Function;

/** Delegates to another store. Subclasses override single methods. */
public abstract class ForwardingStore extends ForwardingReader implements StateStore {

  private final StateStore store;

  protected ForwardingStore(StateStore store) {
    this.store = store;
  }

  @Override
  public AppliedPosition applied() {
    return store.applied();
  }

  @Override
  public void write(StoreWrite write) {
    store.write(write);
  }

  @Override
  public void sync() {
    store.sync();
  }

  @Override
  public AppliedPosition checkpoint(Path folder) {
    return store.checkpoint(folder);
  }

  @Override
  protected <T> T read(Function<StateReader, T> query) {
    return query.apply(store);
  }

  @Override
  public void close() {
    store.close();
  }
}
