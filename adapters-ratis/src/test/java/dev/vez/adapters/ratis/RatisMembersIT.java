package dev.vez.adapters.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupMember.Role;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.MembershipChange;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Candidacy;
import org.apache.ratis.server.impl.EarlierMembers;
import org.apache.ratis.server.impl.LostSenders;
import org.apache.ratis.server.impl.SnapshotReadiness;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that join a group of one, and the replication to them. */
@Isolated("Injects faults into all Ratis nodes of the process")
class RatisMembersIT {

  private static final int GROUP = 1;

  /** Name of the code injection point in Ratis for received entries. */
  private static final String ENTRIES = "RaftServerImpl.appendEntries";

  private record Opened(long node, CallbackListener listener) {}

  @TempDir private Path folder;
  private final List<RatisReplicatedLogFactory> servers = new ArrayList<>();
  private final List<ReplicatedLog> members = new ArrayList<>();
  private final List<Opened> opened = new ArrayList<>();
  private final CallbackListener leading = new CallbackListener();
  private RatisNodes nodes = new RatisNodes(Path.of("unset"));

  @BeforeEach
  void lead() {
    nodes = new RatisNodes(folder);
    open(1, nodes.voters(1), leading);
    Conditions.await(() -> leading.leaderTerm.get() > 0);
  }

  @AfterEach
  void close() {
    CodeInjectionForTesting.remove(ENTRIES);
    members.forEach(member -> member.stop("end of the test"));
    servers.forEach(RatisReplicatedLogFactory::close);
  }

  @Test
  @Tag("ci")
  void shouldTakeANodeBackThatIsElsewhereNow() {
    open(2, List.of(), new CallbackListener());
    change(new MembershipChange.AddVoter(member(2, Role.VOTER)));
    change(new MembershipChange.Remove(2));
    end(members.size() - 1);
    nodes.replace(2);

    CallbackListener back = new CallbackListener();
    open(2, List.of(), back);
    change(new MembershipChange.AddVoter(member(2, Role.VOTER)));

    propose("an entry");
    Conditions.await(() -> back.entries.contains("an entry"));
  }

  /** It would commit entries alone that the other members never receive. */
  @Test
  @Tag("ci")
  void shouldNeverTakeItselfForTheOnlyMemberAgain() throws IOException {
    propose("an entry");
    Conditions.await(() -> leading.entries.contains("an entry"));
    end(members.size() - 1);

    CallbackListener back = new CallbackListener();
    open(1, leading.applied, nodes.voters(1), back);
    Conditions.await(() -> back.leaderTerm.get() > 0);

    RaftServer.Division division = servers.getLast().division(GROUP);
    EarlierMembers.restore(division);
    assertThat(division.getRaftConf().getCurrentPeers()).isEmpty();
  }

  @Test
  @Tag("consensus")
  void shouldGoOnToSupplyALearnerAfterAnotherNodeDidNotJoin() {
    CallbackListener learning = new CallbackListener();
    open(2, List.of(), learning);
    change(new MembershipChange.AddLearner(member(2, Role.LEARNER)));
    open(3, List.of(), new CallbackListener());
    refuseEntries(3, _ -> true);

    assertThat(add(3)).isInstanceOf(ChangeResult.Failed.class);

    propose("an entry");
    Conditions.await(() -> learning.entries.contains("an entry"));
  }

  @Test
  @Tag("ci")
  void shouldSayAtOnceThatANodeCannotBeReached() {
    assertThat(add(3))
        .isInstanceOfSatisfying(
            ChangeResult.Failed.class,
            failed ->
                assertThat(failed.why())
                    .startsWith("node 3 at " + nodes.address(3) + " is not ready"));
  }

  @Test
  @Tag("ci")
  void shouldSupplyAMemberAgainThatRatisHasForgotten() throws IOException {
    CallbackListener third = new CallbackListener();
    open(2, List.of(), new CallbackListener());
    open(3, List.of(), third);
    change(new MembershipChange.AddVoter(member(2, Role.VOTER)));
    change(new MembershipChange.AddVoter(member(3, Role.VOTER)));

    LostSenders.lose(servers.getFirst().division(GROUP), Members.peerId(3, 1));

    propose("an entry");
    Conditions.await(() -> third.entries.contains("an entry"));
  }

  /** Until then it has a vote, so it must not come back with an empty disk. */
  @Test
  @Tag("ci")
  void shouldShowANodeAsAMemberUntilItsRemovalIsCommitted() throws IOException {
    open(2, List.of(), new CallbackListener());
    open(3, List.of(), new CallbackListener());
    change(new MembershipChange.AddVoter(member(2, Role.VOTER)));
    change(new MembershipChange.AddVoter(member(3, Role.VOTER)));
    refuseEntries(3, request -> request.getEntriesCount() > 0);
    ReplicatedLog leader = members.getFirst();
    CompletableFuture<ChangeResult> removed =
        leader.changeMembers(new MembershipChange.Remove(2)).toCompletableFuture();
    RaftServer.Division division = servers.getFirst().division(GROUP);
    Conditions.await(() -> division.getRaftConf().getCurrentPeers().size() == 2);

    assertThat(leader.view().members())
        .containsExactly(member(1, Role.VOTER), member(2, Role.VOTER), member(3, Role.VOTER));

    CodeInjectionForTesting.remove(ENTRIES);
    assertThat(removed.join()).isInstanceOf(ChangeResult.Done.class);
    assertThat(leader.view().members())
        .containsExactly(member(1, Role.VOTER), member(3, Role.VOTER));
  }

  /** Otherwise it would wait for a leader, and the other two members would have no majority. */
  @Test
  @Tag("ci")
  void shouldLetAMemberVoteToWhomSendingHasBegunAnewBeforeItKnewThatItIsOne() throws IOException {
    CallbackListener second = new CallbackListener();
    CallbackListener third = new CallbackListener();
    open(2, List.of(), second);
    open(3, List.of(), third);
    change(new MembershipChange.AddVoter(member(2, Role.VOTER)));
    refuseEntries(3, request -> !request.getInitializing());
    change(new MembershipChange.AddVoter(member(3, Role.VOTER)));
    propose("an entry");
    LostSenders.lose(servers.getFirst().division(GROUP), Members.peerId(3, 1));
    Conditions.await(() -> third.entries.contains("an entry"));
    CodeInjectionForTesting.remove(ENTRIES);
    RaftServer.Division joined = servers.getLast().division(GROUP);
    Conditions.await(() -> joined.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING);

    end(0);

    Conditions.await(() -> second.leaderTerm.get() > 0 || third.leaderTerm.get() > 0);
  }

  /**
   * Its log named the first member only after the restart, so it could not stand for election then.
   */
  @Test
  @Tag("ci")
  void shouldStandForElectionAfterItRestartedWhileItJoined() throws IOException {
    proposeMoreThanIsSentAtATime();
    joinAndEndWithTheFirstEntriesOnly(2);
    CodeInjectionForTesting.remove(ENTRIES);
    end(0); // It would continue to add node 2.
    CallbackListener first = new CallbackListener();
    open(1, leading.applied, List.of(), first);
    Conditions.await(() -> first.leaderTerm.get() > 0);
    open(3, List.of(), new CallbackListener());
    change(new MembershipChange.AddVoter(member(3, Role.VOTER)));
    CallbackListener second = new CallbackListener();
    open(2, List.of(), second);
    change(new MembershipChange.AddVoter(member(2, Role.VOTER)));
    propose("the last entry");
    Conditions.await(() -> second.entries.contains("the last entry"));

    Candidacy.hold(servers.get(1).division(GROUP), true);
    end(0);

    Conditions.await(() -> second.leaderTerm.get() > 0);
  }

  /** Each node needs the other's vote in that case. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("consensus")
  void shouldGoOnAfterTheSecondMemberHasEndedWhileItJoined(boolean knowsThatItIsOne)
      throws IOException {
    CallbackListener second = new CallbackListener();
    open(2, List.of(), second);
    AtomicBoolean told = new AtomicBoolean();
    refuseEntries(
        2,
        request ->
            told.get() || (tellsOfNode2(request) && (told.getAndSet(true) || !knowsThatItIsOne)));
    CompletionStage<ChangeResult> _ =
        members.getFirst().changeMembers(new MembershipChange.AddVoter(member(2, Role.VOTER)));
    RaftServer.Division founder = servers.getFirst().division(GROUP);
    Conditions.await(
        () ->
            founder.getRaftConf().getCurrentPeers().size() == 2
                && founder.getRaftConf().getPreviousPeers().isEmpty()
                && !founder.getInfo().isLeader());
    end(members.size() - 1);
    long before = leading.leaderTerm.get();
    CodeInjectionForTesting.remove(ENTRIES);

    CallbackListener back = new CallbackListener();
    open(2, second.applied, List.of(), back);

    Conditions.await(() -> leading.leaderTerm.get() > before || back.leaderTerm.get() > 0);
  }

  private static boolean tellsOfNode2(AppendEntriesRequestProto request) {
    return request.getEntriesList().stream()
        .filter(LogEntryProto::hasConfigurationEntry)
        .anyMatch(entry -> entry.getConfigurationEntry().getPeersCount() == 2);
  }

  private static void refuseEntries(long node, Predicate<AppendEntriesRequestProto> which) {
    CodeInjectionForTesting.put(
        ENTRIES,
        (self, _, args) -> {
          if (self.equals(Members.peerId(node, 1))
              && which.test((AppendEntriesRequestProto) args[1])) {
            throw new IllegalStateException("stopped by the test");
          }
          return true;
        });
  }

  private ChangeResult add(long node) {
    awaitFirstLeads();
    return members
        .getFirst()
        .changeMembers(new MembershipChange.AddVoter(member(node, Role.VOTER)))
        .toCompletableFuture()
        .join();
  }

  /** Also more entries than a node may lack that Ratis considers caught up. */
  private void proposeMoreThanIsSentAtATime() {
    for (int i = 0; i < 200; i++) {
      propose("entry " + i);
    }
  }

  /** The first open node starts to add another one, which stops early and receives nothing more. */
  private void joinAndEndWithTheFirstEntriesOnly(long node) throws IOException {
    AtomicBoolean cutOff = new AtomicBoolean();
    refuseEntries(
        node,
        request ->
            cutOff.get()
                || request.getEntriesList().stream().anyMatch(entry -> entry.getIndex() >= 100));
    open(node, List.of(), new CallbackListener());
    CompletionStage<ChangeResult> _ =
        members.getFirst().changeMembers(new MembershipChange.AddVoter(member(node, Role.VOTER)));
    RaftServer.Division copying = servers.getLast().division(GROUP);
    Conditions.await(
        () -> SnapshotReadiness.isStarted(copying) && copying.getRaftLog().getFlushIndex() >= 0);
    cutOff.set(true);
    end(members.size() - 1);
  }

  private void end(int index) {
    members.remove(index).stop("stopped by the test");
    servers.remove(index).close();
    opened.remove(index);
  }

  private void open(long node, List<GroupMember> initialMembers, CallbackListener listener) {
    open(node, AppliedPosition.NONE, initialMembers, listener);
  }

  private void open(
      long node,
      AppliedPosition applied,
      List<GroupMember> initialMembers,
      CallbackListener listener) {
    opened.add(new Opened(node, listener));
    servers.add(nodes.open(node));
    members.add(servers.getLast().open(GROUP, applied, new Incarnation(1, initialMembers)));
    members.getLast().start(applied.index(), listener);
  }

  private GroupMember member(long node, Role role) {
    return new GroupMember(node, 1, nodes.address(node), role);
  }

  private void change(MembershipChange change) {
    Conditions.await(
        () -> {
          long term = awaitFirstLeads();
          ChangeResult result =
              members.getFirst().changeMembers(change).toCompletableFuture().join();
          if (!(result instanceof ChangeResult.Done) && !commits(term, "still the leader")) {
            // Lets the next leader commit both steps of the change, if it has inherited it.
            propose("first step");
            propose("second step");
            return false;
          }
          assertThat(result).isInstanceOf(ChangeResult.Done.class);
          return true;
        });
  }

  /**
   * Returns the term in which the first open node leads. If it has lost the leadership, as on a
   * busy machine, it gets it back.
   */
  private long awaitFirstLeads() {
    Opened first = opened.getFirst();
    AtomicLong term = new AtomicLong();
    Conditions.await(
        () -> {
          term.set(first.listener().leaderTerm.get());
          if (term.get() == 0) {
            members.stream()
                .skip(1)
                .forEach(it -> it.transferLeadership(first.node()).toCompletableFuture().join());
          }
          return term.get() > 0;
        });
    return term.get();
  }

  private void propose(String text) {
    Conditions.await(() -> commits(awaitFirstLeads(), text));
  }

  private boolean commits(long term, String text) {
    byte[] entry = text.getBytes(StandardCharsets.UTF_8);
    ProposalResult result = members.getFirst().propose(term, entry).toCompletableFuture().join();
    return result instanceof ProposalResult.Committed committed && committed.term() == term;
  }
}
