package dev.vez.domain.statemachine;

import dev.vez.domain.codec.RecordCodec;
import dev.vez.domain.hash.Digest;
import dev.vez.domain.id.QueueId;
import dev.vez.domain.message.Bytes;
import dev.vez.domain.message.FailureHistory;
import dev.vez.domain.message.MessageMetadata;
import dev.vez.domain.record.DigestRecord;
import dev.vez.domain.record.FailureHistoryRecord;
import dev.vez.domain.record.Mutation;
import dev.vez.domain.record.PayloadRecord;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Collects the mutations of one entry and updates the digest: a written record adds its hash to the
 * sum of its queue, a removed record subtracts it.
 */
public final class ChangeSet {

  private final RecordCodec codec = new RecordCodec();
  private final List<@Nullable Mutation> mutations = new ArrayList<>();

  /** Sums that this entry has changed, in the order of their first change. */
  private final List<DigestSum> changedSums = new ArrayList<>();

  /**
   * The history that was hashed last, with its encoded bytes, so that it need not be encoded again
   * when it is written.
   */
  private FailureHistory hashedHistory = FailureHistory.NONE;

  private Bytes hashedBody = Bytes.EMPTY;

  /**
   * Writes a new record.
   *
   * @return its slot, for {@link #cancel}
   */
  public int put(DigestSum sum, StateRecord record) {
    replace(sum, Digest.ZERO, record);
    return mutations.size() - 1;
  }

  /** Undoes a {@link #put} of this entry. */
  public void cancel(DigestSum sum, int slot) {
    if (mutations.set(slot, null) instanceof Mutation.Put(StateRecord record, Bytes body)) {
      subtract(sum, codec.hash(record.key(), body));
    }
  }

  /** Removes a record that is in the store. */
  public void remove(DigestSum sum, StateRecord record) {
    subtract(sum, codec.hash(record));
    mutations.add(new Mutation.Remove(record.key()));
  }

  /** Writes a new payload. */
  public void putPayload(DigestSum sum, PayloadRecord record, long payloadHash) {
    add(sum, codec.hash(record.key(), payloadHash));
    mutations.add(new Mutation.Put(record, record.payload()));
  }

  /** Removes the payload of a message. */
  public void removePayload(DigestSum sum, QueueId queue, MessageMetadata message) {
    RecordKey key = new RecordKey.OfPayload(queue, message.published());
    subtract(sum, codec.hash(key, message.payloadHash()));
    mutations.add(new Mutation.Remove(key));
  }

  /** Writes the failure history of a message that has none in this queue. */
  public void addFailures(DigestSum sum, FailureHistoryRecord record, long failuresHash) {
    add(sum, codec.hash(record.key(), failuresHash));
    Bytes body = record.history().equals(hashedHistory) ? hashedBody : codec.encode(record);
    mutations.add(new Mutation.Put(record, body));
  }

  /** Writes the failure history of a message, replacing the earlier version if there is one. */
  public void replaceFailures(
      DigestSum sum, MessageMetadata earlier, FailureHistoryRecord record, long failuresHash) {
    forgetFailures(sum, record.queue(), earlier);
    addFailures(sum, record, failuresHash);
  }

  /** Removes the failure history of a message, if it has one. */
  public void removeFailures(DigestSum sum, QueueId queue, MessageMetadata message) {
    if (message.failuresHash() != 0) {
      forgetFailures(sum, queue, message);
      mutations.add(new Mutation.Remove(new RecordKey.OfFailure(queue, message.published())));
    }
  }

  /**
   * Returns the hash by which a message refers to its failure history. The history must be written
   * next.
   */
  public long hashOf(FailureHistory history) {
    hashedHistory = history;
    hashedBody = codec.encode(history);
    return RecordCodec.hashOf(hashedBody);
  }

  private void forgetFailures(DigestSum sum, QueueId queue, MessageMetadata message) {
    if (message.failuresHash() != 0) {
      RecordKey key = new RecordKey.OfFailure(queue, message.published());
      subtract(sum, codec.hash(key, message.failuresHash()));
    }
  }

  /**
   * Replaces a record.
   *
   * @param earlier hash of the earlier version, {@link Digest#ZERO} if there is none
   * @return hash of the new version
   */
  public Digest replace(DigestSum sum, Digest earlier, StateRecord record) {
    subtract(sum, earlier);
    Bytes body = codec.encode(record);
    Digest hash = codec.hash(record.key(), body);
    add(sum, hash);
    mutations.add(new Mutation.Put(record, body));
    return hash;
  }

  /** Removes a record, given the hash of its last version. Does nothing if that is zero. */
  public void removeReplaced(DigestSum sum, Digest earlier, RecordKey key) {
    if (!earlier.equals(Digest.ZERO)) {
      subtract(sum, earlier);
      mutations.add(new Mutation.Remove(key));
    }
  }

  /**
   * Removes a queue with all its records. Nothing may be written to the queue later in this entry.
   */
  public void removeQueue(QueueId queue) {
    changedSums.removeIf(sum -> sum.queue().equals(queue));
    mutations.add(new Mutation.RemoveQueue(queue));
  }

  /** Returns the hash of a record as it is in the store. */
  public Digest hashOf(StateRecord record) {
    return codec.hash(record);
  }

  /** Ends the entry and returns its mutations, including the changed digest sums. */
  public List<Mutation> finish() {
    List<Mutation> result = new ArrayList<>(mutations.size() + changedSums.size());
    for (Mutation mutation : mutations) {
      if (mutation != null) {
        result.add(mutation);
      }
    }
    for (DigestSum sum : changedSums) {
      sum.changed = false;
      DigestRecord record = new DigestRecord(sum.queue(), sum.value());
      result.add(new Mutation.Put(record, codec.encode(record)));
    }
    mutations.clear();
    changedSums.clear();
    return result;
  }

  private void add(DigestSum sum, Digest hash) {
    sum.add(hash);
    note(sum);
  }

  private void subtract(DigestSum sum, Digest hash) {
    sum.subtract(hash);
    note(sum);
  }

  private void note(DigestSum sum) {
    if (!sum.changed) {
      sum.changed = true;
      changedSums.add(sum);
    }
  }
}
