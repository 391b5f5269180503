package dev.vez.domain.codec;

import dev.vez.domain.hash.Digest;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateReader;

/** Recomputes the digest of a whole store, to verify the incrementally maintained one. */
public final class StateDigest {

  private StateDigest() {}

  /** Returns the sum of the hashes of all records. Reads the whole store. */
  public static Digest recount(StateReader reader) {
    RecordCodec codec = new RecordCodec();
    Sum sum = new Sum();
    for (RecordKey.Type type : RecordKey.Type.values()) {
      reader.scan(type, record -> sum.add(codec.hash(record)));
    }
    return sum.value;
  }

  private static final class Sum {
    private Digest value = Digest.ZERO;

    void add(Digest hash) {
      value = value.plus(hash);
    }
  }
}
