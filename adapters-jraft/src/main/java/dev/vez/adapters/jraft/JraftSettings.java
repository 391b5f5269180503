package dev.vez.adapters.jraft;

import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Pattern;

/**
 * A node's JRaft settings.
 *
 * @param clusterId distinguishes clusters: a letter, then up to 63 letters, digits, {@code -} and
 *     {@code _}. Requests from other clusters are rejected
 * @param nodeId ID of this node, 1 to 2,147,483,647; JRaft stores it as part of each member's
 *     address
 * @param address address for other nodes to connect to, as {@code host:port}
 * @param folder directory that contains the directory of the log; created if missing
 * @param electionTimeout shortest time without a leader before a follower starts an election, 100
 *     ms to 1 min; the actual time is random, up to 1.5 times that
 * @param snapshotEntries number of entries after which a snapshot is taken, 1 or greater
 * @param snapshotBytes bytes of entries after which a snapshot is taken, if that comes first; 1 or
 *     greater
 * @param entryBytesMax largest size of an entry in bytes, 1 to 65 MiB
 * @param proposalTimeout time after which the outcome of a proposal is reported as unknown
 * @param changeTimeout timeout for membership changes; a new voter must catch up within this time
 */
public record JraftSettings(
    String clusterId,
    long nodeId,
    String address,
    Path folder,
    Duration electionTimeout,
    long snapshotEntries,
    long snapshotBytes,
    int entryBytesMax,
    Duration proposalTimeout,
    Duration changeTimeout) {

  /** Upper bound for {@code entryBytesMax}: the largest message and its metadata. */
  public static final int ENTRY_BYTES_LIMIT = 65 << 20;

  private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z][A-Za-z0-9_-]{0,63}");
  private static final Duration ELECTION_TIMEOUT_MIN = Duration.ofMillis(100);
  private static final Duration ELECTION_TIMEOUT_MAX = Duration.ofMinutes(1);

  static {
    // Every use of JRaft begins with these settings, so none of its classes is loaded yet.
    JraftProcess.configure();
  }

  public JraftSettings {
    if (!CLUSTER_ID.matcher(clusterId).matches()) {
      throw new IllegalArgumentException(
          "The cluster id must be a letter and up to 63 letters, digits, - and _, but is '"
              + clusterId
              + "'");
    }
    Members.checkNodeId(nodeId);
    if (Address.parse(address).isAny()) {
      throw new IllegalArgumentException(
          "Other nodes cannot reach the wildcard address " + address);
    }
    if (electionTimeout.compareTo(ELECTION_TIMEOUT_MIN) < 0
        || electionTimeout.compareTo(ELECTION_TIMEOUT_MAX) > 0) {
      throw new IllegalArgumentException(
          "The election timeout must be from 100 ms to 1 min, but is " + electionTimeout);
    }
    if (snapshotEntries < 1 || snapshotBytes < 1) {
      throw new IllegalArgumentException(
          "The snapshot thresholds for entries and bytes must be at least 1, but are "
              + snapshotEntries
              + " and "
              + snapshotBytes);
    }
    if (entryBytesMax < 1 || entryBytesMax > ENTRY_BYTES_LIMIT) {
      throw new IllegalArgumentException(
          "The maximum entry size must be 1 to " + ENTRY_BYTES_LIMIT + ", but is " + entryBytesMax);
    }
    if (!proposalTimeout.isPositive() || !changeTimeout.isPositive()) {
      throw new IllegalArgumentException(
          "Timeouts must be positive, but are "
              + proposalTimeout
              + " for proposals and "
              + changeTimeout
              + " for membership changes");
    }
  }

  /** Returns settings with default values. */
  public static JraftSettings of(String clusterId, long nodeId, String address, Path folder) {
    return new JraftSettings(
        clusterId,
        nodeId,
        address,
        folder,
        Duration.ofSeconds(1),
        100_000,
        256 << 20,
        5 << 20,
        Duration.ofSeconds(10),
        Duration.ofMinutes(10));
  }

  /** Returns a copy with a different election timeout. */
  public JraftSettings withElectionTimeout(Duration timeout) {
    return new JraftSettings(
        clusterId,
        nodeId,
        address,
        folder,
        timeout,
        snapshotEntries,
        snapshotBytes,
        entryBytesMax,
        proposalTimeout,
        changeTimeout);
  }

  /** Returns a copy with different snapshot intervals. */
  public JraftSettings withSnapshotAfter(long entries, long bytes) {
    return new JraftSettings(
        clusterId,
        nodeId,
        address,
        folder,
        electionTimeout,
        entries,
        bytes,
        entryBytesMax,
        proposalTimeout,
        changeTimeout);
  }

  /** Returns a copy with a different maximum entry size. */
  public JraftSettings withEntryBytesMax(int bytes) {
    return new JraftSettings(
        clusterId,
        nodeId,
        address,
        folder,
        electionTimeout,
        snapshotEntries,
        snapshotBytes,
        bytes,
        proposalTimeout,
        changeTimeout);
  }

  /** Returns a copy with different timeouts. */
  public JraftSettings withTimeouts(Duration proposal, Duration change) {
    return new JraftSettings(
        clusterId,
        nodeId,
        address,
        folder,
        electionTimeout,
        snapshotEntries,
        snapshotBytes,
        entryBytesMax,
        proposal,
        change);
  }

  /** Returns the group's name in requests between nodes. */
  String groupId(int group) {
    return clusterId + "-" + group;
  }

  /** Returns the directory of a group's log, votes and snapshots. */
  Path groupFolder(int group) {
    return groupFolder(folder, group);
  }

  static Path groupFolder(Path logs, int group) {
    return logs.resolve("group-" + group);
  }
}
