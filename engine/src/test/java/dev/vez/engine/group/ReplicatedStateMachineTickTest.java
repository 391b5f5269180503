package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.SetClockOffset;
import dev.vez.domain.command.Tick;
import dev.vez.domain.effect.ScheduleTick;
import dev.vez.domain.statemachine.Proposal;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Log time advances, whatever is lost. */
class ReplicatedStateMachineTickTest {

  private final TestGroup group = TestGroup.serving();
  private long startMicros;

  @BeforeEach
  void startAtAWholeSecond() {
    startMicros = group.logClock().nowMicros();
    assertThat(startMicros % 1_000_000).isZero();
  }

  @Test
  void shouldTickWhenAWishIsDue() {
    requestTickAt(1_000_000);

    group.scheduler.advanceMillis(999);
    assertThat(ticks()).isZero();
    group.scheduler.advanceMillis(1);

    assertThat(ticks()).isEqualTo(1);
    assertThat(group.consensus.lastProposed().logTimeMicros())
        .isGreaterThanOrEqualTo(startMicros + 1_000_000);
  }

  @Test
  void shouldRoundAWishUpToFiveMilliseconds() {
    requestTickAt(1_000_001);

    group.scheduler.advanceMillis(1_004);
    assertThat(ticks()).isZero();
    group.scheduler.advanceMillis(1);

    assertThat(ticks()).isEqualTo(1);
  }

  @Test
  void shouldTickAtOnceWhenWorkIsLeft() {
    requestTickAt(0);

    assertThat(ticks()).isEqualTo(1);
  }

  @Test
  void shouldTickOnUntilNoWorkIsLeft() {
    group.consensus.commitAll();
    group.machine.effectsOfNextEntries(5, new ScheduleTick(startMicros));

    applyEntry();

    assertThat(group.machine.commands().stream().filter(Tick.class::isInstance)).hasSize(5);
  }

  @Test
  void shouldHaveOneTickAtATime() {
    requestTickAt(0);
    requestTickAt(0);
    requestTickAt(100);
    group.scheduler.advanceMillis(1_000);

    assertThat(ticks()).isEqualTo(1);
  }

  @Test
  void shouldTickAgainWhenATickIsLost() {
    requestTickAt(0);
    decideOnTick(group.consensus::loseTrack);
    decideOnTick(() -> group.consensus.refuse());
    decideOnTick(() -> group.consensus.commitInTerm(4));
    assertThat(ticks()).isEqualTo(4);

    group.consensus.commit();
    group.scheduler.advanceMillis(10_000);

    assertThat(ticks()).isEqualTo(4);
    assertThat(group.machine.commands().getLast()).isEqualTo(new Tick());
  }

  @Test
  void shouldPostponeTheTickWhenALaterTimeIsRequested() {
    requestTickAt(1_000_000);
    requestTickAt(2_000_000);

    group.scheduler.advanceMillis(1_999);
    assertThat(ticks()).isZero();
    group.scheduler.advanceMillis(1);

    assertThat(ticks()).isEqualTo(1);
  }

  @Test
  void shouldTickEarlierWhenAnEarlierTimeIsRequested() {
    requestTickAt(2_000_000);
    requestTickAt(1_000_000);

    group.scheduler.advanceMillis(1_000);

    assertThat(ticks()).isEqualTo(1);
  }

  @Test
  void shouldNotTickOnceLeadershipIsLost() {
    requestTickAt(1_000_000);

    group.consensus.loseLeadership();
    group.scheduler.advanceMillis(5_000);

    assertThat(ticks()).isZero();
  }

  @Test
  void shouldGoByItsMonotonicClockWhateverTheWallClockDoes() {
    group.process.jumpWallClock(-86_400_000);
    requestTickAt(1_000_000);
    group.scheduler.advanceMillis(500);
    group.process.jumpWallClock(200_000_000);
    assertThat(ticks()).isZero();

    group.scheduler.advanceMillis(500);

    assertThat(ticks()).isEqualTo(1);
    assertThat(group.consensus.lastProposed().logTimeMicros()).isEqualTo(startMicros + 1_000_000);
  }

  /** Otherwise, all leases would end an hour early. */
  @Test
  void shouldContinueTheLogTimeOfALeaderWhoseWallClockIsBehind() {
    group.consensus.loseLeadership();
    group.process.jumpWallClock(3_600_000);
    for (int i = 1; i <= 11; i++) {
      group.scheduler.advanceMillis(1_000);
      group.consensus.commitEntryOfTerm(
          6, new Proposal(6, i, startMicros + i * 1_000_000L, List.of()));
      group.scheduler.runReady();
    }
    group.scheduler.advanceMillis(500);

    group.consensus.lead(7);
    group.scheduler.runReady();

    assertThat(group.consensus.lastProposed().logTimeMicros()).isEqualTo(startMicros + 11_500_000);
  }

  @Test
  void shouldNeverGoBackBehindTheLogOfAFasterLeader() {
    long ahead = startMicros + 3_600_000_000L;
    group.machine.setLogTimeMicros(ahead);
    group.consensus.loseLeadership();
    group.consensus.lead(6);
    group.scheduler.runReady();
    assertThat(group.consensus.lastProposed().logTimeMicros()).isEqualTo(ahead);

    group.scheduler.advanceMillis(10);
    group.commitAll();
    group.submit("a");
    group.scheduler.runReady();

    // Log time does not wait until the wall clock has caught up either.
    assertThat(group.consensus.lastProposed().logTimeMicros()).isEqualTo(ahead + 10_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {-36_000_000, 36_000_000})
  void shouldNotApplyAStepOfItsOwnClockWhenItTakesOverAnIdleGroup(long stepMillis) {
    group.consensus.loseLeadership();
    group.process.jumpWallClock(stepMillis);
    group.scheduler.advanceMillis(5_000);

    group.consensus.lead(7);
    group.scheduler.runReady();

    assertThat(group.consensus.lastProposed().logTimeMicros()).isEqualTo(startMicros + 5_000_000);
    assertThat(group.clockOffset.load()).hasValue(stepMillis);
  }

  @Test
  void shouldKeepItsOwnClockOffsetIfTheClockOfAnotherLeaderSteps() {
    group.consensus.loseLeadership();
    group.consensus.commitEntryOfTerm(
        6, new Proposal(6, 1, startMicros, List.of(new SetClockOffset(-36_000_000))));
    group.scheduler.advanceMillis(5_000);

    group.consensus.lead(7);
    group.scheduler.runReady();
    assertThat(group.consensus.lastProposed().logTimeMicros()).isEqualTo(startMicros + 5_000_000);
    group.commitAll();

    assertThat(group.clockOffset.load()).hasValue(0);
    assertThat(group.machine.clockOffsetMillis()).isZero();
  }

  /**
   * Otherwise, a follower whose clock stepped while it was down would apply the step days later.
   */
  @Test
  void shouldWriteOneHeartbeatAtATimeInAnIdleCluster() {
    TestGroup cluster = new TestGroup(GroupOptions.DEFAULT, /* durableOnCommit= */ true);
    cluster.startServing();

    cluster.scheduler.advanceMillis(60_000);
    group.scheduler.advanceMillis(60_000);

    assertThat(cluster.consensus.proposed()).hasSize(2);
    assertThat(cluster.consensus.lastProposed().commands()).containsExactly(new SetClockOffset(0));
    assertThat(group.consensus.proposed()).as("entries of a standalone node").hasSize(1);
  }

  /**
   * Applies an entry after which the state machine requests a tick, given as the time after the
   * start.
   */
  private void requestTickAt(long afterStartMicros) {
    group.machine.effectsOfNextEntries(1, new ScheduleTick(startMicros + afterStartMicros));
    applyEntry();
  }

  private void applyEntry() {
    group.consensus.commitEntry(
        new Proposal(5, 1_000_000, group.logClock().nowMicros(), List.of()));
    group.scheduler.runReady();
  }

  private void decideOnTick(Runnable decision) {
    decision.run();
    group.scheduler.advanceMillis(100);
  }

  private long ticks() {
    return group.consensus.proposed().stream()
        .filter(proposal -> proposal.commands().contains(new Tick()))
        .count();
  }
}
