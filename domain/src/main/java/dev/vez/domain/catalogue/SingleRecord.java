package dev.vez.domain.catalogue;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.record.StateRecord;
import dev.vez.domain.statemachine.ChangeSet;
import dev.vez.domain.statemachine.DigestSum;
import java.util.function.Supplier;

/** A record of which a group has at most one, and which is never removed. */
final class SingleRecord<R extends StateRecord> {

  private final ChangeSet changes;
  private final Supplier<DigestSum> sum;
  private R value;
  private boolean exists;

  /**
   * @param absent the value until a record is stored
   */
  SingleRecord(R absent, ChangeSet changes, Supplier<DigestSum> sum) {
    this.value = absent;
    this.changes = changes;
    this.sum = sum;
  }

  R get() {
    return value;
  }

  boolean exists() {
    return exists;
  }

  void restore(R stored) {
    value = stored;
    exists = true;
  }

  void set(R next) {
    changes.replace(sum.get(), exists ? changes.hashOf(value) : Digest.ZERO, next);
    restore(next);
  }
}
