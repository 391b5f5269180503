package dev.vez.adapters.ratis;

import dev.vez.ports.consensus.ConsensusGroup;
import dev.vez.ports.consensus.ConsensusGroupFactory;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.SnapshotCopyMeter;
import dev.vez.ports.peers.PeerService;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.Thread.UncaughtExceptionHandler;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.ExitUtils;

/** Opens this node's group as a division of a Ratis server. */
public final class RatisConsensusGroups implements ConsensusGroupFactory {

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
  private final RaftServer server;
  private final SnapshotCopyMeter meter;
  private final Map<RaftGroupId, RatisConsensusGroup> open = new ConcurrentHashMap<>();

  /**
   * Starts the server.
   *
   * @param peers sends requests to other nodes, whose {@link #peerService} answers them
   * @param meter measures and limits the copying of the leader's snapshot
   */
  public RatisConsensusGroups(
      RatisSettings settings, PeerTransport peers, SnapshotCopyMeter meter) {
    this.settings = settings;
    this.meter = meter;
    Path folder = settings.folder().toAbsolutePath().normalize();
    RaftProperties properties = RatisProperties.of(settings);
    try {
      Files.createDirectories(folder);
      RatisProperties.setFolder(properties, folder.resolve("none").toFile());
      server =
          RaftServer.newBuilder()
              .setServerId(Members.peerId(settings.nodeId()))
              .setStateMachineRegistry(this::newStateMachine)
              .setProperties(properties)
              .setParameters(
                  PeerRaftRpc.parameters(peers, settings.timing().snapshotTimeoutMillis()))
              .build();
      RatisProperties.setFolder(properties, folder.toFile());
      server.start();
    } catch (IOException e) {
      throw new UncheckedIOException("The Ratis server could not be started", e);
    }
  }

  /**
   * Creates the log of a group from existing state, such as a standalone node's. The log begins
   * after the last entry of this state, and this node is the only member.
   *
   * @param group number of the group; its folder must not exist
   * @param address address of this node for other nodes
   * @param checkpoint copies the state to a folder that does not exist, and returns its position
   */
  public static void createLog(
      RatisSettings settings, int group, String address, Function<Path, AppliedPosition> checkpoint)
      throws IOException {
    FirstSnapshot.create(
        settings.folder().resolve(groupId(settings.clusterId(), group).getUuid().toString()),
        Members.peer(new GroupMember(settings.nodeId(), address, GroupMember.Role.VOTER)),
        checkpoint);
  }

  @Override
  public Optional<PeerService> peerService() {
    return Optional.of(new PeerRequests(server, meter));
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if the group is already open
   */
  @Override
  public ConsensusGroup open(int group, AppliedPosition logged, List<GroupMember> initialMembers) {
    RaftGroupId id = groupId(settings.clusterId(), group);
    boolean hasLog = requireLog(logged, id);
    boolean joins = !hasLog && initialMembers.isEmpty();
    RatisConsensusGroup opened =
        new RatisConsensusGroup(
            server,
            id,
            settings.timing(),
            settings.limits(),
            List.copyOf(initialMembers),
            logged.index(),
            JoinGuard.of(settings.folder().resolve(id.getUuid() + ".joining"), joins),
            meter,
            () -> open.remove(id));
    if (open.putIfAbsent(id, opened) != null) {
      throw new IllegalStateException("Group " + group + " is already open");
    }
    return opened;
  }

  @Override
  public void close() {
    if (!open.isEmpty()) {
      throw new IllegalStateException(
          "All groups must be stopped first, but " + open.size() + " are open");
    }
    try {
      server.close();
    } catch (IOException e) {
      throw new UncheckedIOException("The Ratis server could not be closed", e);
    }
  }

  /**
   * Checks that the log exists if it ever had entries. Otherwise Ratis would start a new log at
   * index 1, whose entries the store would skip as already applied. The node would also vote as if
   * it had never acknowledged an entry.
   *
   * @return whether there is a log
   */
  private boolean requireLog(AppliedPosition logged, RaftGroupId id) {
    Path log = settings.folder().resolve(id.getUuid().toString()).resolve("current");
    try {
      boolean hasLog = !SnapshotFiles.list(log).isEmpty();
      if (logged.index() > 0 && !hasLog) {
        throw new DamagedStoreException(
            "The Raft log in " + log + " is missing; it had entry " + logged.index());
      }
      return hasLog;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the Ratis division of an open group. */
  RaftServer.Division division(int group) throws IOException {
    return server.getDivision(groupId(settings.clusterId(), group));
  }

  /**
   * Derives the Ratis group ID. The result must never change, because it names the group's
   * directory.
   */
  static RaftGroupId groupId(String clusterId, int group) {
    String name = "vez/" + clusterId + "/" + group;
    return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)));
  }

  private StateMachine newStateMachine(RaftGroupId id) {
    RatisConsensusGroup group = open.get(id);
    if (group == null) {
      throw new IllegalStateException("Group " + id + " is not open");
    }
    return group.newStateMachine();
  }
}
