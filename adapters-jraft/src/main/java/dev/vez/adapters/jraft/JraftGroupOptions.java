package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.util.concurrent.DefaultFixedThreadsExecutorGroup;
import dev.vez.ports.limit.GroupShares;
import dev.vez.ports.peers.PeerTransport;
import java.util.concurrent.ExecutorService;
import java.util.stream.Stream;

/**
 * JRaft's options for a group.
 *
 * @param group number of the group
 * @param shares how the groups divide the memory
 * @param peers sends requests to other nodes
 * @param founders initial members of a new group, empty if this node waits to be added
 */
record JraftGroupOptions(
    JraftSettings settings,
    int group,
    GroupShares shares,
    PeerTransport peers,
    Configuration founders) {

  private static final int RING_SLOTS = 1024;
  private static final int SENT_AHEAD_MAX = 8;
  private static final int RPC_TIMEOUT_MS = 10_000;
  private static final int CONNECT_TIMEOUT_MS = 1000;

  /** After this time, the leader interrupts a snapshot transfer and then resumes it. */
  private static final int SNAPSHOT_TIMEOUT_MS = 3_600_000;

  /** Maximum size of the entries that a replica has received and not applied. */
  private static final long CACHED_BYTES =
      Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

  /** JRaft keeps a third of these threads, which only handle votes and other rare responses. */
  private static final int RPC_THREADS = 6;

  /** Up to this many followers have a thread of their own for their responses. */
  private static final int RESPONSE_THREADS = 16;

  /**
   * Heartbeats per election timeout in groups other than {@code default}, which sends ten. They are
   * most of an idle group's cost.
   */
  private static final int HEARTBEATS = 5;

  NodeOptions nodeOptions(GroupStorage storage, JraftStateMachine machine) {
    NodeOptions options = new PeerRpcClient.Options(peers);
    storage.configure(options);
    options.setFsm(machine);
    options.setInitialConf(founders);
    options.setElectionTimeoutMs((int) settings.electionTimeout().toMillis());
    options.setSnapshotIntervalSecs(0); // Disabled: SnapshotSchedule triggers snapshots instead.
    options.setRpcDefaultTimeout(RPC_TIMEOUT_MS);
    options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MS);
    options.setRpcInstallSnapshotTimeout(SNAPSHOT_TIMEOUT_MS);
    options.setRpcProcessorThreadPoolSize(RPC_THREADS);
    // By default, all groups share these threads, and a blocked group would block others.
    options.setAppendEntriesExecutors(
        new DefaultFixedThreadsExecutorGroup(
            Stream.generate(() -> JraftProcess.serialExecutor("vez-jraft-replicate-" + group))
                .limit(RESPONSE_THREADS)
                .toArray(ExecutorService[]::new)));
    options.setEnableMetrics(false);
    options.setRaftOptions(raftOptions());
    return options;
  }

  private RaftOptions raftOptions() {
    RaftOptions options = new RaftOptions();
    options.setSync(true);
    options.setSyncMeta(true);
    // JRaft's checksum is a CRC-64 in plain Java, computed up to five times per entry. With large
    // entries it took a third of the CPU time and delayed heartbeats. TLS protects messages and
    // RocksDB's checksum protects stored data; both use CPU instructions.
    options.setEnableLogEntryChecksum(false);
    options.setOpenStatistics(false);
    options.setMaxElectionDelayMs((int) settings.electionTimeout().toMillis() / 2);
    options.setDisruptorBufferSize(RING_SLOTS);
    // Each request can contain one entry of the maximum size.
    options.setMaxReplicatorInflightMsgs(SENT_AHEAD_MAX);
    options.setMaxLogsInMemoryBytes(2L * settings.entryBytesMax() + shares.of(group, CACHED_BYTES));
    if (group != 0) {
      options.setElectionHeartbeatFactor(HEARTBEATS);
    }
    return options;
  }
}
