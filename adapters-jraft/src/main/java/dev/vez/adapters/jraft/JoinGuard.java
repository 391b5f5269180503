package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Prevents a joining node from voting and from standing for election until it has caught up. JRaft
 * would let it vote with an empty log. The node has caught up when it has all entries that were
 * committed when the leader first contacted it. A marker file preserves this state across restarts.
 * Thread-safe.
 */
final class JoinGuard {

  private static final long UNHEARD = -1;

  private final Path marker;
  private volatile boolean waiting;
  private long committedAtFirst = UNHEARD;

  private JoinGuard(Path marker, boolean waiting) {
    this.marker = marker;
    this.waiting = waiting;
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
      return new JoinGuard(marker, Files.exists(marker));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Waits although the node is not new. Not stored, because every start decides it again. */
  void hold() {
    waiting = true;
  }

  boolean isWaiting() {
    return waiting;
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
    if (committedAtFirst == UNHEARD) {
      committedAtFirst = request.getCommittedIndex();
    }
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
