package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a joining node from standing for election until it has caught up, and from voting for a
 * candidate that has not caught up. JRaft would let it vote with an empty log. A log has caught up
 * when it has an entry of the leader's term, and all entries that were committed when this leader
 * first contacted the node. A marker file preserves this state across restarts. Thread-safe.
 *
 * <p>The node must not refuse all votes. The leader may make it a voter slightly earlier, and would
 * then need its vote to be elected again.
 */
final class JoinGuard {

  private final Path marker;
  private volatile boolean waiting;

  /** The latest leader's term, and its commit index at the first contact; null before that. */
  private volatile @Nullable LogId target;

  private JoinGuard(Path marker) throws IOException {
    this.marker = marker;
    this.waiting = Files.exists(marker);
    String content = waiting ? Files.readString(marker) : "";
    if (content.matches("\\d{1,18} \\d{1,18}\n")) {
      String[] numbers = content.strip().split(" ", -1);
      target = new LogId(Long.parseLong(numbers[0]), Long.parseLong(numbers[1]));
    }
  }

  /**
   * Opens the guard of this node.
   *
   * @param folder directory of the group
   * @param fresh whether the group has no data on this node yet
   * @param founder whether this node is one of the group's initial members
   */
  static JoinGuard of(Path folder, boolean fresh, boolean founder) {
    Path marker = folder.resolve("joining");
    try {
      if (fresh && !founder && !Files.exists(marker)) {
        Files.createFile(marker);
        SnapshotFolder.sync(folder);
      }
      return new JoinGuard(marker);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Holds back a node that is not new. Not persisted, because each start decides this again. */
  void hold() {
    waiting = true;
  }

  boolean isWaiting() {
    return waiting;
  }

  /** Whether a candidate whose log ends with this entry has caught up. */
  boolean allowsVoteFor(long lastTerm, long lastIndex) {
    LogId known = target;
    return known != null && new LogId(lastIndex, lastTerm).compareTo(known) >= 0;
  }

  /**
   * Notes a request of the current leader before this node answers it.
   *
   * @return the position at which a log has caught up
   */
  synchronized LogId noteLeader(AppendEntriesRequest request) {
    LogId known = target;
    if (known != null && known.getTerm() >= request.getTerm()) {
      return known;
    }
    LogId next = new LogId(request.getCommittedIndex(), request.getTerm());
    try {
      if (Files.exists(marker)) {
        Files.writeString(
            marker,
            next.getIndex() + " " + next.getTerm() + "\n",
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.SYNC);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    target = next;
    return next;
  }

  /**
   * Updates the state after this node has accepted a request of the leader, with or without
   * entries.
   *
   * @return whether the node has caught up with this request: its log reaches an entry of the
   *     leader's current term and the commit index of the first request
   */
  synchronized boolean took(AppendEntriesRequest request) {
    if (!waiting) {
      return false;
    }
    long committedAtFirst = noteLeader(request).getIndex();
    int entries = request.getEntriesCount();
    long lastIndex = request.getPrevLogIndex() + entries;
    long lastTerm =
        entries == 0 ? request.getPrevLogTerm() : request.getEntries(entries - 1).getTerm();
    if (lastTerm != request.getTerm() || lastIndex < committedAtFirst) {
      return false;
    }
    try {
      Files.deleteIfExists(marker);
      SnapshotFolder.sync(marker.resolveSibling("."));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    waiting = false;
    return true;
  }
}
