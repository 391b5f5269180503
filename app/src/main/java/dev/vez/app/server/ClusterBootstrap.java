package dev.vez.app.server;

import dev.vez.adapters.rocksdb.RocksDbStateStores;
import dev.vez.adapters.rocksdb.database.Durability;
import dev.vez.adapters.rocksdb.database.RocksDbOptions;
import dev.vez.adapters.rocksdb.folder.StoreFolders;
import dev.vez.app.config.ClusterKeys;
import dev.vez.app.config.Config;
import dev.vez.app.config.ConsensusLibrary;
import dev.vez.app.config.HostAndPort;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.Placement;
import dev.vez.domain.statemachine.MachineVersion;
import dev.vez.engine.cluster.membership.JoinClient;
import dev.vez.engine.cluster.peer.ClusterSetup;
import dev.vez.ports.peers.PeerTransport;
import dev.vez.ports.result.Done;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.storage.StateStore;
import dev.vez.ports.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides at startup how a node becomes part of a cluster: it resumes the membership stored in its
 * data folder, forms a new cluster if it has no peers, or asks its peers to let it join a cluster.
 */
final class ClusterBootstrap {

  private static final Logger log = LoggerFactory.getLogger(ClusterBootstrap.class);

  private static final long RETRY_MILLIS = 500;

  /** How long a damaged node waits for its peers before it gives up. */
  private static final long LEAVE_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final DataFolder folder;
  private final Config config;
  private final long nodeId;
  private final ConsensusLibrary consensus;
  private final PeerTransport peers;
  private final IdentityFile file;

  /** Addresses of members, including any missing from {@code cluster.peers}. */
  private final Set<String> knownPeers = new LinkedHashSet<>();

  /** The last answer of a peer that did not let this node leave the cluster. */
  private String whyNotLeft = "no leader was found";

  ClusterBootstrap(DataFolder folder, Config config, PeerTransport peers) {
    this.folder = folder;
    this.config = config;
    this.nodeId = config.get(ClusterKeys.NODE_ID);
    this.consensus = config.get(ClusterKeys.CONSENSUS);
    this.peers = peers;
    this.file = new IdentityFile(folder.path());
  }

  /**
   * Checks that the data folder of a cluster node is not used by a standalone node.
   *
   * @throws StartFailure if the folder belongs to a node in a cluster
   */
  static void checkStandalone(DataFolder folder) {
    requireIdentity(folder);
    Optional<NodeIdentity> identity = new IdentityFile(folder.path()).read();
    if (identity.isPresent()) {
      throw new StartFailure(
          "the data folder "
              + folder.path()
              + " belongs to node "
              + identity.get().nodeId()
              + " of a cluster; set cluster.enabled, or use another folder");
    }
  }

  /**
   * Checks that a data folder with Raft logs also has an identity file. Otherwise a cluster node
   * would start as a new or standalone node.
   */
  private static void requireIdentity(DataFolder folder) {
    if (Files.exists(folder.consensus()) && new IdentityFile(folder.path()).read().isEmpty()) {
      throw new StartFailure(
          "the data folder "
              + folder.path()
              + " belongs to a cluster node, but its \"identity\" file is missing; put the"
              + " file back, or replace the node (see docs/operations/recovery.md)");
    }
  }

  /**
   * Determines the cluster membership of this node. Blocks until the node has joined.
   *
   * @throws StartFailure if the configuration contradicts the data folder, or the cluster rejects
   *     this node
   */
  ClusterSetup establish() {
    completeGrowth();
    NodeIdentity identity = file.read().orElseGet(this::newIdentity);
    completeGrowth();
    if (identity.nodeId() != nodeId) {
      throw new StartFailure(
          "the data folder "
              + folder.path()
              + " belongs to node "
              + identity.nodeId()
              + ", but cluster.node_id is "
              + nodeId);
    }
    if (identity.consensus() != consensus) {
      throw new StartFailure(
          "the data folder "
              + folder.path()
              + " was created with cluster.consensus = "
              + identity.consensus().configName()
              + ", but it is now "
              + consensus.configName()
              + "; the consensus library of a cluster cannot be changed");
    }
    if (!identity.isMember()) {
      identity = join(identity);
    }
    if (identity.founder() && !config.get(ClusterKeys.PEERS).isEmpty()) {
      log.info(
          "Ignoring cluster.peers: this node founded cluster {}. To join another cluster,"
              + " start it with an empty data folder",
          identity.clusterId());
    }
    return new ClusterSetup(
        identity.clusterId(),
        self(identity),
        identity.founder(),
        identity.consensus().configName());
  }

  /**
   * Prepares this node to be rebuilt from its peers: asks the peers to remove it from the cluster,
   * and moves its damaged data aside. {@link #establish} then joins the cluster with an empty data
   * folder. That is the only safe way: a replica that has lost entries or votes must not vote as if
   * it still had them.
   *
   * <p>The peers reject this if the cluster would lose its majority with this node. Then the
   * damaged data may be the only copy, and the node does not start.
   *
   * @param damage what is damaged; thrown if there are no peers that could rebuild this node
   */
  void leaveWithDamage(StartFailure damage) {
    Optional<NodeIdentity> identity = file.read();
    findPeers();
    if (identity.isEmpty() || !identity.get().isMember() || knownPeers.isEmpty()) {
      throw damage;
    }
    folder.requireSpaceForCopy(damage);
    log.error(
        "Rebuilding this node from its peers {}: {}",
        knownPeers,
        String.valueOf(damage.getMessage()).lines().findFirst().orElse(""));
    long startNanos = System.nanoTime();
    while (knownPeers.stream()
        .noneMatch(address -> hasLeftThrough(address, identity.get().clusterId()))) {
      if (System.nanoTime() - startNanos > LEAVE_NANOS_MAX) {
        throw new StartFailure(
            damage.getMessage() + "\nThis node could not be rebuilt from its peers: " + whyNotLeft,
            damage);
      }
      pause();
    }
    file.write(
        new NodeIdentity(
            "",
            identity.get().nodeId(),
            UUID.randomUUID().toString(),
            false,
            identity.get().consensus()));
    log.warn("Moved the damaged data to {}", folder.setAside());
  }

  private void findPeers() {
    config.get(ClusterKeys.PEERS).stream().map(HostAndPort::toString).forEach(knownPeers::add);
    knownPeers.addAll(folder.addressesOfMembers());
    knownPeers.remove(config.advertisedAddress().toString());
  }

  private boolean hasLeftThrough(String address, String clusterId) {
    Result<Done> result = leave(address, clusterId);
    if (result instanceof Result.Rejected<Done>(Rejection.LeaderAt(var leader))) {
      result = leave(leader, clusterId);
    }
    if (!(result instanceof Result.Rejected<Done>(var reason))) {
      return true;
    }
    String why =
        switch (reason) {
          case Rejection.InvalidArgument(_, var problem) -> problem;
          case Rejection.NotLeader _ -> "the peer did not respond, or knows no leader";
          default -> String.valueOf(reason);
        };
    if (!why.equals(whyNotLeft)) {
      log.warn("Cannot leave the cluster through {}, will retry: {}", address, why);
      whyNotLeft = why;
    }
    return false;
  }

  private Result<Done> leave(String address, String clusterId) {
    return JoinClient.leave(peers, address, clusterId, nodeId).toCompletableFuture().join();
  }

  private NodeIdentity newIdentity() {
    requireIdentity(folder);
    boolean founder = config.get(ClusterKeys.PEERS).isEmpty();
    boolean wasStandalone = folder.hasStores();
    if (wasStandalone && !founder) {
      throw new StartFailure(
          "the data folder "
              + folder.path()
              + " belongs to a standalone node, which cannot join a cluster. To make it the first node"
              + " of a new cluster, start it without cluster.peers. To join a cluster, use an empty"
              + " folder");
    }
    NodeIdentity identity =
        new NodeIdentity(
            founder ? "vez-" + UUID.randomUUID() : "",
            nodeId,
            UUID.randomUUID().toString(),
            founder,
            consensus);
    if (wasStandalone) {
      createLogs(identity);
    }
    // Written before the first join request, so that the members recognize this node in retries.
    file.write(identity);
    if (founder) {
      log.info(
          "Forming cluster {}{}",
          identity.clusterId(),
          wasStandalone ? " from this standalone node's data" : "");
    }
    return identity;
  }

  /** Creates Raft logs that continue after the stores of a standalone node. */
  private void createLogs(NodeIdentity identity) {
    try (RocksDbStateStores stores =
        folder.openStores(RocksDbOptions.withDefaults(Durability.WAL))) {
      for (int group : stores.groups()) {
        try (StateStore store = stores.open(group)) {
          if (store.applied().index() > 0) {
            ConsensusLibraries.createLog(
                config,
                identity.clusterId(),
                folder.createPrivate(folder.newConsensus()),
                group,
                group == GroupId.DEFAULT.number()
                    ? self(identity).incarnation()
                    : Placement.FIRST_INCARNATION,
                store::checkpoint);
          }
        }
      }
    } catch (IOException | StoreException e) {
      throw new StartFailure(
          "cannot create the Raft log of this standalone node: " + VezServer.textOf(e), e);
    }
  }

  /**
   * Completes or reverts the change from a standalone node to the first node of a cluster, also
   * after a crash: the change takes effect when the identity is written.
   */
  private void completeGrowth() {
    Path created = folder.newConsensus();
    if (!Files.exists(created)) {
      return;
    }
    try {
      if (file.read().isPresent()) {
        Files.move(created, folder.consensus(), StandardCopyOption.ATOMIC_MOVE);
        StoreFolders.syncParent(created);
      } else {
        StoreFolders.deleteAll(created);
      }
    } catch (IOException e) {
      throw new StartFailure("cannot complete the Raft log in " + created + ": " + e, e);
    }
  }

  private NodeIdentity join(NodeIdentity identity) {
    findPeers();
    if (folder.hasStores()) {
      // The node was interrupted after it had left the cluster because of damaged data.
      log.warn("Moved the damaged data to {}", folder.setAside());
    }
    if (knownPeers.isEmpty()) {
      throw new StartFailure(
          "the data folder "
              + folder.path()
              + " belongs to a node that has not joined its cluster yet; set cluster.peers");
    }
    Set<String> told = new HashSet<>();
    long toldNanos = System.nanoTime();
    while (true) {
      if (System.nanoTime() - toldNanos > LOG_INTERVAL_NANOS) {
        log.warn(
            "Not part of a cluster yet, still trying to join. cluster.peers must contain the"
                + " cluster.advertise_addr of existing members, and must be empty on the first"
                + " node");
        told.clear();
        toldNanos = System.nanoTime();
      }
      // One peer with the wrong version must not keep this node from joining through another.
      String refusal = null;
      for (String address : knownPeers) {
        JoinClient.Outcome outcome = ask(address, identity);
        if (outcome instanceof JoinClient.Outcome.NotNow(var leader, _) && !leader.isEmpty()) {
          outcome = ask(leader, identity);
        }
        switch (outcome) {
          case JoinClient.Outcome.Joined(var clusterId) -> {
            NodeIdentity joined = identity.joined(clusterId);
            file.write(joined);
            log.info("Joined cluster {} as node {}", clusterId, nodeId);
            return joined;
          }
          case JoinClient.Outcome.Refused(var why) -> refusal = why;
          case JoinClient.Outcome.NotNow(_, var why) -> {
            if (told.add(address + why)) {
              log.warn("Cannot join the cluster through {}, will retry: {}", address, why);
            }
          }
        }
      }
      if (refusal != null) {
        throw new StartFailure("the cluster rejected this node: " + refusal);
      }
      pause();
    }
  }

  private JoinClient.Outcome ask(String address, NodeIdentity identity) {
    return JoinClient.ask(
            peers, address, self(identity), consensus.configName(), MachineVersion.NEWEST)
        .toCompletableFuture()
        .join();
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StartFailure("interrupted while joining the cluster", e);
    }
  }

  private MemberRecord self(NodeIdentity identity) {
    return new MemberRecord(
        identity.nodeId(),
        identity.folderId(),
        config.advertisedAddress().toString(),
        config.advertisedClientAddress().toString(),
        config.get(ClusterKeys.LEARNER) ? MemberRecord.Role.LEARNER : MemberRecord.Role.VOTER);
  }
}
