package dev.vez.adapters.jraft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.NodeManager;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.google.protobuf.Message;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupMember.Role;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that joins a group of one. */
@Tag("ci")
class JraftJoinIT {

  private static final int GROUP = 3;

  /** Long, because these tests need a leader that stays, also on a busy machine. */
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(3);

  @TempDir private Path folder;
  private final TestListener listener1 = new TestListener();
  private final TestListener listener2 = new TestListener();
  private TestNodes nodes;
  private JraftReplicatedLogFactory groups1;
  private JraftReplicatedLogFactory groups2;
  private ReplicatedLog founder;
  private ReplicatedLog joining;

  @BeforeEach
  void start() {
    nodes = new TestNodes(folder);
    groups1 = nodes.open(nodes.settings(1).withElectionTimeout(ELECTION_TIMEOUT));
    groups2 = nodes.open(nodes.settings(2).withElectionTimeout(ELECTION_TIMEOUT));
    founder =
        groups1.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1))));
    joining = groups2.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of()));
    founder.start(0, listener1);
    joining.start(0, listener2);
    Conditions.await(() -> listener1.leaderTerm() > 0);
  }

  @AfterEach
  void stop() {
    joining.stop("end of the test");
    founder.stop("end of the test");
    groups2.close();
    groups1.close();
  }

  @Test
  void shouldVoteAndLeadOnceItIsAVoter() {
    change(new AddVoter(nodes.voter(2)));

    assertThat(founder.transferLeadership(2).toCompletableFuture().join())
        .isEqualTo(new ChangeResult.Done());
    Conditions.await(() -> listener2.leaderTerm() > 0);
    long secondTerm = listener2.leaderTerm();
    assertThat(joining.transferLeadership(1).toCompletableFuture().join())
        .isEqualTo(new ChangeResult.Done());
    Conditions.await(() -> listener1.leaderTerm() > secondTerm);
    Conditions.await(() -> listener2.lostTerm() == secondTerm);
  }

  @Test
  void shouldTransferLeadershipWhileItsOwnElectionIsStillBeingReported() {
    change(new AddVoter(nodes.voter(2)));
    CompletableFuture<CompletionStage<ChangeResult>> back = new CompletableFuture<>();
    listener2.onLeader(() -> back.complete(joining.transferLeadership(1)));

    assertThat(founder.transferLeadership(2).toCompletableFuture().join())
        .isEqualTo(new ChangeResult.Done());
    assertThat(back.thenCompose(result -> result))
        .succeedsWithin(Duration.ofMinutes(1))
        .isEqualTo(new ChangeResult.Done());
  }

  @Test
  void shouldCountTheNewVoterAlsoWhereItWasALearner() {
    change(new AddLearner(new GroupMember(2, 1, nodes.address(2), Role.LEARNER)));
    change(new AddVoter(nodes.voter(2)));

    // With two voters, both must have the entry.
    assertThat(
            founder
                .propose(listener1.leaderTerm(), "of two".getBytes(UTF_8))
                .toCompletableFuture()
                .join())
        .isInstanceOf(Committed.class);
    assertThat(founder.view().members()).containsExactly(nodes.voter(1), nodes.voter(2));
  }

  /**
   * JRaft notices only by responses to entries that a voter has caught up, so an idle group would
   * wait forever.
   */
  @Test
  void shouldKeepSendingToAVoterThatIsWaitedForWithoutTellingTheListener() {
    joining.stop("so that it cannot catch up");
    long before = founder.view().committedIndex();

    var added = founder.changeMembers(new AddVoter(nodes.voter(2))).toCompletableFuture();

    assertThat(added.join()).isInstanceOf(ChangeResult.Failed.class);
    assertThat(founder.view().committedIndex()).isGreaterThan(before);
    assertThat(listener1.texts()).isEmpty();
  }

  /**
   * JRaft's leader applies an entry once the others have stored it, even if its own log has not. If
   * it is killed then, its store is ahead of its log.
   */
  @Test
  void shouldCatchUpIfItsStoreIsAheadOfItsLog() {
    change(new AddVoter(nodes.voter(2)));
    joining.stop("killed before its log had the next entry");
    long before = founder.view().lastIndex();
    long term = listener1.leaderTerm();
    var _ = founder.propose(term, "applied by both".getBytes(UTF_8));
    Conditions.await(() -> founder.view().lastIndex() > before);
    AppliedPosition applied = new AppliedPosition(founder.view().lastIndex(), term);

    joining = groups2.open(GROUP, applied, new Incarnation(1, List.of()));
    TestListener restarted = new TestListener();
    joining.start(applied.index(), restarted);

    Conditions.await(() -> founder.view().committedIndex() >= applied.index());
    Conditions.await(() -> founder.view().leaderNodeId() == 1);
    Conditions.await(
        () ->
            founder
                .transferLeadership(2)
                .toCompletableFuture()
                .join()
                .equals(new ChangeResult.Done()));
    Conditions.await(() -> restarted.leaderTerm() > 0);
    assertThat(restarted.failures()).isEmpty();
  }

  /** If that node never came back, the only other voter could not be elected again. */
  @Test
  void shouldNotLetANodeVoteThatHasTakenNothing() {
    JraftReplicatedLogFactory groups3 = nodes.open(3);
    DeafNode deaf = new DeafNode(nodes.settings(3).groupId(GROUP), Members.peer(nodes.voter(3)));
    NodeManager.getInstance().addAddress(deaf.getServerId().getEndpoint());
    assertThat(NodeManager.getInstance().add(deaf)).isTrue();
    try {
      var added = founder.changeMembers(new AddVoter(nodes.voter(3))).toCompletableFuture();
      Conditions.await(() -> deaf.offered.getCount() == 0);
      long before = founder.view().lastIndex();
      Conditions.await(() -> founder.view().lastIndex() >= before + 3);

      assertThat(founder.view().members()).containsExactly(nodes.voter(1));
      assertThat(added).isNotDone();
    } finally {
      NodeManager.getInstance().remove(deaf);
      groups3.close();
    }
  }

  @Test
  void shouldRefuseAnEntryWithoutContent() {
    assertThatThrownBy(() -> founder.propose(listener1.leaderTerm(), new byte[0]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("1 to");
  }

  @Test
  void shouldNotBeMovedToAnotherAddress() {
    change(new AddVoter(nodes.voter(2)));

    ChangeResult moved =
        founder
            .changeMembers(new AddVoter(new GroupMember(2, 1, "127.0.0.1:9", Role.VOTER)))
            .toCompletableFuture()
            .join();

    assertThat(moved)
        .isInstanceOfSatisfying(
            ChangeResult.Failed.class,
            failed -> assertThat(failed.why()).containsPattern("remove node \\d+ first"));
    assertThat(founder.view().members()).containsExactly(nodes.voter(1), nodes.voter(2));
  }

  @Test
  void shouldNotRemoveTheLastVoter() {
    ChangeResult removed = founder.changeMembers(new Remove(1)).toCompletableFuture().join();

    assertThat(removed).isInstanceOf(ChangeResult.Failed.class);
    assertThat(founder.view().members()).containsExactly(nodes.voter(1));
  }

  private void change(MembershipChange change) {
    assertThat(founder.changeMembers(change).toCompletableFuture().join())
        .isEqualTo(new ChangeResult.Done());
  }

  /** Answers its leader but never accepts an entry. */
  private static final class DeafNode extends NodeImpl {

    private final CountDownLatch offered = new CountDownLatch(1);

    DeafNode(String groupId, PeerId self) {
      super(groupId, self);
    }

    @Override
    public RaftOptions getRaftOptions() {
      return new RaftOptions();
    }

    @Override
    public @Nullable Message handleAppendEntriesRequest(
        AppendEntriesRequest request, RpcRequestClosure done) {
      if (request.getEntriesCount() > 0) {
        offered.countDown();
        return null;
      }
      return AppendEntriesResponse.newBuilder()
          .setTerm(request.getTerm())
          .setSuccess(request.getPrevLogIndex() == 0)
          .setLastLogIndex(0)
          .build();
    }
  }
}
