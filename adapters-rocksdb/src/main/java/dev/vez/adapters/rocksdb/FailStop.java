package dev.vez.adapters.rocksdb;

import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.folder.DamageFile;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops a store after its first failure: every later write and sync is rejected. Thread-safe. */
final class FailStop {

  private static final Logger LOG = LoggerFactory.getLogger(FailStop.class);

  private final String store;
  private final DamageFile damage;
  private final AtomicReference<@Nullable StoreException> first = new AtomicReference<>();

  /**
   * @param store name of the store for log lines and errors
   * @param damage written if the first failure is due to damaged data
   */
  FailStop(String store, DamageFile damage) {
    this.store = store;
    this.damage = damage;
  }

  /** Records a failure and returns the exception to throw. */
  StoreException fail(String problem, Throwable cause) {
    StoreException failure = FailureClassifier.of(store + ": " + problem, cause);
    if (first.compareAndSet(null, failure)) {
      LOG.error("{} has failed and rejects all writes until restart", store, failure);
      if (failure instanceof DamagedStoreException found) {
        remember(found);
      }
    }
    return failure;
  }

  private void remember(DamagedStoreException found) {
    try {
      damage.write(found);
    } catch (IOException e) {
      LOG.warn("{}: could not record the damage, so startup will not detect it", store, e);
    }
  }

  /** Throws an exception if the store has failed. */
  void check() {
    var failure = first.get();
    if (failure != null) {
      throw new StoreException(store + " has failed and rejects all writes until restart", failure);
    }
  }

  boolean hasFailed() {
    return first.get() != null;
  }
}
