package dev.vez.engine.cluster.leadership;

import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.engine.cluster.peer.PeerClient;
import dev.vez.engine.cluster.peer.PeerCodec;
import dev.vez.engine.cluster.peer.proto.NodeStateRequest;
import dev.vez.engine.group.ReplicaState;
import dev.vez.engine.group.ReplicatedStateMachine;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.Timers;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the states of replicas on this and other nodes, and changes the members and the leader of
 * the group if this node leads it.
 */
public final class RaftAdminClient {

  /**
   * Time limit for reading a replica's state. A replica that is busy for longer is not reported.
   */
  private static final long REPLICA_MILLIS_MAX = 1_000;

  /**
   * Time limit for reading a node's state, so that an unresponsive node does not delay other steps.
   */
  private static final long STATE_MILLIS_MAX = 2_000;

  /**
   * Maximum number of entries that the next leader may still have to apply. Applying them takes
   * only a moment.
   */
  private static final long BEHIND_MAX = 64;

  /**
   * This node, as the clients of all groups see it.
   *
   * @param newestMachineVersion the newest machine version that it supports
   * @param groupsMax number of named groups for which it has memory
   */
  public record Host(
      PeerClient peers,
      Timers timers,
      int newestMachineVersion,
      int groupsMax,
      BooleanSupplier isDiskNearlyFull) {}

  private final Host host;
  private final PeerClient peerClient;
  private final int group;
  private final @Nullable ReplicatedStateMachine<?> replica;
  private final BooleanSupplier isLeading;

  /**
   * @param group number of the group
   * @param replica the replica on this node, null if it has none
   * @param isLeading whether this node leads the group, and is ready for requests
   */
  public RaftAdminClient(
      Host host,
      int group,
      @Nullable ReplicatedStateMachine<?> replica,
      BooleanSupplier isLeading) {
    this.host = host;
    this.peerClient = host.peers();
    this.group = group;
    this.replica = replica;
    this.isLeading = isLeading;
  }

  /** Whether this node leads the group, and is ready for requests. */
  public boolean isLeading() {
    return isLeading.getAsBoolean();
  }

  /**
   * Whether a node is indispensable: this node is not the leader, or the other voters with a
   * working replica and all committed entries are not a majority. Those voters could then neither
   * elect a leader nor remove the node, or the node may hold the only other copy of an entry.
   */
  public CompletionStage<Boolean> needsDataOf(long node) {
    return isLeading()
        ? hasMajorityWithout(node, viewHere()).thenApply(isDispensable -> !isDispensable)
        : CompletableFuture.completedFuture(true);
  }

  private CompletionStage<Boolean> hasMajorityWithout(long node, GroupView view) {
    List<Long> voters = view.voters();
    if (!voters.contains(node)) {
      return CompletableFuture.completedFuture(true);
    }
    CompletionStage<Integer> complete = CompletableFuture.completedFuture(0);
    for (long voter : voters) {
      if (voter != node) {
        complete =
            complete.thenCombine(
                hasCommittedEntries(voter, view), (count, has) -> has ? count + 1 : count);
      }
    }
    return complete.thenApply(count -> count > voters.size() / 2);
  }

  /**
   * Whether a node has a working replica with all entries that are committed according to the
   * leader. In an earlier term, the end of its log may differ from the leader's.
   */
  private CompletionStage<Boolean> hasCommittedEntries(long node, GroupView leader) {
    return node == peerClient.nodeId()
        ? CompletableFuture.completedFuture(true)
        : state(node)
            .thenApply(
                state ->
                    state
                        .filter(it -> it.replica().isPresent())
                        .filter(it -> it.term() == leader.term())
                        .filter(it -> it.lastIndex() >= leader.committedIndex())
                        .isPresent());
  }

  /** State of a node's replica. Empty if the replica is not open or the node does not answer. */
  public CompletionStage<Optional<ReplicaState>> replica(long node) {
    return state(node).thenApply(state -> state.flatMap(NodeState::replica));
  }

  /** State of a node. Empty if it does not answer. */
  public CompletionStage<Optional<NodeState>> state(long node) {
    return node == peerClient.nodeId()
        ? stateHere().thenApply(Optional::of)
        : peerClient
            .ask(
                node,
                peerClient
                    .question()
                    .setGroup(group)
                    .setNodeState(NodeStateRequest.getDefaultInstance()),
                STATE_MILLIS_MAX,
                answer -> answer.hasNodeState() ? PeerCodec.nodeState(answer.getNodeState()) : null)
            .thenApply(
                result ->
                    result instanceof Result.Accepted<NodeState>(var state)
                        ? Optional.of(state)
                        : Optional.empty());
  }

  /** States of the nodes that answer. */
  public CompletionStage<Map<Long, NodeState>> states(Collection<Long> nodes) {
    Map<Long, CompletableFuture<Optional<NodeState>>> asked = new TreeMap<>();
    nodes.forEach(node -> asked.put(node, state(node).toCompletableFuture()));
    return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ -> {
              Map<Long, NodeState> states = new TreeMap<>();
              asked.forEach(
                  (node, answer) -> answer.join().ifPresent(state -> states.put(node, state)));
              return states;
            });
  }

  /** State of this node. */
  public CompletionStage<NodeState> stateHere() {
    GroupView view = viewHere();
    CompletionStage<Optional<ReplicaState>> read =
        replica == null
            ? CompletableFuture.completedFuture(Optional.empty())
            : host.timers().within(REPLICA_MILLIS_MAX, replica.state(), Optional.empty());
    return read.thenApply(
        state ->
            new NodeState(
                view,
                replica == null ? 0 : replica.runningIncarnation(),
                host.groupsMax(),
                host.newestMachineVersion(),
                host.isDiskNearlyFull().getAsBoolean(),
                replica != null && replica.hasFailed(),
                state,
                Optional.ofNullable(replica).flatMap(ReplicatedStateMachine::snapshotCopy)));
  }

  /** The group as this node sees it. This node counts as the leader only if it is ready. */
  public GroupView viewHere() {
    ReplicatedLog consensus = consensus();
    GroupView view = consensus == null ? GroupView.UNKNOWN : consensus.view();
    return isLeading() ? view.withLeader(peerClient.nodeId()) : view;
  }

  /** Changes the members of the group if this node is the leader. */
  public CompletionStage<ChangeResult> change(MembershipChange change) {
    return here(consensus -> consensus.changeMembers(change));
  }

  /**
   * Transfers leadership to another voter if this node is the leader, unless that voter is
   * {@linkplain ChangeResult.Behind behind}.
   */
  public CompletionStage<ChangeResult> transfer(long node) {
    return here(consensus -> transferWhereLevel(consensus, node));
  }

  /** Like {@link #transfer}, even if the new leader is behind. Used when this node stops. */
  CompletionStage<ChangeResult> abandon(long node) {
    return here(consensus -> consensus.transferLeadership(node));
  }

  /**
   * Transfers leadership if the new leader has applied nearly all committed entries. A new leader
   * serves requests only after it has applied them all.
   */
  private CompletionStage<ChangeResult> transferWhereLevel(ReplicatedLog consensus, long node) {
    long committed = consensus.view().committedIndex();
    return replica(node)
        .thenCompose(
            replica -> {
              if (replica.isEmpty()) {
                return CompletableFuture.completedFuture(
                    new ChangeResult.Failed("node " + node + " did not report its applied index"));
              }
              long behind = committed - replica.get().appliedIndex();
              return behind > BEHIND_MAX
                  ? CompletableFuture.completedFuture(new ChangeResult.Behind(behind))
                  : consensus.transferLeadership(node);
            });
  }

  /** Reports to this node's replica that the process of its leader has ended. */
  public void reportLeaderDownHere(long gone) {
    ReplicatedLog consensus = consensus();
    if (consensus != null) {
      consensus.reportLeaderDown(gone);
    }
  }

  private CompletionStage<ChangeResult> here(
      Function<ReplicatedLog, CompletionStage<ChangeResult>> change) {
    ReplicatedLog consensus = consensus();
    return consensus == null || !isLeading()
        ? CompletableFuture.completedFuture(new ChangeResult.NotLeader())
        : change.apply(consensus);
  }

  private @Nullable ReplicatedLog consensus() {
    return replica == null ? null : replica.consensus();
  }
}
