package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.Tick;
import dev.vez.domain.config.GroupSettings;
import dev.vez.domain.id.GroupId;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.result.Rejection;
import dev.vez.ports.result.Result;
import dev.vez.ports.runtime.InMemoryClockOffsetStore;
import dev.vez.ports.runtime.VirtualProcess;
import dev.vez.ports.runtime.VirtualScheduler;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.InMemoryStateStores;
import dev.vez.ports.storage.StoreException;
import dev.vez.ports.telemetry.Telemetry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

/** Every failure stops the group, and no request succeeds after it. */
class ReplicatedStateMachineFailureTest {

  private static final Rejection NOT_LEADER = new Rejection.LeaderUnknown();

  private final TestGroup group =
      TestGroup.serving(new GroupOptions(1, 100, 2, 4, 1_000, 100, 0, false));

  @Test
  void shouldStopWhenAnEntryCannotBeApplied() {
    group.machine.failAtNextEntry(new IllegalStateException("broken by the test"));

    List<TestRequest> requests = group.submitMany(3);
    group.scheduler.runReady();
    group.consensus.commit();
    group.scheduler.runReady();

    assertThat(requests.get(0).answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertThat(requests.get(1).answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertThat(requests.get(2).answer()).isEqualTo(NOT_LEADER);
    assertStopped("broken by the test");
  }

  @Test
  void shouldEndAStopThatWasUnderWayWhenItFailed() {
    group.submit("a");
    group.scheduler.runReady();
    CompletionStage<Void> stop = group.replica.stop(1_000);
    group.scheduler.runReady();
    group.store().failNextWrite();

    group.commitAll();
    group.scheduler.advanceMillis(5_000);

    assertThat(stop.toCompletableFuture()).isCompleted();
    assertThat(group.status()).isInstanceOf(GroupStatus.Failed.class);
  }

  @Test
  void shouldFailACheckpointAfterItHasStopped() {
    var _ = group.replica.stop(1_000);
    group.scheduler.advanceMillis(5_000);

    assertThat(group.replica.checkpoint(Path.of("unused"))).isCompletedExceptionally();
  }

  @Test
  void shouldStopRegularlyWhenTheDrainTimeIsOver() {
    TestRequest request = group.submit("a");
    group.scheduler.runReady();

    CompletionStage<Void> stop = group.replica.stop(1_000);
    group.scheduler.advanceMillis(5_000);

    assertThat(stop.toCompletableFuture()).isCompleted();
    assertThat(request.answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertThat(group.status()).isEqualTo(new GroupStatus.Stopped());
  }

  @Test
  void shouldApplyNothingAfterTheEntryThatFailed() {
    group.machine.failAtNextEntry(new IllegalStateException("broken by the test"));
    group.submitMany(2);
    group.scheduler.runReady();
    long applied = group.store().applied().index();
    int entries = group.machine.applied().size();

    group.commitAll();

    assertThat(group.store().applied().index()).isEqualTo(applied);
    assertThat(group.machine.applied()).hasSize(entries);
  }

  @Test
  void shouldStopWhenAStoreWriteFails() {
    group.store().failNextWrite();

    TestRequest request = group.submit("a");
    group.commitAll();

    assertThat(request.answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertStopped("The store of group 0 was told to fail");
  }

  /** Snapshots fail when the disk is full, possibly on all nodes at once. */
  @Test
  void shouldContinueAfterAFailedSnapshot() {
    Path folder = Path.of("snapshot");
    group.store().checkpoint(folder); // A folder that exists cannot be used again.

    CompletionStage<AppliedPosition> snapshot = group.consensus.requestSnapshot(folder);
    group.scheduler.runReady();
    TestRequest request = group.submit("a");
    group.commitAll();

    assertThat(snapshot.toCompletableFuture())
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(StoreException.class);
    assertThat(request.isAnswered()).isTrue();
    assertThat(group.status()).isEqualTo(new GroupStatus.Leading(5));
  }

  @Test
  void shouldStopWhenASyncFailsAndAnswerNothingItShouldHaveCovered() {
    group.process.pause(TestGroup.SYNC);
    group.store().failNextSync();
    List<TestRequest> requests = group.submitMany(3);
    group.commitAll();

    group.process.resume(TestGroup.SYNC);
    group.scheduler.runReady();

    assertThat(requests.subList(0, 2))
        .allSatisfy(
            request -> assertThat(request.answer()).isInstanceOf(Rejection.OutcomeUnknown.class));
    assertThat(requests.get(2).answer()).isEqualTo(NOT_LEADER);
    assertThat(group.events).doesNotContain("durable own [r0]", "durable own [r1]");
    assertStopped("The store of group 0 was told to fail");
  }

  @Test
  void shouldAnswerNothingAsASuccessOnceItHasFailedElsewhere() {
    group.process.pause(TestGroup.SYNC);
    TestRequest written = group.submit("a");
    group.commitAll();

    group.replica.fail(new IllegalStateException("broken by the test"));
    group.process.resume(TestGroup.SYNC);
    group.scheduler.runReady();

    assertThat(written.answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertStopped("broken by the test");
  }

  @Test
  void shouldStopWhenACommandHasNoOutcome() {
    group.machine.forgetAnOutcome();
    List<TestRequest> requests = group.submitMany(2);

    group.commitAll();

    assertThat(requests)
        .allSatisfy(
            request -> assertThat(request.answer()).isInstanceOf(Rejection.OutcomeUnknown.class));
    assertStopped("Expected 1 outcomes, but got 0");
  }

  @Test
  void shouldStopAndLeaveNobodyWaitingWhenAnAnswerCannotBeGiven() {
    TestGroup several = TestGroup.serving();
    TestRequest before = several.submit("before");
    several.replica.submit(
        new TestRequest(
            "broken",
            10,
            () -> {
              throw new IllegalStateException("broken by the test");
            }));
    TestRequest after = several.submit("after");
    TestOwnCommand own = new TestOwnCommand("own");
    several.replica.propose(own);

    several.commitAll();

    assertThat(own.ends()).containsExactly("applied");
    assertThat(before.isAnswered()).isTrue();
    assertThat(after.answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertThat(several.status()).isInstanceOf(GroupStatus.Failed.class);
    assertThat(several.scheduler.failures()).isEmpty();
  }

  @Test
  void shouldStopWhenTheLogFails() {
    TestRequest request = group.submit("a");
    group.scheduler.runReady();

    group.consensus.fail(new IllegalStateException("broken by the test"));
    group.scheduler.runReady();

    assertThat(request.answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertStopped("broken by the test");
  }

  @Test
  void shouldHoldNobodyUpWhileItStopsTheLog() {
    group.replica.fail(new IllegalStateException("broken by the test"));
    Thread held =
        Thread.ofPlatform()
            .daemon()
            .start(
                () -> {
                  for (int i = 0; i < 5; i++) {
                    group.consensus.commitEntry(new Proposal(5, 100 + i, 0, List.of(new Tick())));
                  }
                });
    while (held.getState() != Thread.State.WAITING) {
      assertThat(held.isAlive()).isTrue();
      Thread.onSpinWait();
    }
    List<Boolean> ended = new ArrayList<>();
    group.consensus.whenStopped(() -> ended.add(hasEnded(held)));

    group.scheduler.runReady();

    assertThat(ended).containsExactly(true);
    assertStopped("broken by the test");
  }

  @Test
  void shouldRejectAQueryThatThrows() {
    CompletableFuture<Result<Object>> answer =
        group.replica.query(
            _ -> {
              throw new IllegalStateException("broken by the test");
            });
    group.scheduler.runReady();

    assertThat(answer.join()).isEqualTo(Result.rejected(NOT_LEADER));
    assertStopped("broken by the test");
  }

  @Test
  void shouldStopWhenATaskOfTheLoopThrows() {
    group.replica.execute(
        () -> {
          throw new IllegalStateException("broken by the test");
        });
    group.scheduler.runReady();

    assertStopped("broken by the test");
  }

  @Test
  void shouldFailAtTheStartWhenRecoveryFails() {
    VirtualScheduler scheduler = new VirtualScheduler();
    VirtualProcess process = scheduler.process();
    List<GroupStatus> statuses = new ArrayList<>();
    IllegalStateException broken = new IllegalStateException("broken by the test");
    ReplicatedStateMachine<ScriptedMachine> replica =
        new ReplicatedStateMachine<>(
            new GroupDefinition<>(
                GroupId.DEFAULT,
                Incarnation.STANDALONE,
                new BecomeLeader(GroupSettings.DEFAULT, 1),
                reader -> {
                  throw broken;
                }),
            new GroupPorts(
                process,
                new InMemoryClockOffsetStore(),
                _ -> {},
                process,
                process,
                new InMemoryStateStores(),
                (number, applied, members) -> new ManualReplicatedLog(false),
                Telemetry.NONE),
            GroupOptions.DEFAULT,
            group,
            statuses::add);

    replica.start();
    scheduler.runReady();

    assertThat(statuses)
        .containsExactly(new GroupStatus.Starting(), new GroupStatus.Failed(broken));
  }

  @Test
  void shouldStopInGoodOrderAfterAFailure() {
    group.replica.fail(new StoreException("broken by the test"));
    group.scheduler.runReady();

    var stopped = group.replica.stop(1_000).toCompletableFuture();
    group.scheduler.runReady();
    group.replica.closeStore();

    assertThat(stopped).isCompleted();
    assertThat(group.submit("late").answer()).isEqualTo(new Rejection.Draining());
  }

  private static boolean hasEnded(Thread thread) {
    try {
      return thread.join(Duration.ofMinutes(1));
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  private void assertStopped(String cause) {
    assertThat(group.status())
        .isInstanceOfSatisfying(
            GroupStatus.Failed.class, it -> assertThat(it.cause()).hasMessage(cause));
    assertThat(group.consensus.stopCause()).isEqualTo("failed: " + cause);
    assertThat(group.events).endsWith("ceased: LeaderUnknown");
    int proposed = group.consensus.proposed().size();
    TestRequest late = group.submit("late");
    TestOwnCommand own = new TestOwnCommand("own");
    group.replica.propose(own);
    group.scheduler.advanceMillis(10_000);
    assertThat(late.answer()).isEqualTo(NOT_LEADER);
    assertThat(own.ends()).containsExactly(NOT_LEADER);
    assertThat(group.consensus.proposed()).hasSize(proposed);
    assertThat(group.scheduler.failures()).isEmpty();
  }
}
