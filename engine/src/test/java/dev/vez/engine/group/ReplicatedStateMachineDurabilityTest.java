package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.ports.result.Rejection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Requests are answered only when their effect is durable. */
class ReplicatedStateMachineDurabilityTest {

  @Test
  void shouldAnswerOnlyAfterTheSyncThatCoversTheEntry() {
    TestGroup group = TestGroup.serving();
    group.process.pause(TestGroup.SYNC);
    TestRequest request = group.submit("a");
    group.commitAll();
    assertThat(group.machine.commands()).hasSize(2);
    assertThat(request.isDone()).isFalse();

    group.process.resume(TestGroup.SYNC);
    group.scheduler.runReady();

    assertThat(request.isAnswered()).isTrue();
    assertThat(group.unsyncedAtAnswers).containsExactly(0);
  }

  /** Otherwise, a slow disk of this node would look like a slow network. */
  @Test
  void shouldMeasureReplicationWithoutApplyingTheEntry() {
    TestGroup group = new TestGroup(GroupOptions.DEFAULT, true);
    group.startServing();
    group.machine.setNanosPerEntry(TimeUnit.SECONDS.toNanos(9));
    group.submit("a");
    group.scheduler.runReady();
    group.scheduler.advanceMillis(20);

    group.consensus.commit();
    group.scheduler.runReady();

    assertThat(group.telemetry.commitNanos().getLast())
        .isEqualTo(TimeUnit.MILLISECONDS.toNanos(20));
  }

  @Test
  void shouldSyncTheStoreThatASnapshotHasReplaced() {
    TestGroup group = TestGroup.serving();
    Path snapshot = Path.of("snapshot");
    group.store().checkpoint(snapshot);
    group.consensus.loseLeadership();
    group.consensus.installSnapshot(snapshot);
    group.consensus.lead(6);
    group.commitAll();

    TestRequest request = group.submit("a");
    group.commitAll();

    assertThat(request.isAnswered()).isTrue();
    assertThat(group.unsyncedAtAnswers).containsExactly(0);
  }

  @Test
  void shouldCoverAllThatIsWrittenWithOneSync() {
    TestGroup group = TestGroup.serving();
    group.process.pause(TestGroup.SYNC);
    TestRequest first = group.submit("a");
    group.commitAll();
    TestRequest second = group.submit("b");
    group.scheduler.runReady();
    assertThat(group.store().unsyncedWrites()).isEqualTo(2);
    assertThat(group.process.waiting(TestGroup.SYNC)).isEqualTo(1);

    group.process.resume(TestGroup.SYNC);
    group.scheduler.runReady();

    assertThat(List.of(first, second)).allMatch(TestRequest::isAnswered);
    assertThat(group.unsyncedAtAnswers).containsExactly(0, 0);
  }

  @Test
  void shouldNotAnswerARequestThatIsWrittenDuringASync() {
    TestGroup group = TestGroup.serving();
    group
        .store()
        .duringNextSync(
            () -> {
              group.submit("b");
              group.commitAll();
            });

    group.submit("a");
    group.commitAll();

    assertThat(group.events).containsSubsequence("answered a", "answered b");
    assertThat(group.unsyncedAtAnswers).containsExactly(1, 0);
  }

  @Test
  void shouldSyncARequestThatComesAloneOnTheLoop() {
    TestGroup group = TestGroup.serving(GroupOptions.DEFAULT);
    group.process.pause(TestGroup.SYNC);

    TestRequest request = group.submit("a");
    group.commitAll();

    assertThat(request.isAnswered()).isTrue();
    assertThat(group.unsyncedAtAnswers).containsExactly(0);
    assertThat(group.process.waiting(TestGroup.SYNC)).isZero();
  }

  @Test
  void shouldApplyTheNextEntryWhileALargeWriteIsSynced() {
    TestGroup group = TestGroup.serving(GroupOptions.DEFAULT);
    group.process.pause(TestGroup.SYNC);
    TestRequest batch = new TestRequest("batch", 10, () -> {}, /* messages= */ 17);

    group.replica.submit(batch);
    group.commitAll();
    group.submit("next");
    group.commitAll();

    assertThat(batch.isDone()).isFalse();
    assertThat(group.store().unsyncedWrites()).isEqualTo(2);
  }

  @Test
  void shouldAnswerInLogOrderWhenTheLastOfManyComesAlone() {
    TestGroup group = TestGroup.serving(GroupOptions.DEFAULT);
    group.process.pause(TestGroup.SYNC);
    List<TestRequest> requests = new ArrayList<>();
    for (int i = 1; i <= 17; i++) {
      requests.add(group.submit("a" + i));
    }
    group.commitAll();
    requests.add(group.submit("b"));
    group.scheduler.runReady();
    assertThat(requests).noneMatch(TestRequest::isDone);

    group.process.resume(TestGroup.SYNC);
    group.commitAll();

    assertThat(group.events)
        .filteredOn(event -> event.startsWith("answered"))
        .hasSize(18)
        .endsWith("answered a17", "answered b");
  }

  @Test
  void shouldAnswerNothingAsDoneWhenASyncOnTheLoopFails() {
    TestGroup group = TestGroup.serving(GroupOptions.DEFAULT);
    group.store().failNextSync();

    TestRequest request = group.submit("a");
    group.commitAll();

    assertThat(request.answer()).isInstanceOf(Rejection.OutcomeUnknown.class);
    assertThat(group.status()).isInstanceOf(GroupStatus.Failed.class);
  }

  @Test
  void shouldAnswerWithoutASyncWhenACommitIsDurable() {
    TestGroup group = new TestGroup(GroupOptions.DEFAULT, true);
    group.startServing();
    group.process.pause(TestGroup.SYNC);

    TestRequest request = group.submit("a");
    group.commitAll();

    assertThat(request.isAnswered()).isTrue();
    assertThat(group.store().unsyncedWrites()).isEqualTo(2);
  }

  @Test
  void shouldRunWhatFollowsAfterTheAnswersAndInLogOrder() {
    TestGroup group = TestGroup.serving();
    group.events.clear();
    group.process.pause(TestGroup.SYNC);
    group.submit("a");
    group.commitAll();
    group.submit("b");
    group.scheduler.runReady();
    assertThat(group.events).isEmpty();

    group.process.resume(TestGroup.SYNC);
    group.scheduler.runReady();

    assertThat(group.events)
        .containsExactly("answered a", "durable own [a]", "answered b", "durable own [b]");
  }

  @Test
  void shouldWriteThePositionOfEveryEntryEvenWhenItHasNoEffect() {
    TestGroup group = TestGroup.serving();
    group.submit("a");
    group.scheduler.runReady();

    group.consensus.commitInTerm(6);
    group.scheduler.runReady();

    assertThat(group.store().applied().index()).isEqualTo(group.consensus.lastIndex());
    assertThat(group.store().applied().term()).isEqualTo(6);
  }
}
