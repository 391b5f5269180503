package dev.vez.adapters.rocksdb.salvage;

import dev.vez.adapters.rocksdb.database.Database;
import dev.vez.adapters.rocksdb.database.FailureClassifier;
import dev.vez.adapters.rocksdb.database.RowReader;
import dev.vez.adapters.rocksdb.format.ColumnFamily;
import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.adapters.rocksdb.format.KeyCodec;
import dev.vez.domain.record.RecordKey;
import dev.vez.domain.record.StateRecord;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Reads a damaged database and skips what is unreadable. */
final class DamagedReader implements AutoCloseable {

  private final Database database;
  private final ReadOptions options = new ReadOptions().setFillCache(false);
  private final Map<ColumnFamily, RocksIterator> iterators = new EnumMap<>(ColumnFamily.class);

  DamagedReader(Database database) {
    this.database = database;
  }

  /**
   * Calls the visitor for every readable record of a type.
   *
   * @return whether all of them are readable
   */
  boolean scan(RecordKey.Type type, Consumer<StateRecord> visitor) throws RocksDBException {
    byte[] prefix = KeyCodec.prefixOf(type);
    byte[] after = KeyCodec.after(prefix);
    boolean isComplete = true;
    try (var end = new Slice(after);
        var bounded = new ReadOptions().setFillCache(false).setIterateUpperBound(end);
        var rows = database.db().newIterator(database.family(type), bounded)) {
      byte[] next = prefix;
      while (next != null) {
        rows.seek(next);
        while (rows.isValid()) {
          byte[] key = rows.key();
          try {
            visitor.accept(RowReader.decode(type, key, rows.value()));
          } catch (DamagedRowException e) {
            isComplete = false;
          }
          next = KeyCodec.next(key);
          rows.next();
        }
        if (isReadable(rows)) {
          next = null;
        } else {
          isComplete = false;
          next = afterDamage(rows, next, after);
        }
      }
    }
    return isComplete;
  }

  /**
   * Reads the body of a single row. Does not use the Bloom filter, which may be damaged while the
   * row is not.
   *
   * @throws DamagedRowException if it is unreadable
   */
  Optional<StateRecord> read(RecordKey.Type type, byte[] key)
      throws RocksDBException, DamagedRowException {
    RocksIterator rows =
        iterators.computeIfAbsent(
            ColumnFamily.of(type), _ -> database.db().newIterator(database.family(type), options));
    rows.seek(key);
    if (!isReadable(rows)) {
      throw new DamagedRowException("the block of the row is damaged");
    }
    return rows.isValid() && Arrays.equals(rows.key(), key)
        ? Optional.of(RowReader.decode(type, key, rows.value()))
        : Optional.empty();
  }

  private static boolean isReadable(RocksIterator rows) throws RocksDBException {
    try {
      rows.status();
      return true;
    } catch (RocksDBException e) {
      if (FailureClassifier.isDamage(e)) {
        return false;
      }
      throw e;
    }
  }

  /**
   * Finds the first readable key after a damaged block. RocksDB does not report the last key of the
   * block, so this method treats keys as numbers, and searches with growing steps, then by
   * bisection.
   *
   * @return null if nothing is readable up to {@code end}
   */
  private static byte @Nullable [] afterDamage(RocksIterator rows, byte[] damaged, byte[] end)
      throws RocksDBException {
    int length = Math.max(damaged.length, end.length) + 1;
    BigInteger from = number(damaged, length);
    BigInteger limit = number(end, length);
    BigInteger bad = from;
    BigInteger good = null;
    for (int bit = 0; good == null; bit++) {
      BigInteger candidate = from.add(BigInteger.ONE.shiftLeft(bit));
      if (candidate.compareTo(limit) >= 0) {
        return null;
      }
      rows.seek(key(candidate, length));
      if (isReadable(rows)) {
        good = candidate;
      } else {
        bad = candidate;
      }
    }
    while (good.subtract(bad).compareTo(BigInteger.ONE) > 0) {
      BigInteger middle = good.add(bad).shiftRight(1);
      rows.seek(key(middle, length));
      if (isReadable(rows)) {
        good = middle;
      } else {
        bad = middle;
      }
    }
    return key(good, length);
  }

  private static BigInteger number(byte[] key, int length) {
    return new BigInteger(1, Arrays.copyOf(key, length));
  }

  private static byte[] key(BigInteger number, int length) {
    byte[] bytes = number.toByteArray();
    byte[] key = new byte[length];
    int size = Math.min(bytes.length, length);
    System.arraycopy(bytes, bytes.length - size, key, length - size, size);
    return key;
  }

  @Override
  public void close() {
    iterators.values().forEach(RocksIterator::close);
    options.close();
  }
}
