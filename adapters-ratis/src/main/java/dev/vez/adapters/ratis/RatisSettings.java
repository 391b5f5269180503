package dev.vez.adapters.ratis;

import dev.vez.ports.limit.GroupShares;
import java.nio.file.Path;

/**
 * Settings of one node's Ratis servers.
 *
 * @param clusterId identical on all nodes of a cluster and unique among clusters; nodes of
 *     different clusters reject each other
 * @param nodeId ID of this node, 1 or greater
 * @param folder directory for logs and snapshots; created if missing
 * @param timing timeouts
 * @param limits size limits
 */
public record RatisSettings(
    String clusterId, long nodeId, Path folder, Timing timing, Limits limits) {

  /**
   * Timeouts. The leader sends a heartbeat every half election timeout.
   *
   * @param electionTimeoutMillis shortest time without a leader before a follower starts an
   *     election, 100 to 60,000; the longest is 1.5 times that
   * @param proposalTimeoutMillis time after which the outcome of a proposal is reported as unknown,
   *     1 or more
   * @param changeTimeoutMillis timeout for membership changes, leadership transfers and requested
   *     snapshots, 1 or more; a new voter must catch up within this time
   * @param snapshotTimeoutMillis how long a follower may take to answer one chunk of a snapshot,
   *     1,000 to 600,000. It must be enough to sync the whole snapshot, which happens with the last
   *     chunk. If a follower does not answer, the leader contacts it again only after this time
   */
  public record Timing(
      int electionTimeoutMillis,
      int proposalTimeoutMillis,
      int changeTimeoutMillis,
      int snapshotTimeoutMillis) {

    /** For machines that may stall for up to a second. */
    public static final Timing DEFAULT = new Timing(1_000, 10_000, 600_000, 30_000);

    /** Uses the default snapshot timeout. */
    public Timing(int electionTimeoutMillis, int proposalTimeoutMillis, int changeTimeoutMillis) {
      this(
          electionTimeoutMillis,
          proposalTimeoutMillis,
          changeTimeoutMillis,
          DEFAULT.snapshotTimeoutMillis());
    }

    public Timing {
      require("election timeout in ms", electionTimeoutMillis, 100, 60_000);
      require("proposal timeout in ms", proposalTimeoutMillis, 1, Integer.MAX_VALUE);
      require("change timeout in ms", changeTimeoutMillis, 1, Integer.MAX_VALUE);
      require("snapshot timeout in ms", snapshotTimeoutMillis, 1_000, 600_000);
    }
  }

  /**
   * Size limits. Ratis uses about {@code entryBytesMax} of off-heap memory for its log buffer.
   *
   * @param entryBytesMax largest size of an entry in bytes, 65,536 to 68,157,440
   * @param snapshotThreshold number of log entries after which a snapshot is taken, 1 or more
   * @param snapshotBytes bytes of entries after which a snapshot is taken, if that comes first; 1
   *     or more
   * @param entriesKept maximum number of log entries to retain after a snapshot for lagging
   *     followers, 0 or more. Only whole segments are purged
   * @param segmentBytesMax size in bytes after which a log segment is closed, 65,536 to 1 GiB
   */
  public record Limits(
      int entryBytesMax,
      int snapshotThreshold,
      long snapshotBytes,
      int entriesKept,
      int segmentBytesMax) {

    /** For messages of up to 4 MiB. */
    public static final Limits DEFAULT = new Limits(5 << 20, 100_000, 256 << 20, 10_000, 8 << 20);

    public Limits {
      require("maximum entry size in bytes", entryBytesMax, 65_536, 65 << 20);
      require("snapshot threshold in entries", snapshotThreshold, 1, Integer.MAX_VALUE);
      if (snapshotBytes < 1) {
        throw new IllegalArgumentException(
            "The snapshot threshold must be at least 1 byte, but is " + snapshotBytes);
      }
      require("number of entries kept", entriesKept, 0, Integer.MAX_VALUE);
      require("log segment size in bytes", segmentBytesMax, 65_536, 1 << 30);
    }

    /** Returns a group's share of these limits. */
    Limits shareOf(int group, GroupShares shares) {
      return new Limits(
          entryBytesMax,
          snapshotThreshold,
          shares.of(group, snapshotBytes),
          (int) shares.of(group, entriesKept),
          (int) Math.max(65_536, shares.of(group, segmentBytesMax)));
    }
  }

  public RatisSettings {
    if (clusterId.isEmpty()) {
      throw new IllegalArgumentException("The cluster id is empty");
    }
    if (nodeId < 1) {
      throw new IllegalArgumentException("Node id must be at least 1, but is " + nodeId);
    }
  }

  /** Returns the settings for the server of one group. */
  RatisSettings shareOf(int group, GroupShares shares) {
    return new RatisSettings(clusterId, nodeId, folder, timing, limits.shareOf(group, shares));
  }

  private static void require(String what, int value, int min, int max) {
    if (value < min || value > max) {
      throw new IllegalArgumentException(
          "The " + what + " must be from " + min + " to " + max + ", but is " + value);
    }
  }
}
