package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.limit.GroupShares;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ExitUtils;

/**
 * Opens this node's replicas with Apache Ratis. Each has a Ratis server of its own, because the
 * divisions of one server have the same memory limits, and start on one thread. Thread-safe.
 */
public final class RatisReplicatedLogFactory implements ReplicatedLogFactory {

  static {
    // By default Ratis ends the process if its port is taken or if any thread has an uncaught
    // exception.
    UncaughtExceptionHandler before = Thread.getDefaultUncaughtExceptionHandler();
    ExitUtils.disableSystemExit();
    ExitUtils.setTerminateOnUncaughtException(false);
    Thread.setDefaultUncaughtExceptionHandler(before);
    // Without a reporter, Ratis registers every metric as a JMX bean, which delays new leaders.
    MetricRegistries.global().addReporterRegistration(_ -> {}, _ -> {});
  }

  private final RatisSettings settings;
  private final PeerTransport peers;
  private final GroupShares shares;
  private final SnapshotCopyMeter meter;
  private final Map<RaftGroupId, RatisReplicatedLog> open = new ConcurrentHashMap<>();

  /**
   * @param peers sends requests to other nodes, whose {@link #peerService} answers them
   * @param meter measures and limits the copying of snapshots
   * @param shares how the groups divide the memory, and the log size between snapshots
   */
  public RatisReplicatedLogFactory(
      RatisSettings settings, PeerTransport peers, SnapshotCopyMeter meter, GroupShares shares) {
    this.settings = settings;
    this.peers = peers;
    this.meter = meter;
    this.shares = shares;
  }

  private RaftServer startServer(RatisSettings share, long incarnation) {
    Path folder = settings.folder().toAbsolutePath().normalize();
    RaftProperties properties = RatisProperties.of(share);
    try {

      RatisProperties.setFolder(properties, folder.resolve("none").toFile());
      RaftServer server =
          RaftServer.newBuilder()
              .setServerId(Members.peerId(settings.nodeId(), incarnation))
              .setStateMachineRegistry(id -> replica(id).newStateMachine())
              .setProperties(properties)
              .setParameters(
                  PeerRaftRpc.parameters(peers, settings.timing().snapshotTimeoutMillis()))
              .build();
      RatisProperties.setFolder(properties, folder.toFile());
      server.start();
      return server;
    } catch (IOException e) {
      throw new UncheckedIOException("The Ratis server could not be started", e);
    }
  }

  /**
   * Creates the log of a group from existing state, such as a standalone node's. The log begins
   * after the last entry of this state, and this node is the only member.
   *
   * @param group number of the group; its folder must not exist
   * @param self this replica, as a voter
   * @param checkpoint copies the state to a folder that does not exist, and returns its position
   */
  public static void createLog(
      RatisSettings settings,
      int group,
      GroupMember self,
      Function<Path, AppliedPosition> checkpoint)
      throws IOException {
    FirstSnapshot.create(
        settings.folder().resolve(groupId(settings.clusterId(), group).getUuid().toString()),
        Members.peer(self),
        checkpoint);
  }

  @Override
  public Optional<PeerService> peerService() {
    return Optional.of(new PeerRequests(open));
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if the group is already open
   */
  @Override
  public synchronized ReplicatedLog open(
      int group, AppliedPosition logged, Incarnation incarnation) {
    RaftGroupId id = groupId(settings.clusterId(), group);
    requireClosed(group);
    requireLog(logged, id);
    RatisSettings share = settings.shareOf(group, shares);
    RatisReplicatedLog opened =
        new RatisReplicatedLog(
            startServer(share, incarnation.id()),
            group,
            share,
            incarnation.founders(),
            logged.index(),
            meter.forReplica(),
            () -> open.remove(id));
    open.put(id, opened);
    return opened;
  }

  /** Renames the directory first, so that a crash never leaves half a log. */
  @Override
  public void delete(int group) {
    requireClosed(group);
    RaftGroupId id = groupId(settings.clusterId(), group);
    Path folder = path(id, "");
    Path deleted = path(id, ".deleted");
    try {
      SnapshotFiles.delete(deleted);
      if (Files.exists(folder)) {
        Files.move(folder, deleted, StandardCopyOption.ATOMIC_MOVE);
        SnapshotFiles.sync(settings.folder());
        SnapshotFiles.delete(deleted);
      }
    } catch (IOException e) {
      throw new StoreException("The Raft log of group " + group + " could not be deleted", e);
    }
  }

  private void requireClosed(int group) {
    if (open.containsKey(groupId(settings.clusterId(), group))) {
      throw new IllegalStateException("Group " + group + " is already open");
    }
  }

  private Path path(RaftGroupId id, String suffix) {
    return settings.folder().resolve(id.getUuid() + suffix);
  }

  @Override
  public void close() {
    if (!open.isEmpty()) {
      throw new IllegalStateException(
          "All groups must be stopped first, but " + open.size() + " are open");
    }
  }

  /**
   * Checks that the log exists if it ever had entries. Otherwise Ratis would start a new log at
   * index 1, whose entries the store would skip as already applied. The node would also vote as if
   * it had never acknowledged an entry.
   */
  private void requireLog(AppliedPosition logged, RaftGroupId id) {
    Path log = path(id, "").resolve("current");
    try {
      Files.createDirectories(settings.folder());
      if (logged.index() > 0 && SnapshotFiles.list(log).isEmpty()) {
        throw new DamagedStoreException(
            "The Raft log in " + log + " is missing; it had entry " + logged.index());
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the Ratis division of an open group. */
  RaftServer.Division division(int group) throws IOException {
    RaftGroupId id = groupId(settings.clusterId(), group);
    return replica(id).server().getDivision(id);
  }

  /**
   * Derives the Ratis group ID. The result must never change, because it names the group's
   * directory.
   */
  static RaftGroupId groupId(String clusterId, int group) {
    String name = "vez/" + clusterId + "/" + group;
    return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  private RatisReplicatedLog replica(RaftGroupId id) {
    RatisReplicatedLog group = open.get(id);
    if (group == null) {
      throw new IllegalStateException("Group " + id + " is not open");
    }
    return group;
  }
}
