package dev.vez.adapters.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.peers.PeerResponse;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of a single node. */
@Isolated("Interrupts and counts the threads of the whole process")
@Tag("consensus")
class RatisFailureIT {

  private static final int GROUP = 3;

  @TempDir private Path folder;
  private final List<ReplicatedLog> opened = new ArrayList<>();
  private final CallbackListener listener = new CallbackListener();
  private RatisNodes nodes = new RatisNodes(Path.of("unset"));
  private RatisReplicatedLogFactory groups;

  @BeforeEach
  void openNode() {
    nodes = new RatisNodes(folder);
    groups = nodes.open(1);
  }

  @AfterEach
  void closeNode() {
    opened.forEach(group -> group.stop("end of the test"));
    groups.close();
  }

  @Test
  void shouldPushBackWhileTheListenerBlocks() {
    ReplicatedLog group = startAndLead(GROUP, listener);
    CountDownLatch entered = new CountDownLatch(1);
    CountDownLatch mayGoOn = new CountDownLatch(1);
    listener.onEntry =
        text -> {
          entered.countDown();
          awaitLatch(mayGoOn);
        };

    CompletableFuture<ProposalResult> first = propose(group, "first");
    CompletableFuture<ProposalResult> second = propose(group, "second");
    awaitLatch(entered);

    assertThat(listener.entries).isEmpty();
    assertThat(first).isNotDone();
    assertThat(second).isNotDone();
    mayGoOn.countDown();
    Conditions.await(() -> listener.entries.equals(List.of("first", "second")));
    assertThat(first.join()).isInstanceOf(ProposalResult.Committed.class);
  }

  @Test
  void shouldStopTheMemberWhoseListenerThrows() {
    ReplicatedLog group = startAndLead(GROUP, listener);
    IllegalStateException broken = new IllegalStateException("simulated failure");
    listener.onEntry =
        text -> {
          throw broken;
        };

    CompletableFuture<ProposalResult> answer = propose(group, "entry");

    Conditions.await(() -> listener.failure != null);
    assertThat(listener.failure).isSameAs(broken);
    Conditions.await(answer::isDone);
    assertThat(answer.join()).isInstanceOf(ProposalResult.Unknown.class);
    assertThat(listener.entries).isEmpty();
  }

  /**
   * The engine calls {@code view()} at any time and would treat an exception as a failure of the
   * group.
   */
  @Test
  void shouldTellWhatItKnowsWhileRatisClosesIt() throws IOException {
    ReplicatedLog group = startAndLead(GROUP, listener);

    groups.division(GROUP).close();

    assertThat(group.view().members()).hasSize(1);
  }

  /** As if an election had begun while the node installs a snapshot. */
  @Test
  void shouldOpenAMemberAgainThatRatisHasClosed() throws IOException {
    ReplicatedLog group = startAndLead(GROUP, listener);

    groups.division(GROUP).close();

    Conditions.await(() -> propose(group, "entry").join() instanceof ProposalResult.Committed);
    assertThat(listener.failure).isNull();
  }

  @Test
  void shouldFailIfNoMoreEntriesCanBeApplied() {
    startAndLead(GROUP, listener);

    Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().endsWith("StateMachineUpdater"))
        .forEach(Thread::interrupt);

    Conditions.await(() -> listener.failure != null);
    assertThat(listener.failure).hasMessageContaining("closed this replica");
  }

  /**
   * Ratis may close a replica itself, and then waits forever for an apply thread that has failed.
   */
  @Test
  void shouldStopAMemberThatFailsWhileItCloses() throws IOException {
    ReplicatedLog group = startAndLead(GROUP, listener);
    CountDownLatch entered = new CountDownLatch(1);
    CountDownLatch mayFail = new CountDownLatch(1);
    listener.onEntry =
        text -> {
          entered.countDown();
          awaitLatch(mayFail);
          throw new IllegalStateException("simulated failure");
        };
    var _ = propose(group, "entry");
    awaitLatch(entered);
    Thread closing = Thread.ofVirtual().start(groups.division(GROUP)::close);
    Conditions.await(
        () ->
            Arrays.stream(closing.getStackTrace())
                .anyMatch(frame -> frame.getMethodName().equals("stopAndJoin")));
    mayFail.countDown();
    Conditions.await(() -> listener.failure != null);

    group.stop("stopped by the test");

    assertThatCode(
            () ->
                opened.add(groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of()))))
        .doesNotThrowAnyException();
  }

  @Test
  void shouldGoOnWithoutASnapshotThatCannotBeTaken() throws IOException {
    ReplicatedLog group = startAndLead(GROUP, listener);
    var _ = propose(group, "before");
    Conditions.await(() -> listener.entries.size() == 1);
    // Ratis counts the entry only after the listener has returned, and skips a snapshot of nothing.
    var info = groups.division(GROUP).getInfo();
    Conditions.await(() -> info.getLastAppliedIndex() > 0);

    CompletableFuture<ChangeResult> snapshot = group.takeSnapshot().toCompletableFuture();

    Conditions.await(snapshot::isDone);
    assertThat(snapshot.join()).isInstanceOf(ChangeResult.Failed.class);
    assertThat(group.view().snapshotIndex()).isZero();
    var _ = propose(group, "after");
    Conditions.await(() -> listener.entries.equals(List.of("before", "after")));
    assertThat(listener.failure).isNull();
  }

  @Test
  void shouldKeepGroupsApart() {
    CallbackListener other = new CallbackListener();
    ReplicatedLog first = startAndLead(0, listener);
    ReplicatedLog second = startAndLead(1, other);

    var _ = propose(first, "of 0");
    var _ = second.propose(other.leaderTerm.get(), "of 1".getBytes(StandardCharsets.UTF_8));

    Conditions.await(() -> listener.entries.equals(List.of("of 0")));
    Conditions.await(() -> other.entries.equals(List.of("of 1")));
    assertThatThrownBy(() -> groups.open(0, AppliedPosition.NONE, new Incarnation(1, List.of())))
        .hasMessageContaining("Group 0 is already open");
  }

  @Test
  void shouldWaitToBeAddedWhereItHasNoMembers() {
    ReplicatedLog group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of()));
    opened.add(group);
    group.start(0, listener);

    ProposalResult answer = group.propose(1, new byte[1]).toCompletableFuture().join();

    assertThat(answer).isInstanceOf(ProposalResult.NotLeader.class);
    assertThat(group.view().members()).isEmpty();
    assertThat(listener.leaderTerm).hasValue(0);
  }

  /**
   * Ratis calls {@code startTransaction} before it applies an entry, and waits forever if that
   * fails.
   */
  @Test
  void shouldTakeWhatIsLeftThoughItsGroupIsAlreadyClosed() throws IOException {
    ReplicatedLog group = startAndLead(GROUP, listener);
    StateMachine machine = groups.division(GROUP).getStateMachine();
    group.stop("stopped by the test");
    assertThatThrownBy(() -> groups.division(GROUP)).hasMessageContaining("is not open");
    LogEntryProto left =
        LogEntryProto.newBuilder()
            .setTerm(1)
            .setIndex(7)
            .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
            .build();

    TransactionContext transaction = machine.startTransaction(left, RaftPeerRole.FOLLOWER);

    assertThat(transaction.getLogEntry()).isEqualTo(left);
  }

  @Test
  void shouldTellThatNobodyLeadsAnyMore() {
    startBesideOneThatStops();

    Conditions.await(() -> listener.leaderNodeId.get() == 0);
    Conditions.await(() -> listener.leaderTerm.get() == 0);
  }

  /** The first candidate may lack entries that the next one has. */
  @Test
  void shouldStandForElectionThoughAnotherTermHasBegunInVain() {
    ReplicatedLog group = startBesideOneThatStops();
    Conditions.await(() -> listener.leaderNodeId.get() == 0);

    // A single node cannot win. Without reportLeaderDown it would not start a new term, as the
    // pre-vote
    // fails.
    for (int i = 0; i < 2; i++) {
      long term = group.view().term();
      Conditions.await(
          () -> {
            group.reportLeaderDown(2);
            return group.view().term() > term;
          });
    }
  }

  /** A node adopts every higher term, and no election could follow on one close to the maximum. */
  @ParameterizedTest
  @ValueSource(longs = {1L << 40, Long.MAX_VALUE - 1, Long.MAX_VALUE, -5})
  void shouldRejectATermThatNoElectionCanHaveReached(long term) {
    ReplicatedLog group = startAndLead(GROUP, listener);
    long before = group.view().term();
    assertThat(nodes.ask(2, 1, RaftMessage.encode(RaftMessage.Kind.VOTE, forgedVote(term))).join())
        .isEqualTo(new PeerResponse.NotTaken("not understood"));
    assertThat(group.view().term()).isEqualTo(before);
    assertThat(propose(group, "entry").join()).isInstanceOf(ProposalResult.Committed.class);
  }

  private RequestVoteRequestProto forgedVote(long term) {
    return RequestVoteRequestProto.newBuilder()
        .setCandidateTerm(term)
        .setServerRequest(
            RaftRpcRequestProto.newBuilder()
                .setRequestorId(Members.peerId(2, 1).toByteString())
                .setReplyId(Members.peerId(1, 1).toByteString())
                .setRaftGroupId(
                    ProtoUtils.toRaftGroupIdProtoBuilder(
                        RatisReplicatedLogFactory.groupId(nodes.settings(1).clusterId(), GROUP))))
        .build();
  }

  /** Otherwise, any node could vote for another one. */
  @Test
  void shouldRejectARequestInTheNameOfAnotherNode() {
    startAndLead(GROUP, listener);

    assertThat(nodes.ask(3, 1, RaftMessage.encode(RaftMessage.Kind.VOTE, forgedVote(1))).join())
        .isEqualTo(new PeerResponse.NotTaken("not understood"));
  }

  @Test
  void shouldNotCountFromOneUnderAStoreThatHoldsMore() throws IOException {
    AppliedPosition applied = stopWithAnEntry();
    for (Path file : SnapshotFiles.list(logFolder())) {
      Files.delete(file);
    }

    for (List<GroupMember> members : List.of(nodes.voters(1), List.<GroupMember>of())) {
      assertThatThrownBy(() -> groups.open(GROUP, applied, new Incarnation(1, members)))
          .isInstanceOf(DamagedStoreException.class)
          .hasMessageContaining("had entry " + applied.index());
    }
  }

  @Test
  void shouldNotVoteAgainWhereItsVotesAreLost() throws IOException {
    AppliedPosition applied = stopWithAnEntry();
    Files.delete(logFolder().resolve("raft-meta"));

    assertThat(failureOf(applied))
        .isInstanceOf(DamagedStoreException.class)
        .hasStackTraceContaining("NOT_FORMATTED");
  }

  @Test
  void shouldFailWhereItsVotesAreDamaged() throws IOException {
    AppliedPosition applied = stopWithAnEntry();
    Files.write(logFolder().resolve("raft-meta"), new byte[] {1, 2, 3});

    assertThat(failureOf(applied))
        .isInstanceOf(DamagedStoreException.class)
        .hasStackTraceContaining("raft-meta");
  }

  /** Ratis can also truncate the log before the damage, which would lose acknowledged entries. */
  @Test
  void shouldFailWhereItsLogIsDamaged() throws IOException {
    AppliedPosition applied = stopWithAnEntry();
    Path segment =
        SnapshotFiles.list(logFolder()).stream()
            .filter(file -> file.getFileName().toString().startsWith("log_"))
            .findFirst()
            .orElseThrow();
    byte[] bytes = Files.readAllBytes(segment);
    bytes[new String(bytes, StandardCharsets.ISO_8859_1).indexOf("an entry")] ^= 1;
    Files.write(segment, bytes);

    assertThat(failureOf(applied))
        .isInstanceOf(DamagedStoreException.class)
        .hasStackTraceContaining("checksum");
  }

  /** A node with damaged data is rebuilt, so other problems must not look like damage. */
  @Test
  void shouldNotMistakeAFileThatCannotBeOpenedForDamage() throws IOException {
    AppliedPosition applied = stopWithAnEntry();
    Path lock = logFolder().resolveSibling("in_use.lock");
    Files.deleteIfExists(lock);
    Files.createDirectory(lock);

    assertThat(failureOf(applied)).isNotInstanceOf(DamagedStoreException.class);
  }

  /** Commits an entry. The store keeps only its position. */
  private AppliedPosition stopWithAnEntry() {
    ReplicatedLog group = startAndLead(GROUP, listener);
    assertThat(propose(group, "an entry").join()).isInstanceOf(ProposalResult.Committed.class);
    group.stop("stopped by the test");
    opened.remove(group);
    return listener.applied;
  }

  private Throwable failureOf(AppliedPosition applied) {
    CallbackListener next = new CallbackListener();
    ReplicatedLog group = groups.open(GROUP, applied, new Incarnation(1, nodes.voters(1)));
    opened.add(group);
    group.start(applied.index(), next);
    Conditions.await(() -> next.failure != null);
    assertThat(next.leaderTerm).hasValue(0);
    return Objects.requireNonNull(next.failure);
  }

  private Path logFolder() {
    return nodes
        .folder(1)
        .resolve(
            RatisReplicatedLogFactory.groupId(nodes.settings(1).clusterId(), GROUP)
                .getUuid()
                .toString())
        .resolve("current");
  }

  /**
   * Threads inherit the daemon flag from the thread that starts them, and JUnit's threads here are
   * not daemons.
   */
  @Test
  void shouldLeaveNoThreadThatKeepsTheProcess() throws InterruptedException {
    groups.close();
    Set<Thread> before = threadsThatKeepTheProcess();
    Thread starting =
        Thread.ofPlatform()
            .daemon(false)
            .start(
                () -> {
                  groups = nodes.open(1);
                  startAndLead(GROUP, listener);
                });
    starting.join();
    ReplicatedLog group = opened.getLast();
    var _ = propose(group, "entry");
    Conditions.await(() -> listener.entries.size() == 1);
    assertThat(threadsThatKeepTheProcess()).isNotEqualTo(before);

    group.stop("stopped by the test");
    groups.close();

    Conditions.await(() -> before.containsAll(threadsThatKeepTheProcess()));
  }

  private static Set<Thread> threadsThatKeepTheProcess() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.isAlive() && !thread.isDaemon())
        .collect(Collectors.toSet());
  }

  /** A replica with an empty log does not stand for election, because it may have lost its disk. */
  private boolean hasEntries() {
    try {
      return groups.division(GROUP).getRaftLog().getLastEntryTermIndex() != null;
    } catch (IOException e) {
      return false; // The group is not open yet.
    }
  }

  /**
   * Starts a group of two whose other member stops after it has seen a leader and one of its
   * entries.
   */
  private ReplicatedLog startBesideOneThatStops() {
    List<GroupMember> voters =
        List.of(
            new GroupMember(1, 1, nodes.address(1), GroupMember.Role.VOTER),
            new GroupMember(2, 1, nodes.address(2), GroupMember.Role.VOTER));
    ReplicatedLog group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, voters));
    opened.add(group);
    group.start(0, listener);
    try (RatisReplicatedLogFactory others = nodes.open(2)) {
      ReplicatedLog other = others.open(GROUP, AppliedPosition.NONE, new Incarnation(1, voters));
      other.start(0, new CallbackListener());
      Conditions.await(() -> listener.leaderNodeId.get() > 0 && hasEntries());
      other.stop("stopped by the test");
    }
    return group;
  }

  private ReplicatedLog startAndLead(int number, CallbackListener to) {
    ReplicatedLog group =
        groups.open(number, AppliedPosition.NONE, new Incarnation(1, nodes.voters(1)));
    opened.add(group);
    group.start(0, to);
    Conditions.await(() -> to.leaderTerm.get() > 0);
    return group;
  }

  private CompletableFuture<ProposalResult> propose(ReplicatedLog group, String text) {
    return group
        .propose(listener.leaderTerm.get(), text.getBytes(StandardCharsets.UTF_8))
        .toCompletableFuture();
  }

  private static void awaitLatch(CountDownLatch latch) {
    Conditions.await(() -> latch.getCount() == 0);
  }
}
