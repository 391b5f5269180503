package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import dev.vez.ports.peers.PeerTransport;

/**
 * JRaft's options for the group.
 *
 * @param peers sends requests to other nodes
 * @param founders initial members of a new group, empty if this node waits to be added
 * @param priority election priority of this node
 */
record JraftGroupOptions(
    JraftSettings settings, PeerTransport peers, Configuration founders, int priority) {

  private static final int RING_SLOTS = 1024;
  private static final int SENT_AHEAD_MAX = 8;
  private static final int RPC_TIMEOUT_MS = 10_000;
  private static final int CONNECT_TIMEOUT_MS = 1000;

  /** After this time, the leader interrupts a snapshot transfer and then resumes it. */
  private static final int SNAPSHOT_TIMEOUT_MS = 3_600_000;

  /** Maximum size of the entries that a replica has received and not applied. */
  private static final long CACHED_BYTES =
      Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);

  NodeOptions nodeOptions(GroupStorage storage, JraftStateMachine machine) {
    NodeOptions options = new PeerRpcClient.Options(peers);
    storage.configure(options);
    options.setFsm(machine);
    options.setInitialConf(founders);
    options.setElectionPriority(priority);
    options.setElectionTimeoutMs((int) settings.electionTimeout().toMillis());
    options.setSnapshotIntervalSecs(0); // Disabled: SnapshotSchedule triggers snapshots instead.
    options.setRpcDefaultTimeout(RPC_TIMEOUT_MS);
    options.setRpcConnectTimeoutMs(CONNECT_TIMEOUT_MS);
    options.setRpcInstallSnapshotTimeout(SNAPSHOT_TIMEOUT_MS);
    options.setSharedElectionTimer(true);
    options.setSharedVoteTimer(true);
    options.setSharedStepDownTimer(true);
    options.setSharedSnapshotTimer(true);
    options.setSharedTimerPool(true);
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
    options.setMaxLogsInMemoryBytes(2L * settings.entryBytesMax() + CACHED_BYTES);
    return options;
  }
}
