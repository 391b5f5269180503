package dev.vez.engine.cluster.membership;

import static dev.vez.ports.consensus.GroupMember.Role.LEARNER;
import static dev.vez.ports.consensus.GroupMember.Role.VOTER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.record.DirectoryRecord;
import dev.vez.domain.record.MemberRecord;
import dev.vez.domain.record.Placement;
import dev.vez.engine.cluster.peer.NodeState;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange.AddLearner;
import dev.vez.ports.consensus.MembershipChange.AddVoter;
import dev.vez.ports.consensus.MembershipChange.Remove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MembershipPlannerTest {

  private static final int NODES = 6;

  @Test
  void shouldLetThreeNodesVoteAndFiveIfThereAreThatMany() {
    assertThat(new Model(4, false).settle().voters()).containsExactly(1L, 2L, 3L);
    assertThat(new Model(6, false).settle().voters()).containsExactly(1L, 2L, 3L, 4L, 5L);
    assertThat(new Model(6, false).settle().nodes()).hasSize(6);
  }

  @Test
  void shouldNeverLetALearnerByConfigurationVote() {
    Model model = new Model(2, false);
    model.cluster.put(2L, node(2, MemberRecord.Role.LEARNER));

    assertThat(model.settle().members())
        .extracting(GroupMember::role)
        .containsExactly(VOTER, LEARNER);
  }

  @Test
  void shouldReplaceARemovedLeaderByALearnerThatIsRunning() {
    Model model = new Model(4, false);
    model.settle();
    model.cluster.put(5L, node(5, MemberRecord.Role.VOTER));
    model.cluster.remove(1L);
    model.down.add(4L);

    assertThat(model.settle().voters()).containsExactly(2L, 3L, 5L);
  }

  @Test
  void shouldKeepAVoterUntilItsReplacementHasCaughtUp() {
    Model model = new Model(4, true);
    model.behind.add(4L);
    model.move(List.of(1L, 2L, 4L));

    assertThat(model.settle().voters()).containsExactly(1L, 2L, 3L, 4L);
    assertThat(model.planner().progress()).isEqualTo("waiting for node 4, which is catching up");
  }

  @Property(tries = 2_000, seed = "1")
  void shouldKeepItsRulesAndReachTheWantedState(@ForAll long seed, @ForAll boolean isNamed) {
    Random random = new Random(seed);
    Model model = new Model(NODES, isNamed);
    for (int event = 0; event < 80; event++) {
      long node = 1L + random.nextInt(NODES);
      switch (random.nextInt(12)) {
        case 0 -> model.down.add(node);
        case 1 -> model.behind.add(node);
        case 2, 3 -> model.heal(node);
        case 4 -> model.removeNode(node);
        case 5 -> model.join(node);
        case 6 -> model.moveAnywhere(random);
        default -> model.takeStep(random.nextInt(100));
      }
    }

    LongStream.rangeClosed(1, NODES).forEach(model::heal);
    model.moveAnywhere(random);
    model.settle();
    assertThat(model.planner().progress()).isEmpty();
  }

  private static MemberRecord node(long id, MemberRecord.Role role) {
    return new MemberRecord(id, "folder-" + id, "n" + id + ":1", "n" + id + ":2", role);
  }

  /** A group whose steps take effect at once. Checks the rules at each step and command. */
  private static final class Model {
    final Map<Long, MemberRecord> cluster = new TreeMap<>();
    final Set<Long> down = new HashSet<>();
    final Set<Long> behind = new HashSet<>();
    private final Map<Long, GroupMember> members = new TreeMap<>();
    private @Nullable Placement placement;
    private long leader = 1;
    private long index = 1;

    Model(int nodes, boolean isNamed) {
      LongStream.rangeClosed(1, nodes).forEach(this::join);
      if (isNamed) {
        placement = Placement.founded(index, 3, List.copyOf(cluster.values()).subList(0, 3));
      }
      planner().wanted().stream()
          .limit(isNamed ? 3 : 1)
          .forEach(it -> members.put(it.nodeId(), it));
    }

    MembershipPlanner planner() {
      if (down.contains(leader)) {
        leader = members.keySet().stream().filter(this::isRunningVoter).findFirst().orElse(leader);
      }
      Map<Long, NodeState> states = new TreeMap<>();
      for (long node = 1; node <= NODES; node++) {
        if (!down.contains(node)) {
          GroupView view = view(isBehind(node) ? 0 : 1_000);
          states.put(
              node,
              new NodeState(
                  view, incarnation(node), 1, 1, false, false, Optional.empty(), Optional.empty()));
        }
      }
      List<MemberRecord> nodes = List.copyOf(cluster.values());
      return placement == null
          ? MembershipPlanner.ofDefault(nodes, DirectoryRecord.NONE, view(1_000), states)
          : MembershipPlanner.ofNamed(nodes, placement, view(1_000), states);
    }

    private long incarnation(long node) {
      if (placement == null) {
        return node(node, MemberRecord.Role.VOTER).incarnation();
      }
      Placement.Replica replica = placement.on(node);
      return replica == null ? 0 : placement.incarnationOf(replica);
    }

    private GroupView view(long lastIndex) {
      return new GroupView(1, leader, List.copyOf(members.values()), lastIndex, lastIndex, 0);
    }

    private boolean isBehind(long node) {
      return behind.contains(node) && node != leader;
    }

    private boolean isRunningVoter(long node) {
      return view(0).voters().contains(node) && !down.contains(node);
    }

    private boolean hasMajority() {
      return members.keySet().stream().filter(this::isRunningVoter).count()
          > view(0).voters().size() / 2;
    }

    void heal(long node) {
      down.remove(node);
      behind.remove(node);
    }

    void join(long node) {
      if (!members.containsKey(node) && (placement == null || placement.on(node) == null)) {
        cluster.put(node, node(node, MemberRecord.Role.VOTER));
      }
    }

    /** The operator may stop all removed nodes at once, except to shrink to a single node. */
    void removeNode(long node) {
      if (cluster.size() == 1 || planner().needs(node)) {
        return;
      }
      boolean isChecked = hasMajority() && isRunningVoter(node) && cluster.size() > 2;
      cluster.remove(node);
      if (isChecked) {
        assertThat(cluster.keySet().stream().filter(this::isRunningVoter).count())
            .isGreaterThan(view(0).voters().size() / 2);
      }
      if (placement != null) {
        List<Placement.Replica> rest =
            placement.wanted().stream().filter(it -> it.nodeId() != node).toList();
        placement = placement.withWanted(rest, placement.size(), ++index);
      }
    }

    void moveAnywhere(Random random) {
      List<Long> nodes = new ArrayList<>(cluster.keySet());
      Collections.shuffle(nodes, random);
      move(nodes.stream().limit(random.nextInt(4) == 0 ? 5 : 3).toList());
    }

    void move(List<Long> nodes) {
      Placement before = placement;
      if (before != null) {
        index++;
        List<Placement.Replica> wanted =
            nodes.stream()
                .map(
                    it ->
                        Optional.ofNullable(before.on(it))
                            .orElse(Placement.Replica.on(node(it, MemberRecord.Role.VOTER), index)))
                .toList();
        placement = before.withWanted(wanted, wanted.size() > 3 ? 5 : 3, index);
      }
    }

    boolean takeStep(int choice) {
      List<MembershipStep> steps = planner().steps();
      if (!hasMajority() || steps.isEmpty()) {
        return false;
      }
      switch (steps.get(choice % steps.size())) {
        case MembershipStep.Transfer(var node) -> leader = node;
        case MembershipStep.Change(AddVoter(var voter)) -> members.put(voter.nodeId(), voter);
        case MembershipStep.Change(AddLearner(var learner)) ->
            members.put(learner.nodeId(), learner);
        case MembershipStep.Change(Remove(var node)) -> remove(node);
      }
      assertThat(hasMajority()).as("majority").isTrue();
      assertThat(isRunningVoter(leader)).as("the leader is a voter").isTrue();
      return true;
    }

    private void remove(long node) {
      boolean wasHealthy = isHealthy(node);
      members.remove(node);
      if (placement != null) {
        if (wasHealthy) {
          assertThat(members.keySet().stream().filter(this::isHealthy))
              .hasSizeGreaterThanOrEqualTo(Math.min(placement.size(), cluster.size()));
        }
        placement = placement.withoutLeaving(node);
      } else {
        assertThat(cluster).doesNotContainKey(node);
      }
    }

    private boolean isHealthy(long node) {
      return cluster.containsKey(node) && isRunningVoter(node) && !isBehind(node);
    }

    GroupView settle() {
      for (int steps = 0; takeStep(0); steps++) {
        assertThat(steps).isLessThan(30);
      }
      return view(0);
    }
  }
}
