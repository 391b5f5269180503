package dev.vez.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.command.BecomeLeader;
import dev.vez.domain.command.CommandOutcome;
import dev.vez.domain.command.NackMessage;
import dev.vez.domain.statemachine.Proposal;
import dev.vez.engine.codec.LogEntryCodec;
import dev.vez.ports.result.Rejection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How requests are combined into log entries. */
class ReplicatedStateMachineBatchingTest {

  private static final GroupOptions SMALL = new GroupOptions(3, 100, 2, 4, 1_000, 100, 0, false);

  @Test
  void shouldTakeOverAloneAndServeOnceThatIsApplied() {
    TestGroup group = new TestGroup(GroupOptions.DEFAULT, false);
    group.replica.start();
    group.scheduler.runReady();
    group.consensus.lead(5);
    group.scheduler.runReady();

    TestRequest early = group.submit("early");
    assertThat(early.answer()).isEqualTo(new Rejection.LeaderUnknown());
    assertThat(group.consensus.lastProposed().commands())
        .singleElement()
        .isInstanceOf(BecomeLeader.class);

    group.consensus.commit();
    group.scheduler.runReady();

    assertThat(group.status()).isEqualTo(new GroupStatus.Leading(5));
    group.submit("late");
    group.scheduler.runReady();
    assertThat(TestGroup.namesIn(group.consensus.lastProposed())).containsExactly("late");
  }

  @Test
  void shouldProposeASingleRequestAtOnce() {
    TestGroup group = TestGroup.serving();

    TestRequest request = group.submit("a");
    group.scheduler.runReady();
    assertThat(TestGroup.namesIn(group.consensus.lastProposed())).containsExactly("a");
    group.consensus.commit();
    group.scheduler.runReady();

    assertThat(request.isAnswered()).isTrue();
  }

  @Test
  void shouldShareFewEntriesAmongManyRequests() {
    TestGroup group = TestGroup.serving();
    int before = group.consensus.proposed().size();

    List<TestRequest> requests = group.submitMany(1_000);
    group.consensus.commitAll();
    group.scheduler.runReady();

    assertThat(requests).allMatch(TestRequest::isAnswered);
    assertThat(group.consensus.proposed().size() - before).isEqualTo(2);
  }

  /** Otherwise a new request would wait long for entries of others. */
  @Test
  void shouldProposeSmallerEntriesWhileApplyingThemTakesLong() {
    TestGroup group = slowGroup();
    assertThat(sizes(group)).startsWith(512).endsWith(32);

    group.machine.setNanosPerEntry(TimeUnit.MILLISECONDS.toNanos(1));
    group.submitMany(10_000);
    group.scheduler.runReady();
    assertThat(sizes(group)).contains(96, 288, 512);
  }

  /** Returns a group whose entries have become small, because applying them took long. */
  private static TestGroup slowGroup() {
    TestGroup group = TestGroup.serving();
    group.machine.setNanosPerEntry(TimeUnit.MILLISECONDS.toNanos(30));
    group.submitMany(4_480);
    group.consensus.commitAll();
    group.scheduler.runReady();
    return group;
  }

  @Test
  void shouldProposeLargerEntriesAgainIfOnlyInternalCommandsWait() {
    TestGroup group = slowGroup();
    int before = sizes(group).size();

    group.machine.setNanosPerEntry(TimeUnit.MILLISECONDS.toNanos(1));
    int bytes = GroupOptions.DEFAULT.entryBytesMax() / 100;
    IntStream.range(0, 1_000)
        .mapToObj(i -> new TestOwnCommand("own" + i, bytes, 0))
        .forEach(group.replica::propose);
    group.scheduler.runReady();

    assertThat(sizes(group).subList(before, sizes(group).size())).startsWith(3).contains(50);
  }

  @Test
  void shouldKeepTheOrderOfRequestsAndAnswers() {
    TestGroup group = TestGroup.serving(SMALL);

    List<TestRequest> requests = group.submitMany(10);
    group.consensus.commitAll();
    group.scheduler.runReady();

    List<String> names =
        group.consensus.proposed().stream()
            .skip(1)
            .flatMap(proposal -> TestGroup.namesIn(proposal).stream())
            .toList();
    assertThat(names).isEqualTo(IntStream.range(0, 10).mapToObj(i -> "r" + i).toList());
    assertThat(requests)
        .extracting(request -> ((NackMessage.Retried) answered(request)).attempts())
        .isSorted();
  }

  @Test
  void shouldCloseAnEntryAtItsNumberOfRequests() {
    TestGroup group = TestGroup.serving(SMALL);

    group.submitMany(7);
    group.scheduler.runReady();

    assertThat(sizes(group)).containsExactly(3, 3);
  }

  @Test
  void shouldCloseAnEntryAtTheByteLimitAndGiveALargerRequestItsOwn() {
    TestGroup group = TestGroup.serving(SMALL);
    group.consensus.commitAll();

    group.submit("60", 60);
    group.submit("40", 40);
    group.submit("1", 1);
    group.submit("500", 500);
    group.submit("2", 2);
    group.scheduler.runReady();

    assertThat(group.consensus.proposed().stream().skip(1).map(TestGroup::namesIn))
        .containsExactly(List.of("60", "40"), List.of("1"), List.of("500"), List.of("2"));
  }

  @Test
  void shouldCloseAnEntryAtTheMessageLimitAndGiveALargerRequestItsOwn() {
    TestGroup group = TestGroup.serving(SMALL);
    group.consensus.commitAll();

    group.submitBatch("2", 1, 2);
    group.submit("1", 1);
    group.submitBatch("another 2", 1, 2);
    group.submitBatch("50", 1, 50);
    group.submit("last", 1);
    group.scheduler.runReady();
    group.consensus.commitAll();
    group.scheduler.runReady();

    assertThat(group.consensus.proposed().stream().skip(1).map(TestGroup::namesIn))
        .containsExactly(List.of("2", "1"), List.of("another 2"), List.of("50"), List.of("last"));
  }

  @Test
  void shouldGiveInternalCommandsAtMostHalfOfTheBytes() {
    TestGroup group = TestGroup.serving(new GroupOptions(9, 1_000, 9, 9, 1, 1, 0, false));

    List.of(
            new TestOwnCommand("a", 300, 0),
            new TestOwnCommand("b", 200, 0),
            new TestOwnCommand("c", 1, 0),
            new TestOwnCommand("large", 5_000, 0),
            new TestOwnCommand("d", 1, 0))
        .forEach(group.replica::propose);
    group.submitBatch("500", 500, 1);
    group.submitBatch("999", 999, 1);
    group.submitBatch("400", 400, 1);
    group.submitBatch("100", 100, 1);
    group.submitBatch("1", 1, 1);
    group.scheduler.runReady();

    assertThat(group.consensus.proposed().stream().skip(1).map(TestGroup::namesIn))
        .containsExactly(
            List.of("a1", "b1", "500"),
            List.of("c1", "999"),
            List.of("large1", "400", "100"),
            List.of("d1", "1"));
  }

  @Test
  void shouldGiveInternalCommandsAtMostHalfOfTheMessages() {
    TestGroup group = TestGroup.serving(new GroupOptions(10, 99, 9, 9, 1, 1, 0, false));

    List.of(
            new TestOwnCommand("a", 1, 3),
            new TestOwnCommand("b", 1, 0),
            new TestOwnCommand("c", 1, 2),
            new TestOwnCommand("d", 1, 1_000),
            new TestOwnCommand("e", 1, 1))
        .forEach(group.replica::propose);
    group.submitBatch("5", 1, 5);
    group.submitBatch("4", 1, 4);
    group.submitBatch("1", 1, 1);
    group.submitBatch("9", 1, 9);
    group.scheduler.runReady();

    assertThat(group.consensus.proposed().stream().skip(1).map(TestGroup::namesIn))
        .containsExactly(
            List.of("a1", "b1", "c1", "5"), List.of("d1", "4", "1"), List.of("e1", "9"));
  }

  @Test
  void shouldRejectOnlyTheRequestThatIsTooLargeForTheLog() {
    TestGroup group = TestGroup.serving();
    group.consensus.limitEntries(200);
    group.consensus.commitAll();

    List<TestRequest> before = group.submitMany(3);
    TestRequest large = group.submit("x".repeat(200));
    List<TestRequest> after = group.submitMany(10);
    group.scheduler.runReady();

    assertThat(large.answer()).isInstanceOf(Rejection.InvalidArgument.class);
    assertThat(before).allMatch(TestRequest::isAnswered);
    assertThat(after).allMatch(TestRequest::isAnswered);
    assertThat(
            group.consensus.proposed().stream()
                .skip(1)
                .flatMap(proposal -> TestGroup.namesIn(proposal).stream()))
        .containsExactly(
            "r0", "r1", "r2", "r0", "r1", "r2", "r3", "r4", "r5", "r6", "r7", "r8", "r9");
    assertThat(group.status()).isEqualTo(new GroupStatus.Leading(5));
  }

  @Test
  void shouldServeRequestsAlthoughAnInternalCommandIsTooLargeForTheLog() {
    TestGroup group = TestGroup.serving();
    group.consensus.limitEntries(200);
    group.consensus.commitAll();
    TestOwnCommand large = new TestOwnCommand("x".repeat(200));

    group.replica.propose(large);
    List<TestRequest> requests = group.submitMany(3);
    group.scheduler.advanceMillis(1_000);

    assertThat(requests).allMatch(TestRequest::isAnswered);
    assertThat(large.ends()).isEmpty();
    assertThat(group.status()).isEqualTo(new GroupStatus.Leading(5));
    group.consensus.limitEntries(1_000);
    group.scheduler.advanceMillis(1_000);
    assertThat(large.ends()).containsExactly("applied");
  }

  @Test
  void shouldHaveNoMoreEntriesInFlightThanAllowed() {
    TestGroup group = TestGroup.serving(SMALL);
    group.submitMany(10);
    group.scheduler.runReady();
    assertThat(group.consensus.undecided()).isEqualTo(2);

    group.consensus.commit();
    group.scheduler.runReady();

    assertThat(group.consensus.undecided()).isEqualTo(2);
    assertThat(sizes(group)).containsExactly(3, 3, 3);
  }

  @Test
  void shouldHoldAnEntrysRoomUntilItIsAnswered() {
    TestGroup group = TestGroup.serving(SMALL);
    group.process.pause(TestGroup.SYNC);
    group.submitMany(10);
    group.scheduler.runReady();

    group.consensus.commitAll();
    group.scheduler.runReady();

    // Applied and written, but not durable. If their room were free already, entries would shrink.
    assertThat(sizes(group)).containsExactly(3, 3);
  }

  @Test
  void shouldSkipAnEntryThatTheStoreHolds() {
    TestGroup group = TestGroup.serving();
    group.submit("a");
    group.scheduler.runReady();
    Proposal proposal = group.consensus.lastProposed();
    group.consensus.commit();
    group.scheduler.runReady();
    int applied = group.machine.applied().size();

    group.consensus.repeatEntry(group.consensus.lastIndex(), LogEntryCodec.encode(proposal));
    group.scheduler.runReady();

    assertThat(group.machine.applied()).hasSize(applied);
    assertThat(group.status()).isEqualTo(new GroupStatus.Leading(5));
  }

  private static List<Integer> sizes(TestGroup group) {
    return group.consensus.proposed().stream()
        .skip(1)
        .map(proposal -> proposal.commands().size())
        .toList();
  }

  private static CommandOutcome answered(TestRequest request) {
    if (request.answer() instanceof CommandOutcome outcome) {
      return outcome;
    }
    throw new AssertionError("Expected an outcome, but got " + request.answer());
  }
}
