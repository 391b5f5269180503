package dev.vez.adapters.jraft;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.Message;
import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A group that loses its leader while it grows elects another one. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
class JraftGrowthIT {

  private static final int GROUP = 0;

  @TempDir private Path folder;
  private TestNodes nodes;
  private final List<JraftReplicatedLogFactory> factories = new ArrayList<>();
  private final List<ReplicatedLog> groups = new ArrayList<>();
  private final TestListener founderListener = new TestListener();
  private ReplicatedLog founder;

  /** Whether a request from a node is lost. */
  private volatile BiPredicate<Long, Message> isLost = (_, _) -> false;

  @BeforeEach
  void start() {
    nodes = new TestNodes(folder);
    founder = start(open(1), List.of(nodes.voter(1)), founderListener);
    Conditions.await(() -> founderListener.leaderTerm() > 0);
  }

  @AfterEach
  void stop() {
    groups.forEach(group -> group.stop("end of the test"));
    factories.forEach(JraftReplicatedLogFactory::close);
  }

  @Test
  void shouldElectFounderAgainThatSteppedDownWhileAddingSecondVoter() {
    start(open(2), List.of(), new TestListener());
    isLost = (_, _) -> founder.view().members().size() == 2;

    loseLeadershipWhileAddingSecondVoter();
    isLost = (_, _) -> false;

    awaitCommit(founder);
  }

  /** The leader counts a node as caught up that lacks a few entries. */
  @Test
  void shouldGetVoteOfSecondVoterThatHasNotCaughtUp() {
    JraftReplicatedLogFactory factory = open(2);
    ReplicatedLog second = start(factory, List.of(), new TestListener());
    isLost = (_, _) -> founder.view().members().size() == 2;
    loseLeadershipWhileAddingSecondVoter();
    second.stop("killed before it knows that it is a voter");

    start(factory, List.of(), new TestListener());
    isLost = (_, _) -> false;

    awaitCommit(founder);
  }

  @Test
  void shouldElectPromotedLearnerThatHasTheLongestLog() {
    ReplicatedLog second = start(open(2), List.of(), new TestListener());
    change(new AddVoter(nodes.voter(2)));
    JraftReplicatedLogFactory factory = open(3);
    ReplicatedLog learner = start(factory, List.of(), new TestListener());
    change(new AddLearner(new GroupMember(3, 1, nodes.address(3), GroupMember.Role.LEARNER)));
    Conditions.await(() -> learner.view().members().size() == 3);
    learner.stop("restart as a learner");
    ReplicatedLog third = start(factory, List.of(), new TestListener());
    third.whenOpen().toCompletableFuture().join();
    change(new AddVoter(nodes.voter(3)));

    isLost =
        (_, request) ->
            request instanceof AppendEntriesRequest append
                && append.getEntriesCount() > 0
                && append.getPeerId().equals(Members.peer(nodes.voter(2)).toString());
    awaitCommit(founder, second, third);
    isLost = (sender, _) -> sender == 1;
    founder.stop("the leader is lost, and cannot name a successor");

    awaitCommit(second, third);
  }

  private void loseLeadershipWhileAddingSecondVoter() {
    Conditions.await(
        () -> {
          var _ = founder.changeMembers(new AddVoter(nodes.voter(2))).toCompletableFuture().join();
          return founder.view().members().size() == 2;
        });
    Conditions.await(() -> founderListener.lostTerm() > 0);
  }

  private void change(MembershipChange change) {
    Conditions.await(
        () ->
            List.copyOf(groups).stream()
                .map(group -> group.changeMembers(change).toCompletableFuture().join())
                .anyMatch(ChangeResult.Done.class::isInstance));
  }

  private static void awaitCommit(ReplicatedLog... candidates) {
    Conditions.await(
        "a leader to commit an entry",
        () ->
            List.of(candidates).stream()
                .map(group -> group.propose(group.view().term(), "entry".getBytes(UTF_8)))
                .map(result -> result.toCompletableFuture().join())
                .anyMatch(ProposalResult.Committed.class::isInstance));
  }

  private JraftReplicatedLogFactory open(long node) {
    JraftReplicatedLogFactory factory =
        nodes.open(
            nodes.settings(node),
            service ->
                (sender, request) ->
                    isLost.test(sender, RpcMessage.decode(request))
                        ? CompletableFuture.failedFuture(new IllegalStateException("lost"))
                        : service.asked(sender, request));
    factories.add(factory);
    return factory;
  }

  private ReplicatedLog start(
      JraftReplicatedLogFactory factory, List<GroupMember> founders, TestListener listener) {
    ReplicatedLog group = factory.open(GROUP, AppliedPosition.NONE, new Incarnation(1, founders));
    groups.add(group);
    group.start(0, listener);
    return group;
  }
}
