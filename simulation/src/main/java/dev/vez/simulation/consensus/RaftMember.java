package dev.vez.simulation.consensus;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupMember.Role;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.simulation.world.SeededRandom;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One run of one member: votes, stands for election and follows a leader. */
final class RaftMember implements ReplicatedLog {

  /** Time after which a lost message is detected. */
  static final long RETRY_MICROS = 300_000;

  /** Greater than any entry in the simulation. */
  static final int ENTRY_BYTES_MAX = 4 << 20;

  private static final long ELECTION_MICROS_MIN = 800_000;
  private static final long ELECTION_MICROS_MAX = 2_000_000;

  private final RaftNetwork network;
  private final RaftDisk disk;
  private final long nodeId;
  private final long incarnation;
  private final ProposalQueue proposals;
  private final EntryDelivery handingOver;
  private @Nullable ConsensusListener listener;
  private @Nullable SimulatedLeader leading;
  private @Nullable Transfer transfer;

  /** Members that voted for this one in the current term. */
  private Set<Long> votes = Set.of();

  private long knownLeader;
  private long commitIndex;
  private boolean alive;

  private record Transfer(long target, CompletableFuture<ChangeResult> result) {}

  RaftMember(
      RaftNetwork network,
      RaftDisk disk,
      long nodeId,
      long incarnation,
      AppliedPosition applied,
      BooleanSupplier hasRoom) {
    this.network = network;
    this.disk = disk;
    this.nodeId = nodeId;
    this.incarnation = incarnation;
    this.commitIndex = Math.max(applied.index(), disk.snapshotIndex());
    this.proposals = new ProposalQueue(this, network);
    this.handingOver = new EntryDelivery(this, network, disk, proposals, applied.index(), hasRoom);
  }

  long nodeId() {
    return nodeId;
  }

  long term() {
    return disk.term();
  }

  long knownLeader() {
    return knownLeader;
  }

  long commitIndex() {
    return commitIndex;
  }

  boolean isAlive() {
    return alive;
  }

  boolean isLeader() {
    return leading != null;
  }

  boolean isLeaderIn(long term) {
    return leading != null && disk.term() == term;
  }

  ProposalQueue proposals() {
    return proposals;
  }

  @Nullable SimulatedLeader leading() {
    return leading;
  }

  ConsensusListener listener() {
    ConsensusListener current = listener;
    if (current == null) {
      throw new IllegalStateException("The member has not been started");
    }
    return current;
  }

  @Override
  public void start(long appliedIndex, ConsensusListener newListener) {
    listener = newListener;
    alive = true;
    network.add(this);
    network.world().afterMicros(0, handingOver::begin);
    watchLater();
  }

  @Override
  public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
    ReplicatedLog.checkEntry(entry, ENTRY_BYTES_MAX);
    return proposals.propose(expectedTerm, entry);
  }

  @Override
  public boolean isDurableOnCommit() {
    return true;
  }

  @Override
  public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
    SimulatedLeader current = leading;
    return current == null
        ? CompletableFuture.completedFuture(new ChangeResult.NotLeader())
        : current.change(change);
  }

  @Override
  public CompletionStage<ChangeResult> transferLeadership(long target) {
    SimulatedLeader current = leading;
    if (current == null) {
      return CompletableFuture.completedFuture(new ChangeResult.NotLeader());
    }
    if (target == nodeId) {
      return CompletableFuture.completedFuture(new ChangeResult.Done());
    }
    if (!isVoter(target) || transfer != null || network.reachable(this, target) == null) {
      return CompletableFuture.completedFuture(
          new ChangeResult.Failed("Node " + target + " cannot become the leader now"));
    }
    Transfer begun = new Transfer(target, new CompletableFuture<>());
    transfer = begun;
    current.handTo(target);
    network
        .world()
        .afterMicros(
            TimeUnit.SECONDS.toMicros(3),
            () ->
                endTransfer(
                    begun,
                    new ChangeResult.Failed("Node " + target + " did not become the leader")));
    return begun.result();
  }

  @Override
  public void reportLeaderDown(long gone) {
    if (knownLeader == gone || knownLeader == 0) {
      network.world().afterMicros(0, () -> campaign(true));
    }
  }

  @Override
  public CompletionStage<ChangeResult> takeSnapshot() {
    return handingOver.takeSnapshot();
  }

  @Override
  public GroupView view() {
    return new GroupView(
        disk.term(),
        knownLeader,
        disk.members().stream().sorted(Comparator.comparingLong(GroupMember::nodeId)).toList(),
        disk.lastIndex(),
        commitIndex,
        disk.snapshotIndex());
  }

  @Override
  public void stop(String cause) {
    if (alive) {
      die();
      proposals.abandonAll();
    }
  }

  /** Stops sending and receiving immediately. */
  void die() {
    alive = false;
    leading = null;
    network.remove(this);
  }

  boolean isHandingOff() {
    return transfer != null;
  }

  List<GroupMember> voters() {
    return disk.members().stream().filter(it -> it.role() == Role.VOTER).toList();
  }

  boolean is(GroupMember member) {
    return member.nodeId() == nodeId && member.incarnation() == incarnation;
  }

  private boolean isVoter(long node) {
    return voters().stream().anyMatch(it -> it.nodeId() == node);
  }

  private SeededRandom chance() {
    return network.world().chance();
  }

  /** Periodically checks whether there is a leader. */
  private void watchLater() {
    network
        .world()
        .afterMicros(
            chance().between(ELECTION_MICROS_MIN, ELECTION_MICROS_MAX),
            () -> {
              if (alive) {
                proposals.giveUpOld();
                RaftMember heard = knownLeader == 0 ? network.leaderOf(this) : null;
                if (heard != null) {
                  // Stands for a heartbeat of the leader.
                  follow(heard.term(), heard.nodeId);
                } else if (!network.hearsLeader(this)) {
                  if (knownLeader != 0) {
                    learnLeader(0);
                  }
                  campaign(false);
                }
                watchLater();
              }
            });
  }

  /**
   * Starts an election.
   *
   * @param disrupts whether members vote although they still hear a leader; if false, the election
   *     starts only if it can be won
   */
  void campaign(boolean disrupts) {
    if (!alive || leading != null || !canStand() || !(disrupts || wouldWin())) {
      return;
    }
    disk.enterTerm(disk.term() + 1);
    disk.vote(nodeId);
    learnLeader(0);
    votes = new HashSet<>();
    long term = disk.term();
    onVote(term, nodeId);
    for (GroupMember voter : voters()) {
      if (voter.nodeId() != nodeId) {
        network.send(
            this,
            voter,
            other -> other.onVoteRequest(term, this, disk.lastIndex(), disk.lastTerm(), disrupts),
            () -> {});
      }
    }
  }

  /**
   * Whether this node can become the leader. It can until its own removal is committed: perhaps
   * nobody else has all entries (Ongaro 2014, section 4.2.2).
   */
  private boolean canStand() {
    return voters().stream().anyMatch(this::is)
        || disk.membersAt(Math.max(commitIndex, disk.snapshotIndex())).stream()
            .anyMatch(it -> is(it) && it.role() == Role.VOTER);
  }

  private boolean wouldWin() {
    long willing =
        voters().stream()
            .map(voter -> is(voter) ? this : network.reachable(this, voter))
            .filter(it -> it != null && it.isWilling(disk.lastIndex(), disk.lastTerm()))
            .count();
    return willing > voters().size() / 2;
  }

  private boolean isWilling(long lastIndex, long lastTerm) {
    return !network.hearsLeader(this) && isUpToDate(lastIndex, lastTerm);
  }

  private boolean isUpToDate(long lastIndex, long lastTerm) {
    return lastTerm > disk.lastTerm()
        || (lastTerm == disk.lastTerm() && lastIndex >= disk.lastIndex());
  }

  private void onVoteRequest(
      long term, RaftMember candidate, long lastIndex, long lastTerm, boolean disrupts) {
    if (term < disk.term() || (!disrupts && network.hearsLeader(this))) {
      return;
    }
    if (term > disk.term()) {
      follow(term, 0);
    }
    boolean isFree = disk.votedFor() == 0 || disk.votedFor() == candidate.nodeId;
    if (isFree && leading == null && isUpToDate(lastIndex, lastTerm)) {
      disk.vote(candidate.nodeId);
      network.send(
          this,
          candidate.nodeId,
          other -> {
            if (other == candidate) {
              other.onVote(term, nodeId);
            }
          },
          () -> {});
    }
  }

  private void onVote(long term, long voter) {
    if (!alive || leading != null || disk.term() != term || disk.votedFor() != nodeId) {
      return;
    }
    votes.add(voter);
    List<GroupMember> voters = voters();
    if (voters.stream().filter(it -> votes.contains(it.nodeId())).count() > voters.size() / 2) {
      SimulatedLeader next = new SimulatedLeader(this, network, disk);
      leading = next;
      learnLeader(nodeId);
      next.begin();
    }
  }

  /** Becomes or remains a follower in the given term. */
  void follow(long term, long leader) {
    long ledTerm = disk.term();
    if (term > ledTerm) {
      disk.enterTerm(term);
    }
    SimulatedLeader ended = leading;
    if (ended != null) {
      leading = null;
      ended.end();
      listener().onLeadershipLost(ledTerm);
    }
    learnLeader(leader);
  }

  private void learnLeader(long leader) {
    if (leader != knownLeader) {
      knownLeader = leader;
      listener().onLeaderKnown(leader);
    }
    Transfer current = transfer;
    if (current != null && leader != 0 && leader != nodeId) {
      endTransfer(
          current,
          leader == current.target
              ? new ChangeResult.Done()
              : new ChangeResult.Failed("Node " + leader + " became the leader instead"));
    }
  }

  private void endTransfer(Transfer ended, ChangeResult result) {
    if (ended.equals(transfer)) {
      transfer = null;
      ended.result.complete(result);
    }
  }

  /** Handles entries from a leader. */
  void onAppend(Append message, RaftMember leader) {
    if (message.term() < disk.term()) {
      reply(leader, other -> other.onHigherTerm(disk.term()));
      return;
    }
    follow(message.term(), leader.nodeId);
    long previous = message.previousIndex();
    if (previous > disk.lastIndex()
        || (previous >= disk.purgedUpTo() && disk.termAt(previous) != message.previousTerm())) {
      long hint = Math.max(commitIndex, Math.min(disk.lastIndex(), previous - 1));
      reply(leader, other -> other.onConflict(message.term(), nodeId, hint));
      return;
    }
    long index = previous;
    for (RaftLogEntry entry : message.entries()) {
      index++;
      if (index <= disk.purgedUpTo()) {
        continue;
      }
      if (index <= disk.lastIndex() && disk.termAt(index) != entry.term()) {
        disk.truncateFrom(index);
      }
      if (index > disk.lastIndex()) {
        disk.append(entry);
      }
    }
    long match = index;
    reply(leader, other -> other.onMatch(message.term(), nodeId, match, message.commit()));
    commit(Math.min(message.commit(), match));
  }

  /** Handles a snapshot from a leader that has purged the entries which this member needs. */
  void onSnapshot(long term, Snapshot snapshot, RaftMember leader) {
    if (term < disk.term()) {
      reply(leader, other -> other.onHigherTerm(disk.term()));
      return;
    }
    follow(term, leader.nodeId);
    long index = snapshot.position().index();
    handingOver.install(
        snapshot,
        () -> {
          commitIndex = Math.max(commitIndex, index);
          reply(leader, other -> other.onMatch(term, nodeId, index, 0));
        });
  }

  /** Advances the commit index. */
  void commit(long index) {
    commitIndex = Math.max(commitIndex, index);
    handingOver.pump();
  }

  private void onHigherTerm(long term) {
    if (term > disk.term()) {
      follow(term, 0);
    }
  }

  private void onConflict(long term, long follower, long hint) {
    SimulatedLeader current = leading;
    if (current != null && disk.term() == term) {
      current.onConflict(follower, hint);
    }
  }

  private void onMatch(long term, long follower, long match, long toldCommit) {
    SimulatedLeader current = leading;
    if (current != null && disk.term() == term) {
      current.onMatch(follower, match, toldCommit);
    }
  }

  /**
   * Responds to the run of the leader that sent the request. If that one is gone or the response is
   * lost, the leader sends again.
   */
  private void reply(RaftMember leader, RaftNetwork.Arrival arrival) {
    network.send(
        this,
        leader.nodeId,
        other -> {
          if (other == leader) {
            arrival.at(other);
          }
        },
        () -> leader.onSilence(nodeId));
  }

  /** A message to a follower or its response was lost. */
  void onSilence(long follower) {
    SimulatedLeader current = leading;
    if (alive && current != null) {
      current.onSilence(follower);
    }
  }

  /**
   * Entries for a follower.
   *
   * @param term of the leader
   * @param previousIndex index of the entry before them
   * @param previousTerm term of that entry
   * @param entries empty if only the commit index is new
   * @param commit the leader's commit index
   */
  record Append(
      long term, long previousIndex, long previousTerm, List<RaftLogEntry> entries, long commit) {}
}
