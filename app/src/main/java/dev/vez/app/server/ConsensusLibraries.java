package dev.vez.app.server;

import dev.vez.adapters.jraft.JraftReplicatedLogFactory;
import dev.vez.adapters.jraft.JraftSettings;
import dev.vez.adapters.jraft.JraftStoredLog;
import dev.vez.adapters.ratis.RatisReplicatedLogFactory;
import dev.vez.adapters.ratis.RatisSettings;
import dev.vez.adapters.ratis.RatisStoredLog;
import dev.vez.app.config.ClusterKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConfigKeys;
import dev.vez.engine.group.GroupOptions;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.consensus.StoredLog;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Function;

/** Creates the configured consensus library for a node in a cluster. */
final class ConsensusLibraries {

  /** Space in a log entry beyond the largest message, for data added by the engine. */
  private static final int ENTRY_ROOM_BYTES = 1 << 20;

  /** Largest log entry that both libraries are configured for. */
  private static final int ENTRY_BYTES_LIMIT = 65 << 20;

  /** Number of log entries after which a node takes a snapshot, however small they are. */
  private static final int SNAPSHOT_ENTRIES = 10_000;

  /**
   * Logs are truncated by whole segments, so segments must be much smaller than the log of a
   * snapshot interval.
   */
  private static final int SEGMENTS_PER_SNAPSHOT = 8;

  private static final int SEGMENT_BYTES_MIN = 64 << 10;

  /** Ratis keeps up to three segments in the heap. */
  private static final int SEGMENTS_PER_HEAP = 128;

  private ConsensusLibraries() {}

  /** Creates the library. */
  static ReplicatedLogFactory member(ClusterMember member, Config config, Path folder) {
    var meter = new SnapshotCopyMeter(config.get(ClusterKeys.SNAPSHOT_COPY_RATE), System::nanoTime);
    return switch (config.get(ClusterKeys.CONSENSUS)) {
      case RATIS ->
          new RatisReplicatedLogFactory(
              ratis(member, config, folder), member.peers(), meter, config.groupShares());
      case JRAFT ->
          new JraftReplicatedLogFactory(
              jraft(member, config, folder), member.peers(), meter, config.groupShares());
    };
  }

  /**
   * Creates a group's Raft log on a node that was standalone until now. The log begins after the
   * last entry of its store.
   *
   * @param folder folder for the logs, without one of this group
   * @param checkpoint copies the store to a folder that does not exist, and returns its position
   */
  static void createLog(
      Config config,
      String clusterId,
      Path folder,
      int group,
      long incarnation,
      Function<Path, AppliedPosition> checkpoint)
      throws IOException {
    String address = config.advertisedAddress().toString();
    var self =
        new GroupMember(
            config.get(ClusterKeys.NODE_ID), incarnation, address, GroupMember.Role.VOTER);
    switch (config.get(ClusterKeys.CONSENSUS)) {
      case JRAFT ->
          JraftReplicatedLogFactory.createLog(
              JraftSettings.of(clusterId, config.get(ClusterKeys.NODE_ID), address, folder),
              group,
              self,
              checkpoint);
      case RATIS ->
          RatisReplicatedLogFactory.createLog(
              new RatisSettings(
                  clusterId,
                  config.get(ClusterKeys.NODE_ID),
                  folder,
                  RatisSettings.Timing.DEFAULT,
                  RatisSettings.Limits.DEFAULT),
              group,
              self,
              checkpoint);
    }
  }

  /** Returns a group's Raft log on a stopped node, given the folder of all logs. */
  static StoredLog storedLog(NodeIdentity node, Path folder, int group) {
    return switch (node.consensus()) {
      case JRAFT -> JraftStoredLog.of(folder, group);
      case RATIS -> RatisStoredLog.of(folder, node.clusterId(), group);
    };
  }

  private static RatisSettings ratis(ClusterMember member, Config config, Path folder) {
    RatisSettings.Timing timing = RatisSettings.Timing.DEFAULT;
    RatisSettings.Limits limits = RatisSettings.Limits.DEFAULT;
    long snapshotBytes = config.get(ClusterKeys.SNAPSHOT_LOG_BYTES);
    return new RatisSettings(
        member.setup().clusterId(),
        config.get(ClusterKeys.NODE_ID),
        folder,
        new RatisSettings.Timing(
            Math.toIntExact(config.get(ClusterKeys.ELECTION_TIMEOUT_MS)),
            timing.proposalTimeoutMillis(),
            timing.changeTimeoutMillis()),
        new RatisSettings.Limits(
            entryBytes(config),
            SNAPSHOT_ENTRIES,
            snapshotBytes,
            entriesKept(snapshotBytes),
            Math.clamp(
                Math.min(
                    snapshotBytes / SEGMENTS_PER_SNAPSHOT,
                    Runtime.getRuntime().maxMemory() / SEGMENTS_PER_HEAP),
                SEGMENT_BYTES_MIN,
                limits.segmentBytesMax())));
  }

  /**
   * Number of log entries to keep after a snapshot, for followers that lag behind. With full
   * entries, they take as much space as a log that is about to be truncated. A follower that needs
   * older entries gets the snapshot, which is cheaper than applying all entries before it.
   */
  private static int entriesKept(long snapshotBytes) {
    return Math.clamp(snapshotBytes / GroupOptions.CLUSTER.entryBytesMax(), 0, SNAPSHOT_ENTRIES);
  }

  private static JraftSettings jraft(ClusterMember member, Config config, Path folder) {
    return JraftSettings.of(
            member.setup().clusterId(),
            config.get(ClusterKeys.NODE_ID),
            config.advertisedAddress().toString(),
            folder)
        .withElectionTimeout(Duration.ofMillis(config.get(ClusterKeys.ELECTION_TIMEOUT_MS)))
        .withSnapshotAfter(SNAPSHOT_ENTRIES, config.get(ClusterKeys.SNAPSHOT_LOG_BYTES))
        .withEntryBytesMax(entryBytes(config));
  }

  /** Size of the largest log entry. */
  static int entryBytes(Config config) {
    return Math.min(
        ENTRY_BYTES_LIMIT, config.number(ConfigKeys.MAX_MESSAGE_BYTES) + ENTRY_ROOM_BYTES);
  }
}
