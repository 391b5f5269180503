package dev.vez.adapters.rocksdb.database;

import dev.vez.adapters.rocksdb.format.DamagedRowException;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StoreException;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Distinguishes damaged data from other failures, such as a full disk. */
public final class FailureClassifier {

  /** A disk that cannot be written does not damage what it has stored. */
  private static final Pattern UNREADABLE =
      Pattern.compile("While (?:pread|read|open a file for).*Input/output error", Pattern.DOTALL);

  private FailureClassifier() {}

  /** Creates the exception for a failed read or a database that could not be opened. */
  public static StoreException of(String problem, Throwable cause) {
    return isDamage(cause)
        ? new DamagedStoreException(problem, cause)
        : new StoreException(problem, cause);
  }

  /** Whether the failure says that stored data is missing or unreadable. */
  public static boolean isDamage(Throwable cause) {
    if (cause instanceof DamagedRowException || cause instanceof DamagedStoreException) {
      return true;
    }
    if (!(cause instanceof RocksDBException failure)) {
      return false;
    }
    Status status = failure.getStatus();
    Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
    // RocksDB has no code of its own for missing files and unreadable sectors.
    String text = String.valueOf(failure.getMessage());
    return code == Status.Code.Corruption
        || text.contains("No such file or directory")
        || text.contains("does not exist")
        || UNREADABLE.matcher(text).find();
  }
}
