package dev.vez.adapters.ratis;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.LifeCycle;

/**
 * Prevents a node that is still copying the log from electing itself. If a node that founded the
 * group comes back with an empty disk, the first configuration in the log it receives names only
 * this node. If it restarted at that point, it would form a majority of one and lead alone. The
 * guard therefore suppresses elections until the node has caught up; a marker file preserves this
 * state across restarts. Thread-safe.
 */
final class JoinGuard {

  private final Path marker;
  private volatile boolean waiting;

  private JoinGuard(Path marker, boolean waiting) {
    this.marker = marker;
    this.waiting = waiting;
  }

  /**
   * Opens the guard of this node.
   *
   * @param marker the marker file, in an existing directory
   * @param begins whether this node has no log of the group yet and is not one of its founders
   */
  static JoinGuard of(Path marker, boolean begins) {
    try {
      if (begins && !Files.exists(marker)) {
        Files.createFile(marker);
        SnapshotFiles.sync(marker.resolveSibling("."));
      }
      return new JoinGuard(marker, Files.exists(marker));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Suppresses elections before Ratis reads the log. The configuration is not known until then. */
  void beforeStart(RaftServer.Division member) {
    if (waiting) {
      Candidacy.hold(member, true);
    }
  }

  /**
   * Checks whether the node may stand for election. Call this once the division has started, and
   * then periodically. The guard ends once an entry from the term of the current leader is
   * committed: the log then holds the configurations of all earlier terms too.
   *
   * @param applied position of the last entry that is known to be committed
   */
  void check(RaftServer.Division member, TermIndex applied) {
    if (!waiting) {
      return;
    }
    if (member.getInfo().getLeaderId() != null
        && applied.getTerm() == member.getInfo().getCurrentTerm()) {
      end();
    }
    Candidacy.hold(member, waiting && wouldLeadAlone(member));
  }

  /** Whether the node has not caught up with its group yet. */
  boolean isWaiting() {
    return waiting;
  }

  private void end() {
    try {
      Files.deleteIfExists(marker);
      SnapshotFiles.sync(marker.resolveSibling("."));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    waiting = false;
  }

  /**
   * Only a running replica is held back. Until then it does not stand for election by itself, and a
   * leader may soon ask it to take over.
   */
  private static boolean wouldLeadAlone(RaftServer.Division member) {
    RaftPeerId self = member.getId();
    return member.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING
        && member.getRaftConf().getAllPeers().stream().allMatch(it -> it.getId().equals(self));
  }
}
