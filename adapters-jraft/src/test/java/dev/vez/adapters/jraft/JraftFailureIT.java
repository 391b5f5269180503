package dev.vez.adapters.jraft;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.vez.ports.consensus.ChangeResult;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.Incarnation;
import dev.vez.ports.consensus.ProposalResult;
import dev.vez.ports.consensus.ProposalResult.Committed;
import dev.vez.ports.consensus.ProposalResult.NotLeader;
import dev.vez.ports.consensus.ProposalResult.Unknown;
import dev.vez.ports.consensus.ReplicatedLog;
import dev.vez.ports.runtime.Conditions;
import dev.vez.ports.storage.AppliedPosition;
import dev.vez.ports.storage.DamagedStoreException;
import dev.vez.ports.storage.RocksDbDamage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Failures of a group with a single member. */
@Tag("ci")
class JraftFailureIT {

  private static final int GROUP = 1;

  @TempDir private Path folder;
  private TestNodes nodes;
  private JraftReplicatedLogFactory groups;
  private TestListener listener;
  private ReplicatedLog group;

  @BeforeEach
  void open() {
    nodes = new TestNodes(folder);
    groups = nodes.open(nodes.settings(1).withEntryBytesMax(1024));
    listener = new TestListener();
    group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1))));
  }

  @AfterEach
  void close() {
    group.stop("end of the test");
    groups.close();
  }

  @Test
  void shouldStopWhereTheListenerFailsOnAnEntry() {
    startAndLead();
    listener.onEntry(
        text -> {
          if (text.equals("bad")) {
            throw new IllegalStateException("simulated failure");
          }
        });

    List<CompletableFuture<ProposalResult>> answers =
        List.of(propose("good"), propose("bad"), propose("after"));

    Conditions.await(() -> !listener.failures().isEmpty());
    Conditions.await(() -> answers.stream().allMatch(CompletableFuture::isDone));
    assertThat(listener.failures())
        .singleElement()
        .satisfies(cause -> assertThat(cause).hasMessage("simulated failure"));
    assertThat(listener.texts()).containsExactly("good");
    assertThat(answers.get(0).join()).isInstanceOf(Committed.class);
    assertThat(answers.get(1).join()).isInstanceOf(Unknown.class);
    assertThat(answers.get(2).join()).isNotInstanceOf(Committed.class);
    Conditions.await(() -> group.view().leaderNodeId() == 0);
    assertThat(propose("late").join()).isInstanceOf(NotLeader.class);
  }

  @Test
  void shouldStopWhereTheListenerFailsToLead() {
    listener.onLeader(
        () -> {
          throw new IllegalStateException("simulated failure");
        });

    group.start(0, listener);

    Conditions.await(() -> !listener.failures().isEmpty());
    assertThat(listener.failures())
        .singleElement()
        .satisfies(cause -> assertThat(cause).hasMessage("simulated failure"));
    Conditions.await(() -> group.view().leaderNodeId() == 0);
  }

  @Test
  void shouldHandOverNothingWhileTheListenerHoldsItUp() {
    startAndLead();
    CountDownLatch held = new CountDownLatch(1);
    CountDownLatch reached = new CountDownLatch(1);
    listener.onEntry(
        text -> {
          reached.countDown();
          awaitQuietly(held);
        });

    CompletableFuture<ProposalResult> first = propose("first");
    CompletableFuture<ProposalResult> second = propose("second");
    awaitQuietly(reached);
    assertThat(first).isNotDone();
    assertThat(second).isNotDone();
    held.countDown();

    Conditions.await(() -> listener.texts().equals(List.of("first", "second")));
    assertThat(second.join()).isInstanceOf(Committed.class);
  }

  @Test
  void shouldStopFromWithinTheListener() {
    startAndLead();
    listener.onEntry(text -> group.stop("from within"));

    propose("last").join();
    group.stop("again");

    // The group can only be opened again after it has really stopped.
    Conditions.await(this::isOpenAgain);
    assertThat(listener.failures()).isEmpty();
  }

  private boolean isOpenAgain() {
    try {
      group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1))));
      return true;
    } catch (IllegalStateException e) {
      return false;
    }
  }

  @Test
  void shouldGoOnAfterASnapshotThatCouldNotBeTaken() {
    startAndLead();
    propose("one").join();
    listener.failSnapshots();

    assertThat(takeSnapshot()).isInstanceOf(ChangeResult.Failed.class);

    assertThat(group.view().snapshotIndex()).isZero();
    assertThat(propose("two").join()).isInstanceOf(Committed.class);
    assertThat(listener.failures()).isEmpty();
  }

  @Test
  void shouldRefuseACheckpointThatLacksTheLastEntry() {
    startAndLead();
    propose("one").join();
    listener.shiftPositions(-1);

    assertThat(takeSnapshot())
        .isInstanceOfSatisfying(
            ChangeResult.Failed.class, failed -> assertThat(failed.why()).contains("checkpoint"));

    assertThat(group.view().snapshotIndex()).isZero();
    listener.shiftPositions(0);
    assertThat(takeSnapshot()).isEqualTo(new ChangeResult.Done());
    assertThat(group.view().snapshotIndex()).isPositive();
  }

  @Test
  void shouldRefuseEntriesThatAreTooLarge() {
    startAndLead();

    assertThatThrownBy(() -> group.propose(listener.leaderTerm(), new byte[1025]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("1024")
        .hasMessageContaining("1025");
  }

  @Test
  void shouldOpenAGroupOnce() {
    assertThatThrownBy(
            () ->
                groups.open(
                    GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1)))))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("Group 1 is already open");
  }

  @Test
  void shouldNotVoteAgainWhereItsVotesAreLost() throws IOException {
    startAndLead();
    group.stop("stopped by the test");
    Files.delete(groupFolder().resolve("meta").resolve("raft_meta"));

    assertThatThrownBy(
            () ->
                groups.open(
                    GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1)))))
        .isInstanceOf(DamagedStoreException.class)
        .hasMessageContaining("raft_meta");
  }

  /** JRaft writes the vote file only with the first vote, or when it stops. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldStartAgainThoughItWasKilledBeforeItHadVoted(boolean isFounder) throws IOException {
    List<GroupMember> members =
        isFounder ? List.of(nodes.voter(1), nodes.voter(2)) : List.<GroupMember>of();
    ReplicatedLog unheard = groups.open(2, AppliedPosition.NONE, new Incarnation(1, members));
    unheard.start(0, new TestListener());
    Path begun = nodes.folder(1).resolve("group-2");
    Conditions.await(
        () -> Files.exists(begun.resolve("snapshots"))); // JRaft opens the snapshots last.
    copy(begun, nodes.folder(3).resolve("group-2"));
    unheard.stop("stopped by the test");
    assertThat(nodes.folder(3).resolve("group-2").resolve("log")).isNotEmptyDirectory();
    assertThat(nodes.folder(3).resolve("group-2").resolve("meta").resolve("raft_meta"))
        .doesNotExist();

    try (JraftReplicatedLogFactory others = nodes.open(3)) {
      ReplicatedLog again = others.open(2, AppliedPosition.NONE, new Incarnation(1, members));
      TestListener hearing = new TestListener();
      again.start(0, hearing);
      again.stop("end of the test");
      assertThat(hearing.failures()).isEmpty();
    }
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> all = Files.walk(from)) {
      for (Path each : all.toList()) {
        Path copied = to.resolve(from.relativize(each).toString());
        Files.createDirectories(copied.getParent());
        Files.copy(each, copied);
      }
    }
  }

  @Test
  void shouldFailWhereItsVotesAreDamaged() throws IOException {
    startAndLead();
    group.stop("stopped by the test");
    Files.write(groupFolder().resolve("meta").resolve("raft_meta"), new byte[] {1, 2, 3});

    listener = new TestListener();
    group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1))));
    group.start(0, listener);

    Conditions.await(() -> !listener.failures().isEmpty());
    assertThat(listener.leaderTerm()).isZero();
  }

  /** Acknowledged entries must not be truncated silently. */
  @ParameterizedTest
  @ValueSource(strings = {"an entry", "one behind it"})
  void shouldFailWhereItsLogIsDamaged(String where) throws IOException {
    startAndLead();
    propose("an entry").join();
    propose("one behind it").join();
    group.stop("stopped by the test");
    damage(groupFolder().resolve("log"), where);

    listener = new TestListener();
    group = groups.open(GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1))));
    group.start(0, listener);

    Conditions.await(() -> !listener.failures().isEmpty());
    assertThat(listener.leaderTerm()).isZero();
    assertThat(listener.texts()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"MANIFEST-*", "*.log"})
  void shouldRejectDamageThatWouldMakeRocksDbHang(String files) throws IOException {
    startAndLead();
    propose("an entry").join();
    propose("one behind it").join();
    group.stop("stopped by the test");
    RocksDbDamage.flipRecordType(groupFolder().resolve("log"), files);

    assertThatThrownBy(
            () ->
                groups.open(
                    GROUP, AppliedPosition.NONE, new Incarnation(1, List.of(nodes.voter(1)))))
        .isInstanceOf(DamagedStoreException.class)
        .hasMessageContaining("damaged record header");
    assertThatThrownBy(() -> new JraftStoredLog(groupFolder()).read(1, (_, _, _) -> {}))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("damaged record header");
  }

  /** Flips a bit in the only file that contains the text. */
  private static void damage(Path folder, String text) throws IOException {
    List<Path> damaged = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.toList()) {
        byte[] bytes = Files.readAllBytes(file);
        int at = new String(bytes, ISO_8859_1).indexOf(text);
        if (at >= 0) {
          bytes[at] ^= 1;
          Files.write(file, bytes);
          damaged.add(file);
        }
      }
    }
    assertThat(damaged).hasSize(1);
  }

  @Test
  void shouldNotCountFromOneUnderAStoreThatHoldsMore() {
    for (List<GroupMember> members : List.of(List.of(nodes.voter(1)), List.<GroupMember>of())) {
      assertThatThrownBy(
              () -> groups.open(2, new AppliedPosition(7, 1), new Incarnation(1, members)))
          .isInstanceOf(DamagedStoreException.class)
          .hasMessageContaining("had entry 7");
    }
  }

  @Test
  void shouldFailWhereTheStoreIsOfAnotherGroup() {
    startAndLead();
    group.stop("stopped by the test");

    listener = new TestListener();
    group =
        groups.open(
            GROUP, new AppliedPosition(1_000, 1), new Incarnation(1, List.of(nodes.voter(1))));
    group.start(1_000, listener);
    Conditions.await(() -> !listener.failures().isEmpty());

    assertThat(listener.failures().getFirst())
        .isInstanceOf(DamagedStoreException.class)
        .hasMessageContaining("is missing");
    assertThat(listener.leaderTerm()).isZero();
  }

  @Test
  void shouldLeaveNoThreadThatHoldsTheProcess() {
    startAndLead();

    group.stop("stopped by the test");
    groups.close();

    Conditions.await(() -> holdingThreads().isEmpty());
  }

  private static Set<String> holdingThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !thread.isDaemon() && thread.isAlive())
        .map(Thread::getName)
        .filter(name -> !name.equals("main") && !name.matches("(surefire|junit).*"))
        .filter(name -> !name.equals("DestroyJavaVM"))
        .collect(Collectors.toSet());
  }

  private void startAndLead() {
    group.start(0, listener);
    Conditions.await(() -> listener.leaderTerm() > 0);
  }

  private CompletableFuture<ProposalResult> propose(String text) {
    return group.propose(listener.leaderTerm(), text.getBytes(UTF_8)).toCompletableFuture();
  }

  private ChangeResult takeSnapshot() {
    return group.takeSnapshot().toCompletableFuture().join();
  }

  private Path groupFolder() {
    return nodes.folder(1).resolve("group-" + GROUP);
  }

  private static void awaitQuietly(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
