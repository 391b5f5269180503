package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.ports.consensus.ChangeResult.Done;
import dev.vez.ports.consensus.ChangeResult.Failed;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.ProposalResult.NotLeader;
import dev.vez.ports.consensus.ProposalResult.Unknown;
import dev.vez.ports.consensus.RecordingListener.Heard;
import dev.vez.ports.consensus.ReplicaCluster.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Requirements for every {@link ReplicatedLog} with several members. Nodes are stopped and
 * restarted. The listeners never block.
 *
 * <p>On a busy machine, the leader can change at any time. A test that needs a stable leader uses
 * {@code ReplicaCluster.underOneLeader}.
 */
public abstract class ReplicatedGroupContract extends FailoverContract {

  /** Enough entries to purge the first segments of a log whose segments have at most 1 MiB. */
  private static final int PURGE_ENTRIES = 200;

  private static final int PURGE_ENTRY_BYTES = 32 * 1024;

  /** Returns the maximum size of an entry in bytes. */
  protected abstract int entryBytesMax();

  /** Returns the number of entries after which a snapshot is taken automatically. */
  protected abstract int snapshotThreshold();

  @Test
  void shouldRefuseProposalsAtAFollower() {
    ProposalResult answer =
        cluster.underOneLeader(
            it ->
                cluster.await(
                    cluster
                        .others(it.leader())
                        .getFirst()
                        .propose(it.term(), cluster.nextText(0))));

    assertThat(answer).isInstanceOf(NotLeader.class);
    cluster.assertAgreed();
    assertThat(cluster.refusedAndHeld()).isEmpty();
  }

  @Test
  void shouldLoseNoAnsweredEntryWhenTheLeaderCrashesAmongProposals() {
    Replica first = cluster.awaitLeader();
    long term = first.leaderTerm();
    List<String> texts = IntStream.range(0, 200).mapToObj(i -> "in flight " + i).toList();
    List<CompletableFuture<ProposalResult>> answers =
        texts.stream().map(text -> first.propose(term, text)).toList();
    cluster.await(answers.getFirst());

    first.crash();
    cluster.await(() -> answers.stream().allMatch(CompletableFuture::isDone));
    for (int i = 0; i < texts.size(); i++) {
      if (answers.get(i).join() instanceof Committed(long index, long stamped)) {
        cluster.noteAnswered(new Heard(index, stamped, texts.get(i)));
      }
    }

    cluster.write(1);
    cluster.start(first);
    cluster.assertAgreed();
    assertThat(first.disk().entries()).doesNotHaveDuplicates();
    assertThat(first.disk().entries()).extracting(Heard::text).doesNotHaveDuplicates();
  }

  @Test
  void shouldRefuseAnEntryThatIsEmptyOrTooLargeAndGoOn() {
    Replica leader = cluster.awaitLeader();
    long term = leader.leaderTerm();

    assertThatThrownBy(() -> leader.propose(term, new byte[0]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Expected an entry of 1 to ");
    assertThatThrownBy(() -> leader.propose(term, new byte[entryBytesMax() + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Expected an entry of 1 to " + entryBytesMax());

    cluster.write(3);
    cluster.assertAgreed();
  }

  @Test
  void shouldGiveAStaleTermNoEffect() {
    Leadership first = cluster.awaitLeadership();
    first.leader().crash();
    cluster.awaitLeadershipAfter(first.term());

    ProposalResult answer =
        cluster.underOneLeader(
            it -> cluster.await(it.leader().propose(first.term(), cluster.nextText(0))));

    switch (answer) {
      case Committed committed -> assertThat(committed.term()).isGreaterThan(first.term());
      case NotLeader _ -> {
        cluster.assertAgreed();
        assertThat(cluster.refusedAndHeld()).isEmpty();
      }
      case Unknown unknown -> throw new AssertionError("Expected a clear answer, got " + unknown);
    }
  }

  @Test
  void shouldCommitNothingWithoutAMajority() {
    cluster.write(1);
    Replica leader = cluster.awaitLeader();
    long term = leader.leaderTerm();
    List<Replica> followers = cluster.others(leader);
    followers.forEach(Replica::crash);

    ProposalResult answer = cluster.await(leader.propose(term, "without a majority"));

    assertThat(answer).isNotInstanceOf(Committed.class);
    assertThat(leader.disk().entries())
        .extracting(Heard::text)
        .doesNotContain("without a majority");
    cluster.await(() -> leader.leaderTerm() == 0);
    followers.forEach(cluster::start);
    cluster.write(10);
    cluster.assertAgreed();
  }

  @Test
  void shouldBringARestartedMemberUpToDateFromTheLog() {
    cluster.write(10);
    Replica follower = cluster.followers().getFirst();
    follower.crash();
    cluster.writeOneByOne(50, 0);

    cluster.start(follower);

    cluster.assertAgreed();
    assertThat(follower.listener().snapshotsInstalled()).isZero();
  }

  @Test
  void shouldHandOverOnlyWhatTheStoresLackWhenAllMembersRestart() {
    cluster.write(50);
    cluster.assertAgreed();
    long stored = cluster.awaitLeader().disk().applied().index();
    cluster.running().forEach(Replica::stop);

    cluster.replicas().forEach(cluster::start);
    cluster.write(10);

    cluster.assertAgreed();
    assertThat(cluster.lastAnswered()).isGreaterThan(stored);
  }

  @Test
  void shouldTakeASnapshotOnRequestWhileEntriesAreProposed() {
    cluster.write(20);
    Replica leader = cluster.awaitLeader();
    long before = leader.disk().applied().index();

    CompletableFuture<ChangeResult> snapshot = leader.group().takeSnapshot().toCompletableFuture();
    // In parts, so that the entries that are repeated after an election cause no second snapshot.
    for (int i = 0; i < 5; i++) {
      cluster.write(20);
    }

    assertThat(cluster.await(snapshot)).isEqualTo(new Done());
    assertThat(leader.group().view().snapshotIndex()).isGreaterThanOrEqualTo(before);
    assertThat(leader.listener().snapshotsTaken()).isOne();
    cluster.assertAgreed();
  }

  @Test
  void shouldTakeASnapshotAtTheThreshold() {
    cluster.write(2 * snapshotThreshold());

    cluster.await(
        () -> cluster.running().stream().allMatch(it -> it.group().view().snapshotIndex() > 0));
    cluster.write(1);
    cluster.assertAgreed();
  }

  /**
   * For libraries that also count bytes: this many bytes trigger a snapshot, regardless of the
   * number of entries. Members take turns, so some take their first snapshot after a third of these
   * bytes.
   */
  protected final void takesSnapshotsAfter(int bytes) {
    cluster.writeOneByOne(4, bytes / 16);
    cluster.assertAgreed();
    assertThat(cluster.running()).allMatch(it -> it.group().view().snapshotIndex() == 0);

    cluster.write(13, bytes / 16);

    cluster.await(
        () -> cluster.running().stream().allMatch(it -> it.group().view().snapshotIndex() > 0));
    cluster.write(1);
    cluster.assertAgreed();
  }

  /**
   * For libraries that delete log entries after a snapshot: a member that installs a snapshot must
   * not need the next one after it, although many entries were committed meanwhile.
   *
   * @return the ID of that member
   */
  protected final long keepsTheLogForAMemberThatInstallsASnapshot() {
    cluster.write(5);

    Lag lag = cluster.untilUndisturbed(_ -> lagWhileInstalling());

    assertThat(lag.snapshotAfter())
        .as("latest snapshot of the leader")
        .isEqualTo(lag.snapshotBefore());
    Replica lagging = lag.member();
    assertThat(lagging.listener().snapshotsInstalled()).isEqualTo(1);
    assertThat(cluster.await(lagging.group().takeSnapshot().toCompletableFuture()))
        .isEqualTo(new Done());
    return lagging.nodeId();
  }

  /** A member that has lagged, and the leader's latest snapshot when this began and ended. */
  private record Lag(Replica member, long snapshotBefore, long snapshotAfter) {}

  private Optional<Lag> lagWhileInstalling() {
    Replica lagging = cluster.followers().getFirst();
    lagging.stop();
    purgeLogs();
    Leadership current = cluster.awaitLeadership();
    Replica leader = current.leader();

    CompletableFuture<Void> installation = lagging.disk().delayInstallation();
    cluster.start(lagging);
    cluster.await(() -> lagging.listener().snapshotsInstalled() == 1);
    long before = leader.group().view().snapshotIndex();
    cluster.write(2 * PURGE_ENTRIES, PURGE_ENTRY_BYTES);
    long after = leader.group().view().snapshotIndex();
    installation.complete(null);
    cluster.assertAgreed();
    return Optional.of(new Lag(lagging, before, after)).filter(_ -> cluster.hasLasted(current));
  }

  /**
   * For libraries that delete all entries before a snapshot: the leader must not take one while a
   * follower that has responded recently still needs these entries.
   *
   * @param pause delays everything to and from a node
   * @param heal ends this delay
   */
  protected final void keepsTheLogForASlowMember(LongConsumer pause, Runnable heal) {
    purgeLogs();

    Lag lag = cluster.underOneLeader(it -> lagWhilePaused(it.leader(), pause, heal));

    assertThat(lag.snapshotAfter())
        .as("latest snapshot of the leader")
        .isEqualTo(lag.snapshotBefore());
    cluster.write(1);
    cluster.await(
        () -> cluster.awaitLeader().group().view().snapshotIndex() > lag.snapshotBefore());
  }

  private Lag lagWhilePaused(Replica leader, LongConsumer pause, Runnable heal) {
    takeSnapshots(); // After a disturbed attempt, one may be due.
    Replica slow = cluster.others(leader).getFirst();
    long before = leader.group().view().snapshotIndex();
    pause.accept(slow.nodeId());
    cluster.write(4 * PURGE_ENTRIES, PURGE_ENTRY_BYTES / 8);
    long after = leader.group().view().snapshotIndex();
    heal.run();
    cluster.assertAgreed();
    return new Lag(slow, before, after);
  }

  /** For libraries that delete log entries: a member that is gone must not let the log grow. */
  protected final void deletesTheLogWithoutAMemberThatIsGone() {
    cluster.followers().getFirst().stop();
    purgeLogs();
    Replica leader = cluster.awaitLeader();
    long before = leader.group().view().snapshotIndex();
    cluster.write(2 * snapshotThreshold());

    cluster.await(
        () -> {
          // Slowly, so that the log does not reach the size at which a snapshot is taken anyway.
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
          cluster.write(1);
          return leader.group().view().snapshotIndex() > before;
        });
  }

  @Test
  void shouldLoadItsSnapshotOnlyWhereTheStoreIsBehind() {
    cluster.write(20);
    takeSnapshots();
    cluster.write(5);
    cluster.assertAgreed();
    List<Replica> followers = cluster.followers();
    Replica behind = followers.getFirst();
    Replica ahead = followers.getLast();
    ahead.stop();
    behind.crash();

    cluster.start(ahead);
    cluster.start(behind);
    cluster.write(5);

    cluster.assertAgreed();
    assertThat(ahead.listener().snapshotsInstalled()).isZero();
    assertThat(behind.listener().snapshotsInstalled()).isOne();
  }

  @Test
  void shouldBringALaggingMemberUpToDateByASnapshot() {
    cluster.write(5);
    Replica lagging = cluster.followers().getFirst();
    lagging.stop();
    purgeLogs();

    cluster.start(lagging);
    cluster.write(20);

    cluster.assertAgreed();
    assertThat(lagging.listener().snapshotsInstalled()).isPositive();
    lagging.crash();
    cluster.write(5);
    cluster.start(lagging);
    cluster.assertAgreed();
  }

  @Test
  void shouldLetNewMembersLearnAndThenVote() {
    cluster.write(20);
    Replica fourth = cluster.startStranger(4);

    assertThat(change(new AddLearner(cluster.learner(4)))).isEqualTo(new Done());
    cluster.write(20);
    cluster.assertAgreed();
    assertThat(members()).contains(cluster.learner(4)).hasSize(4);
    assertThat(fourth.leaderTerm()).isZero();

    assertThat(change(new AddVoter(cluster.voter(4)))).isEqualTo(new Done());
    assertThat(members()).contains(cluster.voter(4)).hasSize(4);
    // Four voters need a majority of three: without the fourth node, nothing would be committed.
    cluster.followers().stream().filter(it -> it != fourth).findFirst().orElseThrow().crash();
    cluster.write(20);
    cluster.assertAgreed();
  }

  @Test
  void shouldNotCountALearner() {
    Replica learner = cluster.startStranger(4);
    assertThat(change(new AddLearner(cluster.learner(4)))).isEqualTo(new Done());
    cluster.write(5);
    cluster.assertAgreed();
    Replica leader = cluster.awaitLeader();
    long term = leader.leaderTerm();
    cluster.others(leader).stream().filter(it -> it != learner).forEach(Replica::crash);

    ProposalResult answer = cluster.await(leader.propose(term, "with a learner only"));

    assertThat(answer).isNotInstanceOf(Committed.class);
    assertThat(learner.disk().entries())
        .extracting(Heard::text)
        .doesNotContain("with a learner only");
  }

  @Test
  void shouldAddAVoterByASnapshotWhereTheLogIsPurged() {
    purgeLogs();
    Replica fourth = cluster.startStranger(4);

    assertThat(change(new AddVoter(cluster.voter(4)))).isEqualTo(new Done());

    // The node may acknowledge the snapshot before its listener has loaded it.
    cluster.await(() -> fourth.listener().snapshotsInstalled() > 0);
    cluster.write(5);
    cluster.assertAgreed();
  }

  @Test
  void shouldDoNothingWhereAChangeHoldsAlready() {
    assertThat(change(new AddVoter(cluster.voter(2)))).isEqualTo(new Done());
    assertThat(change(new Remove(9))).isEqualTo(new Done());

    assertThat(members()).hasSize(3);
  }

  @Test
  void shouldRefuseChangesAtAFollower() {
    List<ChangeResult> results =
        cluster.underOneLeader(
            it -> {
              Replica follower = cluster.others(it.leader()).getFirst();
              return List.of(
                  change(follower, new Remove(1)), transfer(follower, follower.nodeId()));
            });

    assertThat(results).containsOnly(new ChangeResult.NotLeader());
  }

  @Test
  void shouldFailToAddAVoterThatCannotBeReached() {
    List<ChangeResult> results =
        cluster.underOneLeader(
            it -> {
              CompletionStage<ChangeResult> first =
                  it.leader().group().changeMembers(new AddVoter(cluster.voter(5)));
              ChangeResult second = change(it.leader(), new AddVoter(cluster.voter(6)));
              return List.of(cluster.await(first.toCompletableFuture()), second);
            });

    assertThat(results).hasOnlyElementsOfType(Failed.class);
    cluster.write(5);
    cluster.assertAgreed();
    assertThat(members()).hasSize(3);
  }

  @Test
  void shouldRemoveAFollowerAndTakeItBackLater() {
    cluster.write(10);
    Replica removed = cluster.followers().getFirst();

    assertThat(change(new Remove(removed.nodeId()))).isEqualTo(new Done());
    assertThat(members())
        .extracting(GroupMember::nodeId)
        .doesNotContain(removed.nodeId())
        .hasSize(2);
    cluster.write(20);
    cluster.assertAgreed(cluster.running().stream().filter(it -> it != removed).toList());

    takeBack(removed);
    cluster.write(20);
    cluster.assertAgreed();
  }

  @Test
  void shouldTakeBackAMemberThatWasRemovedWhileItWasDown() {
    cluster.write(10);
    Replica removed = cluster.followers().getFirst();
    removed.stop();
    assertThat(change(new Remove(removed.nodeId()))).isEqualTo(new Done());
    cluster.write(10);
    cluster.start(removed);
    cluster.write(10);

    takeBack(removed);
    cluster.write(10);
    cluster.assertAgreed();
  }

  @Test
  void shouldRemoveTheLeader() {
    cluster.write(10);

    Leadership ended = cluster.untilUndisturbed(this::removeLeader);

    Replica removed = ended.leader();
    cluster.await(() -> removed.leaderTerm() == 0);
    assertThat(cluster.awaitLeader().group().view().term()).isGreaterThan(ended.term());
    cluster.write(10);
    cluster.assertAgreed(cluster.others(removed));
    takeBack(removed);
    cluster.write(10);
    cluster.assertAgreed();
  }

  private Optional<Leadership> removeLeader(Leadership current) {
    ChangeResult result = change(current.leader(), new Remove(current.leader().nodeId()));
    if (isDisturbed(current, result)) {
      cluster.finishInheritedChange();
      takeBack(current.leader()); // It may have been removed nevertheless.
      return Optional.empty();
    }
    assertThat(result).isEqualTo(new Done());
    return Optional.of(current);
  }

  @Test
  void shouldHandLeadershipToTheNodeThatIsNamed() {
    cluster.write(10);

    Leadership next =
        cluster.untilUndisturbed(
            it -> {
              Replica second = cluster.others(it.leader()).getLast();
              ChangeResult result = transfer(it.leader(), second.nodeId());
              if (isDisturbed(it, result)) {
                return Optional.empty();
              }
              assertThat(result).isEqualTo(new Done());
              return awaitSuccessor(it, second);
            });

    awaitEndOfTermsBefore(next);
    cluster.write(10);
    cluster.assertAgreed();
  }

  /** This also applies if the report is false, because no node can know that for certain. */
  @Test
  void shouldLeadAtOnceWhereItIsToldThatTheLeaderIsGone() {
    cluster.write(10);

    Leadership next =
        cluster.untilUndisturbed(
            it -> {
              cluster.assertAgreed();
              Replica second = cluster.others(it.leader()).getLast();
              second.group().reportLeaderDown(it.leader().nodeId());
              return awaitSuccessor(it, second);
            });

    awaitEndOfTermsBefore(next);
    cluster.write(10);
    cluster.assertAgreed();
  }

  /** Fails if another node wins the next election. Returns nothing if one wins a later election. */
  private Optional<Leadership> awaitSuccessor(Leadership before, Replica expected) {
    Leadership next = cluster.awaitLeadershipAfter(before.term());
    if (next.term() == before.term() + 1) {
      assertThat(next.leader().nodeId()).as("next leader").isEqualTo(expected.nodeId());
    }
    return Optional.of(next).filter(it -> it.leader() == expected);
  }

  private void awaitEndOfTermsBefore(Leadership next) {
    cluster.await(
        () ->
            cluster.running().stream()
                .mapToLong(Replica::leaderTerm)
                .allMatch(term -> term == 0 || term >= next.term()));
  }

  @Test
  void shouldKeepItsLeaderWhereAnotherNodeIsGone() {
    cluster.write(10);
    cluster.assertAgreed();

    // This fails if the reports cause an election each time.
    cluster.underOneLeader(
        it -> {
          List<Replica> followers = cluster.others(it.leader());
          followers.getFirst().group().reportLeaderDown(followers.getLast().nodeId());
          it.leader().group().reportLeaderDown(it.leader().nodeId());
          cluster.write(100);
          cluster.assertAgreed();
          return it;
        });
  }

  @Test
  void shouldStandACrashWhileASnapshotIsTaken() {
    cluster.write(50);
    Replica leader = cluster.awaitLeader();

    CompletionStage<ChangeResult> _ = leader.group().takeSnapshot();
    leader.crash();
    cluster.write(10);
    cluster.start(leader);

    cluster.write(10);
    cluster.assertAgreed();
    assertThat(cluster.await(leader.group().takeSnapshot().toCompletableFuture()))
        .isEqualTo(new Done());
  }

  /** Crashes once when a snapshot becomes available, and once when it has just arrived. */
  @Test
  void shouldStandACrashWhileASnapshotIsInstalled() {
    cluster.write(5);
    Replica lagging = cluster.followers().getFirst();
    lagging.stop();
    long last = lagging.disk().applied().index();
    purgeLogs();

    cluster.start(lagging);
    cluster.await(() -> lagging.group().view().leaderNodeId() > 0);
    lagging.crash();
    cluster.start(lagging);
    cluster.await(() -> lagging.disk().applied().index() > last);
    lagging.crash();
    cluster.write(5);
    cluster.start(lagging);

    cluster.write(5);
    cluster.assertAgreed();
  }

  @Test
  void shouldStandACrashOfTheLeaderWhileAMemberIsAdded() {
    cluster.write(20);
    cluster.startStranger(4);
    Replica leader = cluster.awaitLeader();

    CompletionStage<ChangeResult> _ = leader.group().changeMembers(new AddVoter(cluster.voter(4)));
    leader.crash();
    // The next leader either has the change or does not know it. In both cases it must be able to
    // make it.
    cluster.finishInheritedChange();
    assertThat(change(new AddVoter(cluster.voter(4)))).isEqualTo(new Done());
    cluster.start(leader);

    cluster.write(20);
    cluster.assertAgreed();
    assertThat(members()).contains(cluster.voter(4)).hasSize(4);
  }

  @Test
  void shouldStandACrashOfEitherSideWhileLeadershipIsHandedOn() {
    for (int round = 0; round < 2; round++) {
      cluster.write(10);
      Replica from = cluster.awaitLeader();
      Replica to = cluster.others(from).getLast();

      CompletionStage<ChangeResult> _ = from.group().transferLeadership(to.nodeId());
      Replica crashed = round == 0 ? from : to;
      crashed.crash();
      cluster.write(10);
      cluster.start(crashed);

      cluster.write(10);
      cluster.assertAgreed();
    }
  }

  @Test
  void shouldKeepLeadershipWhereItCannotBeHandedOver() {
    ChangeResult result = cluster.underOneLeader(it -> transfer(it.leader(), 9));

    assertThat(result).isInstanceOf(Failed.class);
    cluster.write(1);
    cluster.assertAgreed();
  }

  @Test
  void shouldCarryTheLargestEntry() {
    cluster.write(2, entryBytesMax());
    cluster.write(1);

    cluster.assertAgreed();
    Replica follower = cluster.followers().getFirst();
    follower.crash();
    cluster.start(follower);
    cluster.assertAgreed();
  }

  private ChangeResult change(Replica at, MembershipChange change) {
    return cluster.await(at.group().changeMembers(change).toCompletableFuture());
  }

  /** Returns the leader's answer. If it loses the leadership meanwhile, asks the next one. */
  private ChangeResult change(MembershipChange change) {
    return cluster.untilUndisturbed(
        it -> Optional.of(change(it.leader(), change)).filter(result -> !isDisturbed(it, result)));
  }

  private boolean isDisturbed(Leadership asked, ChangeResult result) {
    return !result.equals(new Done()) && !cluster.hasLasted(asked);
  }

  private ChangeResult transfer(Replica from, long to) {
    return cluster.await(from.group().transferLeadership(to).toCompletableFuture());
  }

  /** Adds a node that was removed. It first has to open the group again, which takes a moment. */
  private void takeBack(Replica removed) {
    cluster.await(() -> change(new AddVoter(cluster.voter(removed.nodeId()))).equals(new Done()));
  }

  /** Returns the members according to their leader. */
  private List<GroupMember> members() {
    return cluster.awaitLeader().group().view().members();
  }

  /**
   * Writes enough entries, and takes snapshots, so that a member without these entries needs a
   * snapshot.
   */
  private void purgeLogs() {
    for (int i = 0; i < 2; i++) {
      cluster.write(PURGE_ENTRIES, PURGE_ENTRY_BYTES);
      takeSnapshots();
    }
  }

  private void takeSnapshots() {
    cluster.assertAgreed();
    for (Replica each : cluster.running()) {
      assertThat(cluster.await(each.group().takeSnapshot().toCompletableFuture()))
          .isEqualTo(new Done());
    }
  }
}
