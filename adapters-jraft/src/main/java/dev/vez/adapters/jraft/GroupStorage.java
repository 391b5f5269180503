package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.core.DefaultJRaftServiceFactory;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.impl.LocalRaftMetaStorage;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.RocksDbLogFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The group's directory and the JRaft storage in it. Uses JRaft's default storage classes, extended
 * to expose the current term and the latest snapshot.
 */
final class GroupStorage extends DefaultJRaftServiceFactory {

  static final String LOG = "log";
  static final String META = "meta";
  static final String SNAPSHOTS = "snapshots";
  static final String META_FILE = "raft_meta";

  /**
   * Marker file that exists until this node first votes or learns of a term. Before that, JRaft
   * writes no vote file, so a missing one is not an error.
   */
  private static final String UNVOTED = "unvoted";

  static final String SNAPSHOT_PREFIX = "snapshot_";

  private final Path folder;
  private final long loggedIndex;
  private final PeerTransport peers;
  private final SnapshotCopyMeter meter;
  private final LongUnaryOperator share;
  private @Nullable LogStorage log;
  private volatile boolean isIncomplete;
  private volatile long term;
  private volatile @Nullable Snapshots snapshots;
  private volatile boolean logOpened;

  private GroupStorage(
      Path folder,
      long loggedIndex,
      PeerTransport peers,
      SnapshotCopyMeter meter,
      LongUnaryOperator share) {
    this.share = share;
    this.folder = folder;
    this.loggedIndex = loggedIndex;
    this.peers = peers;
    this.meter = meter;
  }

  /**
   * Opens the storage in {@code folder}, which is created if missing.
   *
   * @param loggedIndex an index that the log has reached, 0 if it never had an entry
   * @param peers for copying the leader's snapshot
   * @param share returns the group's share of a memory budget
   * @throws DamagedStoreException if the log is damaged, or has no vote file: without its votes,
   *     this node could vote twice in one term
   */
  static GroupStorage in(
      Path folder,
      long loggedIndex,
      PeerTransport peers,
      SnapshotCopyMeter meter,
      LongUnaryOperator share) {
    GroupStorage storage = new GroupStorage(folder, loggedIndex, peers, meter, share);
    try {
      Files.createDirectories(folder);
      RocksDbLogFiles.check(folder.resolve(LOG));
      if (storage.isFresh()) {
        if (!Files.exists(folder.resolve(UNVOTED))) {
          Files.createFile(folder.resolve(UNVOTED));
          SnapshotFolder.sync(folder);
          SnapshotFolder.sync(folder.resolveSibling("."));
        }
      } else if (!Files.exists(folder.resolve(META).resolve(META_FILE))
          && !Files.exists(folder.resolve(UNVOTED))) {
        throw new DamagedStoreException(
            "The Raft vote file in " + folder + " is missing: " + META_FILE);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return storage;
  }

  /** Deletes a group's directory. Renames it first, so that a crash never leaves half a log. */
  static void delete(Path folder) throws IOException {
    Path deleted = folder.resolveSibling(folder.getFileName() + ".deleted");
    deleteAll(deleted);
    if (Files.exists(folder)) {
      Files.move(folder, deleted, StandardCopyOption.ATOMIC_MOVE);
      SnapshotFolder.sync(folder.resolveSibling("."));
      deleteAll(deleted);
    }
  }

  private static void deleteAll(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> found = Files.walk(folder)) {
        for (Path path : found.toList().reversed()) {
          Files.delete(path);
        }
      }
    }
  }

  /** Whether the directory contains no log and no votes. */
  boolean isFresh() {
    try {
      return isEmpty(folder.resolve(LOG)) && isEmpty(folder.resolve(META));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void configure(NodeOptions options) {
    options.setServiceFactory(this);
    options.setLogUri(folder.resolve(LOG).toString());
    options.setRaftMetaUri(folder.resolve(META).toString());
    options.setSnapshotUri(folder.resolve(SNAPSHOTS).toString());
  }

  /** Current term, as last written to disk. */
  long term() {
    return term;
  }

  /** Index of the latest snapshot according to JRaft, 0 if there is none. */
  long snapshotIndex() {
    Snapshots current = snapshots;
    return current == null ? 0 : current.getLastSnapshotIndex();
  }

  /** Opens the latest snapshot; null if there is none. */
  @Nullable SnapshotReader latestSnapshot() {
    Snapshots current = snapshots;
    return current == null || current.getLastSnapshotIndex() == 0 ? null : current.open();
  }

  /** Interrupts the download of the leader's snapshot, if one is in progress. */
  void cancelDownload() {
    Snapshots current = snapshots;
    if (current != null) {
      current.cancelDownload();
    }
  }

  SnapshotCopyMeter meter() {
    return meter;
  }

  /** Whether JRaft has opened the log and started the threads for it. */
  boolean isLogOpened() {
    return logOpened;
  }

  /**
   * Whether the log ended before {@code loggedIndex} when it was opened. That is no sign of damage
   * if the group has other voters: JRaft commits an entry that is on the disks of a majority, even
   * if the leader's own disk has not stored it yet. If the leader is killed then, its store has
   * applied an entry that its log lacks.
   */
  boolean isIncomplete() {
    return isIncomplete;
  }

  @Override
  public LogStorage createLogStorage(String uri, RaftOptions options) {
    LogStorage created = new LogDatabase(uri, options, share);
    log = created;
    return created;
  }

  /** Called by JRaft after it has opened the log. */
  @Override
  public RaftMetaStorage createRaftMetaStorage(String uri, RaftOptions options) {
    logOpened = true;
    return new Votes(uri, options);
  }

  @Override
  public SnapshotStorage createSnapshotStorage(NodeOptions options) {
    Snapshots created =
        new Snapshots(folder.resolve(SNAPSHOTS), options.getRaftOptions(), peers, meter);
    snapshots = created;
    return created;
  }

  /** The last index covered by the log or the latest snapshot. */
  private long lastIndex() {
    LogStorage current = log;
    long last = current == null ? 0 : current.getLastLogIndex();
    return last >= loggedIndex ? last : Math.max(last, snapshotIndexIn(folder));
  }

  /** Returns the index of the latest snapshot in a group's directory, 0 if there is none. */
  static long snapshotIndexIn(Path folder) {
    if (!Files.exists(folder.resolve(SNAPSHOTS))) {
      return 0;
    }
    try (Stream<Path> found = Files.list(folder.resolve(SNAPSHOTS))) {
      return found
          .map(each -> each.getFileName().toString())
          .filter(name -> name.startsWith(SNAPSHOT_PREFIX))
          .mapToLong(name -> Long.parseLong(name.substring(SNAPSHOT_PREFIX.length())))
          .reduce(0, Math::max);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isEmpty(Path folder) throws IOException {
    if (!Files.exists(folder)) {
      return true;
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.findAny().isEmpty();
    }
  }

  /** Stores the term and the vote. */
  private final class Votes extends LocalRaftMetaStorage {

    private @Nullable MemberNode node;
    private boolean isMarked = Files.exists(folder.resolve(UNVOTED));

    Votes(String path, RaftOptions options) {
      super(path, options);
    }

    /** If the log is incomplete, the node must not lead before it has caught up. */
    @Override
    public boolean init(RaftMetaStorageOptions options) {
      isIncomplete = lastIndex() < loggedIndex;
      if (isIncomplete && options.getNode() instanceof MemberNode member) {
        node = member;
        member.holdBack(loggedIndex);
      }
      return super.init(options);
    }

    @Override
    public long getTerm() {
      long read = super.getTerm();
      term = read;
      return read;
    }

    @Override
    public boolean setTerm(long newTerm) {
      boolean written = super.setTerm(newTerm);
      written(newTerm);
      return written;
    }

    @Override
    public boolean setTermAndVotedFor(long newTerm, PeerId peer) {
      MemberNode held = node;
      if (held != null && held.isHeldBack() && peer.equals(held.getServerId())) {
        // A single voter elects itself regardless of its priority, and ignores whether it could
        // store its vote. It must not lead, because new entries would hide that others are missing.
        throw new DamagedStoreException(
            "The end of the Raft log of group " + held.getGroupId() + " is missing");
      }
      boolean written = super.setTermAndVotedFor(newTerm, peer);
      written(newTerm);
      return written;
    }

    private void written(long newTerm) {
      term = newTerm;
      if (isMarked) {
        try {
          Files.deleteIfExists(folder.resolve(UNVOTED));
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        isMarked = false;
      }
    }
  }
}
