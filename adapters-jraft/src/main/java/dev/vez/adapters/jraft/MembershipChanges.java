package dev.vez.adapters.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.ChangeResult.Done;
import dev.vez.ports.consensus.ChangeResult.Failed;
import dev.vez.ports.consensus.ChangeResult.NotLeader;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs a group's membership changes on the leader's JRaft node, one at a time. */
final class MembershipChanges {

  /** How many entries a new voter may lag behind the leader while new entries keep arriving. */
  private static final long CATCH_UP_MARGIN = 16;

  private static final ChangeResult DONE = new Done();
  private static final ChangeResult NOT_LEADER = new NotLeader();

  /** Ignores the outcome. */
  private static final Closure NOTHING = status -> {};

  private final MemberNode node;
  private final Duration timeout;
  private final Duration noOpInterval;
  private final AtomicBoolean isInProgress = new AtomicBoolean();

  /**
   * @param timeout after which a change has failed
   * @param noOpInterval how often an empty entry is written while JRaft waits for a new voter
   */
  MembershipChanges(MemberNode node, Duration timeout, Duration noOpInterval) {
    this.node = node;
    this.timeout = timeout;
    this.noOpInterval = noOpInterval;
  }

  CompletionStage<ChangeResult> apply(MembershipChange change) {
    if (!node.isLeader()) {
      return CompletableFuture.completedFuture(NOT_LEADER);
    }
    if (!isInProgress.compareAndSet(false, true)) {
      return CompletableFuture.completedFuture(
          new Failed("another membership change is in progress"));
    }
    CompletableFuture<ChangeResult> result =
        CompletableFuture.supplyAsync(() -> start(change), JraftProcess.executor())
            .thenCompose(started -> started)
            .completeOnTimeout(
                new Failed("no result within " + timeout),
                timeout.toMillis(),
                TimeUnit.MILLISECONDS)
            .exceptionally(cause -> new Failed(String.valueOf(cause.getMessage())));
    // Reset the flag before the result is visible, so that the caller can start the next change.
    return result.whenComplete((done, failed) -> isInProgress.set(false));
  }

  private CompletionStage<ChangeResult> start(MembershipChange change) {
    Configuration members = node.getCurrentConf();
    return switch (change) {
      case AddLearner(GroupMember learner) -> addLearner(members, learner);
      case AddVoter(GroupMember voter) -> addVoter(members, voter);
      case Remove(long nodeId) -> remove(members, nodeId);
    };
  }

  private CompletionStage<ChangeResult> addLearner(Configuration members, GroupMember learner) {
    PeerId peer = Members.peer(learner);
    PeerId voter = Members.find(members.getPeers(), learner.nodeId());
    PeerId current = Members.find(members.getLearners(), learner.nodeId());
    if (voter != null || (current != null && !current.equals(peer))) {
      return failed("remove node " + learner.nodeId() + " first: it is another member");
    }
    if (current != null) {
      return CompletableFuture.completedFuture(DONE);
    }
    if (!node.getRpcService().connect(peer.getEndpoint())) {
      return unreachable(learner);
    }
    return RaftNode.ask(done -> node.addLearners(List.of(peer), done))
        .thenApply(MembershipChanges::result);
  }

  private CompletionStage<ChangeResult> addVoter(Configuration members, GroupMember voter) {
    PeerId peer = Members.peer(voter);
    PeerId current = Members.find(members.getPeers(), voter.nodeId());
    PeerId learner = Members.find(members.getLearners(), voter.nodeId());
    if ((current != null && !current.equals(peer)) || (learner != null && !learner.equals(peer))) {
      return failed("remove node " + voter.nodeId() + " first: it is another member");
    }
    if (current != null) {
      return CompletableFuture.completedFuture(DONE);
    }
    if (!node.getRpcService().connect(peer.getEndpoint())) {
      return unreachable(voter);
    }
    return learner == null
        ? addPeer(peer).thenApply(MembershipChanges::result)
        : promote(peer).thenApply(MembershipChanges::result);
  }

  /**
   * Makes a learner a voter. JRaft never counts the acknowledgements of a former learner unless it
   * was removed first. If the node cannot become a voter after that, it is added as a learner
   * again.
   */
  private CompletionStage<Status> promote(PeerId peer) {
    return RaftNode.ask(done -> node.removeLearners(List.of(peer), done))
        .thenCompose(
            removed -> removed.isOk() ? addPeer(peer) : CompletableFuture.completedFuture(removed))
        .thenCompose(
            added ->
                added.isOk() || node.getCurrentConf().getLearners().contains(peer)
                    ? CompletableFuture.completedFuture(added)
                    : RaftNode.ask(done -> node.addLearners(List.of(peer), done))
                        .thenApply(restored -> added));
  }

  /**
   * Adds a voter once it has all entries that exist now. JRaft would also accept a node without any
   * entry if the log is shorter than the catch-up margin.
   */
  private CompletionStage<Status> addPeer(PeerId peer) {
    long wanted = node.getLastLogIndex();
    setMargin(wanted);
    CompletableFuture<Status> added =
        RaftNode.ask(done -> node.addPeer(peer, done)).toCompletableFuture();
    writeNoOpsUntil(added, wanted);
    return added;
  }

  /** Sets the margin that JRaft checks after each election timeout while a new voter catches up. */
  private void setMargin(long wanted) {
    node.getOptions()
        .setCatchupMargin((int) Math.min(CATCH_UP_MARGIN, node.getLastLogIndex() - wanted));
  }

  /**
   * Writes empty entries until the new voter has been added. JRaft notices only on a response to
   * entries that a voter has caught up. If the response to the last entry arrived before JRaft
   * started to check, and there are no new proposals, it would wait forever (1.4.1, {@code
   * Replicator.notifyOnCaughtUp}).
   */
  private void writeNoOpsUntil(CompletableFuture<Status> added, long wanted) {
    CompletableFuture.delayedExecutor(
            noOpInterval.toMillis(), TimeUnit.MILLISECONDS, JraftProcess.executor())
        .execute(
            () -> {
              if (!added.isDone() && node.isLeader()) {
                setMargin(wanted);
                node.apply(new Task(JraftStateMachine.noOpEntry(), NOTHING));
                writeNoOpsUntil(added, wanted);
              }
            });
  }

  private CompletionStage<ChangeResult> remove(Configuration members, long nodeId) {
    PeerId voter = Members.find(members.getPeers(), nodeId);
    PeerId learner = Members.find(members.getLearners(), nodeId);
    if (voter != null) {
      return RaftNode.ask(done -> node.removePeer(voter, done))
          .thenApply(MembershipChanges::result);
    }
    // A no-op if the node is not a member, but it still fails while another change is pending.
    List<PeerId> learners = List.of(learner == null ? node.getServerId() : learner);
    return RaftNode.ask(done -> node.removeLearners(learners, done))
        .thenApply(MembershipChanges::result);
  }

  /** Converts JRaft's result of a membership change or leadership transfer. */
  static ChangeResult result(Status status) {
    if (status.isOk()) {
      return DONE;
    }
    String text = String.valueOf(status.getErrorMsg());
    // JRaft uses these texts only before it has done anything. "Leader stepped down." may come
    // later.
    boolean refused = text.equals("Not leader") || text.equals("Not a leader");
    return status.getRaftError() == RaftError.EPERM && refused
        ? NOT_LEADER
        : new Failed("JRaft reported: " + status);
  }

  private static CompletionStage<ChangeResult> unreachable(GroupMember member) {
    return failed("node " + member.nodeId() + " cannot be reached at " + member.address());
  }

  private static CompletionStage<ChangeResult> failed(String why) {
    return CompletableFuture.completedFuture(new Failed(why));
  }
}
