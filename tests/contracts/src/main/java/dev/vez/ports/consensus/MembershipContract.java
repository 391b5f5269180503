package dev.vez.ports.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.vez.ports.consensus.ChangingGroup.Fault;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import dev.vez.ports.peers.InMemoryNetwork;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects each fault at each step of each membership change. A step is a request with log entries
 * or a part of a snapshot. {@link ChangingGroup} checks the outcome.
 */
public abstract class MembershipContract {

  /** Ends a test whose library keeps sending, as JRaft does while it waits for a new voter. */
  private static final int STEPS_MAX = 20;

  /**
   * The nodes of a new cluster.
   *
   * @param opener opens a node, based on the files of its earlier runs. It must take snapshots only
   *     on request, and should have a short election timeout
   */
  public record Nodes(
      LongFunction<ReplicatedLogFactory> opener,
      LongFunction<String> addresses,
      InMemoryNetwork network) {}

  /** The ways in which a replica begins or ends. The voters are 1, 2 and 4 at first. */
  enum Operation {
    ADD_VOTER,
    ADD_VOTER_FROM_SNAPSHOT,
    ADD_LEARNER,
    PROMOTE,
    REMOVE_LEARNER,
    REMOVE_FOLLOWER,
    REMOVE_LEADER,
    MOVE,
    RETURN,
    TAKE_BACK,
    REPLACE_DEAD_VOTER,
    SHRINK_TO_ONE,
    GROW_FROM_ONE
  }

  @TempDir private Path folder;

  /** Creates a cluster whose files are in a new directory. */
  protected abstract Nodes nodes(Path directory);

  /**
   * The returning replica crashes while its partial log still has the old configuration, in which
   * it would form a majority with the stale member.
   */
  @Test
  @Tag("ci")
  void shouldNotLetAReturningReplicaVoteForAStaleMember() {
    try (ChangingGroup group = new ChangingGroup(nodes(folder))) {
      List<MembershipChange> changes = prepare(Operation.RETURN, group);

      assertThat(group.run(changes, Fault.PARTITION, () -> group.voters(1).size() == 3)).isTrue();
    }
  }

  @Test
  @Tag("ci")
  void shouldElectALeaderWithTheVoteOfAReplicaThatWasJustAdded() {
    try (ChangingGroup group = new ChangingGroup(nodes(folder))) {
      List<MembershipChange> changes = prepare(Operation.REPLACE_DEAD_VOTER, group);
      long committed = group.cluster().lastAnswered();

      group.run(changes.subList(0, 1), Fault.PAUSE_OF_LEADER, () -> group.isVoterAnywhere(5));

      assertThat(group.lastIndexAtFault()).as("log of the new voter").isGreaterThan(committed - 1);
    }
  }

  @Test
  @Tag("ci")
  void shouldCountTheVoteOfAFounderWithoutEntries() {
    Nodes nodes = nodes(folder);
    ReplicaCluster cluster = ChangingGroup.clusterOf(nodes);
    List<GroupMember> founders = List.of(cluster.voter(1), cluster.voter(2), cluster.voter(3));
    try {
      cluster.startNew(1, founders);
      cluster.startNew(2, founders);
      cluster.write(1);
      cluster.assertAgreed();
      nodes.network().cutOff(nodes.addresses().apply(1));
      cluster.replica(1).crash();

      cluster.startNew(3, founders);

      cluster.write(1);
      cluster.assertAgreed();
    } finally {
      cluster.close();
    }
  }

  @Test
  @Tag("ci")
  void shouldAdoptTheMembersThatReplaceConflictingEntries() {
    Nodes nodes = nodes(folder);
    ReplicaCluster cluster = ChangingGroup.clusterOf(nodes);
    List<GroupMember> founders = List.of(cluster.voter(1), cluster.voter(2), cluster.voter(3));
    try {
      founders.forEach(each -> cluster.startNew(each.nodeId(), founders));
      cluster.startStranger(4);
      cluster.write(1);
      Replica old = cluster.awaitLeader();
      long term = old.leaderTerm();
      nodes.network().cutOff(nodes.addresses().apply(old.nodeId()));
      var _ = old.propose(term, "conflicting");
      cluster.await(() -> cluster.running().stream().anyMatch(it -> it.leaderTerm() > term));
      old.stop();
      AddVoter add = new AddVoter(cluster.voter(4));
      cluster.await(
          () ->
              cluster.await(cluster.awaitLeader().group().changeMembers(add).toCompletableFuture())
                  instanceof ChangeResult.Done);
      // A new leader sends all missing entries in one request.
      cluster.await(
          () -> {
            var _ =
                cluster.await(
                    cluster.awaitLeader().group().transferLeadership(4).toCompletableFuture());
            return cluster.awaitLeader().nodeId() == 4;
          });

      nodes.network().heal();
      cluster.start(old, List.of());
      cluster.write(1);
      cluster.assertAgreed();

      assertThat(old.group().view().voters()).containsExactly(1L, 2L, 3L, 4L);
    } finally {
      cluster.close();
    }
  }

  @Test
  @Tag("ci")
  void shouldStopALeaderThatGetsRequestsAfterRemovingItself() {
    ReplicaCluster cluster = ChangingGroup.clusterOf(nodes(folder));
    List<GroupMember> founders = List.of(cluster.voter(1), cluster.voter(2), cluster.voter(3));
    try {
      founders.forEach(each -> cluster.startNew(each.nodeId(), founders));
      cluster.write(1);
      Replica leader = cluster.awaitLeader();
      long term = leader.leaderTerm();
      var _ =
          cluster.await(
              leader.group().changeMembers(new Remove(leader.nodeId())).toCompletableFuture());

      var _ = leader.propose(term, "late");
      var _ = leader.group().transferLeadership(leader.nodeId() % 3 + 1);
      cluster.write(1);

      assertThatCode(leader::stop).doesNotThrowAnyException();
    } finally {
      cluster.close();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "REMOVE_FOLLOWER, CRASH_OF_LEADER, 1",
    "REMOVE_FOLLOWER, CRASH_OF_LEADER, 4",
    "PROMOTE, CRASH_OF_LEADER, 1",
    "ADD_VOTER_FROM_SNAPSHOT, PARTITION, 2"
  })
  @Tag("ci")
  void shouldSurviveAFault(Operation operation, Fault fault, int step) {
    run(operation, fault, step);
  }

  static Stream<Arguments> matrix() {
    return Stream.of(Operation.values())
        .flatMap(each -> Stream.of(Fault.values()).map(fault -> Arguments.of(each, fault)));
  }

  @ParameterizedTest
  @MethodSource("matrix")
  @Tag("membership")
  void shouldSurviveAFaultAtEachStep(Operation operation, Fault fault) {
    int step = 1;
    while (step < STEPS_MAX && run(operation, fault, step)) {
      step++;
    }
    assertThat(step).as("first step without a fault").isGreaterThan(1);
  }

  /** Returns whether the operation has this many steps. */
  private boolean run(Operation operation, Fault fault, int step) {
    try (ChangingGroup group = new ChangingGroup(nodes(folder.resolve("step-" + step)))) {
      AtomicInteger requests = new AtomicInteger();
      return group.run(prepare(operation, group), fault, () -> requests.getAndIncrement() == step);
    } catch (AssertionError e) {
      throw new AssertionError(operation + ", " + fault + " after step " + step + ": " + e, e);
    }
  }

  /** Prepares an operation, and returns its changes. */
  private static List<MembershipChange> prepare(Operation operation, ChangingGroup group) {
    ReplicaCluster cluster = group.cluster();
    cluster.startStranger(5);
    AddVoter addVoter = new AddVoter(cluster.voter(5));
    AddLearner addLearner = new AddLearner(cluster.learner(5));
    return switch (operation) {
      case ADD_VOTER -> List.of(addVoter);
      case ADD_VOTER_FROM_SNAPSHOT -> {
        group.purgeLogs();
        yield List.of(addVoter);
      }
      case ADD_LEARNER -> List.of(addLearner);
      case PROMOTE -> {
        group.purgeLogs();
        group.complete(addLearner);
        yield List.of(addVoter);
      }
      case REMOVE_LEARNER -> {
        group.complete(addLearner);
        yield List.of(new Remove(5));
      }
      case REMOVE_FOLLOWER -> {
        group.complete(addVoter);
        yield List.of(new Remove(5));
      }
      case REMOVE_LEADER -> {
        group.complete(addVoter);
        yield List.of(new Remove(cluster.awaitLeader().nodeId()));
      }
      case MOVE -> List.of(addVoter, new Remove(2));
      case RETURN -> {
        group.complete(addVoter);
        group.complete(new Remove(1));
        cluster.delete(1);
        cluster.startStranger(1);
        yield List.of(new AddVoter(cluster.voter(1)));
      }
      case TAKE_BACK -> {
        group.complete(addVoter);
        group.complete(new Remove(2));
        group.purgeLogs();
        yield List.of(new AddVoter(cluster.voter(2)));
      }
      case REPLACE_DEAD_VOTER -> {
        cluster.replica(4).crash();
        yield List.of(addVoter, new Remove(4));
      }
      case SHRINK_TO_ONE -> List.of(new Remove(4), new Remove(2));
      case GROW_FROM_ONE -> {
        group.complete(new Remove(4));
        group.complete(new Remove(2));
        yield List.of(addVoter);
      }
    };
  }
}
