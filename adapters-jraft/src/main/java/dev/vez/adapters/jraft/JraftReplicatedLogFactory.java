package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.vez.ports.consensus.FirstElection;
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
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Opens this node's replicas with SOFAJRaft, one JRaft node for each group. Thread-safe. */
public final class JraftReplicatedLogFactory implements ReplicatedLogFactory {

  private final JraftSettings settings;
  private final PeerTransport peers;
  private final SnapshotCopyMeter meter;
  private final GroupShares shares;
  private final PeerRequests requests = new PeerRequests();
  private final Set<Integer> open = ConcurrentHashMap.newKeySet();

  /** JRaft starts only nodes whose endpoints are registered. Groups can have the same one. */
  private final List<Endpoint> endpoints = new ArrayList<>();

  /**
   * @param peers sends requests to other nodes, whose {@link #peerService} answers them
   * @param meter measures and limits the copying of snapshots
   * @param shares how the groups divide the memory, and the log size between snapshots
   */
  public JraftReplicatedLogFactory(
      JraftSettings settings, PeerTransport peers, SnapshotCopyMeter meter, GroupShares shares) {
    this.settings = settings;
    this.peers = peers;
    this.meter = meter;
    this.shares = shares;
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
      JraftSettings settings,
      int group,
      GroupMember self,
      Function<Path, AppliedPosition> checkpoint)
      throws IOException {
    FirstSnapshot.create(settings.groupFolder(group), Members.peer(self), checkpoint);
  }

  @Override
  public Optional<PeerService> peerService() {
    return Optional.of(requests);
  }

  /**
   * {@inheritDoc}
   *
   * @throws IllegalStateException if the group is already open
   * @throws DamagedStoreException also if its directory has a log but no votes
   */
  @Override
  public ReplicatedLog open(int group, AppliedPosition logged, Incarnation incarnation) {
    if (group < 0) {
      throw new IllegalArgumentException("Group number must be at least 0, but is " + group);
    }
    if (!open.add(group)) {
      throw new IllegalStateException("Group " + group + " is already open");
    }
    try {
      return member(group, logged, incarnation);
    } catch (RuntimeException e) {
      open.remove(group);
      throw e;
    }
  }

  private ReplicatedLog member(int group, AppliedPosition logged, Incarnation incarnation) {
    String groupId = settings.groupId(group);
    Path folder = settings.groupFolder(group);
    PeerId self =
        Members.peer(
            new GroupMember(
                settings.nodeId(), incarnation.id(), settings.address(), GroupMember.Role.VOTER));
    GroupStorage storage =
        GroupStorage.in(
            folder, logged.index(), peers, meter.forReplica(), budget -> shares.of(group, budget));
    if (storage.isFresh() && logged.index() > 0) {
      // JRaft would start a new log at index 1, and the store would skip its entries as already
      // applied. The node would also vote as if it had never acknowledged an entry.
      throw new DamagedStoreException(
          "The Raft log in " + folder + " is missing; it had entry " + logged.index());
    }
    JraftGroupOptions options =
        new JraftGroupOptions(
            settings, group, shares, peers, Members.configuration(incarnation.founders()));
    JraftProcess.use(groupId);
    requests.add(groupId, group);
    register(self.getEndpoint());
    MemberNode node = new MemberNode(groupId, self, storage::term, storage::cancelDownload);
    ReplicatedLog opened =
        new JraftReplicatedLog(
            settings.withSnapshotAfter(
                settings.snapshotEntries(), shares.of(group, settings.snapshotBytes())),
            node,
            options,
            storage,
            () -> release(group, self.getEndpoint()));
    FirstElection election =
        new FirstElection(
            () -> storage.term() == 0 && node.getNodeState().isActive(),
            other -> node.wouldGetFirstVote(other, peers),
            () -> node.standForElection(/* gone= */ 0, /* term= */ 0));
    opened.whenOpen().thenRun(() -> election.start(settings.nodeId(), incarnation.founders()));
    return opened;
  }

  private synchronized void register(Endpoint endpoint) {
    endpoints.add(endpoint);
    NodeManager.getInstance().addAddress(endpoint);
  }

  private synchronized void release(int group, Endpoint endpoint) {
    endpoints.remove(endpoint);
    if (!endpoints.contains(endpoint)) {
      NodeManager.getInstance().removeAddress(endpoint);
    }
    requests.remove(settings.groupId(group));
    JraftProcess.release(settings.groupId(group));
    open.remove(group);
  }

  @Override
  public void delete(int group) {
    if (!open.add(group)) {
      throw new IllegalStateException("Group " + group + " is still open");
    }
    try {
      GroupStorage.delete(settings.groupFolder(group));
    } catch (IOException e) {
      throw new StoreException("The Raft log of group " + group + " could not be deleted", e);
    } finally {
      open.remove(group);
    }
  }
}
