package dev.vez.engine.cluster;

import dev.vez.domain.message.Bytes;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ConsensusListener;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.consensus.ReplicatedLogFactory;
import dev.vez.ports.consensus.SnapshotCopy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Replicated logs that all nodes share in memory. A proposal of the leader is committed at once and
 * passed to every open replica. Leaders change only through the test or a leadership transfer. The
 * first member of a new group is its first leader.
 */
final class SharedLogs {

  private record LogEntry(long index, long term, Bytes bytes) {}

  private final Log log = new Log();
  private final Map<Integer, SharedLogs> named = new TreeMap<>();

  /** Returns the log of a group. This object is that of {@code default}. */
  SharedLogs group(int number) {
    return number == 0 ? this : named.computeIfAbsent(number, _ -> new SharedLogs());
  }

  ReplicatedLogFactory of(long nodeId) {
    return (number, _, incarnation) ->
        new Member(group(number).log, nodeId, incarnation.founders());
  }

  @Override
  public String toString() {
    return log.leader + " " + log.members.keySet() + " " + log.entries.size();
  }

  /** How often any node has requested a snapshot. */
  int snapshotsAsked() {
    return log.snapshotsAsked;
  }

  /** Makes a node the leader, or leaves the group without one if {@code nodeId} is 0. */
  void lead(long nodeId) {
    log.lead(nodeId);
  }

  /**
   * Makes a node the leader, and cuts off the previous one, which does not learn that it is
   * deposed.
   */
  void usurp(long nodeId) {
    log.usurp(nodeId);
  }

  /** Lets a node report that it copies a snapshot, or that it does not if this is null. */
  void copying(long nodeId, @Nullable SnapshotCopy progress) {
    log.copies.compute(nodeId, (_, _) -> progress);
  }

  /** Makes the next read of the view on a node fail. */
  void failView(long nodeId) {
    log.failsView = nodeId;
  }

  /** Whether that read has failed. */
  boolean hasFailedView() {
    return log.failsView == 0;
  }

  /** Stops passing entries to a node. Resumes for all nodes if {@code nodeId} is 0. */
  void holdBack(long nodeId) {
    log.heldBack = nodeId;
    log.open.values().forEach(Member::catchUp);
  }

  /** Lets a leader append entries that it never commits, as it does with a stalled disk. */
  void stall(long nodeId) {
    log.stalled = nodeId;
  }

  /** Commits the next proposal, but reports its outcome as unknown. */
  void timeOutNextProposal() {
    log.timesOut = true;
  }

  /** Lets a node miss the next entry, so that its replica diverges. */
  void skipNextEntry(long nodeId) {
    Objects.requireNonNull(log.open.get(nodeId)).sent++;
  }

  long leader() {
    return log.leader;
  }

  long entries() {
    return log.entries.size();
  }

  List<Long> members() {
    return List.copyOf(log.members.keySet());
  }

  private static final class Log {
    private int snapshotsAsked;
    private final List<LogEntry> entries = new ArrayList<>();
    private final TreeMap<Long, GroupMember> members = new TreeMap<>();
    private final TreeMap<Long, Member> open = new TreeMap<>();
    private long term;
    private long firstLeader;
    private long leader;
    private long failsView;
    private long heldBack;
    private long stalled;
    private boolean timesOut;
    private final TreeMap<Long, SnapshotCopy> copies = new TreeMap<>();

    /** Still believes that it leads. Its proposals are never answered. */
    private long deposed;

    void lead(long nodeId) {
      Member before = open.get(leader);
      long ended = term;
      leader = nodeId;
      term++;
      if (before != null) {
        before.listener().onLeadershipLost(ended);
      }
      members.keySet().forEach(this::tellLeader);
      Member next = open.get(nodeId);
      if (next != null) {
        next.listener().onLeaderReady(term);
      }
    }

    void usurp(long nodeId) {
      deposed = leader;
      heldBack = leader;
      leader = nodeId;
      term++;
      members.keySet().stream().filter(node -> node != deposed).forEach(this::tellLeader);
      Member next = open.get(nodeId);
      if (next != null) {
        next.listener().onLeaderReady(term);
      }
    }

    void tellLeader(long nodeId) {
      Member member = open.get(nodeId);
      if (member != null) {
        member.listener().onLeaderKnown(leader);
      }
    }

    GroupView view(long nodeId) {
      // A replica may lack the entries that were not passed to it.
      Member member = open.get(nodeId);
      long last = heldBack == nodeId && member != null ? member.sent : entries.size();
      long uncommitted = leader > 0 && leader == stalled ? 1 : 0;
      return new GroupView(
          term, leader, List.copyOf(members.values()), last + uncommitted, last, 0);
    }
  }

  private static final class Member implements ReplicatedLog {

    private final Log log;
    private final long nodeId;
    private @Nullable ConsensusListener listener;
    private long sent;

    Member(Log log, long nodeId, List<GroupMember> initialMembers) {
      this.log = log;
      this.nodeId = nodeId;
      if (log.members.isEmpty() && !initialMembers.isEmpty()) {
        log.firstLeader = initialMembers.getFirst().nodeId();
        initialMembers.forEach(each -> log.members.put(each.nodeId(), each));
      }
    }

    ConsensusListener listener() {
      ConsensusListener current = listener;
      if (current == null) {
        throw new IllegalStateException("Expected a started replica");
      }
      return current;
    }

    @Override
    public void start(long appliedIndex, ConsensusListener newListener) {
      listener = newListener;
      sent = appliedIndex;
      log.open.put(nodeId, this);
      if (!log.members.containsKey(nodeId)) {
        return;
      }
      catchUp();
      if (log.leader == 0 && (log.term > 0 || log.firstLeader == nodeId)) {
        log.lead(nodeId);
      } else {
        newListener.onLeaderKnown(log.leader);
      }
    }

    @Override
    public CompletionStage<ProposalResult> propose(long expectedTerm, byte[] entry) {
      if (log.deposed == nodeId || (log.leader == nodeId && log.stalled == nodeId)) {
        return new CompletableFuture<>();
      }
      if (log.leader != nodeId) {
        return CompletableFuture.completedFuture(new ProposalResult.NotLeader());
      }
      long index = log.entries.size() + 1L;
      log.entries.add(new LogEntry(index, log.term, Bytes.wrap(entry)));
      log.members.keySet().stream()
          .map(log.open::get)
          .filter(member -> member != null)
          .forEach(Member::catchUp);
      if (log.timesOut) {
        log.timesOut = false;
        return CompletableFuture.completedFuture(new ProposalResult.Unknown("timed out"));
      }
      return CompletableFuture.completedFuture(new ProposalResult.Committed(index, log.term));
    }

    private void catchUp() {
      if (log.heldBack == nodeId) {
        return;
      }
      while (sent < log.entries.size()) {
        LogEntry entry = log.entries.get((int) sent);
        sent++;
        listener().onCommitted(entry.index(), entry.term(), entry.bytes().toByteArray());
      }
    }

    @Override
    public boolean isDurableOnCommit() {
      return true;
    }

    @Override
    public CompletionStage<ChangeResult> changeMembers(MembershipChange change) {
      if (log.leader != nodeId) {
        return CompletableFuture.completedFuture(new ChangeResult.NotLeader());
      }
      switch (change) {
        case MembershipChange.AddVoter(var voter) -> add(voter);
        case MembershipChange.AddLearner(var learner) -> add(learner);
        case MembershipChange.Remove(var node) -> {
          log.members.remove(node);
          Member member = log.open.get(node);
          if (member != null) {
            member.listener().onLeaderKnown(0);
          }
        }
      }
      return CompletableFuture.completedFuture(new ChangeResult.Done());
    }

    private void add(GroupMember member) {
      log.members.put(member.nodeId(), member);
      Member opened = log.open.get(member.nodeId());
      if (opened != null) {
        opened.catchUp();
        log.tellLeader(member.nodeId());
      }
    }

    @Override
    public CompletionStage<ChangeResult> transferLeadership(long node) {
      if (log.leader != nodeId) {
        return CompletableFuture.completedFuture(new ChangeResult.NotLeader());
      }
      if (!log.members.containsKey(node) || !log.open.containsKey(node)) {
        return CompletableFuture.completedFuture(new ChangeResult.Failed("no such voter"));
      }
      log.lead(node);
      return CompletableFuture.completedFuture(new ChangeResult.Done());
    }

    @Override
    public void reportLeaderDown(long node) {
      if (log.leader == node && log.members.containsKey(nodeId)) {
        log.lead(nodeId);
      }
    }

    @Override
    public CompletionStage<ChangeResult> takeSnapshot() {
      log.snapshotsAsked++;
      return CompletableFuture.completedFuture(new ChangeResult.Failed("not here"));
    }

    @Override
    public GroupView view() {
      if (log.failsView == nodeId) {
        log.failsView = 0;
        throw new IllegalStateException("told to fail");
      }
      return log.members.containsKey(nodeId) && log.open.get(nodeId) == this
          ? log.view(nodeId)
          : new GroupView(0, 0, List.of(), 0, 0, 0);
    }

    @Override
    public Optional<SnapshotCopy> snapshotCopy() {
      return Optional.ofNullable(log.copies.get(nodeId));
    }

    @Override
    public void stop(String cause) {
      log.open.remove(nodeId);
    }
  }
}
