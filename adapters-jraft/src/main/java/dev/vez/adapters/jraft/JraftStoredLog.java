package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.codec.AutoDetectDecoder;
import dev.vez.ports.consensus.StoredLog;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.RocksDbLogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * Reads the database of JRaft's {@code RocksDBLogStorage}, which has no read-only mode. Its default
 * column family contains all entries, under their big-endian indexes.
 */
public record JraftStoredLog(Path folder) implements StoredLog {

  /** Returns a group's log in the folder of all logs. */
  public static StoredLog of(Path logs, int group) {
    return new JraftStoredLog(JraftSettings.groupFolder(logs, group));
  }

  @Override
  public void read(long fromIndex, Visitor visitor) throws IOException {
    JraftProcess.configure();
    long first = skipSnapshot(fromIndex, visitor);
    try {
      RocksDbLogFiles.check(folder.resolve(GroupStorage.LOG));
    } catch (DamagedStoreException e) {
      throw new IOException(e.getMessage(), e);
    }
    try (Options options = new Options();
        RocksDB log = RocksDB.openReadOnly(options, folder.resolve(GroupStorage.LOG).toString());
        RocksIterator rows = log.newIterator()) {
      for (rows.seek(ByteBuffer.allocate(Long.BYTES).putLong(first).array());
          rows.isValid();
          rows.next()) {
        LogEntry entry = AutoDetectDecoder.INSTANCE.decode(rows.value());
        if (entry == null) {
          throw new IOException("an entry cannot be decoded");
        }
        visitor.visit(
            entry.getId().getIndex(),
            entry.getId().getTerm(),
            entry.getType() == EntryType.ENTRY_TYPE_DATA
                ? JraftStateMachine.bytes(entry.getData())
                : new byte[0]);
      }
      rows.status();
    } catch (RocksDBException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * A snapshot may also cover entries of JRaft itself that follow its checkpoint. A node that has
   * installed it lacks them in its log. Visits these entries, and returns where to continue.
   */
  private long skipSnapshot(long fromIndex, Visitor visitor) throws IOException {
    long covered = GroupStorage.snapshotIndexIn(folder);
    if (covered <= fromIndex) {
      return fromIndex;
    }
    AppliedPosition checkpoint =
        SnapshotFolder.position(
            folder
                .resolve(GroupStorage.SNAPSHOTS, GroupStorage.SNAPSHOT_PREFIX + covered)
                .toString());
    if (checkpoint.index() != fromIndex) {
      return fromIndex;
    }
    for (long index = fromIndex + 1; index <= covered; index++) {
      visitor.visit(index, checkpoint.term(), new byte[0]);
    }
    return covered + 1;
  }
}
