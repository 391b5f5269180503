package dev.vez.adapters.ratis;

import java.io.File;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Translates the settings into Ratis properties. Every property that affects safety is set
 * explicitly, even if it equals the default.
 */
final class RatisProperties {

  /** Maximum number of log entries in a request to a follower. */
  static final int ENTRIES_PER_REQUEST = 64;

  /** Upper bound for the metadata that Ratis adds to an entry in its log. */
  private static final int ENTRY_OVERHEAD_BYTES = 64 * 1024;

  /** How many entries a new member may lag behind the leader while new entries keep arriving. */
  private static final int CATCH_UP_ENTRIES = 16;

  /** How long a leader waits after failing to reach a follower. */
  private static final int RETRY_MILLIS = 100;

  private static final int PENDING_BYTES_MIN = 16 << 20;

  /** Less than half a G1 region. Larger arrays waste up to one region each. */
  private static final int SNAPSHOT_CHUNK_BYTES = 448 << 10;

  private RatisProperties() {}

  static RaftProperties of(RatisSettings settings) {
    RaftProperties properties = new RaftProperties();
    rpc(properties, settings);
    log(properties, settings.limits());
    snapshots(properties, settings);
    return properties;
  }

  /**
   * Sets the directory that holds the groups. While the server is being built, this must be an
   * empty directory. Otherwise Ratis would open every group in it before the listeners are
   * registered.
   */
  static void setFolder(RaftProperties properties, File folder) {
    RaftServerConfigKeys.setStorageDir(properties, List.of(folder));
  }

  private static void rpc(RaftProperties properties, RatisSettings settings) {
    RaftConfigKeys.Rpc.setType(properties, new PeerRaftRpc());
    RaftServerConfigKeys.Rpc.setSleepTime(properties, millis(RETRY_MILLIS));
    TimeDuration min = millis(settings.timing().electionTimeoutMillis());
    TimeDuration max = millis(settings.timing().electionTimeoutMillis() * 3 / 2);
    RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
    RaftServerConfigKeys.Rpc.setTimeoutMax(properties, max);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, min);
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, max);
    RaftServerConfigKeys.Rpc.setRequestTimeout(properties, millis(3_000));
    RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, max);
    RaftServerConfigKeys.Notification.setNoLeaderTimeout(properties, min);
    // A long JVM pause may cost the node its leadership, but must not shut down the server.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
    // A new member may miss the first snapshot because it is still starting.
    RaftServerConfigKeys.setStagingTimeout(
        properties,
        millis(
            10 * settings.timing().electionTimeoutMillis()
                + 2 * settings.timing().snapshotTimeoutMillis()));
    RaftServerConfigKeys.setStagingCatchupGap(properties, CATCH_UP_ENTRIES);
    // Each call has a unique ID, so the cache never has a hit.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(1_000));
  }

  private static void log(RaftProperties properties, RatisSettings.Limits limits) {
    SizeInBytes entryBytes = SizeInBytes.valueOf(entryBytes(limits));
    SizeInBytes pendingBytes =
        SizeInBytes.valueOf(Math.max(PENDING_BYTES_MIN, 3L * entryBytes(limits)));
    Log.setUnsafeFlushEnabled(properties, false);
    Log.setAsyncFlushEnabled(properties, false);
    Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
    // Metadata entries only inform followers earlier about commits, and would double the number of
    // entries.
    Log.setLogMetadataEnabled(properties, false);
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(limits.segmentBytesMax()));
    Log.setPreallocatedSize(
        properties, SizeInBytes.valueOf(Math.min(limits.segmentBytesMax(), 1 << 20)));
    Log.setSegmentCacheNumMax(properties, 2);
    Log.setSegmentCacheSizeMax(properties, SizeInBytes.valueOf(2L * limits.segmentBytesMax()));
    Log.Appender.setBufferByteLimit(properties, entryBytes);
    Log.Appender.setBufferElementLimit(properties, ENTRIES_PER_REQUEST);
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryBytes(limits) + 8));
    Log.setQueueByteLimit(properties, pendingBytes);
    RaftServerConfigKeys.Write.setByteLimit(properties, pendingBytes);
  }

  private static void snapshots(RaftProperties properties, RatisSettings settings) {
    RatisSettings.Limits limits = settings.limits();
    RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 1);
    // A member that is down must not prevent the others from purging their logs.
    Log.setPurgeUptoSnapshotIndex(properties, true);
    Log.setPurgePreservationLogNum(properties, limits.entriesKept());
    Log.setPurgeGap(properties, 1);
    Log.Appender.setInstallSnapshotEnabled(properties, true);
    Log.Appender.setSnapshotChunkSizeMax(properties, SizeInBytes.valueOf(SNAPSHOT_CHUNK_BYTES));
  }

  private static int entryBytes(RatisSettings.Limits limits) {
    return limits.entryBytesMax() + ENTRY_OVERHEAD_BYTES;
  }

  private static TimeDuration millis(int value) {
    return TimeDuration.valueOf(value, TimeUnit.MILLISECONDS);
  }
}
