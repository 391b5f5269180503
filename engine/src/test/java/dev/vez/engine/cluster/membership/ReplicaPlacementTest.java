package dev.vez.engine.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.vez.domain.record.MemberRecord;
import dev.vez.engine.cluster.membership.ReplicaPlacement.Step;
import dev.vez.ports.consensus.GroupMember;
import dev.vez.ports.consensus.GroupView;
import dev.vez.ports.consensus.MembershipChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ReplicaPlacementTest {

  private final List<MemberRecord> members = new ArrayList<>();
  private @Nullable GroupView view;
  private final Set<Long> reachable = new TreeSet<>();

  @Test
  void shouldDoNothingWhenNothingNeedsToChange() {
    nodes(1, 2, 3, 4);
    group(2, voters(1, 2, 4), 3);
    assertThat(steps()).isEmpty();
  }

  /** A new node answers only once it is a member of the group, and may never do so. */
  @Test
  void shouldAddEachNewNodeWhetherItAnswersOrNot() {
    nodes(1, 2, 3, 4);
    reachable.removeAll(List.of(2L, 3L, 4L));
    group(1, voters(1));
    assertThat(steps()).containsExactly(addVoter(2), addVoter(3), addLearner(4));
  }

  @Test
  void shouldLetThreeNodesVoteAndFiveIfThereAreThatMany() {
    nodes(1, 2, 3, 4);
    group(1, voters(1, 2, 3));
    assertThat(steps()).containsExactly(addLearner(4));

    nodes(5, 6);
    group(1, voters(1, 2, 3), 4);
    assertThat(steps()).containsExactly(addVoter(4), addVoter(5), addLearner(6));
    assertThat(ReplicaPlacement.votersOf(members)).isEqualTo(5);
  }

  @Test
  void shouldNeverLetALearnerByConfigurationVote() {
    nodes(1);
    members.add(member(2, MemberRecord.Role.LEARNER));
    reachable.add(2L);
    group(1, voters(1));
    assertThat(steps()).containsExactly(addLearner(2));

    group(1, voters(1), 2);
    assertThat(steps()).isEmpty();
    assertThat(ReplicaPlacement.votersOf(members)).isEqualTo(1);
  }

  @Test
  void shouldReplaceARemovedVoterByALearnerThatAnswers() {
    nodes(1, 3, 4, 5);
    reachable.remove(4L);
    group(1, voters(1, 2, 3), 4, 5);
    assertThat(steps()).containsExactly(new Step.Change(new MembershipChange.Remove(2)));

    group(1, voters(1, 3), 4, 5);
    assertThat(steps()).containsExactly(addVoter(5));
  }

  @Test
  void shouldHaveARemovedLeaderHandOnFirst() {
    nodes(2, 3);
    reachable.remove(2L);
    group(1, voters(1, 2, 3));
    assertThat(steps()).containsExactly(new Step.Transfer(3));
  }

  @Test
  void shouldKeepTheOnlyVoterOfAGroupUntilAnotherOneHasJoined() {
    nodes(2);
    group(1, voters(1));
    assertThat(steps()).containsExactly(addVoter(2));
  }

  private List<Step> steps() {
    return new ReplicaPlacement(members, Objects.requireNonNull(view), reachable).steps();
  }

  private void nodes(long... ids) {
    for (long id : ids) {
      members.add(member(id, MemberRecord.Role.VOTER));
      reachable.add(id);
    }
  }

  private void group(long leader, long[] voters, long... learners) {
    List<GroupMember> all = new ArrayList<>();
    LongStream.of(voters).forEach(id -> all.add(voter(id)));
    LongStream.of(learners).forEach(id -> all.add(learner(id)));
    view = new GroupView(1, leader, all, 10, 10, 0);
  }

  private static long[] voters(long... ids) {
    return ids;
  }

  private static Step addVoter(long id) {
    return new Step.Change(new MembershipChange.AddVoter(voter(id)));
  }

  private static Step addLearner(long id) {
    return new Step.Change(new MembershipChange.AddLearner(learner(id)));
  }

  private static MemberRecord member(long id, MemberRecord.Role role) {
    return new MemberRecord(id, "folder", "n" + id + ":1", "n" + id + ":2", role);
  }

  private static GroupMember voter(long id) {
    return new GroupMember(id, "n" + id + ":1", GroupMember.Role.VOTER);
  }

  private static GroupMember learner(long id) {
    return new GroupMember(id, "n" + id + ":1", GroupMember.Role.LEARNER);
  }
}
